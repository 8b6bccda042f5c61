// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.MirrorPartitionRecordOrBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition's relation to its link's cut. The checkpoint says from which offset on the cut applies. That offset is stored before
 * the first batch with a commit time is imported, and then follows the cut, which bounds compaction and the search at a failover.
 */
final class CutProgress {
    /** A new leader does not know the commit times in its log, and the source's clock may be ahead. */
    private static final long UNKNOWN_COMMITS_MS = 2_000;

    private final CommitsAhead ahead = new CommitsAhead();
    private final HeldTrims trims = new HeldTrims();
    private final TornCuts torn;
    private final boolean isTimed;
    private final long startedMs;
    private boolean isPositioned;

    /** Negative if this cluster has no cuts yet. */
    private long cutMs = -1;

    private boolean hasTransactions;

    /** No batch that was fetched has a later commit time. */
    private long lastCommitMs;

    /** No batch beyond the cut has an earlier commit time. */
    private long firstCommitMs;

    /** Negative while the cut does not apply. */
    private long fromOffset;

    /** The next {@link #fromOffset}, and the cut that it needs. */
    private long nextOffset;

    private long nextMs;

    /** Only a {@code timed} source can have commit times. */
    CutProgress(Checkpoint checkpoint, boolean timed, long wallMs) {
        MirrorPartitionRecordOrBuilder row = checkpoint.row();
        torn = new TornCuts(checkpoint);
        isTimed = timed;
        hasTransactions = row.hasCutFromOffset();
        fromOffset = hasTransactions ? row.getCutFromOffset() : -1;
        startedMs = wallMs;
    }

    /** Takes the batches that continue the copy at {@code offset}, before they are queued. */
    void onFetched(
            List<ByteBuffer> batches,
            SourceRead.@Nullable History history,
            long offset,
            Checkpoint checkpoint,
            long wallMs) {
        if (history != null) {
            ahead.onFetched(batches, history, wallMs);
        }
        for (ByteBuffer batch : history == null ? List.<ByteBuffer>of() : batches) {
            long commitMs = CommitTimes.of(batch);
            onCommits(commitMs, commitMs);
        }
        hasTransactions |= lastCommitMs > 0 || (history != null && history.hasTransactions());
        if (hasTransactions && fromOffset < 0 && cutMs >= 0) {
            fromOffset = offset;
            checkpoint.putCutFrom(offset);
        }
    }

    private void onCommits(long firstMs, long lastMs) {
        if (lastMs > Math.max(0, cutMs)) {
            firstCommitMs = lastCommitMs > Math.max(0, cutMs) ? Math.min(firstCommitMs, firstMs) : firstMs;
        }
        lastCommitMs = Math.max(lastCommitMs, lastMs);
    }

    /**
     * The source has deleted the offsets from the end of the copy up to {@code startOffset}. Cuts that the copy has reached stay
     * right while it keeps its records, so the trim waits like any other. Before the first response, it is unknown whether the
     * source has transactions.
     */
    void onSkipped(long startOffset, ImportQueue local, long copiedUntilMs, long wallMs) {
        boolean applies = cutMs() >= 0;
        if (isTimed && cutMs >= 0) {
            torn.open(applies && copiedUntilMs > 0 ? TornCuts.lastIntactMs(copiedUntilMs) : TornCuts.ALWAYS, cutMs);
        }
        if (applies && !local.isEmptyFrom(trims.released())) {
            onCommits(TornCuts.lastIntactMs(copiedUntilMs), wallMs + CommitTimes.CLOCK_ERROR_MS);
        } else {
            trims.release(startOffset);
        }
    }

    /**
     * Takes the source's log start, after {@link #onFetched}. Only a response ends a delay, so that nothing is deleted between the
     * loss of the source and a failover.
     */
    void onSourceStart(
            long offset,
            SourceRead.@Nullable History history,
            ImportQueue local,
            long copiedUntilMs,
            boolean writesFail,
            Clock clock) {
        long seenMs = Math.max(clock.wallMs(), history == null ? 0 : history.completeUntilMs());
        trims.release(cutMs() < 0 ? offset : local.logStartOffset());
        trims.onSourceStart(offset, seenMs + CommitTimes.CLOCK_ERROR_MS, clock.monotonicMs(), copiedUntilMs);
        if (writesFail) {
            trims.onCannotWrite(clock.monotonicMs(), torn);
        }
    }

    /**
     * The source has deleted the offsets below {@code endOffset}, so they could not be compared. Without a cut, none of them
     * outlives the first new record. With one, a failover may need them.
     */
    void onAllDeleted(long endOffset, Checkpoint checkpoint) {
        if (cutMs() < 0 && !trims.keepsDropped()) {
            trims.release(endOffset);
        } else {
            checkpoint.putUnverified(endOffset);
        }
    }

    TornCuts torn() {
        return torn;
    }

    HeldTrims trims() {
        return trims;
    }

    /** Takes the link's cut, as {@link CopyPorts#cutMs} returns it. */
    void onCut(long timeMs, long committedOffset) {
        cutMs = timeMs;
        ahead.onCut(timeMs);
        trims.onCut(timeMs);
        if (committedOffset < 0) {
            return;
        }
        if (!isPositioned && fromOffset >= 0 && fromOffset < committedOffset) {
            lastCommitMs = Math.max(lastCommitMs, startedMs + UNKNOWN_COMMITS_MS);
        }
        isPositioned = true;
        if (fromOffset >= 0 && cutMs >= nextMs) {
            fromOffset = Math.max(fromOffset, nextOffset);
            nextOffset = committedOffset;
            nextMs = lastCommitMs;
        }
    }

    /** The link's cut; negative unless it applies to this partition. */
    long cutMs() {
        return fromOffset < 0 ? -1 : cutMs;
    }

    long fromOffset() {
        return fromOffset;
    }

    /** The time up to which a failover would keep a copy that is complete until {@code copiedUntilMs}. */
    long keptUntilMs(long copiedUntilMs) {
        return isBeyondCut()
                ? Math.min(Math.min(copiedUntilMs, ahead.keptUntilMs()), Math.max(cutMs, firstCommitMs - 1))
                : copiedUntilMs;
    }

    /** Why a failover would drop more than the cut suggests; empty if it would not. */
    String describe() {
        return ahead.describe();
    }

    CopyStatus.Transactions status() {
        if (isBeyondCut() || trims.isWaiting()) {
            return ahead.areMisdated() ? CopyStatus.Transactions.MISDATED : CopyStatus.Transactions.BEYOND_CUT;
        }
        return hasTransactions ? CopyStatus.Transactions.VISIBLE : CopyStatus.Transactions.NONE;
    }

    private boolean isBeyondCut() {
        return fromOffset >= 0 && (lastCommitMs > cutMs || !isPositioned);
    }
}
