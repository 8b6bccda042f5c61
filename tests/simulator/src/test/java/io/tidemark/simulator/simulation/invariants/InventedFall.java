// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static java.util.Objects.requireNonNull;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import org.jspecify.annotations.Nullable;

/** Shows {@link HighWatermarkMonotone} a step that a replica has not taken. Each method returns the report, or null for none. */
public record InventedFall(Stage stage, SimBroker broker, PartitionKey key) {
    public @Nullable String ofLogStart(long from, long to) {
        long highWatermark = state().highWatermark();
        return judge(with(from, highWatermark), with(to, highWatermark));
    }

    /** The high watermark falls by one as well. */
    public @Nullable String ofBoth(long from, long to) {
        long highWatermark = state().highWatermark();
        return judge(with(from, highWatermark), with(to, highWatermark - 1));
    }

    private @Nullable String judge(ReplicaState before, ReplicaState now) {
        Invariant invariant = new HighWatermarkMonotone();
        String first = invariant.onReplica(step(null, before));
        return first != null ? first : invariant.onReplica(step(before, now));
    }

    private ReplicaState state() {
        return requireNonNull(broker.stateOf(key));
    }

    private ReplicaStep step(@Nullable ReplicaState before, ReplicaState now) {
        return new ReplicaStep(
                stage,
                broker.node(),
                broker.hosts().stream()
                        .filter(host -> host.key().equals(key))
                        .findFirst()
                        .orElseThrow(),
                requireNonNull(broker.machine().disk().log(key)),
                before,
                now,
                stage.oracle().truth(key),
                requireNonNull(stage.quorum().image().partition(key)));
    }

    private ReplicaState with(long logStartOffset, long highWatermark) {
        ReplicaState of = state();
        return new ReplicaState(
                of.role(),
                of.leader(),
                of.leaderEpoch(),
                of.partitionEpoch(),
                logStartOffset,
                of.logEndOffset(),
                of.flushedEndOffset(),
                highWatermark,
                of.replicas(),
                of.committedIsr(),
                of.maximalIsr(),
                of.minIsr(),
                of.followers(),
                of.followerEndOffsets(),
                0,
                0);
    }
}
