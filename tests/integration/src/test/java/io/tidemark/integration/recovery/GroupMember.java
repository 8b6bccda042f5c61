// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.utils.Utils;

/** A consumer that joins its group in one of Kafka's two group protocols, commits one offset and leaves. */
record GroupMember(Wire wire, String group, String topic) {
    private static final int TIMEOUT_MS = 30_000;

    /** Makes the cluster create its offsets topic, and waits until the coordinator has loaded it. */
    static void awaitCoordinator(Wire wire) {
        NotYet.await(() -> {
            Wire.require(
                    wire.call(3, new FindCoordinatorRequestData().setKey("any"), new FindCoordinatorResponseData())
                            .errorCode(),
                    "find the coordinator");
            Wire.require(
                    wire.call(
                                    7,
                                    new OffsetFetchRequestData()
                                            .setGroupId("any")
                                            .setTopics(null),
                                    new OffsetFetchResponseData())
                            .errorCode(),
                    "load the offsets");
        });
    }

    void commitInClassicGroup(int partition, long offset) {
        ByteBuffer subscription =
                ConsumerProtocol.serializeSubscription(new ConsumerPartitionAssignor.Subscription(List.of(topic)));
        var join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS);
        join.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(Utils.toArray(subscription)));
        var joined = wire.call(3, join, new JoinGroupResponseData());
        Wire.require(joined.errorCode(), "join " + group);
        try {
            var sync = new SyncGroupRequestData()
                    .setGroupId(group)
                    .setMemberId(joined.memberId())
                    .setGenerationId(joined.generationId());
            Wire.require(wire.call(3, sync, new SyncGroupResponseData()).errorCode(), "synchronize " + group);
            commit(joined.memberId(), joined.generationId(), partition, offset);
        } finally {
            wire.call(
                    2,
                    new LeaveGroupRequestData().setGroupId(group).setMemberId(joined.memberId()),
                    new LeaveGroupResponseData());
        }
    }

    void commitInConsumerGroup(int partition, long offset) {
        var member = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(Uuid.randomUuid().toString());
        var join = member.duplicate()
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
        var joined = wire.call(1, join, new ConsumerGroupHeartbeatResponseData());
        Wire.require(joined.errorCode(), "join " + group);
        try {
            commit(member.memberId(), joined.memberEpoch(), partition, offset);
        } finally {
            wire.call(1, member.setMemberEpoch(-1), new ConsumerGroupHeartbeatResponseData());
        }
    }

    private void commit(String member, int generation, int partition, long offset) {
        var request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
        Wire.require(
                wire.call(9, request, new OffsetCommitResponseData())
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode(),
                "commit in " + group);
    }
}
