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

    /** Only a response ends a delay by age, so that nothing is deleted between the loss of the source and a failover. */
    void onSourceStart(long offset, long wallMs, long nowMs) {
        if (offset > latest.offset()) {
            latest = new Trim(offset, wallMs, nowMs);
        }
        release(nowMs - held.monotonicMs() >= CopyLimits.TRIM_DELAY_MAX_MS ? held.offset() : 0);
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
