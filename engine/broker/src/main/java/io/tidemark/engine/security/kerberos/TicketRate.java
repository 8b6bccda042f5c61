// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import java.util.function.LongSupplier;

/**
 * Limits how fast a node accepts tickets, because the JDK remembers each login for some minutes to detect replays. Only logins that
 * prove a session key count, so a peer without credentials cannot use up the rate. Not thread-safe.
 */
public final class TicketRate {
    static final int PER_SECOND = 100;
    static final int BURST = 10_000;

    private static final long INTERVAL_MS = 1_000 / PER_SECOND;

    private final LongSupplier monotonicMs;
    private long paidAtMs;

    public TicketRate(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
        this.paidAtMs = monotonicMs.getAsLong();
    }

    boolean hasRoom() {
        return paidAtMs - monotonicMs.getAsLong() < BURST * INTERVAL_MS;
    }

    void count() {
        paidAtMs = Math.max(paidAtMs, monotonicMs.getAsLong()) + INTERVAL_MS;
    }
}
