// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.v1.ChangeRetractions;

/** Changes retractions atomically. */
public record AlterRetractions(ChangeRetractions change) implements ClusterCommand.Extension {}
