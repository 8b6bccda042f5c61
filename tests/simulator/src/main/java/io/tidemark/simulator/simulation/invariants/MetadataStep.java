// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.simulator.simulation.cluster.Stage;

/** An applied entry of the metadata log, with the images before and after it. */
record MetadataStep(
        Stage stage, ClusterImage before, ClusterImage after, ClusterCommand command, CommandAnswer answer) {}
