// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

/** A token bucket that may go into debt, because the size of a response is known only afterwards. */
final class Throttle {
    /** The burst, and the size of one fetch, as a fraction of a second's bytes. */
    private static final int SLICES_PER_S = 4;

    private long bytesPerS;
    private double tokens;
    private long refilledMs;

    /** Sets the rate; 0 for no limit. */
    void setRate(long rate, long nowMs) {
        if (rate != bytesPerS) {
            bytesPerS = rate;
            tokens = 0;
            refilledMs = nowMs;
        }
    }

    /** How much one fetch may ask for now; 0 while in debt. */
    long allowedBytes(long nowMs) {
        if (bytesPerS == 0) {
            return Long.MAX_VALUE;
        }
        long sliceBytes = Math.max(1, bytesPerS / SLICES_PER_S);
        tokens = Math.min((double) sliceBytes, tokens + (nowMs - refilledMs) / 1000.0 * bytesPerS);
        refilledMs = nowMs;
        return tokens < 0 ? 0 : sliceBytes;
    }

    /** Takes tokens, or returns them if the number is negative. */
    void charge(long bytes) {
        tokens -= (double) bytes;
    }
}
