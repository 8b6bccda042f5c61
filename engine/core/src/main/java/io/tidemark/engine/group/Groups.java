// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import org.pcollections.TreePMap;

/**
 * The groups of one partition of the offsets topic at one point of its log. Immutable.
 *
 * @param byId groups by id; one of which nothing is known is not there
 * @param users the stored users by group id
 * @param lastMarkers the last transaction markers by producer id
 */
public record Groups(
        TreePMap<String, Group> byId,
        TreePMap<String, String> users,
        TreePMap<Long, GroupRecord.LastMarker> lastMarkers) {
    /** Before the first record. */
    public static final Groups NONE = new Groups(TreePMap.empty());

    /** Groups without stored users. */
    public Groups(TreePMap<String, Group> byId) {
        this(byId, TreePMap.empty());
    }

    /** Groups without transactions. */
    public Groups(TreePMap<String, Group> byId, TreePMap<String, String> users) {
        this(byId, users, TreePMap.empty());
    }

    /** The number of the producer's last marker; below every number if there is none. */
    long lastMarkerNumber(long producerId) {
        GroupRecord.LastMarker marker = lastMarkers.get(producerId);
        return marker == null ? Long.MIN_VALUE : marker.number();
    }

    /** A group, which may have nothing. */
    Group group(String groupId) {
        Group group = byId.get(groupId);
        return group == null ? Group.nothing(groupId) : group;
    }

    /** The groups after a record. */
    public Groups with(GroupRecord record) {
        if (record instanceof GroupRecord.User user) {
            return new Groups(byId, Group.put(users, user.groupId(), user.value()), lastMarkers);
        } else if (record instanceof GroupRecord.Marker marker) {
            return new Groups(byId, users, Group.put(lastMarkers, marker.producerId(), marker.value()));
        }
        return record instanceof GroupRecord.Began
                ? this
                : with(group(record.groupId()).with(record));
    }

    private Groups with(Group changed) {
        return new Groups(
                changed.isNothing() ? byId.minus(changed.groupId()) : byId.plus(changed.groupId(), changed),
                users,
                lastMarkers);
    }
}
