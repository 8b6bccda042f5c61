// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.metadata.MonotonicClock;
import java.time.Duration;

/** Shortens a group consumer's timeouts once it is closing. Thread-safe. */
final class CloseDeadline {
    private static final long NONE = Long.MAX_VALUE;

    private volatile long deadlineMs = NONE;

    void start(Duration timeout) {
        deadlineMs = MonotonicClock.deadlineMs(timeout);
    }

    /** The given timeout, or the time left for closing if that is less. */
    long limit(long timeoutMs) {
        long deadline = deadlineMs;
        return deadline == NONE ? timeoutMs : Math.max(0, Math.min(timeoutMs, deadline - MonotonicClock.nowMs()));
    }
}
