// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.engine.tier.TierException;
import io.tidemark.rate.TokenBucket;
import java.util.function.LongSupplier;

/** Delays transfers to an average rate. A transfer of any size passes at once, and the next ones wait for it. Thread-safe. */
final class RateLimit {
    private final TokenBucket bucket = new TokenBucket();
    private final LongSupplier clockMs;

    /** The bytes of all transfers so far. */
    private long chargedBytes;

    RateLimit(long bytesPerS, LongSupplier clockMs) {
        this.clockMs = clockMs;
        bucket.setRate(bytesPerS, bytesPerS, clockMs.getAsLong());
        bucket.reset((double) bytesPerS, clockMs.getAsLong());
    }

    /** Applies to the transfers that are waiting too. */
    synchronized void setRate(long bytesPerS) {
        bucket.setRate(bytesPerS, bytesPerS, clockMs.getAsLong());
        notifyAll();
    }

    /** Charges a transfer, and returns the milliseconds until it may start. */
    synchronized long reserve(long bytes) {
        long waitMs = waitMs(chargedBytes);
        bucket.take(bytes, clockMs.getAsLong());
        chargedBytes += bytes;
        return waitMs;
    }

    /** The time until the first so many bytes are paid for. */
    private long waitMs(long earlierBytes) {
        return (long) Math.ceil(bucket.msUntil((double) (earlierBytes - chargedBytes), clockMs.getAsLong()));
    }

    synchronized void await(long bytes) throws TierException {
        long earlierBytes = chargedBytes;
        try {
            for (long waitMs = reserve(bytes); waitMs > 0; waitMs = waitMs(earlierBytes)) {
                wait(waitMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw TierException.unavailable("interrupted while waiting for the rate limit", e);
        }
    }
}
