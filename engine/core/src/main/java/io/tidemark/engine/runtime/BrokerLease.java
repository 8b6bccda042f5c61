// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

/**
 * The time until which no other broker can be elected in this one's place. One lease covers all partitions.
 *
 * <p>Expiry is checked against the clock, not signalled: a process that was frozen must see it before any thread could
 * send a notification. Set by the broker's lifecycle thread, read by any thread.
 */
public final class BrokerLease {
    /** The end time that means no lease. */
    public static final long NONE = Long.MIN_VALUE;

    private volatile long endMs = NONE;

    /** Whether the lease is valid at {@code nowMs}, which must be read after the request being decided arrived. */
    boolean isValid(long nowMs) {
        return nowMs < endMs;
    }

    /** Sets the expiry, in milliseconds of the broker's monotonic clock; {@link #NONE} ends the lease at once. */
    void endAt(long newEndMs) {
        endMs = newEndMs;
    }

    long endMs() {
        return endMs;
    }
}
