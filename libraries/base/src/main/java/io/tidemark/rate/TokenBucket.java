// SPDX-License-Identifier: Apache-2.0
package io.tidemark.rate;

/**
 * A token bucket that may go into debt, so that an amount of any size passes and is paid for afterwards. It starts empty and
 * earns nothing until it has a rate. Not thread-safe.
 */
public final class TokenBucket {
    private long perS;
    private double capacity;
    private double tokens;
    private long updatedMs;

    /** Creates an empty bucket without a rate. */
    public TokenBucket() {}

    /** Sets the tokens earned per second from now on, and the most that can be saved. The balance is kept. */
    public void setRate(long tokensPerS, long maxTokens, long nowMs) {
        reset(balance(nowMs), nowMs);
        perS = tokensPerS;
        capacity = (double) maxTokens;
    }

    /** Replaces the balance. */
    public void reset(double balance, long nowMs) {
        tokens = balance;
        updatedMs = nowMs;
    }

    /** Takes tokens, or returns them if the amount is negative. */
    public void take(long amount, long nowMs) {
        reset(balance(nowMs) - (double) amount, nowMs);
    }

    /** The tokens available, at most the capacity; negative while in debt. */
    public double balance(long nowMs) {
        return Math.min(capacity, tokens + (double) (nowMs - updatedMs) * (double) perS / 1000);
    }

    /** Milliseconds until the balance has risen to {@code level}; 0 if it is there. */
    public double msUntil(double level, long nowMs) {
        double missing = level - balance(nowMs);
        return missing > 0 ? missing * 1000 / (double) perS : 0;
    }
}
