// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class KafkaSourceTest {
    @Test
    void aRealKafkaIsMigrated(@TempDir Path directory) throws Exception {
        try (KafkaBroker kafka = new KafkaBroker(directory);
                EmbeddedCluster target = EmbeddedCluster.of(1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
            admin.createTopics(List.of(
                            topic("orders").configs(Map.of("retention.ms", "123456789")),
                            topic("plain"),
                            topic("table")
                                    .configs(Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "segment.ms",
                                            "1",
                                            "min.cleanable.dirty.ratio",
                                            "0"))))
                    .all()
                    .get();
            onlyCommittedRecordsAreCopiedAtTheirOffsets(kafka, admin, target);
            compactedGapsAreKept(kafka, target);
            trimsRestartsAndRecreationAreFollowed(kafka, admin, target);
            assertThat(target.faults()).isEmpty();
        }
    }

    @Test
    void aKafkaThatStartsFromOlderDataStopsOnlyTheTopicsThatLostRecords(@TempDir Path directory) throws Exception {
        try (KafkaBroker kafka = new KafkaBroker(directory);
                EmbeddedCluster target = EmbeddedCluster.of(1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
            admin.createTopics(List.of(topic("lost"), topic("kept"))).all().get();
            writeAll(kafka, "kept", "a");
            DiskCopy disk = DiskCopy.take(kafka.stop(), directory.resolve("copy"));
            kafka.start();
            writeAll(kafka, "lost", "a", "b");
            try (CopiedTopic lost = CopiedTopic.link(target, "kafka://" + kafka.address(), "lost");
                    CopiedTopic kept = CopiedTopic.link(target, "kafka://" + kafka.address(), "kept")) {
                lost.awaitEnd(2);
                kept.awaitEnd(1);
                target.stop(1);
                kafka.stop();
                disk.putBack();
                kafka.start();
                writeAll(kafka, "lost", "x", "y", "z");
                writeAll(kafka, "kept", "b");
                target.start(1);
                target.awaitReady();
                assertThat(lost.awaitStopped().getMessage()).contains("older data");
                assertThat(lost.records()).containsExactly("0=a", "1=b");
                assertThat(kept.awaitEnd(2).getMessage()).isEmpty();
            }
        }
    }

    private static void writeAll(KafkaBroker kafka, String topic, String... keys) throws Exception {
        try (var producer = producer(kafka, Map.of())) {
            for (String key : keys) {
                write(producer, topic, key, 1);
            }
        }
    }

    private static void onlyCommittedRecordsAreCopiedAtTheirOffsets(
            KafkaBroker kafka, Admin admin, EmbeddedCluster target) throws Exception {
        try (var producer = producer(kafka, Map.of("transactional.id", "tx", "compression.type", "zstd"));
                CopiedTopic mirror = CopiedTopic.link(target, "kafka://" + kafka.address(), "orders");
                GroupAdmin groups = GroupAdmin.create(target.clientConfig())) {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, "orders", "first", 1);
            producer.commitTransaction();
            producer.beginTransaction();
            write(producer, "orders", "aborted", 1);
            assertThat(mirror.await(status -> status.getEndOffset() >= 2 && status.getSourceEndOffset() == 3)
                            .getLagRecords())
                    .isOne();
            producer.abortTransaction();
            producer.beginTransaction();
            write(producer, "orders", "second", 1);
            producer.commitTransaction();
            admin.alterConsumerGroupOffsets(
                            "readers", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(4)))
                    .all()
                    .get();
            mirror.await(status -> status.getEndOffset() == 6 && status.getRecoveryPointMs() >= 0);

            mirror.admin().mirrors().switchover("orders");

            assertThat(mirror.records()).containsExactly("0=first", "4=second");
            assertThat(groups.describeGroup("readers").getOffsets(0).getOffset())
                    .isEqualTo(4);
            assertThat(mirror.admin().describeTopics(List.of("orders")).get(0).getConfigsMap())
                    .containsEntry("retention.ms", "123456789");
        }
    }

    private static void compactedGapsAreKept(KafkaBroker kafka, EmbeddedCluster target) throws Exception {
        TopicPartition partition = new TopicPartition("table", 0);
        try (var producer = producer(kafka, Map.of());
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", kafka.address()),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            long timeMs = System.currentTimeMillis() - 1_000;
            for (String key : List.of("a", "b", "b", "c")) {
                timeMs += 10;
                producer.send(new ProducerRecord<>("table", 0, timeMs, key, "value"))
                        .get();
            }
            consumer.assign(List.of(partition));
            CopiedTopic.await(
                    () -> {
                        consumer.seek(partition, 1);
                        return consumer.poll(Duration.ofMillis(100)).records(partition);
                    },
                    records -> !records.isEmpty() && records.get(0).offset() == 2);
        }
        try (CopiedTopic mirror = CopiedTopic.link(target, "kafka://" + kafka.address(), "table")) {
            mirror.awaitEnd(4);
            assertThat(mirror.records()).containsExactly("0=a", "2=b", "3=c");
            assertThat(mirror.admin().mirrors().describe("table").getReport().getProblemsList())
                    .isEmpty();
        }
    }

    private static void trimsRestartsAndRecreationAreFollowed(KafkaBroker kafka, Admin admin, EmbeddedCluster target)
            throws Exception {
        try (var producer = producer(kafka, Map.of("max.request.size", "4000000"))) {
            write(producer, "plain", "deleted", 1);
            write(producer, "plain", "large", 3_000_000);
            admin.deleteRecords(Map.of(new TopicPartition("plain", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            try (CopiedTopic mirror = CopiedTopic.link(target, "kafka://" + kafka.address(), "plain")) {
                mirror.awaitEnd(2);
                kafka.restart();
                write(producer, "plain", "restarted", 1);
                mirror.awaitEnd(3);
                admin.deleteTopics(List.of("plain")).all().get();
                mirror.awaitStopped();
                admin.createTopics(List.of(topic("plain"))).all().get();
                mirror.await(status -> status.getMessage().contains("recreated"));
                assertThat(mirror.records()).containsExactly("1=large", "2=restarted");
            }
        }
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 1, (short) 1);
    }

    private static void write(KafkaProducer<String, String> producer, String topic, String key, int valueBytes)
            throws Exception {
        producer.send(new ProducerRecord<>(topic, key, "v".repeat(valueBytes))).get();
    }

    private static KafkaProducer<String, String> producer(KafkaBroker kafka, Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", kafka.address());
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }
}
