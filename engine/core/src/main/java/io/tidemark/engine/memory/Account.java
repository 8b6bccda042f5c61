// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import io.tidemark.security.FairShare;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * The usage of one budget, in total and by user. Counting never fails, so state that must be loaded always is. A caller that may
 * refuse asks {@link #admits} first.
 *
 * <p>Thread-safe. Callers that need a check and its charge to be atomic hold their own lock. It has no clock, thread or I/O.
 */
public final class Account {
    /** The claims of accounts that only their ceiling limits. */
    public static final LongFunction<LongUnaryOperator> ALONE = ceiling -> used -> ceiling;

    private final long ceiling;
    private final LongUnaryOperator claim;
    private final Map<String, Long> byUser = new ConcurrentHashMap<>();
    private final AtomicLong ofUsers = new AtomicLong();
    private final AtomicLong used = new AtomicLong();

    /** An account outside the common pool. */
    public Account(long ceiling) {
        this(ceiling, ALONE);
    }

    /** An account with one of the {@link Ledger#claims}. */
    public Account(long ceiling, LongFunction<LongUnaryOperator> claims) {
        this.ceiling = ceiling;
        this.claim = claims.apply(ceiling);
    }

    /** The limit while the common pool has room. */
    public long ceiling() {
        return ceiling;
    }

    /** The limit now, which is below the ceiling while other accounts hold the common pool. */
    public long capacity() {
        return claim.applyAsLong(used());
    }

    /** The usage of all users and of none. */
    public long used() {
        return used.get();
    }

    /** The usage of a user; for {@link FairShare#EXEMPT}, the usage that counts for no user. */
    public long held(String user) {
        return user.equals(FairShare.EXEMPT) ? used() - ofUsers.get() : byUser.getOrDefault(user, 0L);
    }

    /** The usage of the largest user other than this one. */
    public long largestExcept(String user) {
        long largest = 0;
        for (Map.Entry<String, Long> held : byUser.entrySet()) {
            largest = held.getKey().equals(user) ? largest : Math.max(largest, held.getValue());
        }
        return largest;
    }

    /** Whether the growth fits the capacity and the user's share of it. */
    public boolean admits(String user, long growth) {
        return admits(user, growth, capacity());
    }

    /** Whether the growth fits this limit and the user's share of it. */
    public boolean admits(String user, long growth, long limit) {
        return used() + growth <= limit && isWithinShare(user, growth, limit);
    }

    /** Like {@link #admits(String, long)}, but a user that holds nothing needs no share. */
    public boolean admitsOrIsFirst(String user, long growth) {
        return admits(held(user) == 0 ? FairShare.EXEMPT : user, growth);
    }

    /** Whether the growth keeps the user within its {@link FairShare} of this limit. */
    public boolean isWithinShare(String user, long growth, long limit) {
        return user.equals(FairShare.EXEMPT) || FairShare.allows(held(user) + growth, used() + growth, limit);
    }

    /** Counts growth, or a release if it is negative. */
    public void add(String user, long change) {
        attribute(user, change);
        long unused = claim.applyAsLong(used.addAndGet(change));
    }

    /** Moves usage that counts for no user to this one, or back if it is negative. */
    public void attribute(String user, long change) {
        if (change != 0 && !user.equals(FairShare.EXEMPT)) {
            ofUsers.addAndGet(change);
            byUser.merge(user, change, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    /** Replaces the usage with a total that counts for no user. No other thread may change the account meanwhile. */
    public void reset(long total) {
        byUser.clear();
        ofUsers.set(0);
        add(FairShare.EXEMPT, total - used());
    }
}
