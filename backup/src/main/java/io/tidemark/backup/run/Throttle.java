// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

/** Paces reads to an average rate, allowing bursts of a quarter of a second. */
final class Throttle {
    private static final int READ_BYTES_MAX = 8 << 20;
    private static final int BURST_MS = 250;

    private final long bytesPerSecond;
    private double nextReadMs;

    /** A rate of 0 means no limit. */
    Throttle(long bytesPerSecond, long nowMs) {
        this.bytesPerSecond = bytesPerSecond;
        this.nextReadMs = (double) nowMs;
    }

    int readBytes() {
        return bytesPerSecond == 0
                ? READ_BYTES_MAX
                : (int) Math.max(1, Math.min(READ_BYTES_MAX, bytesPerSecond / (1000 / BURST_MS)));
    }

    void onRead(long bytes, long nowMs) {
        if (bytesPerSecond > 0) {
            nextReadMs = Math.max(nextReadMs, (double) (nowMs - BURST_MS)) + bytes * 1000.0 / bytesPerSecond;
        }
    }

    long nextReadMs() {
        return (long) nextReadMs;
    }
}
