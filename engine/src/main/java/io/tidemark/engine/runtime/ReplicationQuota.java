// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

/**
 * A token bucket for bytes that can go into debt, so the average rate holds however large a single fetch is. It saves
 * up at most one second's allowance. Time is an argument. Not thread-safe.
 */
final class ReplicationQuota {
    private static final double MS_PER_S = 1000;

    private long rateBytesPerS;
    private double allowanceBytes;
    private long filledMs;

    /** Sets the rate, at least 1, from now on. The first call grants one second's allowance. */
    void setRate(long bytesPerS, long nowMs) {
        if (rateBytesPerS == 0) {
            allowanceBytes = bytesPerS;
        } else {
            fill(nowMs);
        }
        filledMs = nowMs;
        rateBytesPerS = bytesPerS;
    }

    /** Bytes were taken in. */
    void onTaken(long bytes, long nowMs) {
        fill(nowMs);
        allowanceBytes -= bytes;
    }

    /** Milliseconds until more may be taken; 0 for now. */
    long waitMs(long nowMs) {
        fill(nowMs);
        return allowanceBytes > 0 ? 0 : (long) Math.floor(-allowanceBytes * MS_PER_S / rateBytesPerS) + 1;
    }

    private void fill(long nowMs) {
        if (rateBytesPerS > 0) {
            double earned = (nowMs - filledMs) * (rateBytesPerS / MS_PER_S);
            allowanceBytes = Math.min((double) rateBytesPerS, allowanceBytes + earned);
        }
        filledMs = nowMs;
    }
}
