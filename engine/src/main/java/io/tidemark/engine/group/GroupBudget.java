// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/**
 * The heap that all coordinators of a broker may fill. Only growth is refused: state that is already in the log always
 * loads, and members keep committing the partitions that have an offset. Offsets and members have separate limits, so
 * abandoned offsets never keep the consumers of an existing group from restarting.
 *
 * <p>Changed on the group thread only. The public methods may be called on any thread.
 */
public final class GroupBudget {
    private final long limitBytes;
    private final int coordinators;
    private volatile GroupUsage used = GroupUsage.NONE;
    private long uncommittedBytes;

    /** Allows {@code limitBytes} for groups and offsets, and half as much for members, shared by up to so many coordinators. */
    public GroupBudget(long limitBytes, int coordinators) {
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

    boolean isHalfFull() {
        return offsetBytes() > offsetLimitBytes() / 2;
    }

    /** Whether too many records are waiting for replication. */
    boolean isBacklogged() {
        return uncommittedBytes > limitBytes / 2;
    }

    void add(GroupUsage growth) {
        GroupUsage before = used;
        used = before.plus(growth);
    }

    void addUncommitted(long bytes) {
        uncommittedBytes += bytes;
    }
}
