// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command.internal;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.v1.ControllerTerm;

/** The first command of a controller. */
public record BeginTerm(ControllerTerm term) implements ClusterCommand.Extension {}
