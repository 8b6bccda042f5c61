// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's clients for one cluster. Reading never creates a topic, so that only the program under test can. */
final class Clients implements AutoCloseable {
    private static final Duration READ_LIMIT = Duration.ofSeconds(20);

    final Admin admin;
    final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;

    Clients(String bootstrap) {
        this(bootstrap, "read_uncommitted");
    }

    Clients(String bootstrap, String isolation) {
        Map<String, Object> address = Map.of("bootstrap.servers", bootstrap);
        admin = Admin.create(address);
        producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer());
        consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "allow.auto.create.topics",
                        false,
                        "fetch.max.wait.ms",
                        50,
                        "isolation.level",
                        isolation),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** All records of a topic, by partition and offset. Empty if the topic is missing. */
    List<ConsumerRecord<String, String>> records(String topic) {
        List<TopicPartition> partitions = consumer.partitionsFor(topic, READ_LIMIT).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, READ_LIMIT);
        long deadline = System.nanoTime() + READ_LIMIT.toNanos();
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey(), READ_LIMIT) < end.getValue())) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("read only " + records.size() + " records up to " + ends);
            }
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
        }
        records.sort(Comparator.comparingInt(ConsumerRecord::partition));
        return records;
    }

    List<String> values(String topic) {
        return records(topic).stream().map(ConsumerRecord::value).toList();
    }

    /** The broker that leads a topic's first partition. */
    int leaderOf(String topic) throws ExecutionException, InterruptedException {
        var described =
                admin.describeTopics(List.of(topic)).allTopicNames().get().values();
        return described.iterator().next().partitions().get(0).leader().id();
    }

    /** The sum of a group's committed offsets in a topic. */
    long committed(String group, String topic) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> offsets = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        return offsets.entrySet().stream()
                .filter(offset -> offset.getKey().topic().equals(topic))
                .mapToLong(offset -> offset.getValue().offset())
                .sum();
    }

    /** The configs that are described as set on the topic. */
    Map<String, String> overrides(String topic) throws ExecutionException, InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<String, String> overrides = new HashMap<>();
        admin.describeConfigs(List.of(resource)).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .forEach(entry -> overrides.put(entry.name(), entry.value()));
        return overrides;
    }

    @Override
    public void close() {
        consumer.close();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
