// SPDX-License-Identifier: Apache-2.0
package io.tidemark.rate;

/** The pauses between failed attempts: {@code firstMs}, then twice the previous one, and never more than {@code maxMs}. */
public record ExponentialBackoff(long firstMs, long maxMs) {
    /** The pause after one more failure. The previous pause is 0 after a success. */
    public long nextMs(long previousMs) {
        return Math.min(maxMs, previousMs == 0 ? firstMs : 2 * previousMs);
    }

    /** The pause after a failure that follows so many others. */
    public long afterFailuresMs(int earlierFailures) {
        long pauseMs = nextMs(0);
        for (int i = 0; i < earlierFailures && pauseMs > 0 && pauseMs < maxMs; i++) {
            pauseMs = nextMs(pauseMs);
        }
        return pauseMs;
    }
}
