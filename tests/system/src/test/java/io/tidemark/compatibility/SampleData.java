// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Writes the data of the released directories, and lists what a node serves of it. */
final class SampleData {
    static final List<String> TOPICS = List.of("plain", "compacted", "trimmed");
    private static final String FOREVER = "3000000000000";
    private static final int RECORDS_PER_CODEC = 12;

    private SampleData() {}

    static void createTopics(SingleNode node) {
        String options = " --partitions 1 --replication-factor 1 --config retention.ms=-1 --config segment.bytes=65536";
        TOPICS.forEach(topic -> node.run("topic create " + topic + options));
        node.run(
                "topic alter compacted --set cleanup.policy=compact --set min.cleanable.dirty.ratio=0.01 --set delete.retention.ms="
                        + FOREVER);
    }

    /** Appends records in every codec, long ones and tombstones among them; trims, commits and awaits compaction. */
    static void append(SingleNode node, int round) {
        for (String codec : List.of("gzip", "snappy", "none", "lz4", "zstd")) {
            try (Producer producer = Producer.create(node.config().with("compression.type", codec))) {
                for (int i = 0; i < RECORDS_PER_CODEC; i++) {
                    byte[] value = i == 5 ? null : bytes((codec + round + i).repeat(i * 400));
                    for (String topic : TOPICS) {
                        producer.send(new ProducerRecord(
                                        topic,
                                        OptionalInt.of(0),
                                        OptionalLong.empty(),
                                        bytes("key" + i),
                                        value,
                                        List.of(new Header("codec", bytes(codec)))))
                                .join();
                    }
                }
            }
        }
        node.run("topic trim trimmed --partition 0 --yes --before " + 35 * round);
        node.run("group reset billing --topic plain --yes --to " + 7 * round);
        ProcessCluster.await(
                "compaction", SingleNode.LIMIT, () -> records(node, "compacted").size() < 4 * RECORDS_PER_CODEC);
    }

    /** Every record and committed offset. Of the compacted topic, whose cleaner runs on, the last record of each key. */
    static List<String> contents(SingleNode node) {
        List<String> lines = new ArrayList<>();
        for (String topic : TOPICS) {
            Map<String, String> latest = new LinkedHashMap<>();
            for (ConsumerRecord record : records(node, topic)) {
                String identity = topic.equals("compacted") ? digest(record.key()) : Long.toString(record.offset());
                latest.remove(identity);
                latest.put(
                        identity,
                        topic + " " + record.offset() + " " + record.timestampMs() + " " + digest(record.key()) + " "
                                + digest(record.value()) + " "
                                + record.headers().stream()
                                        .map(header -> header.key() + "=" + digest(header.value()))
                                        .toList());
            }
            lines.addAll(latest.values());
        }
        try (GroupConsumer consumer = GroupConsumer.create(node.config().with("group.id", "billing"))) {
            consumer.committed(List.of(new TopicPartition("plain", 0)))
                    .values()
                    .forEach(committed -> lines.add("group billing " + committed.offset()));
        }
        return lines;
    }

    static List<ConsumerRecord> records(SingleNode node, String topic) {
        return records(node.config(), new TopicPartition(topic, 0));
    }

    static List<ConsumerRecord> records(ClientConfig config, TopicPartition partition) {
        try (Consumer consumer = Consumer.create(config.with("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            List<ConsumerRecord> records = new ArrayList<>();
            while (consumer.position(partition) < end) {
                records.addAll(consumer.poll(Duration.ofSeconds(1)));
            }
            return records;
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String digest(byte @Nullable [] bytes) {
        if (bytes == null) {
            return "null";
        }
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return bytes.length + ":" + Long.toHexString(crc.getValue());
    }
}
