// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.v1.ChangeGroupConfigs;

/** Changes the configs of one group atomically. */
public record AlterGroupConfigs(ChangeGroupConfigs change) implements ClusterCommand.Extension {}
