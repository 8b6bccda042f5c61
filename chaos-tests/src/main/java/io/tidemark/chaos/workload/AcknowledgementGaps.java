// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import java.util.concurrent.TimeUnit;

/** The longest time between two acknowledgements. Times are of {@link System#nanoTime}. Thread-safe. */
public final class AcknowledgementGaps {
    private long lastNanos = System.nanoTime();
    private long longestNanos;

    /** Forgets earlier gaps. The next one begins at {@code nowNanos}. */
    public synchronized void restart(long nowNanos) {
        lastNanos = nowNanos;
        longestNanos = 0;
    }

    /** A write was acknowledged. */
    public synchronized void onAcknowledged(long nowNanos) {
        longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
        lastNanos = Math.max(lastNanos, nowNanos);
    }

    /** The longest gap that an acknowledgement has ended. */
    public synchronized long longestMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }
}
