// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ErrorCode;

/**
 * The wait between two attempts of a blocking call.
 *
 * @param what the call's description, for messages
 * @param ifInterrupted the call's outcome if its thread is interrupted
 */
public record Pause(String what, Outcome ifInterrupted) {
    /** For a call that may have been applied. */
    public Pause(String what) {
        this(what, Outcome.UNKNOWN);
    }

    /**
     * Waits {@code durationMs}, or until {@code deadlineMs} on {@link MonotonicClock} if that is sooner.
     *
     * @throws TidemarkException when the thread is interrupted; it stays so
     */
    public void between(long durationMs, long deadlineMs) {
        long leftMs = deadlineMs - MonotonicClock.nowMs();
        try {
            Thread.sleep(Math.max(0, Math.min(durationMs, leftMs)));
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    /** Like {@link #between}, but waits longer the longer ago the call started: an eighth of that time, up to 500 ms. */
    public void backOff(long minMs, long startMs, long deadlineMs) {
        between(RefreshBackoff.intervalMs(minMs, MonotonicClock.nowMs() - startMs), deadlineMs);
    }

    /** Restores the interrupt flag and returns the exception to throw. */
    public TidemarkException interrupted() {
        Thread.currentThread().interrupt();
        return new TidemarkException(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, what + " was interrupted", ifInterrupted);
    }
}
