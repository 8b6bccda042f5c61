// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.DataClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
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
import org.junit.jupiter.api.io.TempDir;

/** Kafka clients on a partition with two replicas, each in its own rack. Node 0 is the quorum and has no broker role. */
@Tag("full")
@Timeout(120)
class KafkaReplicasTest {
    private static final String TOPIC = "t";

    private final List<Integer> ports = FreePorts.take(7);
    private final Map<Integer, Node> nodes = new HashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final String bootstrap = kafka(1) + "," + kafka(2);
    private Path directory;
    private int leader;
    private int follower;

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    private String kafka(int nodeId) {
        return address(3 + nodeId);
    }

    private void start(int id, String kafkaListener) throws Exception {
        start(id, kafkaListener, true);
    }

    private void start(int id, String kafkaListener, boolean onClientPort) throws Exception {
        Map<String, String> settings = Map.of(
                "node.id",
                "" + id,
                "process.roles",
                id == 0 ? "quorum" : "broker",
                "broker.rack",
                "rack-" + id,
                "log.dirs",
                directory.resolve("" + id).toString(),
                "listeners",
                address(id),
                "kafka.listener",
                kafkaListener,
                "kafka.client.port.enable",
                "" + onClientPort,
                "broker.stall.timeout.ms",
                "0",
                "controller.quorum.voters",
                "0@" + address(6) + ":" + ports.get(0));
        Node node = Node.start(NodeConfig.load(null, Map.of(), settings), (reason, cause) -> faults.add(reason));
        nodes.put(id, node);
        await(() -> node.notReady().isEmpty());
    }

    @BeforeEach
    @Timeout(120)
    void startCluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        for (int id = 0; id < 3; id++) {
            DirectoryFormat.format(directory.resolve("" + id), "racks", id);
            start(id, kafka(id));
        }
        try (Admin admin = Admin.create(ClientConfig.of(address(1)))) {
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
        nodes.values().forEach(Node::abandon);
        assertThat(faults).isEmpty();
    }

    private void write(String value) throws Exception {
        try (var producer = producer(bootstrap, Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, value)).get();
        }
    }

    @Test
    void aFollowerNamesTheLeaderAndServesConsumersOfItsRack() throws Exception {
        try (KafkaSocket toLeader = new KafkaSocket(kafka(leader));
                KafkaSocket toFollower = new KafkaSocket(kafka(follower));
                var near = consumer(bootstrap, TOPIC, Map.of("client.rack", "rack-" + follower))) {
            FetchRequestData fetch =
                    KafkaSocket.fetchRequest(TOPIC, toLeader.describe(TOPIC).topicId(), 0);
            assertThat(toFollower
                            .call(16, fetch, new FetchResponseData())
                            .nodeEndpoints()
                            .find(leader)
                            .port())
                    .isEqualTo(ports.get(3 + leader));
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

            nodes.get(follower).stop();
            start(follower, "");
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
        try (KafkaSocket toFollower = new KafkaSocket(address(follower))) {
            var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            assertThat(toFollower
                            .call(11, KafkaSocket.produceRequest(TOPIC, batch), new ProduceResponseData())
                            .nodeEndpoints()
                            .find(leader)
                            .port())
                    .isEqualTo(ports.get(leader));
            var fetch =
                    KafkaSocket.fetchRequest(TOPIC, toFollower.describe(TOPIC).topicId(), 0);
            assertThat(toFollower
                            .call(16, fetch, new FetchResponseData())
                            .nodeEndpoints()
                            .find(leader)
                            .port())
                    .isEqualTo(ports.get(leader));
        }

        nodes.get(follower).stop();
        start(follower, kafka(follower), false);
        try (KafkaSocket toLeader = new KafkaSocket(address(leader))) {
            await(() -> toLeader.call(12, new MetadataRequestData(), new MetadataResponseData()).brokers().stream()
                    .map(broker -> broker.port())
                    .collect(Collectors.toSet())
                    .equals(Set.of(ports.get(leader), ports.get(3 + follower))));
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
            nodes.get(leader).abandon();
            assertThat(values(consumer, expected.size())).isEqualTo(expected);
            assertThat(producer.send(new ProducerRecord<>(TOPIC, "last")).get().offset())
                    .isEqualTo(2_001);
        }
    }

    @Test
    void aConsumerDetectsTheTruncationOfAnUncleanElection() throws Exception {
        nodes.get(follower).stop();
        write("lost");
        try (var consumer = consumer(bootstrap, TOPIC, Map.of("auto.offset.reset", "none"))) {
            assertThat(values(consumer, 2)).containsExactly("first", "lost");
            nodes.get(leader).stop();
            start(follower, kafka(follower));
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
