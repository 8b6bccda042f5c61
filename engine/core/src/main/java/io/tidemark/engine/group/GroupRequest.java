// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ShareStateCall;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;

/** What clients ask of a coordinator. */
public sealed interface GroupRequest
        permits GroupRequest.Heartbeat,
                GroupRequest.Leave,
                GroupRequest.Commit,
                GroupRequest.CommitInTransaction,
                GroupRequest.EndTransaction,
                GroupRequest.Describe,
                GroupRequest.DescribeAll,
                GroupRequest.Delete,
                GroupRequest.DeleteOffsets,
                GroupRequest.ShareStateChange,
                KafkaGroupRequest {
    /** The group; empty for a question about all. */
    String groupId();

    /**
     * A heartbeat.
     *
     * @param memberId member id
     * @param memberEpoch member epoch of the last answer; 0 to join
     * @param member the member as it describes itself
     * @param seenVersion newest assignment that it has received
     * @param appliedVersion assignment that it has put into force
     * @param waitMs longest wait for news, milliseconds
     */
    record Heartbeat(
            String groupId,
            String memberId,
            int memberEpoch,
            Member member,
            long seenVersion,
            long appliedVersion,
            int waitMs)
            implements GroupRequest {}

    /** A member leaves, perhaps to come back soon. */
    record Leave(String groupId, String memberId, boolean keepPlace) implements GroupRequest {}

    /**
     * Offsets to commit.
     *
     * @param memberId member id; empty for one who is no member
     * @param committerId for one who is no member, whose attempts the sequence orders; empty for none
     * @param memberEpoch member epoch
     * @param sequence rises with each attempt of the member or committer; 0 for one that has no order
     * @param coordinatorEpoch leader epoch of the coordinator that is asked; empty for any
     * @param offsets the offsets
     * @param replacesUpTo for a mirrored offset, the highest commit of a client that it may replace
     * @param leaderEpochs the partitions' current leader epochs, which the commit of a share group stores; may be empty
     */
    record Commit(
            String groupId,
            String memberId,
            String committerId,
            int memberEpoch,
            long sequence,
            OptionalInt coordinatorEpoch,
            SortedMap<PartitionKey, CommittedOffset> offsets,
            SortedMap<PartitionKey, Long> replacesUpTo,
            SortedMap<PartitionKey, Integer> leaderEpochs)
            implements GroupRequest {}

    /**
     * Offsets that take effect if a transaction commits. All are accepted or none; answered with {@link GroupReply.Done}.
     *
     * @param groupId the group
     * @param caller the member of any protocol that read the records; empty ids and a negative epoch skip the check
     * @param transaction the transaction, as its coordinator has granted it to this group
     * @param offsets the offsets
     */
    record CommitInTransaction(
            String groupId,
            KafkaGroupRequest.Identity caller,
            PendingOffsets.Transaction transaction,
            SortedMap<PartitionKey, CommittedOffset> offsets)
            implements GroupRequest {}

    /**
     * A transaction marker. Answered with {@link GroupReply.Done} once its effect is committed, also if it is a repetition.
     * Every failure is retriable, and the memory for groups never causes one.
     *
     * @param groupId the group
     * @param producerId producer id
     * @param number transaction number
     * @param isCommit false for an abort
     * @param timeMs the commit time, which the offsets will bear; milliseconds since 1970-01-01 UTC
     */
    record EndTransaction(String groupId, long producerId, long number, boolean isCommit, long timeMs)
            implements GroupRequest {}

    /** Asks for the group as it is committed. */
    record Describe(String groupId) implements GroupRequest {}

    /** Asks for all groups as they are committed. */
    record DescribeAll() implements GroupRequest {
        @Override
        public String groupId() {
            return "";
        }
    }

    /** Deletes a group without members. */
    record Delete(String groupId) implements GroupRequest {}

    /** Deletes offsets. Kafka's OffsetDelete {@code refusesShareGroup}. */
    record DeleteOffsets(String groupId, List<PartitionKey> keys, boolean refusesShareGroup) implements GroupRequest {
        /** For a group of any type. */
        public DeleteOffsets(String groupId, List<PartitionKey> keys) {
            this(groupId, keys, false);
        }
    }

    /** A partition's leader opens or replaces a share group's state. */
    record ShareStateChange(ShareStateCall call) implements GroupRequest {
        @Override
        public String groupId() {
            return call.getGroupId();
        }
    }
}
