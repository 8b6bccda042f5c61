// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.rate.TokenBucket;

/** Limits the average rate of replicated bytes, with a burst of one second's allowance. Not thread-safe. */
final class ReplicationQuota {
    private final TokenBucket bucket = new TokenBucket();
    private boolean hasRate;

    /** Sets the rate, at least 1, from now on. The first call grants one second's allowance. */
    void setRate(long bytesPerS, long nowMs) {
        bucket.setRate(bytesPerS, bytesPerS, nowMs);
        if (!hasRate) {
            bucket.reset((double) bytesPerS, nowMs);
            hasRate = true;
        }
    }

    /** Charges fetched bytes. */
    void onTaken(long bytes, long nowMs) {
        bucket.take(bytes, nowMs);
    }

    /** Milliseconds until more may be taken; 0 for now. */
    long waitMs(long nowMs) {
        return bucket.balance(nowMs) > 0 ? 0 : (long) Math.floor(bucket.msUntil(0, nowMs)) + 1;
    }
}
