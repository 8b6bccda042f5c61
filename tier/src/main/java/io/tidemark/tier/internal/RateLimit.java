// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier.internal;

import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.rate.TokenBucket;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Delays transfers to an average rate. A transfer of any size passes at once, and the next ones wait for it. Thread-safe. */
final class RateLimit {
    private final TokenBucket bucket = new TokenBucket();
    private final LongSupplier clockMs;

    RateLimit(long bytesPerS, LongSupplier clockMs) {
        this.clockMs = clockMs;
        bucket.setRate(bytesPerS, bytesPerS, clockMs.getAsLong());
        bucket.reset((double) bytesPerS, clockMs.getAsLong());
    }

    /** Charges a transfer, and returns the milliseconds until it may start. */
    synchronized long reserve(long bytes) {
        long nowMs = clockMs.getAsLong();
        long waitMs = (long) Math.ceil(bucket.msUntil(0, nowMs));
        bucket.take(bytes, nowMs);
        return waitMs;
    }

    void await(long bytes) throws TierException {
        try {
            TimeUnit.MILLISECONDS.sleep(reserve(bytes));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw TierException.unavailable("interrupted while waiting for the rate limit", e);
        }
    }
}
