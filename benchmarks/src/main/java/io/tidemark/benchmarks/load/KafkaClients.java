// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's clients on either system. Thread-safe. */
final class KafkaClients implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Map<String, Object> config;
    private final Admin admin;

    KafkaClients(LogSystem system) {
        config = system.kafkaClientConfig();
        admin = Admin.create(config);
    }

    /** Whether the load of the named system comes from Kafka's clients. */
    static boolean runOn(String system) {
        return system.contains("kafka");
    }

    /** Like {@link #runOn}, for features that the last release lacks, and without TLS. */
    static boolean runOnPlainBuild(String system) {
        return runOn(system) && !system.endsWith("-release") && !system.endsWith("-tls");
    }

    static <T> T get(KafkaFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an admin request failed", e.getCause());
        }
    }

    Admin admin() {
        return admin;
    }

    KafkaConsumer<byte[], byte[]> consumer(Map<String, String> settings) {
        return new KafkaConsumer<>(with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    KafkaProducer<byte[], byte[]> transactionalProducer(String id) {
        Map<String, Object> all = new TreeMap<>(config);
        all.put("transactional.id", id);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    KafkaShareConsumer<byte[], byte[]> shareConsumer(String group) {
        return new KafkaShareConsumer<>(
                with(Map.of("group.id", group)), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private Map<String, Object> with(Map<String, String> settings) {
        Map<String, Object> all = new TreeMap<>(config);
        all.put("receive.buffer.bytes", "-1");
        all.putAll(settings);
        return all;
    }

    void configureGroup(String group, Map<String, String> configs) throws InterruptedException {
        configure(new ConfigResource(ConfigResource.Type.GROUP, group), configs);
    }

    Map<TopicPartition, OffsetAndMetadata> endOffsets(TopicSpec topic) throws InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        listOffsets(topic, OffsetSpec.latest())
                .forEach((partition, end) -> offsets.put(partition, new OffsetAndMetadata(end.offset())));
        return offsets;
    }

    /** Commits offsets for a group without members. */
    void startGroupAt(String group, Map<TopicPartition, OffsetAndMetadata> offsets) throws InterruptedException {
        get(admin.alterConsumerGroupOffsets(group, offsets).all());
    }

    private void configure(ConfigResource resource, Map<String, String> configs) throws InterruptedException {
        List<AlterConfigOp> changes = configs.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        get(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
    }

    TopicDescription describe(TopicSpec topic) throws InterruptedException {
        return Objects.requireNonNull(
                get(admin.describeTopics(List.of(topic.name())).allTopicNames()).get(topic.name()));
    }

    /** The sum over the topic's partitions. */
    long offsets(TopicSpec topic, OffsetSpec spec) throws InterruptedException {
        return listOffsets(topic, spec).values().stream()
                .mapToLong(ListOffsetsResultInfo::offset)
                .sum();
    }

    private Map<TopicPartition, ListOffsetsResultInfo> listOffsets(TopicSpec topic, OffsetSpec spec)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        topic.partitions().forEach(partition -> wanted.put(partition, spec));
        return get(admin.listOffsets(wanted).all());
    }

    /** Throws unless the partitions hold exactly so many records. */
    void requireCount(TopicSpec topic, long count) throws InterruptedException {
        long held = offsets(topic, OffsetSpec.latest()) - offsets(topic, OffsetSpec.earliest());
        if (held != count) {
            throw new IllegalStateException(topic.name() + " has " + held + " records instead of " + count);
        }
    }

    /** Reads the topics to their ends, and throws unless they hold the numbers below {@code count}, each once and committed. */
    void requireCommittedOnce(List<TopicSpec> topics, NumberedValues values, int count, Duration limit) {
        List<TopicPartition> partitions =
                topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
        Tally read = new Tally();
        try (KafkaConsumer<byte[], byte[]> consumer =
                consumer(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"))) {
            consumer.assign(partitions);
            long startNanos = System.nanoTime();
            boolean hasMore = true;
            while ((hasMore || read.distinct() < count) && System.nanoTime() - startNanos < limit.toNanos()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                records.forEach(record -> read.add(values.numberOf(record.value())));
                hasMore = !records.isEmpty();
            }
        }
        read.requireEachOnce(topics.get(0).name(), count);
    }

    /** Waits until every replica of every topic is in sync, those of the coordinators included. */
    void awaitAllInSync() throws InterruptedException {
        Waiting.until("the return of all replicas", RunTimes.LIMIT, () -> {
            Set<String> names = get(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            return get(admin.describeTopics(names).allTopicNames()).values().stream()
                    .allMatch(KafkaClients::isInSync);
        });
    }

    static boolean isInSync(TopicDescription topic) {
        return topic.partitions().stream()
                .allMatch(partition ->
                        partition.isr().size() == partition.replicas().size());
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }
}
