// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.KafkaClientMatrixTest.CLIENTS;
import static io.tidemark.integration.kafka.KafkaClientMatrixTest.SCRIPTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreProgress;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.integration.mirror.KafkaBroker;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.OffsetGap;
import io.tidemark.wire.OffsetGaps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The clients of {@link KafkaClientMatrixTest} read copies of transactional topics, which have placeholders where the originals
 * have markers and aborted records. Each runs in a group until it is stopped, prints each offset and topic, and commits its
 * positions automatically.
 */
@Tag("full")
@Timeout(180)
class KafkaCopiesTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
    private static final int COMMITTED = 10;
    private static final int ABORTED = 5;
    /** By the end of a topic's name, which lists its transactions. */
    private static final Map<String, Long> END_OFFSETS = Map.of("_commit", 11L, "_commit_abort", 17L, "_abort", 6L);

    private static final Map<TopicPartition, Long> ENDS = new TreeMap<>();
    private static EmbeddedCluster target;

    /** The chained topics go from Kafka to the source, and from there through Kafka's protocol to the target. */
    @BeforeAll
    @Timeout(240)
    static void copy(@TempDir Path directory) throws Exception {
        assertThat(CLIENTS.resolve(".complete"))
                .as("run build/install-kafka-clients first")
                .exists();
        target = EmbeddedCluster.of(1, SETTINGS);
        try (KafkaBroker kafka = new KafkaBroker(directory, "PLAINTEXT", List.of());
                EmbeddedCluster source = EmbeddedCluster.of(1, SETTINGS);
                Admin admin = Admin.create(target.clientConfig())) {
            write(source.kafkaBootstrap(), "restored");
            awaitEnds(source);
            restore(source);
            skipGaps(admin, "restored");
            write(source.kafkaBootstrap(), "tidemark");
            write(kafka.address(), "kafka");
            write(kafka.address(), "chained");
            link(target, source.bootstrapServers(), "tidemark");
            link(target, "kafka://" + kafka.address(), "kafka");
            link(source, "kafka://" + kafka.address(), "chained");
            link(target, "kafka://" + source.kafkaBootstrap(), "chained");
            awaitEnds(target);
            Stream.of("tidemark", "kafka", "chained").forEach(admin.mirrors()::failover);
            // The source of the other link has responded, and has lost nothing.
            Stream.of("kafka", "chained").forEach(prefix -> skipGaps(admin, prefix));
        }
        awaitEnds(target);
    }

    /** These logs end in an offset gap of an estimated size. */
    private static void skipGaps(Admin admin, String prefix) {
        END_OFFSETS.forEach((ending, end) -> eventually(() -> {
            List<OffsetGap> gaps = admin.describeTopics(List.of(prefix + ending))
                    .get(0)
                    .getStatus()
                    .getGapsList();
            long resumeOffset = OffsetGaps.after(gaps, 0, end);
            assertThat(resumeOffset - end).isBetween(10_000L, 99_999L);
            ENDS.put(new TopicPartition(prefix + ending, 0), resumeOffset);
        }));
    }

    @AfterAll
    static void stopCluster() {
        target.close();
    }

    static Stream<Arguments> clients() {
        return Stream.of("confluent-kafka", "kcat", "kafka-python", "aiokafka", "kafkajs", "2.8.2", "3.9.1")
                .flatMap(client ->
                        Stream.of("read_committed", "read_uncommitted").map(level -> Arguments.of(client, level)));
    }

    @ParameterizedTest
    @MethodSource("clients")
    void readsTheCommittedRecordsAndCommitsTheEndOffsets(String client, String isolation, @TempDir Path directory)
            throws Exception {
        String group = client + "-" + isolation;
        List<String> command = new ArrayList<>(command(client));
        command.addAll(List.of(target.kafkaBootstrap(), group, isolation));
        ENDS.keySet().forEach(partition -> command.add(partition.topic()));
        List<String> expected = ENDS.keySet().stream()
                .filter(partition -> partition.topic().contains("_commit"))
                .flatMap(partition -> IntStream.range(0, COMMITTED).mapToObj(at -> at + " " + partition.topic()))
                .toList();
        Path output = directory.resolve("output");
        Process process = KafkaClientMatrixTest.start(command, output);
        try (GroupConsumer offsets = GroupConsumer.create(target.clientConfig().with("group.id", group))) {
            eventually(() -> {
                Map<TopicPartition, Long> committed = new TreeMap<>();
                offsets.committed(ENDS.keySet()).forEach((partition, at) -> committed.put(partition, at.offset()));
                assertThat(committed)
                        .as("%s: %s", group, Files.readString(output))
                        .isEqualTo(ENDS);
                assertThat(Files.readAllLines(output))
                        .filteredOn(line -> line.matches("-?\\d+ \\w+"))
                        .containsExactlyInAnyOrderElementsOf(expected);
            });
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static List<String> command(String client) {
        return switch (client) {
            case "kcat" -> List.of("bash", SCRIPTS + "follow-kcat.sh");
            case "kafkajs" -> List.of("node", SCRIPTS + "follow.cjs");
            case "2.8.2", "3.9.1" -> KafkaClientMatrixTest.javaCommand(client, FollowingJavaClient.class);
            default -> List.of(CLIENTS.resolve("python/bin/python").toString(), SCRIPTS + "follow.py", client);
        };
    }

    private static void write(String bootstrap, String prefix) throws Exception {
        try (var admin = AdminClient.create(Map.of("bootstrap.servers", bootstrap));
                var producer = DataClients.producer(
                        bootstrap, Map.of("transactional.id", prefix, "enable.idempotence", true))) {
            admin.createTopics(END_OFFSETS.keySet().stream()
                            .map(ending -> new NewTopic(prefix + ending, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            producer.initTransactions();
            for (boolean commits : List.of(true, false)) {
                producer.beginTransaction();
                for (String ending : List.of(commits ? "_commit" : "_abort", "_commit_abort")) {
                    IntStream.range(0, commits ? COMMITTED : ABORTED).forEach(i -> {
                        var unused = producer.send(new ProducerRecord<>(prefix + ending, "key", "value"));
                    });
                }
                producer.flush();
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        END_OFFSETS.forEach((ending, end) -> ENDS.put(new TopicPartition(prefix + ending, 0), end));
    }

    private static void restore(EmbeddedCluster source) {
        MemoryStore store = new MemoryStore();
        try (Backup backup = Backup.create(source.clientConfig(), store, BackupOptions.defaults());
                RestoreTarget into = RestoreTarget.connect(target.clientConfig())) {
            backup.runOnce();
            Restore.prepare(Repository.open(store, null), into, RestoreOptions.defaults())
                    .run(RestoreProgress.NONE);
        }
    }

    private static void link(EmbeddedCluster into, String source, String prefix) {
        try (Admin admin = Admin.create(into.clientConfig())) {
            admin.mirrors()
                    .create(MirrorSpec.newBuilder()
                            .setName(prefix)
                            .setSource(source)
                            .addTopics(prefix + "_.*")
                            .setSyncIntervalMs(50)
                            .build());
        }
    }

    private static void awaitEnds(EmbeddedCluster cluster) {
        try (Consumer consumer = Consumer.create(cluster.clientConfig())) {
            eventually(() -> assertThat(consumer.endOffsets(ENDS.keySet())).isEqualTo(ENDS));
        }
    }

    private static void eventually(ThrowingRunnable assertions) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions);
    }
}
