// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.Polling;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The responses that keep a switchover from holding up a client for longer than it lasts. */
@Timeout(120)
@Tag("ci")
class SwitchPausesTest {
    private static final String TOPIC = "orders";
    private static final Map<String, String> SETTINGS = Map.of("offsets.topic.num.partitions", "1");

    private final EmbeddedCluster east = EmbeddedCluster.of(1, SETTINGS);
    private final EmbeddedCluster west = EmbeddedCluster.of(1, SETTINGS);
    private final Admin eastAdmin = Admin.create(east.clientConfig());
    private final Admin westAdmin = Admin.create(west.clientConfig());

    @AfterEach
    void stopSites() {
        eastAdmin.close();
        westAdmin.close();
        try (east;
                west) {
            assertThat(east.faults()).isEmpty();
            assertThat(west.faults()).isEmpty();
        }
    }

    @Test
    void franzGoIsMovedAtOnceAndAnUnsetEpochKeepsItsCommit() throws IOException {
        mirror(link());
        eventually(() -> westAdmin.mirrors().switchover("dr"));

        try (KafkaSocket reader = connect(east, "kgo")) {
            FetchResponseData refusal = fetch(reader, eastAdmin, 1);
            assertThat(refusal.responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .currentLeader()
                            .leaderId())
                    .isEqualTo(1);
            assertThat(refusal.nodeEndpoints())
                    .extracting(node -> node.host() + ":" + node.port())
                    .containsExactly(west.kafkaAddress(1));
        }
        try (KafkaSocket refresh = connect(east, "kgo")) {
            assertThat(refresh.call(12, KafkaSocket.metadataRequest(TOPIC), new MetadataResponseData())
                            .brokers())
                    .as("on a connection that was opened after the refusal")
                    .extracting(node -> node.host() + ":" + node.port())
                    .containsExactly(west.kafkaAddress(1));
        }
        int epoch = topic(westAdmin).getPartitions(0).getLeaderEpoch();
        try (KafkaSocket franzGo = connect(west, "kgo");
                KafkaSocket java = connect(west, "apache-kafka-java");
                KafkaSocket sarama = connect(west, "sarama")) {
            eventually(() -> assertThat(validate(franzGo, epoch - 1)).isEqualTo(Errors.NONE));
            assertThat(validate(franzGo, epoch + 1)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
            assertThat(validate(java, epoch - 1)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
            assertThat(fetch(franzGo, westAdmin, epoch - 1)
                            .responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isEqualTo(Errors.FENCED_LEADER_EPOCH.code());

            commitInEpoch0(java, 0);
            assertThat(commitInEpoch0(java, 7)).as("lowered to the fork").isZero();
            assertThat(commitInEpoch0(sarama, 7)).isEqualTo(7);
        }
    }

    @Test
    @Tag("full")
    void aDrainHoldsNoFetchAndOnlyTheWritesOfConnectionsWithoutAnotherTopic() throws IOException {
        eastAdmin.createTopic("own", 1, 1, Map.of());
        mirror(link().addTopics(TOPIC));
        MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        try (TransactionalProducer slow =
                        TransactionalProducer.create(east.clientConfig().with("transactional.id", "slow"));
                KafkaSocket held = connect(east, "librdkafka");
                KafkaSocket mixed = connect(east, "librdkafka")) {
            slow.begin();
            slow.send(ProducerRecord.of(TOPIC, null, new byte[1])).join();
            eventually(() -> westAdmin
                    .mirrors()
                    .submit(SwitchMirrorRequest.newBuilder()
                            .setName("dr")
                            .setKind(MirrorSwitch.MIRROR_SWITCH_SWITCHOVER)
                            .setExecute(true)
                            .build()));
            eventually(() ->
                    assertThat(topic(eastAdmin).getStatus().getState()).isEqualTo(TopicState.TOPIC_STATE_READ_ONLY));
            assertThat(mixed.produce(11, "own", batch).errorCode()).isZero();
            FetchRequestData longPoll = KafkaSocket.fetchRequest("own", Uuid.ZERO_UUID, 1)
                    .setMinBytes(1)
                    .setMaxWaitMs(3_600_000);
            assertThat(mixed.fetch(12, longPoll).errorCode())
                    .as("a fetch that would outlast the drain")
                    .isZero();

            held.send(KafkaSocket.frame(11, KafkaSocket.produceRequest(TOPIC, batch)));
            assertThat(mixed.produce(11, TOPIC, batch).errorCode()).isNotZero();
            westAdmin.mirrors().abort("dr");

            assertThat(held.receive(11, new ProduceResponseData())
                            .responses()
                            .iterator()
                            .next()
                            .partitionResponses()
                            .get(0)
                            .errorCode())
                    .as("the earlier write, which was still held after the other connection's refusal")
                    .isZero();
        }
    }

    private MirrorSpec.Builder link() {
        return MirrorSpec.newBuilder()
                .setName("dr")
                .setSource(east.bootstrapServers())
                .setRedirectClients(true)
                .setSyncIntervalMs(50);
    }

    private void mirror(MirrorSpec.Builder link) {
        eastAdmin.createTopic(TOPIC, 1, 1, Map.of());
        westAdmin.mirrors().create(link.build());
    }

    private static TopicDescription topic(Admin admin) {
        return admin.describeTopics(List.of(TOPIC)).get(0);
    }

    private static KafkaSocket connect(EmbeddedCluster cluster, String software) throws IOException {
        KafkaSocket socket = new KafkaSocket(cluster.kafkaAddress(1));
        socket.call(
                3,
                new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1"),
                new ApiVersionsResponseData());
        return socket;
    }

    private static FetchResponseData fetch(KafkaSocket socket, Admin site, int leaderEpoch) throws IOException {
        FetchRequestData request =
                KafkaSocket.fetchRequest("", KafkaIds.toKafka(topic(site).getTopicId()), 0);
        request.topics().get(0).partitions().get(0).setCurrentLeaderEpoch(leaderEpoch);
        return socket.call(16, request, new FetchResponseData());
    }

    private static Errors validate(KafkaSocket socket, int currentEpoch) throws IOException {
        OffsetForLeaderEpochRequestData request = KafkaSocket.epochRequest(TOPIC, 0);
        request.topics().find(TOPIC).partitions().get(0).setCurrentLeaderEpoch(currentEpoch);
        return Errors.forCode(socket.call(4, request, new OffsetForLeaderEpochResponseData())
                .topics()
                .find(TOPIC)
                .partitions()
                .get(0)
                .errorCode());
    }

    /** Returns the stored offset. */
    private long commitInEpoch0(KafkaSocket socket, long offset) {
        OffsetCommitRequestData request = new OffsetCommitRequestData().setGroupId("billing");
        request.topics()
                .add(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setCommittedOffset(offset)
                                .setCommittedLeaderEpoch(0))));
        eventually(() -> {
            socket.call(3, new FindCoordinatorRequestData().setKey("billing"), new FindCoordinatorResponseData());
            assertThat(socket.call(8, request, new OffsetCommitResponseData())
                            .topics()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isZero();
        });
        try (GroupAdmin groups = GroupAdmin.create(west.clientConfig())) {
            return groups.describeGroup("billing").getOffsets(0).getOffset();
        }
    }

    private static void eventually(ThrowingRunnable assertions) {
        Polling.await()
                .pollInterval(Duration.ofMillis(25))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions);
    }
}
