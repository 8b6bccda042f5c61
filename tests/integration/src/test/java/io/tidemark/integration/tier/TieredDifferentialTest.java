// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.integration.mirror.KafkaBroker;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives the same tiered topic to Tidemark and to Kafka with its own test store, and compares what Kafka's clients see. */
@Tag("full")
@Timeout(400)
class TieredDifferentialTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final int TRANSACTIONS = 12;
    private static final int RECORDS_EACH = 4;
    private static final Map<String, String> TIERED = Map.of(
            "remote.storage.enable", "true",
            "segment.bytes", "1048576",
            "local.retention.bytes", "1",
            "retention.ms", "-1",
            "retention.bytes", "1000000000");

    private final long baseMs = System.currentTimeMillis() - 3_600_000;

    @Test
    void clientsSeeTheSameRecordsOffsetsAndErrors(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isDirectory(KafkaBroker.HOME.resolve("tiered")), "run build/install-kafka");
        List<String> plugin = List.of(
                "remote.log.storage.system.enable=true",
                "remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
                "remote.log.storage.manager.class.path=" + KafkaBroker.HOME.resolve("tiered") + "/*",
                "rsm.config.dir=" + Files.createDirectory(directory.resolve("kafka-store")),
                "remote.log.metadata.manager.listener.name=PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.replication.factor=1",
                "rlmm.config.remote.log.metadata.topic.min.isr=1",
                "rlmm.config.remote.log.metadata.topic.num.partitions=1",
                "remote.log.manager.task.interval.ms=500",
                "log.retention.check.interval.ms=500",
                "log.initial.task.delay.ms=0");
        try (KafkaBroker kafka = new KafkaBroker(directory, "PLAINTEXT", plugin);
                EmbeddedCluster tidemark = EmbeddedCluster.of(
                        1,
                        Map.of(
                                "remote.log.storage.url",
                                directory.resolve("store").toString(),
                                "log.retention.check.interval.ms",
                                "100",
                                "delete.grace.ms",
                                "0"));
                var admin = io.tidemark.client.admin.Admin.create(tidemark.clientConfig())) {
            admin.alterConfigs("", Map.of("durability", "replicated", "retention.basis", "timestamp"), List.of());
            List<String> actual = observe(tidemark.kafkaBootstrap());

            assertThat(actual).containsExactlyElementsOf(observe(kafka.address()));
        }
    }

    private List<String> observe(String address) throws Exception {
        List<String> seen = new ArrayList<>();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address, "default.api.timeout.ms", "120000"))) {
            create(admin, PARTITION.topic(), Map.of()).get();
            write(address);
            await().atMost(Duration.ofMinutes(2)).until(() -> offset(admin, OffsetSpec.earliestLocal()) > 30);
            // The bounds of uploads differ, so only the order of these offsets is the same.
            long localStart = offset(admin, OffsetSpec.earliestLocal());
            seen.add("local start follows an uploaded offset: "
                    + (offset(admin, OffsetSpec.latestTiered()) >= localStart - 1));
            seen.add("pending follows it: " + (offset(admin, OffsetSpec.earliestPendingUpload()) >= localStart));
            look(address, admin, seen);
            seen.add("trimmed to "
                    + admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(11)))
                            .lowWatermarks()
                            .get(PARTITION)
                            .get()
                            .lowWatermark());
            look(address, admin, seen);

            seen.add("compacted: " + outcome(create(admin, "a", Map.of("cleanup.policy", "compact"))));
            seen.add(
                    "local above total: " + outcome(create(admin, "b", Map.of("local.retention.bytes", "2000000000"))));
            for (String change : List.of(
                    "cleanup.policy=compact",
                    "remote.storage.enable=false",
                    "remote.log.copy.disable=true",
                    "local.retention.ms=-3",
                    "local.retention.bytes=-2")) {
                String[] parts = change.split("=", -1);
                AlterConfigOp set = new AlterConfigOp(new ConfigEntry(parts[0], parts[1]), AlterConfigOp.OpType.SET);
                ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic());
                seen.add(change + ": "
                        + outcome(admin.incrementalAlterConfigs(Map.of(topic, List.of(set)))
                                .all()));
            }
        }
        return seen;
    }

    private static Future<Void> create(Admin admin, String name, Map<String, String> changes) {
        Map<String, String> configs = new HashMap<>(TIERED);
        configs.putAll(changes);
        return admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs)))
                .all();
    }

    /** Every third transaction aborts, transactions span segments, and the timestamps are out of order. */
    private void write(String address) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "transactional.id", "writer"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int number = 0; number < TRANSACTIONS * RECORDS_EACH; number++) {
                if (number % RECORDS_EACH == 0) {
                    producer.beginTransaction();
                }
                long timestampMs = baseMs + 10L * number - (number % 5 == 4 ? 35 : 0);
                producer.send(new ProducerRecord<>(
                                PARTITION.topic(), 0, timestampMs, "key-" + number, "x".repeat(150_000)))
                        .get();
                if (number % (3 * RECORDS_EACH) == 2 * RECORDS_EACH - 1) {
                    producer.abortTransaction();
                } else if (number % RECORDS_EACH == RECORDS_EACH - 1) {
                    producer.commitTransaction();
                }
            }
        }
        // The last marker is written after the commit has returned.
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            await().until(() -> offset(admin, OffsetSpec.latest()) == TRANSACTIONS * (RECORDS_EACH + 1));
        }
    }

    private void look(String address, Admin admin, List<String> seen) throws Exception {
        seen.add("earliest " + offset(admin, OffsetSpec.earliest()) + ", latest " + offset(admin, OffsetSpec.latest()));
        // A marker has the broker's time, so later lookups all end at the first one.
        for (long afterMs : List.of(-1L, 5L, 20L, 25L, 200L)) {
            seen.add("time " + afterMs + ": " + offset(admin, OffsetSpec.forTimestamp(baseMs + afterMs)));
        }
        for (String isolation : List.of("read_committed", "read_uncommitted")) {
            try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", address, "isolation.level", isolation),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.assign(List.of(PARTITION));
                consumer.seekToBeginning(List.of(PARTITION));
                while (consumer.position(PARTITION) < TRANSACTIONS * (RECORDS_EACH + 1)) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> seen.add(isolation + " " + record.offset() + " " + record.key() + " "
                                    + (record.timestamp() - baseMs) + " "
                                    + record.value().length()));
                }
            }
        }
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(PARTITION, spec))
                .partitionResult(PARTITION)
                .get()
                .offset();
    }

    private static String outcome(Future<Void> change) throws InterruptedException {
        try {
            change.get();
            return "accepted";
        } catch (ExecutionException e) {
            return Objects.requireNonNull(e.getCause()).getClass().getSimpleName();
        }
    }
}
