// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.v1.Quota;

/**
 * Kafka's {@code request_percentage} (KIP-124): the time that a broker's threads may spend on a caller's requests. The listeners
 * measure it, and hold back the caller's next requests. Thread-safe.
 */
public final class RequestTimeQuota {
    /** The longest delay for one request, as in Kafka. */
    public static final int DELAY_MAX_MS = 1_000;

    /** About the span of Kafka's quota windows. More debt is forgiven, so that a caller recovers soon after a burst. */
    private static final int DEBT_MAX_MS = 10_000;

    private static final double NANOS_PER_PERCENT = 1e7;

    /** Its bytes are nanoseconds. */
    private final ByteRateQuota time;

    RequestTimeQuota(ByteRateQuota time) {
        this.time = time;
    }

    static long nanosPerSecond(Quota quota) {
        return (long) Math.ceil(quota.getRequestPercentage() * NANOS_PER_PERCENT);
    }

    /** Whether the caller has this quota. */
    public boolean limits(RequestContext caller) {
        return time.rate(caller) > 0;
    }

    /** The time until the caller is within its quota, in milliseconds. */
    public int debtMs(RequestContext caller) {
        return time.throttleMs(caller);
    }

    /** Charges time, and returns the delay for the caller's next request in milliseconds. */
    public int charge(RequestContext caller, long nanos) {
        long rate = time.rate(caller);
        if (rate == 0) {
            return 0;
        }
        long roomNanos = (long) (Math.max(0, DEBT_MAX_MS - time.throttleMs(caller)) / 1e3 * rate);
        return Math.min(DELAY_MAX_MS, time.charge(caller, Math.min(nanos, roomNanos)));
    }
}
