// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka clients that ask for several times the memory of real nodes with the small profile. */
@Tag("full")
@Timeout(200)
class KafkaOverloadTest {
    private static final String TOPIC = "t";
    private static final int WRITERS = 8;
    private static final int RECORDS = 50;
    private static final int STALLED = 100;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void writesKeepTheirOrderAndTheNodeOutlivesStalledPeers(@TempDir Path directory) throws Exception {
        Map<String, String> patient = Map.of(
                "broker.session.timeout.ms",
                "60000",
                "replica.lag.time.max.ms",
                "60000",
                "broker.stall.timeout.ms",
                "0");
        ClusterSetup setup = new ClusterSetup(
                Path.of(System.getProperty("tidemark.home")), directory, 3, Storage.PLAIN, List.of(), false, patient);
        try (ProcessCluster cluster = ProcessCluster.start(setup.withKafka(), new LoopbackNetwork())) {
            cluster.createTopic(TOPIC, 1, Map.of());
            NodePlan leader =
                    cluster.plan(cluster.describe(TOPIC).getPartitions(0).getLeader());

            writeBeyondTheBudget(cluster, leader);
            stall(leader);
            readInOrder(leader);

            assertThat(cluster.endedByThemselves()).isEmpty();
            assertThat(Files.readString(leader.logFile()))
                    .doesNotContain("OutOfMemory", "OutOfDirectMemory", "unexpected error");
            for (String pool : List.of("fetch", "produce", "open", "receive", "paused", "responses")) {
                ProcessCluster.await(
                        "an empty pool " + pool,
                        LIMIT,
                        () -> metric(leader, "tidemark_memory_pool_used_bytes{pool=\"" + pool + "\"}") == 0);
            }
        }
    }

    /** Without idempotence and retries, only the listener can keep the order. */
    private static void writeBeyondTheBudget(ProcessCluster cluster, NodePlan leader) throws Exception {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                leader.kafkaAddress(),
                "enable.idempotence",
                false,
                "retries",
                0,
                "max.in.flight.requests.per.connection",
                RECORDS,
                "request.timeout.ms",
                90_000);
        var producers = Stream.generate(
                        () -> new KafkaProducer<>(config, new StringSerializer(), new ByteArraySerializer()))
                .limit(WRITERS)
                .toList();
        try {
            producers.forEach(producer -> producer.partitionsFor(TOPIC));
            cluster.freeze(leader.nodeId() % 3 + 1);
            List<Future<RecordMetadata>> sends = new ArrayList<>();
            for (int i = 0; i < WRITERS * RECORDS; i++) {
                byte[] value = ByteBuffer.allocate(300_000).putInt(i / WRITERS).array();
                sends.add(producers.get(i % WRITERS).send(new ProducerRecord<>(TOPIC, "writer-" + i % WRITERS, value)));
            }
            ProcessCluster.await(
                    "a full produce budget", LIMIT, () -> metric(leader, "tidemark_requests_overloaded_total") > 0);
            cluster.thaw(cluster.nodeIds());
            for (Future<RecordMetadata> send : sends) {
                send.get();
            }
        } finally {
            producers.forEach(producer -> producer.close(Duration.ZERO));
        }
    }

    /** Half of the peers fetch without reading, and half begin a 16 MiB request without finishing it. */
    private static void stall(NodePlan leader) throws IOException {
        var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(Integer.MAX_VALUE);
        var fetch = new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(TOPIC).setPartitions(List.of(partition))));
        ByteBuffer body = RequestUtils.serialize(
                new RequestHeaderData().setRequestApiKey(fetch.apiKey()).setRequestApiVersion((short) 11),
                (short) 1,
                fetch,
                (short) 11);
        ByteBuffer fetches = ByteBuffer.allocate(50 * (Integer.BYTES + body.remaining()));
        while (fetches.hasRemaining()) {
            fetches.putInt(body.remaining()).put(body.duplicate());
        }
        byte[] begun = ByteBuffer.allocate(20_000)
                .putInt(16 << 20)
                .putShort(ApiKeys.PRODUCE.id)
                .putShort((short) 9)
                .array();
        List<Socket> peers = new ArrayList<>();
        try {
            for (int i = 0; i < STALLED; i++) {
                Socket peer = new Socket();
                peers.add(peer);
                peer.connect(new InetSocketAddress(leader.host(), leader.ports().kafka()));
                peer.getOutputStream().write(i % 2 == 0 ? fetches.array() : begun);
            }
            ProcessCluster.await("a stalled reader to be closed", LIMIT, () -> text(leader.logFile()
                            .toUri())
                    .contains("stopped reading its responses"));
        } finally {
            for (Socket peer : peers) {
                peer.close();
            }
        }
    }

    private static void readInOrder(NodePlan leader) {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", leader.kafkaAddress(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(TOPIC, 0);
            consumer.assign(List.of(partition));
            Map<String, Integer> counts = new HashMap<>();
            while (consumer.position(partition) < WRITERS * RECORDS) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(ByteBuffer.wrap(record.value()).getInt())
                            .isEqualTo(counts.merge(record.key(), 1, Integer::sum) - 1);
                }
            }
            assertThat(counts.values()).hasSize(WRITERS).containsOnly(RECORDS);
        }
    }

    private static double metric(NodePlan node, String name) {
        return text(URI.create("http://" + node.host() + ":" + node.ports().metrics() + "/metrics"))
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private static String text(URI source) {
        try (InputStream in = source.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
