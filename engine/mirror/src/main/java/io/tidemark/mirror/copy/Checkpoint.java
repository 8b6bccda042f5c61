// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.engine.request.WireIds;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.MirrorCutRange;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionRecordOrBuilder;
import io.tidemark.v1.MirrorReplacements;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.v1.SourceEpoch;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.PeakTraffic;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition's metadata row: what its next leader cannot read from the log. Changes that safety depends on get a sequence
 * number, and the batches that caused them are imported only once the metadata image has that number.
 */
final class Checkpoint {
    static final int NO_EPOCH = -1;

    private static final int ENTRIES_MAX = 32;
    private static final long RETRY_MS = 500;
    private static final long PERIOD_MS = 30_000;
    private static final long CUT_PERIOD_MS = 5_000;
    private static final long STALLED_MS = 2_000;
    /** The least estimate covers a smaller rise of the peak until the next period. */
    private static final long SURGE_OFFSETS = PeakTraffic.LEAST_ESTIMATE / 10;

    private final MirrorPartitionRecord.Builder row;
    private final PeakTraffic traffic;

    /** The source's highest end, and when it last reported one; -1 and 0 before the first contact. */
    private long seenEndOffset;

    private long seenMs;
    private long storedSequence;
    private long sentSequence;
    private long sentAtMs;

    Checkpoint(CopyTask task, @Nullable MirrorPartitionRecord stored, long nowMs) {
        row = stored == null ? MirrorPartitionRecord.newBuilder() : stored.toBuilder();
        row.setTopicId(WireIds.toWire(task.key().topicId()))
                .setPartition(task.key().partition())
                .setLeaderEpoch(task.leaderEpoch());
        seenMs = row.getSourceEndMs();
        seenEndOffset = seenMs > 0 ? row.getSourceEndOffset() : -1;
        traffic = new PeakTraffic(row.getPeakOffsets(), seenMs);
        storedSequence = row.getSequence();
        sentSequence = storedSequence;
        sentAtMs = nowMs;
    }

    MirrorPartitionRecordOrBuilder row() {
        return row;
    }

    /** The source's leader epoch of an offset. */
    int epochAt(long offset) {
        for (int i = row.getSourceEpochsCount() - 1; i >= 0; i--) {
            if (row.getSourceEpochs(i).getStartOffset() <= offset) {
                return row.getSourceEpochs(i).getEpoch();
            }
        }
        return NO_EPOCH;
    }

    /**
     * Records the epoch of offsets that are about to be imported.
     *
     * @return false if that would push out the epoch of the committed end
     */
    boolean putEpoch(int epoch, long startOffset, long endOffset, long committedOffset) {
        if (epochAt(startOffset) == epoch && epochAt(endOffset - 1) == epoch) {
            return true;
        }
        List<SourceEpoch> epochs = new ArrayList<>(row.getSourceEpochsList());
        epochs.removeIf(entry -> entry.getStartOffset() >= startOffset);
        if (epochs.size() >= ENTRIES_MAX) {
            if (epochs.get(1).getStartOffset() >= committedOffset) {
                return false;
            }
            epochs.remove(0);
        }
        epochs.add(SourceEpoch.newBuilder()
                .setEpoch(epoch)
                .setStartOffset(startOffset)
                .build());
        change().clearSourceEpochs().addAllSourceEpochs(epochs);
        return true;
    }

    /** Merges with the gaps that it touches, so that a retry counts nothing twice. */
    void putGap(long startOffset, long endOffset) {
        MirrorGap.Builder gap =
                MirrorGap.newBuilder().setStartOffset(startOffset).setEndOffset(endOffset);
        for (int i = row.getGapsCount() - 1; i >= 0 && row.getGaps(i).getEndOffset() >= startOffset; i--) {
            gap.setStartOffset(Math.min(gap.getStartOffset(), row.getGaps(i).getStartOffset()));
            row.removeGaps(i);
        }
        if (row.getGapsCount() >= ENTRIES_MAX) {
            row.removeGaps(0);
        }
        change().addGaps(gap);
    }

    /** The offsets that the source deleted before they were copied, except those of offset gaps, which had no records. */
    long skippedOffsets(List<SkippedOffsets> offsetGaps) {
        return row.getGapsList().stream()
                .mapToLong(gap -> gap.getEndOffset()
                        - gap.getStartOffset()
                        - OffsetGaps.count(offsetGaps, gap.getStartOffset(), gap.getEndOffset()))
                .sum();
    }

    /** The copy has no records, and begins now. */
    void begin(long wallMs, long compactedEndOffset) {
        change().setStartedMs(wallMs).setCleanedEndOffset(compactedEndOffset);
    }

    /** Another source replica may be less compacted than the one that the copy began with. */
    void lowerCompactedEnd(long offset) {
        if (offset < row.getCleanedEndOffset()) {
            change().setCleanedEndOffset(offset);
        }
    }

    void putAwaited(List<MirrorReplacements> awaited) {
        change().clearAwaited().addAllAwaited(awaited);
    }

    /** A copy that keeps ahead of its source's compaction saves nothing. */
    void raiseReplacementsEnd(long endOffset, long copiedEndOffset) {
        if (Math.max(row.getReplacementsEndOffset(), copiedEndOffset) < endOffset) {
            change().setReplacementsEndOffset(endOffset);
        }
    }

    /** Returns whether the term is new. Within a term, the position is saved only along with the next change. */
    boolean putSourcePosition(HistoryPosition position) {
        boolean isNew = position.getTermId() != row.getSourcePosition().getTermId();
        (isNew ? change() : row).setSourcePosition(position);
        return isNew;
    }

    void putUnverified(long endOffset) {
        change().setUnverifiedEndOffset(endOffset);
    }

    void raiseUnverified(long endOffset) {
        if (row.getUnverifiedEndOffset() < endOffset) {
            putUnverified(endOffset);
        }
    }

    void putCutFrom(long offset) {
        change().setCutFromOffset(offset);
    }

    void putTornCuts(MirrorCutRange range) {
        change().setTornCuts(range);
    }

    /** A failover searches the log from this offset, so it is saved more often than other progress. */
    void offerCutFrom(long offset, long nowMs) {
        if (offset > row.getCutFromOffset()
                && Math.floorDiv(nowMs, CUT_PERIOD_MS) != Math.floorDiv(sentAtMs, CUT_PERIOD_MS)
                && !isPending()) {
            putCutFrom(offset);
        }
    }

    void stop(PlanWarning cause) {
        change().setStopReason(cause.getMessage()).setStopCode(cause.getCode());
    }

    CopyState stopState() {
        return MirrorWarnings.isTruncated(row) ? CopyState.SOURCE_TRUNCATED : CopyState.TOMBSTONES_EXPIRED;
    }

    /** The source has reported its end. Its growth sizes the gap of a failover. */
    void onSourceEnd(long endOffset, List<SkippedOffsets> offsetGaps, long wallMs) {
        if (seenEndOffset >= 0 && endOffset > seenEndOffset) {
            traffic.add(
                    seenMs, wallMs, endOffset - seenEndOffset - OffsetGaps.count(offsetGaps, seenEndOffset, endOffset));
        }
        seenEndOffset = Math.max(seenEndOffset, endOffset);
        seenMs = wallMs;
    }

    /**
     * Saves progress periodically, and as soon as it stalls or the traffic surges: a leader that cannot reach the source reports from
     * the row, and a failover sizes its gap by it.
     *
     * @param silentMs time since the source last responded
     */
    void offerProgress(long completeUntilMs, long endOffset, long sourceEndOffset, long silentMs, long nowMs) {
        boolean first = row.getCompleteUntilMs() == 0 && completeUntilMs > 0;
        boolean stalled = silentMs >= STALLED_MS && nowMs - sentAtMs >= STALLED_MS;
        // Fixed periods let all partitions share one command.
        boolean periodic = Math.floorDiv(nowMs, PERIOD_MS) != Math.floorDiv(sentAtMs, PERIOD_MS);
        long peak = traffic.peak(seenMs);
        boolean surged = peak > row.getPeakOffsets() * 3 / 2 + SURGE_OFFSETS;
        boolean differs = completeUntilMs != row.getCompleteUntilMs()
                || endOffset != row.getEndOffset()
                || sourceEndOffset > row.getSourceEndOffset();
        if ((surged || (differs && (first || stalled || periodic))) && sourceEndOffset >= 0 && !isPending()) {
            change().setCompleteUntilMs(completeUntilMs).setEndOffset(endOffset).setSourceEndOffset(sourceEndOffset);
            row.setSourceEndMs(seenMs).setPeakOffsets(peak);
        }
    }

    boolean isPending() {
        return !isStored(row.getSequence());
    }

    boolean isStored(long sequence) {
        return storedSequence >= sequence;
    }

    void onStored(@Nullable MirrorPartitionRecord stored) {
        if (stored != null && stored.getLeaderEpoch() == row.getLeaderEpoch()) {
            storedSequence = Math.max(storedSequence, stored.getSequence());
        }
    }

    boolean isDue(long nowMs) {
        return isPending() && (sentSequence != row.getSequence() || nowMs - sentAtMs >= RETRY_MS);
    }

    long sentAtMs() {
        return sentAtMs;
    }

    /** The row to submit. */
    MirrorPartitionRecord send(long nowMs) {
        sentSequence = row.getSequence();
        sentAtMs = nowMs;
        return row.build();
    }

    private MirrorPartitionRecord.Builder change() {
        return row.setSequence(row.getSequence() + 1);
    }
}
