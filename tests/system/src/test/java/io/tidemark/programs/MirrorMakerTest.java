// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(600)
class MirrorMakerTest {
    private static final int PARTITIONS = 2;
    private static final int RECORDS_PER_PARTITION = 10;

    private static final Map<String, Map<String, String>> TOPICS = Map.of(
            "plain", Map.of(),
            "flushed", Map.of("flush.messages", "1", "flush.ms", "1000"),
            "large", Map.of("max.message.bytes", "20971520"),
            "timed", Map.of("message.timestamp.after.max.ms", "3600000", "message.timestamp.before.max.ms", "86400000"),
            "compacted", Map.of("cleanup.policy", "compact,delete", "min.cleanable.dirty.ratio", "0.1"),
            "compressed", Map.of("compression.type", "zstd", "compression.zstd.level", "5"),
            "segmented", Map.of("segment.index.bytes", "1048576", "segment.jitter.ms", "100", "retention.ms", "-1"));

    /** Kafka would refuse to create a topic with these. */
    private static final Map<String, String> TIDEMARK_ONLY = Map.of("durability", "flushed", "delete.grace.ms", "0");

    /** Kafka's sample for single brokers, with group offsets that follow exactly and soon. */
    private static final String MIRROR_MAKER = """
            clusters=kafka,tidemark
            kafka.bootstrap.servers=%s
            tidemark.bootstrap.servers=%s
            kafka->tidemark.enabled=true
            tidemark->kafka.enabled=true
            replication.factor=1
            checkpoints.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            config.storage.replication.factor=1
            kafka.plugin.discovery=service_load
            tidemark.plugin.discovery=service_load
            sync.group.offsets.enabled=true
            sync.group.offsets.interval.seconds=1
            emit.checkpoints.interval.seconds=1
            offset.lag.max=0
            offset.flush.interval.ms=1000
            """;

    @TempDir
    Path directory = Path.of("");

    @Test
    void recordsConfigsAndGroupOffsetsAreCopiedInBothDirections() throws Exception {
        Installation connect = Installation.connect();
        try (KafkaBroker server = KafkaBroker.start(directory);
                NewCluster cluster = new NewCluster(directory, 1);
                Clients kafka = new Clients(server.bootstrap());
                Clients tidemark = new Clients(cluster.bootstrap())) {
            Program broker = server.process();
            broker.await(() ->
                    assertThat(kafka.admin.describeCluster().nodes().get()).isNotEmpty());
            Map<String, List<String>> inKafka = fill(kafka, "kafka", Map.of());
            Map<String, List<String>> inTidemark = fill(tidemark, "tidemark", TIDEMARK_ONLY);
            broker.await(() -> commit(kafka, "kafka"));
            broker.await(() -> commit(tidemark, "tidemark"));
            Files.writeString(
                    directory.resolve("mm2.properties"),
                    MIRROR_MAKER.formatted(server.bootstrap(), cluster.bootstrap()));

            try (Program mirror =
                    connect.start(directory, "org.apache.kafka.connect.mirror.MirrorMaker", "mm2.properties")) {
                mirror.await(() -> assertCopied("kafka", inKafka, tidemark));
                mirror.await(() -> assertCopied("tidemark", inTidemark, kafka));
            }
        }
    }

    /** Returns the records of each topic, as {@link #read} does. */
    private static Map<String, List<String>> fill(Clients source, String alias, Map<String, String> moreConfigs)
            throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        TOPICS.forEach((name, configs) -> {
            Map<String, String> all = new HashMap<>(configs);
            all.putAll(moreConfigs);
            topics.add(new NewTopic(name, PARTITIONS, (short) 1).configs(all));
        });
        source.admin.createTopics(topics).all().get();
        Map<String, List<String>> written = new HashMap<>();
        List<Future<?>> sent = new ArrayList<>();
        long firstMs = System.currentTimeMillis() - 60_000;
        for (String topic : TOPICS.keySet()) {
            for (int i = 0; i < PARTITIONS * RECORDS_PER_PARTITION; i++) {
                var record = new ProducerRecord<>(topic, i / RECORDS_PER_PARTITION, firstMs + i, "key-" + i, topic + i);
                record.headers().add("origin", alias.getBytes(StandardCharsets.UTF_8));
                sent.add(source.producer.send(record));
                if (i % RECORDS_PER_PARTITION == 0) {
                    // If Kafka refuses the first batch of a new partition and takes the second, the first never fits.
                    sent.get(sent.size() - 1).get();
                }
                written.computeIfAbsent(topic, name -> new ArrayList<>())
                        .add(line(record.partition(), record.timestamp(), record.key(), record.value(), alias));
            }
        }
        for (Future<?> acknowledgement : sent) {
            acknowledgement.get();
        }
        return written;
    }

    private static void commit(Clients source, String alias) throws Exception {
        source.admin
                .alterConsumerGroupOffsets(
                        alias + "-readers",
                        Map.of(new TopicPartition("plain", 0), new OffsetAndMetadata(RECORDS_PER_PARTITION)))
                .all()
                .get();
    }

    private static void assertCopied(String alias, Map<String, List<String>> written, Clients target) throws Exception {
        assertThat(target.committed(alias + "-readers", alias + ".plain")).isEqualTo(RECORDS_PER_PARTITION);
        for (String topic : TOPICS.keySet()) {
            String copy = alias + "." + topic;
            assertThat(read(target, copy)).as(copy).isEqualTo(written.get(topic));
            assertThat(target.overrides(copy)).as(copy).isEqualTo(TOPICS.get(topic));
        }
    }

    /** MirrorMaker delivers at least once. */
    private static List<String> read(Clients cluster, String topic) {
        return cluster.records(topic).stream()
                .map(record -> line(
                        record.partition(),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        new String(record.headers().lastHeader("origin").value(), StandardCharsets.UTF_8)))
                .distinct()
                .toList();
    }

    private static String line(int partition, long timestampMs, String key, String value, String origin) {
        return partition + " " + timestampMs + " " + key + " " + value + " " + origin;
    }
}
