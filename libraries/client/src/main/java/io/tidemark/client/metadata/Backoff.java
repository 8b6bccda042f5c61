// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.rate.ExponentialBackoff;

/** Exponential backoff: each pause is twice as long as the previous one. Not thread-safe. */
public final class Backoff {
    private static final int DOUBLINGS_MAX = 20;

    private final ExponentialBackoff pauses;
    private long pauseMs;
    private long untilMs = Long.MIN_VALUE;

    /**
     * Without a failure yet.
     *
     * @param firstMs pause after the first failure
     * @param maxMs longest pause
     */
    public Backoff(int firstMs, int maxMs) {
        this.pauses = new ExponentialBackoff(firstMs, Math.min(maxMs, (long) firstMs << DOUBLINGS_MAX));
    }

    /**
     * The pause between attempts that have been failing for {@code ageMs}: an eighth of that time, at least
     * {@code minMs} and otherwise at most 500 ms. It adds at most that fraction to a failover.
     */
    public static long proportionalMs(long minMs, long ageMs) {
        return RefreshBackoff.intervalMs(minMs, ageMs);
    }

    /** Begins a pause, unless there is one. */
    public void onFailure(long nowMs) {
        if (untilMs > nowMs) {
            return; // Batches of one pipeline fail together.
        }
        pauseMs = pauses.nextMs(pauseMs);
        untilMs = nowMs + pauseMs;
    }

    /** Ends the pause; the next one is short again. */
    public void reset() {
        pauseMs = 0;
        untilMs = Long.MIN_VALUE;
    }

    /** Whether it is time for another attempt. */
    public boolean isOver(long nowMs) {
        return nowMs >= untilMs;
    }

    /** When the pause ends or has ended; far in the past before the first failure. */
    public long untilMs() {
        return untilMs;
    }
}
