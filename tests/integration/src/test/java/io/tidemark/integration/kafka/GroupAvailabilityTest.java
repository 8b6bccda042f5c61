// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Groups while the replicas of their offsets partition fail or move. */
@Tag("full")
@Timeout(180)
class GroupAvailabilityTest {
    private static final String OFFSETS = "__consumer_offsets";
    private static final TopicPartition READ = new TopicPartition("t", 0);

    private final EmbeddedCluster cluster = EmbeddedCluster.of(3, Map.of("offsets.topic.num.partitions", "1"));
    private final Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));

    @BeforeEach
    void commitAnOffset() throws Exception {
        admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get();
        admin.alterConsumerGroupOffsets("g", Map.of(READ, new OffsetAndMetadata(7)))
                .all()
                .get();
    }

    @AfterEach
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void offsetsStayReadableBelowMinIsrAndARefusedCommitNeverAppears() throws Exception {
        requireAllReplicas();
        int follower = follower();
        cluster.stop(follower);
        await(() -> partition().isr().size() == 2);
        try (KafkaSocket coordinator = coordinator()) {
            assertThat(commit(coordinator, 8)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
            assertReadable(7);

            cluster.start(follower);
            await(() -> partition().isr().size() == 3);
            assertReadable(7);
            await(() -> commit(coordinator, 9) == Errors.NONE);
            assertReadable(9);
        }
    }

    @Test
    void aNewCoordinatorServesOffsetsBelowMinIsr() throws Exception {
        requireAllReplicas();
        int leader = partition().leader().id();
        awaitHighWatermarkOnFollowers();
        cluster.stop(leader);
        assertReadable(7);

        cluster.start(leader);
        admin.alterConsumerGroupOffsets("g", Map.of(READ, new OffsetAndMetadata(8)))
                .all()
                .get();
        assertReadable(8);
    }

    @Test
    void noCommitFailsWhileAFollowerIsRemoved() throws Exception {
        List<Integer> staying = List.of(partition().leader().id(), follower());
        try (KafkaSocket coordinator = coordinator()) {
            var moved = admin.alterPartitionReassignments(
                            Map.of(new TopicPartition(OFFSETS, 0), Optional.of(new NewPartitionReassignment(staying))))
                    .all();
            long offset = 7;
            for (int afterwards = 0; afterwards < 200; afterwards += moved.isDone() ? 1 : 0) {
                assertThat(commit(coordinator, ++offset)).isEqualTo(Errors.NONE);
            }
            moved.get();
            assertReadable(offset);
        }
    }

    private void requireAllReplicas() throws Exception {
        var set = new AlterConfigOp(new ConfigEntry("min.insync.replicas", "3"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, OFFSETS), List.of(set)))
                .all()
                .get();
    }

    /** Below the minimum ISR, a new leader cannot establish a high watermark that it has not learned as a follower. */
    private void awaitHighWatermarkOnFollowers() throws Exception {
        try (var nodes = io.tidemark.client.admin.Admin.create(cluster.clientConfig())) {
            await(() -> nodes.describeCluster().getBrokersList().stream()
                    .map(broker ->
                            nodes.describeReplicas(broker, List.of(OFFSETS)).getReplicas(0))
                    .allMatch(replica -> replica.getHighWatermark() == replica.getLogEndOffset()));
        }
    }

    private void assertReadable(long offset) throws Exception {
        assertThat(admin.listConsumerGroupOffsets("g")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsEntry(READ, new OffsetAndMetadata(offset));
        assertThat(admin.listGroups().valid().get())
                .extracting(GroupListing::groupId)
                .containsExactly("g");
    }

    private TopicPartitionInfo partition() throws Exception {
        return admin.describeTopics(List.of(OFFSETS))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions()
                .get(0);
    }

    private int follower() throws Exception {
        return partition().leader().id() % 3 + 1;
    }

    private KafkaSocket coordinator() throws Exception {
        Node leader = partition().leader();
        return new KafkaSocket(leader.host() + ":" + leader.port());
    }

    private static Errors commit(KafkaSocket coordinator, long offset) throws IOException {
        var request = new OffsetCommitRequestData()
                .setGroupId("g")
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(READ.topic())
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setCommittedOffset(offset)))));
        var response = coordinator.call(8, request, new OffsetCommitResponseData());
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }
}
