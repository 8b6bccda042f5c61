// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Time for waits and limits, in milliseconds from an arbitrary start; steps of the wall clock do not move it. */
public final class MonotonicClock {
    private MonotonicClock() {}

    /**
     * The time at which a timeout expires. Timeouts beyond 292 years are shortened to that.
     *
     * @throws IllegalArgumentException if the timeout is negative
     */
    public static long deadlineMs(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must not be negative: " + timeout);
        }
        return nowMs() + TimeUnit.NANOSECONDS.convert(timeout) / 1_000_000;
    }

    /** Now. */
    public static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }
}
