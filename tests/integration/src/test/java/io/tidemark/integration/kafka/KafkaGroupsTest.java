// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.DescribeGroupResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class KafkaGroupsTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "group.consumer.heartbeat.interval.ms", "50");
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(1, SETTINGS);
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap()));
    private static final Duration POLL = Duration.ofMillis(10);

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eager", "cooperative", "consumer"})
    void membersShareATopicAndNativeToolsSeeThemAndTheirOffsets(String kind) throws Exception {
        create(kind);
        TopicPartition partition = new TopicPartition(kind, 0);
        try (var producer = DataClients.producer(CLUSTER.kafkaBootstrap(), Map.of());
                GroupAdmin tools = GroupAdmin.create(CLUSTER.clientConfig());
                var first = consumer(CLUSTER, kind, protocol(kind));
                var second = consumer(CLUSTER, kind, protocol(kind))) {
            producer.send(new ProducerRecord<>(kind, 0, "k", "skipped")).get();
            producer.send(new ProducerRecord<>(kind, 0, "k", "read")).get();
            ADMIN.alterConsumerGroupOffsets(kind, Map.of(partition, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            first.subscribe(List.of(kind));
            assertThat(DataClients.values(first, 1)).containsExactly("read");
            first.commitSync();
            second.subscribe(List.of(kind));
            await(() -> owned(first) * owned(second) == 1);

            DescribeGroupResponse group = tools.describeGroup(kind);
            assertThat(group.getMembersList())
                    .hasSize(2)
                    .allMatch(member -> member.getAssignment(0).getTopic().equals(kind));
            assertThat(group.getOffsets(0).getOffset()).isEqualTo(2);
            assertThat(describe(ADMIN, kind).type())
                    .isEqualTo(kind.equals("consumer") ? GroupType.CONSUMER : GroupType.CLASSIC);
            assertThat(describe(ADMIN, kind).members())
                    .hasSize(2)
                    .allMatch(member -> member.assignment().topicPartitions().size() == 1);
            assertThat(ADMIN.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .contains(kind);
            assertThatThrownBy(ADMIN.deleteConsumerGroups(List.of(kind)).all()::get)
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
            assertThatThrownBy(ADMIN.deleteConsumerGroupOffsets(kind, Set.of(partition))
                            .all()::get)
                    .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
        }
        await(() -> describe(ADMIN, kind).members().isEmpty());
        ADMIN.deleteConsumerGroupOffsets(kind, Set.of(partition)).all().get();
        assertThat(ADMIN.listConsumerGroupOffsets(kind)
                        .partitionsToOffsetAndMetadata()
                        .get())
                .doesNotContainKey(partition);
        ADMIN.deleteConsumerGroups(List.of(kind)).all().get();
        assertThatThrownBy(() -> describe(ADMIN, kind)).hasCauseInstanceOf(GroupIdNotFoundException.class);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"eager", "cooperative"})
    void aRunningGroupChangesToTheConsumerProtocolAndBack(String kind) throws Exception {
        String name = "rolling-" + kind;
        create(name);
        Map<String, Object> classic = new HashMap<>(protocol(kind));
        classic.put("heartbeat.interval.ms", 100);
        try (var old = consumer(CLUSTER, name, classic)) {
            old.subscribe(List.of(name));
            await(() -> owned(old) == 2);
            try (var added = consumer(CLUSTER, name, protocol("consumer"))) {
                added.subscribe(List.of(name));
                await(() -> owned(old) * owned(added) == 1);
                assertThat(old.assignment()).doesNotContainAnyElementsOf(added.assignment());
                assertThat(describe(ADMIN, name).type()).isEqualTo(GroupType.CONSUMER);
            }
            await(() -> owned(old) == 2);
            assertThat(describe(ADMIN, name).type()).isEqualTo(GroupType.CLASSIC);
        }
    }

    @Test
    void aRegexPicksUpNewTopicsInAGroupSharedWithANativeMember() throws Exception {
        create("logs-a");
        try (var kafka = consumer(CLUSTER, "mixed", protocol("consumer"));
                GroupConsumer own = GroupConsumer.create(CLUSTER.clientConfig().with("group.id", "mixed"))) {
            kafka.subscribe(new SubscriptionPattern("logs-[a-z]"));
            own.subscribe(List.of("logs-a"), RebalanceListener.NONE);
            await(() -> own.poll(POLL).isEmpty()
                    && owned(kafka) == 1
                    && own.assignment().size() == 1);
            create("logs-b");
            await(() -> own.poll(POLL).isEmpty()
                    && owned(kafka) == 2
                    && own.assignment().size() == 2);
            assertThat(kafka.assignment()).extracting(TopicPartition::topic).containsOnly("logs-b");
        }
    }

    @Test
    void aStaticMemberFencesItsPredecessor() throws Exception {
        create("static");
        Map<String, Object> instance = Map.of("group.instance.id", "pod", "heartbeat.interval.ms", 50);
        try (var old = consumer(CLUSTER, "static", instance);
                var next = consumer(CLUSTER, "static", instance)) {
            old.subscribe(List.of("static"));
            await(() -> owned(old) == 2);
            next.subscribe(List.of("static"));
            await(() -> owned(next) == 2);
            assertThat(next.groupMetadata().generationId())
                    .isEqualTo(old.groupMetadata().generationId());
            assertThatThrownBy(() -> await(() -> owned(old) < 0)).isInstanceOf(FencedInstanceIdException.class);
        }
    }

    @Test
    void everyVersionOfTheClassicProtocolCompletesACycle() throws Exception {
        create("versions");
        ADMIN.listConsumerGroupOffsets("versions").all().get();
        try (KafkaSocket socket = new KafkaSocket(CLUSTER.kafkaBootstrap())) {
            for (int version = 0; version <= 9; version++) {
                cycle(socket, version, "v" + version);
            }
        }
    }

    private static void cycle(KafkaSocket socket, int version, String group) throws IOException {
        byte[] opaque = {1, 2, 3};
        JoinGroupRequestData join = new JoinGroupRequestData().setGroupId(group).setProtocolType("custom");
        join.protocols().add(new JoinGroupRequestProtocol().setName("p").setMetadata(opaque));
        assertThat(socket.call(version, join, new JoinGroupResponseData()).errorCode())
                .isEqualTo(Errors.INVALID_SESSION_TIMEOUT.code());
        String id = socket.call(version, join.setSessionTimeoutMs(60_000), new JoinGroupResponseData())
                .memberId();
        assertThat(socket.call(version, join.setMemberId(id), new JoinGroupResponseData())
                        .members()
                        .get(0)
                        .metadata())
                .isEqualTo(opaque);
        var sync = new SyncGroupRequestData().setGroupId(group).setMemberId(id).setGenerationId(1);
        sync.setProtocolType("custom").setProtocolName("p");
        sync.assignments().add(new SyncGroupRequestAssignment().setMemberId(id).setAssignment(opaque));
        assertThat(socket.call(Math.min(5, version), sync, new SyncGroupResponseData())
                        .assignment())
                .isEqualTo(opaque);
        var describe = new DescribeGroupsRequestData().setGroups(List.of(group, "absent"));
        assertThat(socket.call(Math.min(6, version), describe, new DescribeGroupsResponseData())
                        .groups())
                .extracting(DescribeGroupsResponseData.DescribedGroup::groupState)
                .containsExactly("Stable", "Dead");
        var offset = new OffsetCommitRequestTopic()
                .setName("versions")
                .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(7)));
        socket.call(
                Math.max(2, version),
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setMemberId(id)
                        .setGenerationIdOrMemberEpoch(1)
                        .setTopics(List.of(offset)),
                new OffsetCommitResponseData());
        var fetch = new OffsetFetchRequestData()
                .setGroupId(group)
                .setTopics(List.of(
                        new OffsetFetchRequestTopic().setName("versions").setPartitionIndexes(List.of(0, 1))));
        assertThat(socket.call(Math.min(7, version + 1), fetch, new OffsetFetchResponseData())
                        .topics()
                        .get(0)
                        .partitions())
                .extracting(OffsetFetchResponsePartition::committedOffset)
                .containsExactly(7L, -1L);
        var leave = version < 3
                ? new LeaveGroupRequestData().setMemberId(id)
                : new LeaveGroupRequestData().setMembers(List.of(new MemberIdentity().setMemberId(id)));
        assertThat(socket.call(Math.min(5, version), leave.setGroupId(group), new LeaveGroupResponseData())
                        .errorCode())
                .isZero();
        var heartbeat = new HeartbeatRequestData().setGroupId(group).setMemberId(id);
        assertThat(socket.call(Math.min(4, version), heartbeat, new HeartbeatResponseData())
                        .errorCode())
                .isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
    }

    @Test
    @Tag("full")
    void membersKeepTheirGenerationAndOffsetsWhenTheCoordinatorDies() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(3, SETTINGS);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
                var classic = consumer(cluster, "classic", protocol("eager"));
                var modern = consumer(cluster, "modern", protocol("consumer"))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get();
            var offsets = Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0, "before"));
            for (var member : List.of(classic, modern)) {
                member.subscribe(List.of("t"));
                await(() -> owned(member) == 1);
                // Otherwise committed() reuses the response to the initial fetch, which precedes the commit.
                offsets.keySet().forEach(member::position);
                member.commitSync(offsets);
            }
            var before = List.of(classic.groupMetadata(), modern.groupMetadata());

            cluster.kill(describe(admin, "classic").coordinator().id());

            for (var member : List.of(classic, modern)) {
                assertThat(member.committed(offsets.keySet())).isEqualTo(offsets);
                member.commitSync(offsets);
                assertThat(owned(member)).isOne();
            }
            assertThat(List.of(classic.groupMetadata(), modern.groupMetadata())).isEqualTo(before);
        }
    }

    private static void create(String topic) throws Exception {
        ADMIN.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    }

    private static ConsumerGroupDescription describe(Admin admin, String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .all()
                .get()
                .values()
                .iterator()
                .next();
    }

    private static int owned(KafkaConsumer<String, String> consumer) {
        assertThat(consumer.poll(POLL)).isEmpty();
        return consumer.assignment().size();
    }

    private static Map<String, Object> protocol(String kind) {
        Class<?> assignor = kind.equals("eager") ? RangeAssignor.class : CooperativeStickyAssignor.class;
        return kind.equals("consumer")
                ? Map.of("group.protocol", kind)
                : Map.of("heartbeat.interval.ms", 50, "partition.assignment.strategy", assignor.getName());
    }

    private static KafkaConsumer<String, String> consumer(
            EmbeddedCluster cluster, String group, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.putAll(Map.of(
                "bootstrap.servers",
                cluster.kafkaBootstrap(),
                "group.id",
                group,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                50,
                "retry.backoff.ms",
                10,
                "metric.reporters",
                ""));
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }
}
