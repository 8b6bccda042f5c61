// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/**
 * A group's epoch.
 *
 * @param groupEpoch grows with every new assignment
 * @param emptySinceMs since when it has no members, milliseconds since 1970-01-01 UTC; {@link #NOT_EMPTY} while it has some
 * @param assignor assignor of the newest assignment
 * @param isShare whether it is a share group
 */
public record GroupEpoch(int groupEpoch, long emptySinceMs, String assignor, boolean isShare) {
    /** Of a group with members. */
    public static final long NOT_EMPTY = -1;

    /** Of a consumer group. */
    public GroupEpoch(int groupEpoch, long emptySinceMs, String assignor) {
        this(groupEpoch, emptySinceMs, assignor, false);
    }
}
