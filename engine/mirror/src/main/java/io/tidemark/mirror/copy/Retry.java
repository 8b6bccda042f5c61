// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.rate.ExponentialBackoff;

/** The last failure on one side of a copy, and when to try again. */
final class Retry {
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(20, 500);
    private static final long REJECTED_MS = 10_000;

    private CopyState state;
    private String message = "";
    private long delayMs;

    private long dueMs = Long.MIN_VALUE;

    Retry(CopyState state) {
        this.state = state;
    }

    CopyState state() {
        return state;
    }

    String message() {
        return message;
    }

    boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    void fail(CopyState cause, String description, long nowMs) {

        state = cause;
        message = description;
        delayMs = cause == CopyState.BATCH_REJECTED ? REJECTED_MS : BACKOFF.nextMs(delayMs);
        dueMs = nowMs + delayMs;
    }

    /** The last success is no longer current. */
    void doubt() {
        state = message.isEmpty() ? CopyState.STARTING : state;
    }

    void succeed() {
        state = CopyState.COPYING;
        message = "";
        delayMs = 0;
    }
}
