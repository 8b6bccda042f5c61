// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceRead;

/**
 * Delays the source's trims until the link's cut has passed them. An application may delete the input of a transaction as soon as
 * that has committed, as Kafka Streams does, and needs it again if a failover drops the transaction. It also holds back a start that
 * the source got by turning tiering off, because nobody has asked the copy to delete those records, and it may have the only ones.
 */
final class HeldTrims {
    /** The log start that the copy may have. */
    private long released;

    /** The highest start of the source that retention or a trim accounts for, and the highest of all. */
    private long requested;

    private long reported;

    private Trim held = Trim.NONE;
    private Trim latest = Trim.NONE;

    /** The transactions that caused a trim had committed by {@code wallMs}. */
    private record Trim(long offset, long wallMs, long monotonicMs) {
        static final Trim NONE = new Trim(0, 0, 0);
    }

    /**
     * A delay also ends once the copy is far past the trim, which bounds the disk space. A plan sees that from the distance between
     * the copy and the cut. Age alone does not end it, because a copy that lags still needs the records.
     */
    void onSourceStart(long offset, long wallMs, long nowMs, long copiedUntilMs) {
        if (offset > latest.offset()) {
            latest = new Trim(offset, wallMs, nowMs);
        }
        release(copiedUntilMs - held.wallMs() >= CopyLimits.TRIM_DELAY_MAX_MS ? held.offset() : 0);
    }

    /** Takes the cause of the source's log start. An empty copy has nothing to keep. */
    void onRead(SourceRead read, boolean isEmpty) {
        if (read instanceof SourceRead.BelowStart below) {
            onStart(below.logStartOffset(), isEmpty ? Long.MAX_VALUE : below.requestedStartOffset());
        } else if (read instanceof SourceRead.Records records) {
            onStart(records.logStartOffset(), isEmpty ? Long.MAX_VALUE : records.requestedStartOffset());
        }
    }

    private void onStart(long offset, long requestedOffset) {
        reported = Math.max(reported, offset);
        requested = Math.max(requested, Math.min(offset, requestedOffset));
    }

    /** Whether the copy keeps records that the source has dropped with its tier. */
    boolean keepsDropped() {
        return requested < reported;
    }

    /** Whether a source that starts at the offset has only found the records again that a copy without gaps has kept. */
    boolean hasKept(long offset, ImportQueue local, Checkpoint checkpoint) {
        return keepsDropped()
                && local.logStartOffset() <= offset
                && checkpoint.row().getGapsCount() == 0;
    }

    /** Ends an old delay, which may be what fills the disk, and gives up the cuts that need its records. */
    void onCannotWrite(long nowMs, TornCuts torn) {
        if (held.offset() > released && nowMs - held.monotonicMs() >= CopyLimits.TRIM_DELAY_MAX_MS) {
            torn.includeBefore(held.wallMs());
            release(held.offset());
        }
    }

    void onCut(long cutMs) {
        release(cutMs >= held.wallMs() ? held.offset() : 0);
    }

    /** Ends the delay of the trims up to an offset. */
    void release(long offset) {
        released = Math.max(released, offset);
        if (held.offset() <= released) {
            held = latest;
        }
    }

    long released() {
        return keepsDropped() ? Math.min(released, requested) : released;
    }

    boolean isWaiting() {
        return latest.offset() > released;
    }
}
