// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

/**
 * Paces reads to an average rate. It is a token bucket that may go into debt, because the size of a response is known
 * only afterwards. Pure; not thread-safe.
 */
public final class ReadThrottle {
    /** The burst, and the size of one read, as a fraction of a second's bytes. */
    private static final int SLICES_PER_S = 4;

    private long bytesPerS;
    private double tokens;
    private long refilledMs;

    /** Starts with an empty bucket. A rate of 0 means no limit. */
    public ReadThrottle(long bytesPerS, long nowMs) {
        this.bytesPerS = bytesPerS;
        this.refilledMs = nowMs;
    }

    /** Sets the rate. A change cancels any debt or savings. */
    public void setRate(long rate, long nowMs) {
        if (rate != bytesPerS) {
            bytesPerS = rate;
            tokens = 0;
            refilledMs = nowMs;
        }
    }

    /** How much one read should ask for. */
    public long sliceBytes() {
        return bytesPerS == 0 ? Long.MAX_VALUE : Math.max(1, bytesPerS / SLICES_PER_S);
    }

    /** A slice, or 0 while in debt. */
    public long allowedBytes(long nowMs) {
        onRead(0, nowMs);
        return tokens < 0 ? 0 : sliceBytes();
    }

    /** Takes tokens, or returns them if the number is negative. */
    public void onRead(long bytes, long nowMs) {
        if (bytesPerS > 0) {
            tokens = Math.min((double) sliceBytes(), tokens + (nowMs - refilledMs) / 1000.0 * bytesPerS)
                    - (double) bytes;
            refilledMs = nowMs;
        }
    }

    /** When the debt is repaid; a past time if there is none. */
    public long nextReadMs() {
        return tokens < 0 ? refilledMs + Math.round(-tokens * 1000 / (double) bytesPerS) : refilledMs;
    }
}
