// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.HashMap;
import java.util.Map;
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

    private final long limitBytes;
    private final int coordinators;
    private final Share share;
    private final Map<String, GroupUsage> byUser = new HashMap<>();
    private final Map<String, Long> uncommittedByUser = new HashMap<>();
    private GroupUsage ofUsers = GroupUsage.NONE;
    private String caller = "";
    private volatile GroupUsage used = GroupUsage.NONE;
    private long uncommittedBytes;
    private boolean storesUsers;

    /** Decides how much of a limit one user may hold. */
    @FunctionalInterface
    public interface Share {
        /** Whether a user may hold {@code held} when all groups together then hold {@code used}. */
        boolean allows(long held, long used, long capacity);
    }

    /** Allows {@code limitBytes} for groups and offsets, and half as much for members, shared by up to so many coordinators. */
    public GroupBudget(long limitBytes, int coordinators) {
        this(limitBytes, coordinators, (held, used, capacity) -> true);
    }

    /** Also keeps the groups of each user within a share. A group counts for the first user that changes it. */
    public GroupBudget(long limitBytes, int coordinators, Share share) {
        this.share = share;
        this.limitBytes = limitBytes;
        this.coordinators = coordinators;
    }

    /** The limit for groups and committed offsets. */
    public long offsetLimitBytes() {
        return limitBytes;
    }

    /** The limit for members and assignments. */
    public long memberLimitBytes() {
        return limitBytes / 2;
    }

    /** The estimated size of groups and committed offsets. */
    public long offsetBytes() {
        return used.offsetBytes();
    }

    /** The estimated size of members and assignments. */
    public long memberBytes() {
        GroupUsage now = used;
        return now.memberBytes() + now.ownedBytes();
    }

    /** The limit of each {@link RecentKeys} of a coordinator. */
    long recentKeyBytes() {
        return limitBytes / 8 / coordinators;
    }

    boolean allows(GroupUsage growth) {
        return (growth.offsetBytes() <= 0 || offsetBytes() + growth.offsetBytes() <= offsetLimitBytes())
                && (growth.memberBytes() <= 0 || memberBytes() + growth.memberBytes() <= memberLimitBytes());
    }

    /**
     * Whether a user's transaction may update existing offsets although their limit is reached. Pending offsets may then fill a
     * quarter of the limit in addition. The empty name is subject to no share.
     */
    boolean allowsPending(String user, GroupUsage growth) {
        long limit = limitBytes / 4;
        long total = used.pendingBytes() + growth.pendingBytes();
        long held = byUser.getOrDefault(user, GroupUsage.NONE).pendingBytes() + growth.pendingBytes();
        return total <= limit && (user.isEmpty() || share.allows(held, total, limit));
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

    /** From now on, the coordinators write each group's user to the log. For the group thread only. */
    public void storeUsers() {
        storesUsers = true;
    }

    boolean storesUsers() {
        return storesUsers;
    }

    String caller() {
        return caller;
    }

    /** Whether a group of this user may grow within its share. */
    boolean allows(String user, GroupUsage growth) {
        GroupUsage own = byUser.getOrDefault(user, GroupUsage.NONE);
        return fits(own, growth, GroupUsage::offsetBytes, growth.offsetBytes(), offsetLimitBytes())
                && fits(
                        own,
                        growth,
                        usage -> usage.memberBytes() + usage.ownedBytes(),
                        growth.memberBytes(),
                        memberLimitBytes());
    }

    /**
     * Groups from before feature level 8 have no stored user. Groups without a user count for every user that is not small, or
     * each failover would grant a new share.
     */
    private boolean fits(
            GroupUsage own, GroupUsage growth, ToLongFunction<GroupUsage> part, long refusable, long limit) {
        long held = part.applyAsLong(own.plus(growth));
        long unknown = held > limit / SMALL_USER_FRACTION ? part.applyAsLong(used.minus(ofUsers)) : 0;
        return refusable <= 0 || share.allows(held + unknown, part.applyAsLong(used.plus(growth)), limit);
    }

    /** Moves usage that {@link #add} has counted to a user. */
    void attribute(String user, GroupUsage growth) {
        ofUsers = ofUsers.plus(growth);
        byUser.merge(user, growth, GroupUsage::plus);
        byUser.remove(user, GroupUsage.NONE);
    }

    boolean isHalfFull() {
        return offsetBytes() > offsetLimitBytes() / 2;
    }

    /**
     * Whether too many records are waiting for replication. The change that takes a user beyond its share can be large, so the
     * other users may exceed the limit by half.
     */
    boolean isBacklogged() {
        long limit = limitBytes / 2;
        return caller.isEmpty()
                ? uncommittedBytes > limit
                : uncommittedBytes > limit + limit / 2 || isBacklogged(caller);
    }

    /** Whether a user's records that wait for replication exceed its share. For the group thread only. */
    public boolean isBacklogged(String user) {
        Long held = user.isEmpty() ? null : uncommittedByUser.get(user);
        return held != null && !share.allows(held, uncommittedBytes, limitBytes / 2);
    }

    void add(GroupUsage growth) {
        GroupUsage before = used;
        used = before.plus(growth);
    }

    void addUncommitted(String user, long bytes) {
        uncommittedByUser.merge(user, bytes, Long::sum);
        uncommittedByUser.remove(user, 0L);
        uncommittedBytes += bytes;
    }
}
