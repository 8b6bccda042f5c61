// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A change of one thing about one group, as it is written to the log; no value removes the thing. */
public sealed interface GroupRecord
        permits GroupRecord.Began,
                GroupRecord.Epoch,
                GroupRecord.Subscription,
                GroupRecord.Target,
                GroupRecord.Current,
                GroupRecord.Offset,
                GroupRecord.User,
                GroupRecord.Pending,
                GroupRecord.Marker,
                ClassicRecord {
    /** The group; empty for what is about the partition. */
    String groupId();

    /** A broker began to coordinate: everything before is committed once this is. */
    record Began(int brokerId, int leaderEpoch) implements GroupRecord {
        @Override
        public String groupId() {
            return "";
        }
    }

    /** A group's epoch. */
    record Epoch(String groupId, @Nullable GroupEpoch value) implements GroupRecord {}

    /** A member. */
    record Subscription(
            String groupId, String memberId, @Nullable Member value) implements GroupRecord {}

    /** What a member shall read. */
    record Target(String groupId, String memberId, @Nullable SortedSet<PartitionKey> value) implements GroupRecord {}

    /** What a member reads. */
    record Current(
            String groupId, String memberId, @Nullable CurrentAssignment value) implements GroupRecord {}

    /** The user whose share the group counts towards. */
    record User(String groupId, @Nullable String value) implements GroupRecord {}

    /** The offsets of a producer's open transaction. */
    record Pending(
            String groupId, long producerId, @Nullable PendingOffsets value) implements GroupRecord {}

    /** A producer's last transaction marker, for all groups of the partition. */
    record Marker(long producerId, @Nullable LastMarker value) implements GroupRecord {
        @Override
        public String groupId() {
            return "";
        }
    }

    /** The number of an ended transaction, and when it ended in milliseconds since 1970-01-01 UTC. */
    record LastMarker(long number, long timeMs) {}

    /** A committed offset. A restore needs to know whether a transaction's marker wrote it. */
    record Offset(
            String groupId, PartitionKey key, @Nullable CommittedOffset value, boolean isTransactional)
            implements GroupRecord {
        /** An offset outside a transaction. */
        public Offset(String groupId, PartitionKey key, @Nullable CommittedOffset value) {
            this(groupId, key, value, false);
        }
    }
}
