// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

/**
 * Spaces out the metadata refreshes that slow or failed requests ask for. At a fixed short interval, the clients of an
 * overloaded cluster would keep it overloaded. The interval is an eighth of the time for which refreshes have been needed,
 * so it adds at most that fraction to a failover. Not thread-safe.
 */
final class RefreshBackoff {
    /** An earlier query would most likely see the same image. */
    static final int MIN_INTERVAL_MS = 20;

    private static final int MAX_INTERVAL_MS = 500;
    private static final int AGE_PER_INTERVAL = 8;
    private static final int QUIET_MS = 1_000;

    private long firstMs;
    private long nextMs;

    RefreshBackoff(long nowMs) {
        firstMs = nowMs;
        nextMs = nowMs;
    }

    /** The earliest time of the next refresh. */
    long nextMs() {
        return nextMs;
    }

    void onRefresh(long nowMs) {
        if (nowMs - nextMs >= QUIET_MS) {
            firstMs = nowMs;
        }
        nextMs = nowMs + intervalMs(MIN_INTERVAL_MS, nowMs - firstMs);
    }

    /** The interval between attempts that have been failing for {@code ageMs}. */
    static long intervalMs(long minMs, long ageMs) {
        return Math.max(minMs, Math.min(MAX_INTERVAL_MS, ageMs / AGE_PER_INTERVAL));
    }

    /** Returns to the shortest interval, for a caller that blocks until it has a response. */
    void reset(long nowMs) {
        firstMs = nowMs;
        nextMs = Math.min(nextMs, nowMs + MIN_INTERVAL_MS);
    }
}
