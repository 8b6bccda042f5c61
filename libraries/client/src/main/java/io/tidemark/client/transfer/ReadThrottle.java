// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.rate.TokenBucket;

/**
 * Paces reads to an average rate. It is a token bucket that may go into debt, because the size of a response is known
 * only afterwards. Pure; not thread-safe.
 */
public final class ReadThrottle {
    /** The burst, and the size of one read, as a fraction of a second's bytes. */
    private static final int SLICES_PER_S = 4;

    private final TokenBucket bucket = new TokenBucket();
    private long bytesPerS;
    private long refilledMs;

    /** Starts with an empty bucket. A rate of 0 means no limit. */
    public ReadThrottle(long bytesPerS, long nowMs) {
        restart(bytesPerS, nowMs);
    }

    /** Sets the rate. A change cancels any debt or savings. */
    public void setRate(long rate, long nowMs) {
        if (rate != bytesPerS) {
            restart(rate, nowMs);
        }
    }

    private void restart(long rate, long nowMs) {
        bytesPerS = rate;
        refilledMs = nowMs;
        bucket.setRate(rate, sliceBytes(), nowMs);
        bucket.reset(0, nowMs);
    }

    /** How much one read should ask for. */
    public long sliceBytes() {
        return bytesPerS == 0 ? Long.MAX_VALUE : Math.max(1, bytesPerS / SLICES_PER_S);
    }

    /** A slice, or 0 while in debt. */
    public long allowedBytes(long nowMs) {
        onRead(0, nowMs);
        return bucket.balance(nowMs) < 0 ? 0 : sliceBytes();
    }

    /** Takes tokens, or returns them if the number is negative. */
    public void onRead(long bytes, long nowMs) {
        if (bytesPerS > 0) {
            bucket.take(bytes, nowMs);
            refilledMs = nowMs;
        }
    }

    /** When the debt is repaid; a past time if there is none. */
    public long nextReadMs() {
        return refilledMs + Math.round(bucket.msUntil(0, refilledMs));
    }
}
