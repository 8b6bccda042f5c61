// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.DataClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka clients on a partition with two replicas, each in its own rack. Node 3 is the quorum and has no broker role. */
@Tag("full")
@Timeout(120)
class KafkaReplicasTest {
    private static final String TOPIC = "t";

    private final EmbeddedCluster cluster = EmbeddedCluster.builder()
            .brokers(2)
            .voters(1)
            .set("broker.stall.timeout.ms", "0")
            .set(1, "broker.rack", "rack-1")
            .set(2, "broker.rack", "rack-2")
            .start();
    private final String bootstrap = cluster.kafkaBootstrap();
    private int leader;
    private int follower;

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private void start(int id, Map<String, String> changes) {
        cluster.start(id, changes);
        cluster.awaitReady();
    }

    @BeforeEach
    @Timeout(120)
    void createTopic() throws Exception {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            leader = admin.createTopic(
                            TOPIC, 1, 2, Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"))
                    .getPartitions(0)
                    .getLeader();
        }
        follower = 3 - leader;
        write("first");
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    private void write(String value) throws Exception {
        try (var producer = producer(bootstrap, Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
        }
    }

    @Test
    void aFollowerNamesTheLeaderAndServesConsumersOfItsRack() throws Exception {
        try (KafkaSocket toLeader = new KafkaSocket(cluster.kafkaAddress(leader));
                KafkaSocket toFollower = new KafkaSocket(cluster.kafkaAddress(follower));
                var near = consumer(bootstrap, TOPIC, Map.of("client.rack", "rack-" + follower))) {
            FetchRequestData fetch =
                    KafkaSocket.fetchRequest(TOPIC, toLeader.describe(TOPIC).topicId(), 0);
            assertThat(toFollower
                            .call(16, fetch, new FetchResponseData())
                            .nodeEndpoints()
                            .find(leader)
                            .port())
                    .isEqualTo(port(cluster.kafkaAddress(leader)));
            assertThat(toFollower
                            .produce(
                                    11,
                                    TOPIC,
                                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])))
                            .currentLeader()
                            .leaderId())
                    .isEqualTo(leader);
            assertThat(toLeader.fetch(11, fetch.setRackId("rack-" + follower)).preferredReadReplica())
                    .isEqualTo(follower);
            assertThat(values(near, 1)).containsExactly("first");
            assertThat(toLeader.describe("not-created").errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());

            cluster.stop(follower);
            start(follower, Map.of("kafka.listener", ""));
            await(() -> toLeader.describe(TOPIC).partitions().get(0).isrNodes().size() == 2);
            await(() -> toLeader.call(12, new MetadataRequestData(), new MetadataResponseData())
                            .brokers()
                            .size()
                    == 1);
            assertThat(toLeader.fetch(11, fetch).records().sizeInBytes()).isPositive();
        }
    }

    @Test
    void theClientPortNamesTheKafkaListenerOfABrokerThatHasNoOther() throws Exception {
        try (KafkaSocket toFollower = new KafkaSocket(cluster.address(follower))) {
            var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            assertThat(toFollower
                            .call(11, KafkaSocket.produceRequest(TOPIC, batch), new ProduceResponseData())
                            .nodeEndpoints()
                            .find(leader)
                            .port())
                    .isEqualTo(port(cluster.address(leader)));
            var fetch =
                    KafkaSocket.fetchRequest(TOPIC, toFollower.describe(TOPIC).topicId(), 0);
            assertThat(toFollower
                            .call(16, fetch, new FetchResponseData())
                            .nodeEndpoints()
                            .find(leader)
                            .port())
                    .isEqualTo(port(cluster.address(leader)));
        }

        cluster.stop(follower);
        start(follower, Map.of("kafka.client.port.enable", "false"));
        try (KafkaSocket toLeader = new KafkaSocket(cluster.address(leader))) {
            await(() -> toLeader.call(12, new MetadataRequestData(), new MetadataResponseData()).brokers().stream()
                    .map(broker -> broker.port())
                    .collect(Collectors.toSet())
                    .equals(Set.of(port(cluster.address(leader)), port(cluster.kafkaAddress(follower)))));
        }
    }

    @Test
    void anIdempotentProducerWritesEachRecordOnceAndInOrderAcrossALeadersCrash() throws Exception {
        List<String> expected =
                IntStream.range(0, 2_000).mapToObj(String::valueOf).toList();
        try (var producer = producer(bootstrap, Map.of("batch.size", 128));
                var consumer = consumer(bootstrap, TOPIC, Map.of())) {
            assertThat(values(consumer, 1)).containsExactly("first");
            var sends = expected.stream()
                    .map(value -> producer.send(new ProducerRecord<>(TOPIC, value)))
                    .toList();
            sends.get(100).get();
            cluster.kill(leader);
            assertThat(values(consumer, expected.size())).isEqualTo(expected);
            assertThat(producer.send(new ProducerRecord<>(TOPIC, "last")).get().offset())
                    .isEqualTo(2_001);
        }
    }

    @Test
    void aConsumerDetectsTheTruncationOfAnUncleanElection() throws Exception {
        cluster.stop(follower);
        write("lost");
        try (var consumer = consumer(bootstrap, TOPIC, Map.of("auto.offset.reset", "none"))) {
            assertThat(values(consumer, 2)).containsExactly("first", "lost");
            cluster.stop(leader);
            start(follower, Map.of());
            write("other");
            write("history");
            assertThatThrownBy(() -> values(consumer, 1))
                    .isInstanceOfSatisfying(LogTruncationException.class, truncated -> assertThat(truncated
                                    .divergentOffsets()
                                    .get(new TopicPartition(TOPIC, 0))
                                    .offset())
                            .isEqualTo(1));
        }
    }
}
