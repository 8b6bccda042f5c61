// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * The offset below which every record is committed. Only {@link #lowerTo} and {@link #restartAt} may move it back, and
 * only with a truncation (guards G14, G22).
 */
final class HighWatermark {
    private long offset;
    private int confirmedLeaderEpoch;

    /**
     * @param hint the last checkpointed value
     * @param confirmedLeaderEpoch a leader epoch whose leader had the records below it; -1 if unknown
     */
    HighWatermark(long hint, long logStartOffset, long logEndOffset, int confirmedLeaderEpoch) {
        this.offset = boundedHint(hint, logStartOffset, logEndOffset);
        this.confirmedLeaderEpoch = confirmedLeaderEpoch;
    }

    /** Clamps the checkpointed value to the log. It is only a hint; the log is never truncated to it (guard G15). */
    private static long boundedHint(long hint, long logStartOffset, long logEndOffset) {
        return Math.min(Math.max(hint, logStartOffset), logEndOffset);
    }

    long offset() {
        return offset;
    }

    /** Leader epoch in which the value was last confirmed, to detect a later unclean election. */
    int confirmedLeaderEpoch() {
        return confirmedLeaderEpoch;
    }

    /** Raises the high watermark. Returns whether it moved. */
    boolean advanceTo(long candidate, int leaderEpoch) {
        if (wouldFall(candidate)) {
            return false;
        }
        confirmedLeaderEpoch = Math.max(confirmedLeaderEpoch, leaderEpoch);
        if (candidate == offset) {
            return false;
        }
        offset = candidate;
        return true;
    }

    /** A new leader or a late message may carry an older high watermark than this one (guard G14). */
    private boolean wouldFall(long candidate) {
        return candidate < offset;
    }

    /** Lowers the high watermark for a truncation. Returns whether it moved. */
    boolean lowerTo(long endOffset) {
        if (endOffset >= offset) {
            return false;
        }
        offset = endOffset;
        return true;
    }

    void restartAt(long logStartOffset) {
        offset = logStartOffset;
    }
}
