// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceRead;

/** Gives the source the epoch at which a copy ends, and judges its response that the two logs differ. */
final class Divergence {
    /** Long enough to learn of a new source leader. */
    static final long CONFIRMATION_MS = 10_000;

    private final Checkpoint checkpoint;

    /** An upper bound on the source's epochs below the fork. */
    private int forkEpoch;

    private long doubtedSinceMs = Long.MAX_VALUE;

    enum Verdict {
        NOTHING_LOST,
        UNCONFIRMED,
        TRUNCATED
    }

    Divergence(CopyTask task, Checkpoint checkpoint) {
        this.forkEpoch = task.fork().sourceEpoch();
        this.checkpoint = checkpoint;
    }

    /** The source's epoch of the last offset in the copy. */
    int lastEpoch(CopyTask task, long endOffset) {
        return endsWithOwnRecord(task, endOffset) ? forkEpoch : checkpoint.epochAt(endOffset - 1);
    }

    /** Whether the last record predates a switchover, so that its exact epoch in the source is unknown. */
    private boolean endsWithOwnRecord(CopyTask task, long endOffset) {
        long last = endOffset - 1;
        return last >= 0 && last < task.fork().offset() && checkpoint.epochAt(last) == Checkpoint.NO_EPOCH;
    }

    /** The records before a gap stay until the cut has passed it, so the log start does not show every skip. */
    private boolean isGapEnd(long offset) {
        return checkpoint.row().getGapsList().stream().anyMatch(gap -> gap.getEndOffset() == offset);
    }

    /** Only an unbroken series of responses confirms a truncation. */
    void interrupt() {
        doubtedSinceMs = Long.MAX_VALUE;
    }

    /** @param keptFromOffset the copy keeps no record below this offset */
    Verdict judge(SourceRead.Diverged diverged, CopyTask task, long endOffset, long keptFromOffset, long nowMs) {
        if (endsWithOwnRecord(task, endOffset)
                && diverged.endOffset() >= endOffset
                && diverged.epoch() >= 0
                && diverged.epoch() < forkEpoch) {
            // The source only forgets epochs that have no records.
            forkEpoch = diverged.epoch();
            return Verdict.NOTHING_LOST;
        }
        if (lastEpoch(task, endOffset) != Checkpoint.NO_EPOCH || (endOffset > keptFromOffset && !isGapEnd(endOffset))) {
            return Verdict.TRUNCATED;
        }
        // A copy that has skipped to the source's log start has no epoch to fence a deposed leader, whose log ends
        // earlier.
        if (checkpoint.row().getUnverifiedEndOffset() < endOffset) {
            // If the truncation is real, a failback must not take the source's new records below this offset for
            // copied.
            checkpoint.putUnverified(endOffset);
        }
        doubtedSinceMs = Math.min(doubtedSinceMs, nowMs);
        return nowMs - doubtedSinceMs < CONFIRMATION_MS ? Verdict.UNCONFIRMED : Verdict.TRUNCATED;
    }
}
