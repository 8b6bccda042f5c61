// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import org.jspecify.annotations.Nullable;

/** Data below a replica's flushed offset is on disk. With {@code durability=flushed}, only that data counts as held. */
final class FlushedIsOnDisk implements Invariant {
    @Override
    public String name() {
        return "I5 what counts as flushed is on disk";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        // An empty log has nothing to fsync below its start.
        long onDisk = Math.max(step.log().flushedEndOffset(), step.log().logStartOffset());
        return step.now().flushedEndOffset() <= onDisk ? null : "forced up to " + onDisk + ": " + step;
    }
}
