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

    CutProgress(MirrorPartitionRecordOrBuilder row, long wallMs) {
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
            if (commitMs > Math.max(0, cutMs)) {
                firstCommitMs = lastCommitMs > Math.max(0, cutMs) ? Math.min(firstCommitMs, commitMs) : commitMs;
            }
            lastCommitMs = Math.max(lastCommitMs, commitMs);
        }
        hasTransactions |= lastCommitMs > 0 || (history != null && history.hasTransactions());
        if (hasTransactions && fromOffset < 0 && cutMs >= 0) {
            fromOffset = offset;
            checkpoint.putCutFrom(offset);
        }
    }

    /** Takes the source's log start, after {@link #onFetched}. */
    void onSourceStart(long offset, SourceRead.@Nullable History history, ImportQueue local, Clock clock) {
        long seenMs = Math.max(clock.wallMs(), history == null ? 0 : history.completeUntilMs());
        trims.release(cutMs() < 0 ? offset : local.logStartOffset());
        trims.onSourceStart(offset, seenMs + CommitTimes.CLOCK_ERROR_MS, clock.monotonicMs());
    }

    /**
     * The source has deleted the offsets below {@code endOffset}, so they could not be compared. Without a cut, none of them
     * outlives the first new record. With one, a failover may need them.
     */
    void onAllDeleted(long endOffset, Checkpoint checkpoint) {
        if (cutMs() < 0) {
            trims.release(endOffset);
        } else {
            checkpoint.putUnverified(endOffset);
        }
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
