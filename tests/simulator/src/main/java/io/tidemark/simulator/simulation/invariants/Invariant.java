// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.simulator.simulation.cluster.Stage;
import org.jspecify.annotations.Nullable;

/** A property that holds after every step. Each method returns a description of the violation, or null. */
interface Invariant {
    /** Number and name in the specification. */
    String name();

    /** A replica took a step. */
    default @Nullable String onReplica(ReplicaStep step) {
        return null;
    }

    /** An entry of the metadata log was applied. */
    default @Nullable String onMetadata(MetadataStep step) {
        return null;
    }

    /** Checks the whole cluster. This is expensive, so it runs only periodically. */
    default @Nullable String onCluster(Stage stage) {
        return null;
    }
}
