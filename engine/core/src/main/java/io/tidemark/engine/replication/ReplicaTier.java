// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.log.TierInputs;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a replica's log that is in the tier. The metadata holds the log start of a tiered partition, and {@link ReplicaLog}
 * only the local start. Without a tier, the two are the same.
 */
final class ReplicaTier {
    private final ReplicaLog log;
    private @Nullable TierBounds bounds;
    private final EpochHistory uploadedEpochs = new EpochHistory();
    private long wantedStartOffset;
    private long requestedStartOffset;
    private TierInputs.@Nullable Reset awaitedReset;
    private long permittedEndOffset;

    ReplicaTier(ReplicaLog log) {
        this.log = log;
    }

    /** The log start that clients see. */
    long firstOffset() {
        return bounds == null ? log.logStartOffset() : bounds.firstOffset(log.logStartOffset());
    }

    /** The offset of the last uploaded record; -1 if there is none. */
    long lastUploadedOffset() {
        return bounds == null || bounds.endOffset() <= firstOffset() ? -1 : bounds.endOffset() - 1;
    }

    /** The end of the tier, whatever the local log holds; 0 without a tier. */
    long endOffset() {
        return bounds == null ? 0 : bounds.endOffset();
    }

    /** Whether the store may have records above the tier's end, after a quorum recovery. */
    boolean mayLackCommits() {
        return bounds != null && bounds.mayLackCommits();
    }

    /** The first offset that is not uploaded; -1 without a tier. */
    long firstPendingOffset() {
        return bounds == null ? -1 : Math.max(bounds.endOffset(), firstOffset());
    }

    /** A leader raises the log start. Returns whether it moved, which in a tiered partition it does only with the metadata. */
    boolean raiseStart(long offset, Effects out) {
        requestedStartOffset = Math.max(requestedStartOffset, Math.min(offset, log.highWatermark()));
        return moveStart(offset, out);
    }

    /** The same for records that have expired. A partition that leaves the tier also expires them by its local retention. */
    boolean expire(long offset, Effects out) {
        return bounds == null ? raiseStart(offset, out) : moveStart(offset, out);
    }

    private boolean moveStart(long offset, Effects out) {
        if (bounds == null) {
            return log.trim(offset, out);
        }
        wantedStartOffset = Math.max(wantedStartOffset, Math.min(offset, log.highWatermark()));
        return false;
    }

    /** The highest offset of a {@link #raiseStart} since this replica was opened. Leaving the tier raises the start without one. */
    long requestedStartOffset() {
        return requestedStartOffset;
    }

    /** Whether a {@link #raiseStart} to the offset still waits for the metadata, or for the fsync. */
    boolean awaitsStart(long offset) {
        return (bounds == null ? log.countedStartOffset() : bounds.startOffset()) < offset;
    }

    void onResigned() {
        wantedStartOffset = 0;
    }

    /** A copy of the leader epochs of all records, uploaded and local. */
    EpochHistory epochs() {
        if (bounds == null) {
            return log.epochs().copy();
        }
        EpochHistory all = uploadedEpochs.copy();
        List<EpochHistory.Start> local = log.epochs().starts();
        all.truncateFromEnd(
                local.isEmpty() ? log.logStartOffset() : local.get(0).startOffset());
        for (EpochHistory.Start start : local) {
            if (start.leaderEpoch() > all.latest().orElse(-1)) {
                all.assign(start.leaderEpoch(), start.startOffset());
            }
        }
        all.truncateFromStart(firstOffset());
        return all;
    }

    /** As {@link EpochHistory#endOffsetFor}, for a client. */
    EpochHistory.@Nullable End endOffsetFor(int leaderEpoch) {
        EpochHistory known = bounds != null && log.epochs().beginsAbove(leaderEpoch) ? epochs() : log.epochs();
        return known.endOffsetFor(leaderEpoch, log.logEndOffset());
    }

    /** Whether the row has every leader epoch from this one up to the disk, so that a follower need not give up its records. */
    boolean listsEpochsFrom(int leaderEpoch) {
        long last = log.logStartOffset() - 1;
        return bounds != null
                && last >= bounds.startOffset()
                && last < bounds.endOffset()
                && uploadedEpochs.leaderEpochAt(last) >= 0
                && !epochs().beginsAbove(leaderEpoch);
    }

    /** Before a replica takes a role, resets a log that does not continue the tier. Returns whether the role has to wait for that. */
    boolean resetsLog(PartitionAssignment assignment, int brokerId, Effects out) {
        TierBounds tier = bounds;
        boolean refills = tier != null && mayRefill(tier, assignment, brokerId);
        if (tier == null
                || assignment.leader() < 0
                || !(refills || mustReset(tier, assignment, assignment.leader() == brokerId))) {
            cancelReset();
            return false;
        }
        out.emit(new Effect.StopFetching());
        if (!mayReset(tier.endOffset(), assignment, brokerId)) {
            return true;
        }
        out.emit(new Effect.Announce(
                refills
                        ? "copies the log again from offset " + tier.startOffset() + ": tiering is off, and its disk"
                                + " begins at offset " + log.logStartOffset()
                        : "resets its log to the end of the tier at offset " + tier.endOffset() + ", previous log end "
                                + log.logEndOffset() + ", leader epoch " + assignment.leaderEpoch()));
        log.restart(refills ? tier.startOffset() : tier.endOffset(), null, out);
        return true;
    }

    /**
     * Whether the log may be discarded now. If not, the store is asked for its records, and the caller tries again later.
     *
     * @param leaderStartOffset the leader's disk has the records from here on
     */
    boolean mayReset(long leaderStartOffset, PartitionAssignment assignment, int brokerId) {
        long endOffset = Math.min(log.logEndOffset(), leaderStartOffset);
        if (bounds == null
                || endOffset <= Math.max(log.logStartOffset(), bounds.firstOffset(leaderStartOffset))
                || endOffset <= permittedEndOffset) {
            cancelReset();
            return true;
        }
        awaitedReset = new TierInputs.Reset(
                endOffset, assignment.leader() == brokerId || !assignment.meetsMinimum(assignment.isr()));
        return false;
    }

    void cancelReset() {
        awaitedReset = null;
        permittedEndOffset = 0;
    }

    /** While the ISR meets its minimum, a replica outside it is not eligible to lead, and nobody counts on its log. */
    private boolean mayRefill(TierBounds tier, PartitionAssignment assignment, int brokerId) {
        return tier.phase() == TierBounds.Phase.SETTLED
                && log.logStartOffset() > tier.startOffset()
                && !assignment.isr().contains(brokerId)
                && !assignment.recovering()
                && assignment.meetsMinimum(assignment.isr());
    }

    /**
     * A leader must not reuse the tier's offsets, and an empty follower need not copy them while tiering is on. A follower
     * that is only behind keeps its local records.
     */
    private boolean mustReset(TierBounds tier, PartitionAssignment assignment, boolean leads) {
        boolean isEmpty = log.logStartOffset() == log.logEndOffset();
        if (log.logEndOffset() < tier.endOffset() && (leads || (isEmpty && tier.phase() == TierBounds.Phase.ON))) {
            return true;
        }
        return (log.highWatermarkEpoch() < assignment.lastUncleanLeaderEpoch() && mayDiverge(tier))
                || hasMissedFailback(tier, assignment.access().truncation());
    }

    private boolean mayDiverge(TierBounds tier) {
        long lastShared = Math.min(log.logEndOffset(), tier.endOffset()) - 1;
        if (lastShared < log.logStartOffset()) {
            return false;
        }
        int uploaded = uploadedEpochs.leaderEpochAt(lastShared);
        int local = log.epochs().leaderEpochAt(lastShared);
        return (uploaded < 0 || local < 0) ? log.logEndOffset() < tier.endOffset() : uploaded != local;
    }

    /** A log that was reset to the tier's end before a failback lowered that has no epoch to show it. */
    private boolean hasMissedFailback(TierBounds tier, WriteAccess.Truncation voided) {
        return log.lastEpoch().isEmpty()
                && log.highWatermarkEpoch() < voided.leaderEpoch()
                && log.logEndOffset() > Math.max(voided.offset(), Math.max(tier.endOffset(), tier.looseEndOffset()));
    }

    /** Only records that the metadata shows to be uploaded may leave the disk. */
    private long uploadedPartOf(long offset, long tierEndOffset) {
        return Math.min(offset, tierEndOffset);
    }

    TierInputs<Effects> inputs(Supplier<@Nullable PartitionLeader> leader) {
        return new Inputs(leader);
    }

    private final class Inputs implements TierInputs<Effects> {
        private final Supplier<@Nullable PartitionLeader> role;

        Inputs(Supplier<@Nullable PartitionLeader> role) {
            this.role = role;
        }

        @Override
        public void onBounds(@Nullable TierBounds next, Effects out) {
            long before = firstOffset();
            bounds = next;
            uploadedEpochs.clear();
            if (next != null) {
                next.epochStarts().forEach(uploadedEpochs::assign);
            }
            trim(next == null ? wantedStartOffset : next.startOffset(), out);
            PartitionLeader leader = role.get();
            if (leader != null) {
                leader.onTierChanged(firstOffset() != before, out);
            }
        }

        @Override
        public void onLocalRetention(long offset, Effects out) {
            if (bounds != null) {
                trim(Math.max(bounds.startOffset(), uploadedPartOf(offset, bounds.endOffset())), out);
            }
        }

        private void trim(long offset, Effects out) {
            if (!log.isTruncating()) {
                log.trim(offset, out);
            }
        }

        @Override
        public @Nullable Reset awaitedReset() {
            return awaitedReset;
        }

        @Override
        public void onResetPermitted(long endOffset) {
            permittedEndOffset = endOffset;
        }

        @Override
        public long localStartOffset() {
            return log.logStartOffset();
        }

        @Override
        public SortedMap<Integer, Long> followerStarts() {
            SortedMap<Integer, Long> starts = new TreeMap<>();
            PartitionLeader leader = role.get();
            if (leader != null) {
                for (ReplicaProgress progress : leader.leadership().followers.all()) {
                    boolean isInSync = leader.leadership().isr.isCommitted(progress.replica);
                    starts.put(progress.replica, isInSync ? progress.logStartOffset() : ReplicaProgress.UNKNOWN);
                }
            }
            return starts;
        }

        @Override
        public long wantedStartOffset() {
            return wantedStartOffset;
        }
    }
}
