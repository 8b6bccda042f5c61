// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.PartitionTruncation;
import io.tidemark.v1.TierStatus;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The high watermark lies within the log, and only an unclean election or a failback truncates below it. */
final class HighWatermarkMonotone implements Invariant {
    /** Each replica's log before its step. */
    private final Map<Integer, Map<PartitionKey, Tail>> tails = new HashMap<>();

    private final Map<Integer, Map<PartitionKey, Row>> rows = new HashMap<>();

    /**
     * @param lastEpoch the leader epoch of the last record
     * @param openOffset where the oldest open transaction begins; -1 without one
     */
    record Tail(int lastEpoch, long openOffset) {
        static Tail of(ReplicaStep step) {
            var open = step.host().replica().transactions().open();
            return new Tail(step.lastEpoch(), open.isEmpty() ? -1 : open.get(0).firstOffset());
        }

        /**
         * After an unclean election, a replica that nobody counts on may fetch an open transaction again, or its whole log. Without
         * records, it may also give up its log start.
         */
        boolean mayBeCutTo(long endOffset, int broker, PartitionImage partition) {
            return (lastEpoch < 0 || (openOffset >= 0 && (endOffset == 0 || endOffset == openOffset)))
                    && lastEpoch < partition.lastUncleanLeaderEpoch()
                    && !partition.isr().contains(broker)
                    && !partition.elr().contains(broker);
        }
    }

    /** What a replica knows of its tier: where the row ends, and up to where disks may begin above that. */
    record Row(long endOffset, long looseEndOffset) {
        static Row of(ReplicaStep step) {
            boolean isTiered = step.stage().quorum().image().rows(Tiers.TABLE).containsKey(step.key());
            TierStatus tier = isTiered ? step.host().snapshot(0).tier() : null;
            return tier == null || tier.getRow().getClosed()
                    ? new Row(0, 0)
                    : new Row(
                            tier.getRow().getContent().getEndOffset(),
                            tier.getRow().getLooseEndOffset());
        }

        /** Whether a leader has just committed its predecessor's upload of records that it had deleted before the row opened. */
        boolean hasReached(long localStartOffset, Row before) {
            return before.endOffset < localStartOffset && localStartOffset <= Math.min(endOffset, looseEndOffset);
        }
    }

    @Override
    public String name() {
        return "I4 I12 I14 nothing below the high watermark is taken back";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState now = step.now();
        Tail tail =
                tails.computeIfAbsent(step.broker(), unused -> new HashMap<>()).put(step.key(), Tail.of(step));
        Row row = Row.of(step);
        Row rowBefore =
                rows.computeIfAbsent(step.broker(), unused -> new HashMap<>()).put(step.key(), row);
        if (now.role() == ReplicaState.Role.OFFLINE) {
            return null;
        }
        if (now.logStartOffset() > now.highWatermark() || now.highWatermark() > now.logEndOffset()) {
            return "log start <= high watermark <= log end: " + step;
        }
        ReplicaState before = step.before();
        if (before == null || tail == null || before.role() == ReplicaState.Role.OFFLINE) {
            return null;
        }
        boolean tookOver = rowBefore != null && row.hasReached(before.logStartOffset(), rowBefore);
        boolean fell = now.highWatermark() < before.highWatermark()
                || (now.logStartOffset() < before.logStartOffset() && !hasLearnedOfTier(step, before, tookOver));
        if (fell && mayHaveMissedTombstones(step, before)) {
            step.stage().world().reached("follower copies again after missed tombstones");
            return null;
        }
        if (fell
                && !dropsLostRecords(step, before, tail.lastEpoch)
                && !dropsSilentlyLostRecords(step, before, tail.lastEpoch)
                && !wasFailedBack(step, tail.lastEpoch)
                && !copiesAgainToLeaveTier(step, before)
                && !givesUpLostStart(step, before, tail.lastEpoch)
                && !tail.mayBeCutTo(now.logEndOffset(), step.broker(), step.metadata())) {
            return "fell without an unclean election: " + step;
        }
        return null;
    }

    /**
     * A loss beyond the guarantee makes the leader reuse offsets. If a new batch spans the start of a follower without records, the
     * follower starts at that batch. The quorum knows of no loss, so it may still count on that follower.
     */
    private static boolean givesUpLostStart(ReplicaStep step, ReplicaState before, int lastEpoch) {
        long start = step.now().logStartOffset();
        return before.role() == ReplicaState.Role.FOLLOWER
                && lastEpoch < 0
                && start >= step.truth().sparedEndOffset()
                && step.truth()
                        .originals()
                        .appended()
                        .all()
                        .anyMatch(batch -> RecordBatch.baseOffset(batch) == start
                                && RecordBatch.endOffset(batch) > before.logStartOffset());
    }

    /**
     * Whether an unclean election explains the drop. A log that predates the election is truncated to the offset that the
     * election kept, and only a reset or compaction takes it lower.
     */
    private static boolean dropsLostRecords(ReplicaStep step, ReplicaState before, int lastEpoch) {
        long kept = step.keptEndOffset(lastEpoch);
        if (step.metadata().lastUncleanLeaderEpoch() <= lastEpoch || before.logEndOffset() < kept) {
            return false;
        }
        ReplicaState now = step.now();
        boolean wasReset = now.logStartOffset() == now.logEndOffset() || now.logStartOffset() < before.logStartOffset();
        return wasReset
                || now.highWatermark() >= kept
                || step.truth().originals().compactedEndOffset() > kept;
    }

    /** A follower whose log predates an unclean election cannot tell a later loss beyond the guarantee from that election's. */
    private static boolean dropsSilentlyLostRecords(ReplicaStep step, ReplicaState before, int lastEpoch) {
        ReplicaState now = step.now();
        return lastEpoch < step.metadata().lastUncleanLeaderEpoch()
                && now.role() == ReplicaState.Role.FOLLOWER
                && now.logStartOffset() >= before.logStartOffset()
                && now.highWatermark() >= step.truth().sparedEndOffset();
    }

    /**
     * A follower's log can be reset before its image shows the tier below it, and a leader can take over an upload or recover a row
     * that its quorum had lost. The start then falls no lower than that of the row, which {@link TierModel} checks.
     */
    private static boolean hasLearnedOfTier(ReplicaStep step, ReplicaState before, boolean tookOver) {
        return (before.role() != ReplicaState.Role.LEADER
                        || tookOver
                        || step.stage().oracle().isBeyondBudget(step.key()))
                && step.stage().quorum().image().rows(Tiers.TABLE).containsKey(step.key())
                && before.logStartOffset() <= step.log().logStartOffset()
                && step.now().logStartOffset() >= knownTierStart(step);
    }

    /** After tiering is turned off, a replica that nobody counts on may fetch the records that it has only in the tier. */
    private static boolean copiesAgainToLeaveTier(ReplicaStep step, ReplicaState before) {
        TierStatus tier = step.host().snapshot(0).tier();
        return tier != null
                && tier.getRow().getLeavingStartSettled()
                && step.now().logStartOffset() >= Math.min(before.logStartOffset(), knownTierStart(step))
                && !step.metadata().isr().contains(step.broker())
                && !step.metadata().elr().contains(step.broker());
    }

    private static long knownTierStart(ReplicaStep step) {
        TierStatus tier = step.host().snapshot(0).tier();
        return tier == null || tier.getRow().getClosed()
                ? 0
                : tier.getRow().getContent().getStartOffset();
    }

    private static boolean wasFailedBack(ReplicaStep step, int lastEpoch) {
        PartitionTruncation truncation =
                MirrorLinks.truncations(step.stage().quorum().image()).get(step.key());
        return truncation != null && lastEpoch < truncation.getLeaderEpoch();
    }

    /** A follower that lacks compacted offsets may drop its log; {@link CandidateCompleteness} checks that nobody counts on it. */
    private static boolean mayHaveMissedTombstones(ReplicaStep step, ReplicaState before) {
        return step.now().logStartOffset() >= before.logStartOffset()
                && !step.isLeader()
                && before.logEndOffset() < step.truth().originals().expiryEndOffset();
    }
}
