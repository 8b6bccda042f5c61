// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;

/**
 * The heap that all coordinators of a broker may fill. Only growth is refused: state that is already in the log always
 * loads, and members keep committing the partitions that have an offset. Offsets and members have separate limits, so
 * abandoned offsets never keep the consumers of an existing group from restarting.
 *
 * <p>Changed on the group thread only. The sizes may be read on any thread.
 */
public final class GroupBudget {
    private static final int SMALL_USER_FRACTION = 64;
    private static final int RESERVE_FRACTION = 16;

    private final int coordinators;
    private final Share share;
    private final Account offsets;
    private final Account members;
    private final Account pending;
    private final Account backlog;
    private String caller = "";

    /** Decides how much of a limit one user may hold. */
    @FunctionalInterface
    public interface Share {
        /** Whether a user may hold {@code held} when all groups together then hold {@code used}. */
        boolean allows(long held, long used, long capacity);
    }

    /**
     * Allows {@code limitBytes} for groups and offsets, and half as much for members, shared by up to so many coordinators. The
     * groups of each user stay within a share. A group counts for the first user that changes it.
     *
     * @param claims given a limit, returns the function from its usage to the part of it that is available now
     */
    public GroupBudget(long limitBytes, int coordinators, Share share, LongFunction<LongUnaryOperator> claims) {
        this.share = share;
        this.coordinators = coordinators;
        offsets = new Account(limitBytes, claims);
        members = new Account(Budget.GROUP_MEMBERS.beside(Budget.GROUP_OFFSETS, limitBytes), claims);
        backlog = new Account(Budget.GROUP_BACKLOG.beside(Budget.GROUP_OFFSETS, limitBytes), claims);
        pending = new Account(Budget.PENDING_OFFSETS.beside(Budget.GROUP_OFFSETS, limitBytes));
    }

    /** The limit for groups and committed offsets. */
    public long offsetLimitBytes() {
        return offsets.ceiling();
    }

    /** The limit for members and assignments. */
    public long memberLimitBytes() {
        return members.ceiling();
    }

    /** The estimated size of groups and committed offsets. */
    public long offsetBytes() {
        return offsets.used();
    }

    /** The estimated size of members and assignments. */
    public long memberBytes() {
        return members.used();
    }

    /** The limit of each of a coordinator's two {@link RecentKeys}. */
    long recentKeyBytes() {
        return Budget.GROUP_CALLERS.beside(Budget.GROUP_OFFSETS, offsetLimitBytes()) / 2 / coordinators;
    }

    /**
     * Whether a user's transaction may update existing offsets although their limit is reached. Pending offsets may then fill a
     * quarter of the limit in addition. The empty name is subject to no share.
     */
    boolean allowsPending(String user, GroupUsage growth) {
        long total = pending.used() + growth.pendingBytes();
        return total <= pending.ceiling()
                && (user.isEmpty()
                        || share.allows(pending.held(user) + growth.pendingBytes(), total, pending.ceiling()));
    }

    /** Runs a coordinator's input on behalf of a user; the empty name is subject to no share. For the group thread only. */
    public void onBehalfOf(String user, Runnable input) {
        caller = user;
        try {
            input.run();
        } finally {
            caller = "";
        }
    }

    String caller() {
        return caller;
    }

    /** Whether a group of this user may grow within such limits, and within its share of them. */
    boolean allows(String user, GroupUsage growth, ToLongFunction<Account> limit) {
        return fits(offsets, user, growth.offsetBytes(), 0, limit.applyAsLong(offsets))
                && fits(members, user, growth.memberBytes(), growth.ownedBytes(), limit.applyAsLong(members));
    }

    /**
     * Groups from before feature level 8 have no stored user. Groups without a user count for every user that is not small, or
     * each failover would grant a new share.
     */
    private boolean fits(Account account, String user, long refusable, long following, long limit) {
        long held = account.held(user) + refusable + following;
        long unknown = held > limit / SMALL_USER_FRACTION ? account.held("") : 0;
        long total = account.used() + refusable;
        return refusable <= 0
                || (total <= limit && (user.isEmpty() || share.allows(held + unknown, total + following, limit)));
    }

    /** Moves usage that {@link #add} has counted to a user. */
    void attribute(String user, GroupUsage growth) {
        offsets.attribute(user, growth.offsetBytes());
        members.attribute(user, growth.memberBytes() + growth.ownedBytes());
        pending.attribute(user, growth.pendingBytes());
    }

    /** Whether a user could not add a sixteenth of the limit for offsets. */
    boolean isShortFor(String user) {
        return !fits(offsets, user, offsetLimitBytes() / RESERVE_FRACTION, 0, offsetLimitBytes());
    }

    boolean isHalfFull() {
        return offsetBytes() > offsetLimitBytes() / 2;
    }

    /**
     * Whether too many records are waiting for replication. The change that takes a user beyond its share can be large, so the
     * other users may exceed the limit by half.
     */
    boolean isBacklogged() {
        long limit = backlog.capacity();
        return caller.isEmpty() ? backlog.used() >= limit : backlog.used() > limit + limit / 2 || isBacklogged(caller);
    }

    /** Whether a user's records that wait for replication exceed its share. For the group thread only. */
    public boolean isBacklogged(String user) {
        long held = user.isEmpty() ? 0 : backlog.held(user);
        return held > 0 && !share.allows(held, backlog.used(), backlog.capacity());
    }

    void add(GroupUsage growth) {
        offsets.add("", growth.offsetBytes());
        members.add("", growth.memberBytes() + growth.ownedBytes());
        pending.add("", growth.pendingBytes());
    }

    void addUncommitted(String user, long bytes) {
        backlog.add(user, bytes);
    }
}
