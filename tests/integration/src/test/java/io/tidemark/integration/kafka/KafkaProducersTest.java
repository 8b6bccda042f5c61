// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Producers of which a leader has no state, and the listing of those that it has. Each test has its own topic. */
@Timeout(90)
@Tag("ci")
class KafkaProducersTest {
    private static final long TIMESTAMP_MS = System.currentTimeMillis();
    private static EmbeddedCluster cluster;
    private static Admin admin;

    private final String topic = "t-" + UUID.randomUUID();
    private final TopicPartition partition = new TopicPartition(topic, 0);

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(2, Map.of());
        admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
    }

    @Test
    void anUnknownProducerResumesAtAnySequenceAndIsListedByEveryReplica() throws Exception {
        create(1, 2);
        try (KafkaSocket leader = leader(1)) {
            assertThat(pipeline(leader, 40, 41, 40, 43))
                    .containsExactly(Errors.NONE, Errors.NONE, Errors.NONE, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }

        for (int broker = 1; broker <= 2; broker++) {
            assertThat(producers(partition, broker))
                    .containsExactly(
                            new ProducerState(7, 3, 41, TIMESTAMP_MS, OptionalInt.empty(), OptionalLong.empty()));
        }
        try (KafkaSocket broker = connect(1)) {
            var wanted = new DescribeProducersRequestData.TopicRequest()
                    .setName(topic)
                    .setPartitionIndexes(List.of(1, 0));
            var request = new DescribeProducersRequestData()
                    .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                            List.of(wanted).iterator()));
            assertThat(broker.call(0, request, new DescribeProducersResponseData())
                            .topics()
                            .get(0)
                            .partitions())
                    .extracting(result -> Errors.forCode(result.errorCode()))
                    .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.NONE);
        }
    }

    @Test
    void aBatchNeverOvertakesOneThatItsConnectionHadRefused() throws Exception {
        create(2);
        try (KafkaSocket broker = connect(1)) {
            assertThat(pipeline(broker, 40)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
            moveTo(1);

            assertThat(pipeline(broker, 41, 41)).containsOnly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertThat(pipeline(broker, 40, 41)).containsOnly(Errors.NONE);
        }
    }

    @Test
    void afterALeaderChangeOnlyARepeatedBatchResumes() throws Exception {
        create(2);
        moveTo(1);
        try (KafkaSocket leader = leader(1)) {
            var named =
                    new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
            leader.call(3, named, new ApiVersionsResponseData());
            // Sequence 40 may still be on its way to the old leader.
            assertThat(pipeline(leader, 41, 42)).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(pipeline(leader, 40, 41, 42)).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);

            assertThat(pipeline(leader, 40, 41, 42)).containsOnly(Errors.NONE);
        }
    }

    /** A retry would make KafkaJS send a record without a key to another partition, and store it twice. */
    @Test
    void afterALeaderChangeAnUnnamedClientResumesAtOnceAndGetsAnErrorForAnOvertakenBatch() throws Exception {
        create(2);
        moveTo(1);
        try (KafkaSocket leader = leader(1)) {
            assertThat(pipeline(leader, 41, 42, 40))
                    .containsExactly(Errors.NONE, Errors.NONE, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    @Test
    @Tag("full")
    void aBrokerThatServedNoProducerHasIdsForAQuorumOutage() throws Exception {
        try (EmbeddedCluster three = EmbeddedCluster.of(3);
                KafkaSocket broker = new KafkaSocket(three.kafkaBootstrap().split(",", -1)[0])) {
            three.kill(2);
            three.kill(3);
            var request = new InitProducerIdRequestData().setTransactionalId(null);

            for (int i = 0; i < 1_000; i++) {
                assertThat(broker.call(4, request, new InitProducerIdResponseData())
                                .errorCode())
                        .isZero();
            }
            assertThat(broker.call(4, request, new InitProducerIdResponseData()).errorCode())
                    .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        }
    }

    private void create(Integer... replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                .all()
                .get();
        leader(replicas[0]).close();
        try (KafkaSocket first = connect(1)) {
            await(() -> first.describe(topic).errorCode() == 0);
        }
    }

    private void moveTo(int brokerId) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(brokerId)))))
                .all()
                .get();
        leader(brokerId).close();
    }

    private KafkaSocket leader(int brokerId) throws Exception {
        KafkaSocket socket = connect(brokerId);
        await(() -> socket.list(7, topic, -2).errorCode() == 0);
        return socket;
    }

    private static KafkaSocket connect(int brokerId) throws Exception {
        Node node = admin.describeCluster().nodes().get().stream()
                .filter(each -> each.id() == brokerId)
                .findFirst()
                .orElseThrow();
        return new KafkaSocket(node.host() + ":" + node.port());
    }

    private static List<ProducerState> producers(TopicPartition of, int brokerId) throws Exception {
        return admin.describeProducers(List.of(of), new DescribeProducersOptions().brokerId(brokerId))
                .partitionResult(of)
                .get()
                .activeProducers();
    }

    /** Sends all batches before it reads the first response. */
    private List<Errors> pipeline(KafkaSocket broker, int... sequences) throws IOException {
        for (int sequence : sequences) {
            MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, 7, (short) 3, sequence, new SimpleRecord(TIMESTAMP_MS, new byte[1]));
            broker.send(KafkaSocket.frame(11, KafkaSocket.produceRequest(topic, batch)));
        }
        List<Errors> errors = new ArrayList<>();
        while (errors.size() < sequences.length) {
            var response = broker.receive(11, new ProduceResponseData())
                    .responses()
                    .iterator()
                    .next();
            errors.add(Errors.forCode(response.partitionResponses().get(0).errorCode()));
        }
        return errors;
    }
}
