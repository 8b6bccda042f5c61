// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.tier.TierEpochs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Every replica derives the last stable offset that its log's lineage implies, so replicas agree at equal watermarks. It may
 * be higher only by markers above the high watermark, whose outcomes are final. No log starts inside an undecided transaction.
 */
record StableOffsetFollowsTheLog(TransactionModel model) implements Invariant {
    @Override
    public String name() {
        return "the last stable offset follows from the log";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState now = step.now();
        CommittedPartition partition = now.role() == ReplicaState.Role.OFFLINE ? null : model.ofLog(step);
        if (partition == null || now.highWatermark() > partition.endOffset()) {
            return null;
        }
        long stable = step.host().replica().transactions().lastStableOffset();
        long localStart = TierEpochs.inputsOf(step.host().replica()).localStartOffset();
        long logged = partition.stableOffsetAt(now.highWatermark());
        long expected = Math.max(localStart, logged);
        boolean lacksMarker = logged < localStart && !step.stage().isIntact(step.key());
        // A copy of a compacted log has the outcome of a transaction before it has the marker.
        boolean isExact = now.highWatermark() == now.logEndOffset()
                && expected >= step.truth().originals().compactedEndOffset();
        long highest = expected;
        if (lacksMarker) {
            // The tier has the outcome of each uploaded transaction. Otherwise, a replica may forget one only with its
            // last record.
            List<Long> known = step.truth().wasTiered() ? partition.openOffsets() : partition.openRecordOffsets();
            highest = highestAbove(localStart, known, now.highWatermark());
        }
        if (stable < expected || (stable > highest && isExact)) {
            return "it is " + stable + " instead of " + expected + ": " + step;
        }
        String undecided = partition.undecidedBelow(stable);
        return undecided == null ? null : "it is " + stable + ", but " + undecided + ": " + step;
    }

    /** The highest stable offset of a replica that has forgotten the transactions below its local start. */
    static long highestAbove(long localStart, List<Long> openOffsets, long highWatermark) {
        return openOffsets.stream().filter(offset -> offset >= localStart).reduce(highWatermark, Math::min);
    }
}
