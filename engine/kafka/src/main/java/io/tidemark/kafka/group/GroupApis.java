// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaEndpoints;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The group rows of the listener's API table. */
public final class GroupApis {
    private GroupApis() {}

    /** The APIs of one broker. */
    public static List<KafkaApi> of(BrokerContext broker, KafkaEndpoints endpoints) {
        KafkaGroupRequests groups = broker.groups().kafka();
        FindCoordinatorApi finder = new FindCoordinatorApi(broker, endpoints);
        ClassicApis classic = new ClassicApis(groups);
        ConsumerHeartbeatApi consumer =
                new ConsumerHeartbeatApi(groups, broker.dataPath().authorizer());
        OffsetChangeApis changes = new OffsetChangeApis(
                groups,
                new TopicAccess(broker.dataPath().image(), broker.dataPath().authorizer()),
                broker.clock());
        OffsetFetchApi offsets = new OffsetFetchApi(groups, broker.dataPath());
        GroupAdminApis admin = new GroupAdminApis(groups, broker.dataPath());
        Stream<KafkaApi> apis = Stream.of(
                KafkaApi.of(ApiKeys.FIND_COORDINATOR, 0, 4, FindCoordinatorRequestData.class, finder::find),
                KafkaApi.of(ApiKeys.JOIN_GROUP, 0, 9, JoinGroupRequestData.class, classic::join),
                KafkaApi.of(ApiKeys.SYNC_GROUP, 0, 5, SyncGroupRequestData.class, classic::sync),
                KafkaApi.of(ApiKeys.HEARTBEAT, 0, 4, HeartbeatRequestData.class, classic::heartbeat),
                KafkaApi.of(ApiKeys.LEAVE_GROUP, 0, 5, LeaveGroupRequestData.class, classic::leave),
                KafkaApi.of(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        0,
                        1,
                        ConsumerGroupHeartbeatRequestData.class,
                        consumer::heartbeat),
                KafkaApi.of(
                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                        1,
                        1,
                        ShareGroupHeartbeatRequestData.class,
                        new ShareHeartbeatApi(broker)::heartbeat),
                KafkaApi.of(ApiKeys.OFFSET_COMMIT, 2, 9, OffsetCommitRequestData.class, changes::commit),
                KafkaApi.of(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        0,
                        5,
                        TxnOffsetCommitRequestData.class,
                        new TxnOffsetCommitApi(broker)::commit),
                KafkaApi.of(ApiKeys.OFFSET_DELETE, 0, 0, OffsetDeleteRequestData.class, changes::delete),
                KafkaApi.of(ApiKeys.OFFSET_FETCH, 1, 9, OffsetFetchRequestData.class, offsets::fetch),
                KafkaApi.of(ApiKeys.LIST_GROUPS, 0, 5, ListGroupsRequestData.class, admin::list),
                KafkaApi.of(ApiKeys.DESCRIBE_GROUPS, 0, 6, DescribeGroupsRequestData.class, admin::describeClassic),
                KafkaApi.of(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        0,
                        1,
                        ConsumerGroupDescribeRequestData.class,
                        admin::describeConsumer),
                KafkaApi.of(ApiKeys.DELETE_GROUPS, 0, 2, DeleteGroupsRequestData.class, admin::delete));
        return Stream.concat(apis, shareAdmin(broker, admin)).toList();
    }

    private static Stream<KafkaApi> shareAdmin(BrokerContext broker, GroupAdminApis admin) {
        ShareOffsetApis offsets = new ShareOffsetApis(broker);
        return Stream.of(
                KafkaApi.of(
                        ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1, ShareGroupDescribeRequestData.class, admin::describeShare),
                KafkaApi.of(
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                        0,
                        1,
                        DescribeShareGroupOffsetsRequestData.class,
                        offsets::describe),
                KafkaApi.of(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        0,
                        0,
                        AlterShareGroupOffsetsRequestData.class,
                        offsets::alter),
                KafkaApi.of(
                        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                        0,
                        0,
                        DeleteShareGroupOffsetsRequestData.class,
                        offsets::delete));
    }
}
