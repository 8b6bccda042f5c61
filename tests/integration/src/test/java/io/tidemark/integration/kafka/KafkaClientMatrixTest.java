// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.serialization.Serde;
import io.tidemark.client.serialization.TypedProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Other Kafka clients, installed by {@code build/install-kafka-clients}. Each gets a compacted topic that was written over gRPC
 * and has empty batches. It writes one record per codec, reads the topic in a group, one batch per fetch, prints each offset and
 * key, and commits.
 */
@Tag("full")
@Timeout(180)
class KafkaClientMatrixTest {
    static final Path CLIENTS = Path.of(System.getenv()
            .getOrDefault(
                    "TEST_KAFKA_CLIENTS_DIR", System.getProperty("user.home") + "/.cache/tidemark/kafka-clients"));
    static final String SCRIPTS = "src/test/resources/kafka-clients/";
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static EmbeddedCluster cluster;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(
                3, Map.of("log.retention.check.interval.ms", "200", "offsets.topic.num.partitions", "1"));
        assertThat(CLIENTS.resolve(".complete"))
                .as("run build/install-kafka-clients first")
                .exists();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"confluent-kafka", "kafka-python", "aiokafka"})
    void python(String library) throws Exception {
        check(
                library,
                CODECS,
                List.of(CLIENTS.resolve("python/bin/python").toString(), SCRIPTS + "client.py", library));
    }

    @Test
    void kcat() throws Exception {
        check("kcat", CODECS, List.of("bash", SCRIPTS + "kcat.sh"));
    }

    @Test
    void kafkaJs() throws Exception {
        check("kafkajs", List.of("none", "gzip"), List.of("node", SCRIPTS + "client.cjs"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.1"})
    void olderJavaClient(String version) throws Exception {
        check("java-" + version, CODECS, javaCommand(version, MatrixJavaClient.class));
    }

    @Test
    void theTestkitServesAnApplicationThatHasAnotherVersionOfKafkaClients() throws Exception {
        assertThat(run(javaCommand("3.9.1", MatrixJavaClient.class), MatrixJavaClient.EMBEDDED, "t", List.of("lz4")))
                .containsExactly("0 lz4");
    }

    static List<String> javaCommand(String version, Class<?> main) {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> entry.matches(".*kafka-clients-[\\d.]+jar")
                        ? CLIENTS.resolve("java/kafka-clients-" + version + ".jar")
                                .toString()
                        : entry)
                .collect(Collectors.joining(File.pathSeparator));
        assertThat(classPath).contains("kafka-clients-" + version);
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(EmbeddedCluster.JVM_OPTIONS.split(" ", -1)));
        command.addAll(List.of("-cp", classPath, main.getName()));
        return command;
    }

    private void check(String topic, List<String> codecs, List<String> command) throws Exception {
        try (KafkaSocket leader = createCompacted(topic);
                GroupConsumer group =
                        GroupConsumer.create(cluster.clientConfig().with("group.id", topic))) {
            DataClients.await(() -> batches(leader, topic, 1).stream()
                    .findFirst()
                    .filter(batch -> batch.baseOffset() == 3)
                    .isPresent());
            List<String> expected = new ArrayList<>(List.of("0 kept", "3 replaced"));
            codecs.forEach(codec -> expected.add((expected.size() + 2) + " " + codec));

            assertThat(run(command, cluster.kafkaBootstrap(), topic, codecs)).isEqualTo(expected);

            for (int i = 0; i < codecs.size(); i++) {
                assertThat(batches(leader, topic, 4 + i).get(0).compressionType().name)
                        .isEqualTo(codecs.get(i));
            }
            assertThat(group.committed(List.of(new TopicPartition(topic, 0))).values())
                    .extracting(committed -> committed.offset())
                    .containsExactly(4L + codecs.size());
        }
    }

    /** Returns a connection to the leader. */
    private static KafkaSocket createCompacted(String topic) throws IOException {
        try (Admin admin = Admin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig())) {
            int leader = admin.createTopic(
                            topic,
                            1,
                            3,
                            Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0"))
                    .getPartitions(0)
                    .getLeader();
            for (String key : List.of("kept", "replaced", "replaced", "replaced")) {
                new TypedProducer<>(producer, Serde.STRING, Serde.STRING)
                        .send(topic, key, "value")
                        .join();
            }
            return new KafkaSocket(cluster.kafkaBootstrap().split(",", -1)[leader - 1]);
        }
    }

    private static List<MutableRecordBatch> batches(KafkaSocket leader, String topic, long offset) throws IOException {
        List<MutableRecordBatch> batches = new ArrayList<>();
        ((MemoryRecords) leader.fetch(12, KafkaSocket.fetchRequest(topic, Uuid.ZERO_UUID, offset))
                        .records())
                .batches()
                .forEach(batches::add);
        return batches;
    }

    static Process start(List<String> command, Path output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .put("NODE_PATH", CLIENTS.resolve("node/node_modules").toString());
        return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }

    /** Returns the lines that name a record. */
    private List<String> run(List<String> command, String bootstrap, String topic, List<String> codecs)
            throws Exception {
        Path output = directory.resolve("output");
        Process client = start(
                Stream.of(command, List.of(bootstrap, topic), codecs)
                        .flatMap(List::stream)
                        .toList(),
                output);
        try {
            boolean succeeded = client.waitFor(60, TimeUnit.SECONDS) && client.exitValue() == 0;
            assertThat(succeeded).as("%s", Files.readString(output)).isTrue();
            return Files.readAllLines(output).stream()
                    .filter(line -> line.matches("\\d+ \\w+"))
                    .toList();
        } finally {
            client.descendants().forEach(ProcessHandle::destroyForcibly);
            client.destroyForcibly().waitFor();
        }
    }
}
