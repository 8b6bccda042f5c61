// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.chaos.simulation.cluster.Stage;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;

/** An applied entry of the metadata log, with the images before and after it. */
record MetadataStep(
        Stage stage, ClusterImage before, ClusterImage after, ClusterCommand command, CommandAnswer answer) {}
