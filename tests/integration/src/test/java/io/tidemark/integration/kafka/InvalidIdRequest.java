// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A request with an empty or overlong id, and the error for a caller without any ACL. */
public record InvalidIdRequest(int version, ApiMessage body, Errors denial) {
    /** The longest id is the longest string of the protocol, so no error message can quote it in full. */
    public static List<InvalidIdRequest> all() {
        return Stream.of("", "x".repeat(2_000), "x".repeat(Short.MAX_VALUE))
                .flatMap(InvalidIdRequest::withId)
                .toList();
    }

    private static Stream<InvalidIdRequest> withId(String id) {
        var offsets =
                new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(new OffsetCommitRequestPartition()));
        return Stream.of(
                group(2, new FindCoordinatorRequestData().setKey(id)),
                group(9, new OffsetCommitRequestData().setGroupId(id).setTopics(List.of(offsets))),
                group(7, new OffsetFetchRequestData().setGroupId(id)),
                group(0, new OffsetDeleteRequestData().setGroupId(id)),
                group(5, new JoinGroupRequestData().setGroupId(id)),
                group(5, new JoinGroupRequestData().setGroupId("g").setProtocolType(id)),
                group(3, new SyncGroupRequestData().setGroupId(id)),
                group(3, new HeartbeatRequestData().setGroupId(id)),
                group(2, new LeaveGroupRequestData().setGroupId(id)),
                group(5, new DescribeGroupsRequestData().setGroups(List.of(id))),
                group(2, new DeleteGroupsRequestData().setGroupsNames(List.of(id))),
                group(0, new ConsumerGroupDescribeRequestData().setGroupIds(List.of(id))),
                group(
                        1,
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(id)
                                .setMemberId("m")
                                .setMemberEpoch(1)),
                group(
                        1,
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId("g")
                                .setMemberId(id)
                                .setMemberEpoch(1)),
                transaction(
                        2, new FindCoordinatorRequestData().setKeyType((byte) 1).setKey(id)),
                transaction(4, new InitProducerIdRequestData().setTransactionalId(id)),
                transaction(3, new AddOffsetsToTxnRequestData().setTransactionalId(id)),
                transaction(3, new EndTxnRequestData().setTransactionalId(id)),
                transaction(0, new DescribeTransactionsRequestData().setTransactionalIds(List.of(id))));
    }

    private static InvalidIdRequest group(int version, ApiMessage body) {
        return new InvalidIdRequest(version, body, Errors.GROUP_AUTHORIZATION_FAILED);
    }

    private static InvalidIdRequest transaction(int version, ApiMessage body) {
        return new InvalidIdRequest(version, body, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }
}
