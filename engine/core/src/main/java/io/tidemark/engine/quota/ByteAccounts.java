// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.quota;

import io.tidemark.engine.memory.Account;
import io.tidemark.rate.TokenBucket;
import io.tidemark.security.FairShare;
import java.util.HashMap;
import java.util.Map;

/**
 * A token bucket per user that may go into debt, so that a batch of any size passes and is paid for afterwards. An idle user
 * saves up at most one second of its rate. Not thread-safe.
 */
public final class ByteAccounts {
    private static final long SWEEP_INTERVAL_MS = 1_000;

    private final Account slots;
    private final Map<String, Allowance> accounts = new HashMap<>();
    /** Shared by the users that do not fit. Evicting an account instead would forgive its debt. */
    private final Allowance overflow = new Allowance();

    private long nextSweepMs = Long.MIN_VALUE;

    private static final class Allowance {
        /** Has no capacity, so its balance is minus the bytes in use, and 0 for an idle user. */
        final TokenBucket bucket = new TokenBucket();

        String opener = FairShare.EXEMPT;
    }

    /** Keeps separate accounts for at most this many users at a time. */
    public ByteAccounts(int capacity) {
        this.slots = new Account(capacity);
    }

    /**
     * Charges a user and returns the time until it is out of debt, in milliseconds.
     *
     * @param rate bytes per second, positive; a changed rate also applies to existing debt
     * @param bytes 0 to query, negative to refund
     */
    public int charge(String user, long rate, long bytes, long nowMs) {
        return charge(accountOf(user, FairShare.EXEMPT, nowMs), rate, bytes, nowMs);
    }

    /**
     * As {@link #charge(String, long, long, long)}, for an account whose name the caller is free to invent. Beyond the {@link
     * FairShare} of accounts of {@code opener}, its further names share one.
     */
    public int chargeInvented(String opener, String name, long rate, long bytes, long nowMs) {
        return charge(accountOf(name, opener, nowMs), rate, bytes, nowMs);
    }

    private static int charge(Allowance account, long rate, long bytes, long nowMs) {
        account.bucket.setRate(rate, 0, nowMs);
        account.bucket.take(bytes, nowMs);
        return (int) Math.ceil(account.bucket.msUntil((double) -rate, nowMs));
    }

    private Allowance accountOf(String name, String opener, long nowMs) {
        Allowance known = accounts.get(name);
        if (known != null) {
            return known;
        }
        if (nowMs >= nextSweepMs) {
            nextSweepMs = nowMs + SWEEP_INTERVAL_MS;
            sweep(nowMs);
        }
        if (!slots.isWithinShare(opener, 1, slots.ceiling())) {
            // No user name contains a control character.
            return accountOf("\t" + opener, FairShare.EXEMPT, nowMs);
        }
        if (!slots.admits(opener, 1)) {
            return overflow;
        }
        Allowance opened = new Allowance();
        opened.opener = opener;
        accounts.put(name, opened);
        slots.add(opener, 1);
        return opened;
    }

    private void sweep(long nowMs) {
        accounts.values().removeIf(account -> account.bucket.balance(nowMs) == 0);
        slots.reset(accounts.size());
        accounts.values().forEach(account -> slots.attribute(account.opener, 1));
    }
}
