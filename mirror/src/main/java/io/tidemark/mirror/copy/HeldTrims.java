// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

/**
 * Delays the source's trims until the link's cut has passed them. An application may delete the input of a transaction as soon as
 * that has committed, as Kafka Streams does, and needs it again if a failover drops the transaction.
 */
final class HeldTrims {
    /** The log start that the copy may have. */
    private long released;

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
        return released;
    }

    boolean isWaiting() {
        return latest.offset() > released;
    }
}
