// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The requests of Kafka's group protocols. An absent id is an empty string. */
public sealed interface KafkaGroupRequest extends GroupRequest {
    /** A caller's member id, instance id, and generation or member epoch. A non-member has a negative epoch. */
    record Identity(String memberId, String instanceId, int epoch) {}

    /**
     * JoinGroup. Answered with {@link GroupReply.Joined} when all members have joined.
     *
     * @param groupId the group
     * @param memberId empty on the first attempt
     * @param newMemberId a random id to use if {@code memberId} is empty
     * @param protocolType the kind of application
     * @param member the member's description of itself
     * @param confirmsMemberId whether the client understands {@link GroupReply.MemberIdRequired} (KIP-394)
     * @param canSkipAssignment whether the client can lead without computing an assignment (KIP-814)
     */
    record Join(
            String groupId,
            String memberId,
            String newMemberId,
            String protocolType,
            ClassicMember member,
            boolean confirmsMemberId,
            boolean canSkipAssignment)
            implements KafkaGroupRequest {}

    /** SyncGroup. Answered with {@link GroupReply.Synced} when the leader's assignment is committed. */
    record Sync(
            String groupId,
            Identity caller,
            @Nullable String protocolType,
            @Nullable String protocolName,
            Map<String, ByteString> assignments)
            implements KafkaGroupRequest {}

    /** The heartbeat of the classic protocol. */
    record ClassicHeartbeat(String groupId, Identity caller) implements KafkaGroupRequest {}

    /** LeaveGroup, from a member or an administrator. Answered with {@link GroupReply.PerMember}. */
    record RemoveMembers(String groupId, List<Identity> members) implements KafkaGroupRequest {}

    /** OffsetCommit. A KIP-848 member must use a version that {@code knowsMemberEpochs}. */
    record CommitOffsets(
            String groupId,
            Identity caller,
            SortedMap<PartitionKey, CommittedOffset> offsets,
            boolean knowsMemberEpochs)
            implements KafkaGroupRequest {}

    /**
     * ConsumerGroupHeartbeat (KIP-848). Answered with {@link GroupReply.Reconciled}.
     *
     * @param groupId the group
     * @param caller epoch 0 joins, -1 leaves, and -2 leaves but keeps a static member's partitions
     * @param update changes to the member
     * @param owned the partitions that the member reads; null if unchanged
     * @param matcher turns a regex into a test for the topics that match it and that the caller may see
     */
    record ConsumerHeartbeat(
            String groupId,
            Identity caller,
            MemberUpdate update,
            @Nullable SortedSet<PartitionKey> owned,
            Function<String, Predicate<String>> matcher)
            implements KafkaGroupRequest {}

    /** ShareGroupHeartbeat (KIP-932), where epoch 0 joins and -1 leaves. Answered with {@link GroupReply.Reconciled}. */
    record ShareHeartbeat(String groupId, String memberId, int memberEpoch, MemberUpdate update, int maxMembers)
            implements KafkaGroupRequest {}

    /** The fields of a heartbeat that describe the member. Null, or a negative timeout, means unchanged. */
    record MemberUpdate(
            String clientId,
            String clientHost,
            @Nullable String rack,
            int rebalanceTimeoutMs,
            @Nullable SortedSet<String> topicNames,
            @Nullable String topicRegex,
            @Nullable String assignor) {}
}
