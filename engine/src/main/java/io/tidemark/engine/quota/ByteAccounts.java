// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.quota;

import java.util.HashMap;
import java.util.Map;

/**
 * A token bucket per user that may go into debt, so that a batch of any size passes and is paid for afterwards. An idle user
 * saves up at most one second of its rate. Not thread-safe.
 */
public final class ByteAccounts {
    private static final long SWEEP_INTERVAL_MS = 1_000;

    private final int capacity;
    private final Map<String, Account> accounts = new HashMap<>();
    /** Shared by the users that do not fit. Evicting an account instead would forgive its debt. */
    private final Account overflow = new Account();

    private long nextSweepMs = Long.MIN_VALUE;

    private static final class Account {
        double usedBytes;
        long rate;
        long atMs;

        double usedAt(long nowMs) {
            return Math.max(0, usedBytes - (nowMs - atMs) / 1e3 * rate);
        }
    }

    /** Keeps separate accounts for at most this many users at a time. */
    public ByteAccounts(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Charges a user and returns the time until it is out of debt, in milliseconds.
     *
     * @param rate bytes per second, positive; a changed rate also applies to existing debt
     * @param bytes 0 to query, negative to refund
     */
    public int charge(String user, long rate, long bytes, long nowMs) {
        Account account = accountOf(user, nowMs);
        account.usedBytes = Math.max(0, account.usedAt(nowMs) + bytes);
        account.rate = rate;
        account.atMs = nowMs;
        return (int) Math.ceil(Math.max(0, account.usedBytes - rate) * 1e3 / rate);
    }

    private Account accountOf(String user, long nowMs) {
        Account known = accounts.get(user);
        if (known != null) {
            return known;
        }
        if (nowMs >= nextSweepMs) {
            nextSweepMs = nowMs + SWEEP_INTERVAL_MS;
            accounts.values().removeIf(account -> account.usedAt(nowMs) == 0);
        }
        return accounts.size() < capacity ? accounts.computeIfAbsent(user, unused -> new Account()) : overflow;
    }
}
