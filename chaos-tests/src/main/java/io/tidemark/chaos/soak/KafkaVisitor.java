// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java client. */
record KafkaVisitor(Map<String, Object> config) implements Visitor {
    @Override
    public void produce(List<String> topics) {
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of())) {
            write(producer, topics);
        }
    }

    @Override
    public void transact(String id, List<String> topics, boolean abandons) {
        KafkaProducer<byte[], byte[]> producer =
                producer(Map.of("transactional.id", id, "transaction.timeout.ms", "10000"));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            write(producer, topics);
            producer.abortTransaction();
            producer.beginTransaction();
            write(producer, topics);
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topics.get(0), 0), new OffsetAndMetadata(1)), outsiderOf(id));
            producer.commitTransaction();
            if (abandons) {
                producer.beginTransaction();
                write(producer, topics);
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void consume(String group, String topic, boolean isClassic) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(group, isClassic)) {
            consumer.subscribe(List.of(topic));
            Visitor.awaitRecords(() -> consumer.poll(POLL).count());
            consumer.commitSync(LIMIT);
        }
    }

    @Override
    public void share(String group, String topic) {
        Map<String, Object> settings = with(Map.of("group.id", group));
        settings.remove("auto.offset.reset");
        try (KafkaShareConsumer<byte[], byte[]> consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            Visitor.awaitRecords(() -> consumer.poll(POLL).count());
            consumer.commitSync(LIMIT)
                    .values()
                    .forEach(outcome -> outcome.ifPresent(failure -> {
                        throw failure;
                    }));
        }
    }

    private ConsumerGroupMetadata outsiderOf(String group) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(group, true)) {
            return consumer.groupMetadata();
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(String group, boolean isClassic) {
        return new KafkaConsumer<>(
                with(Map.of("group.id", group, "group.protocol", isClassic ? "classic" : "consumer")),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, String> more) {
        return new KafkaProducer<>(with(more), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private Map<String, Object> with(Map<String, String> more) {
        Map<String, Object> all = new HashMap<>(config);
        all.putAll(more);
        return all;
    }

    private static void write(KafkaProducer<byte[], byte[]> producer, List<String> topics) {
        topics.stream()
                .flatMap(topic -> Stream.of(0, 1).map(partition -> send(producer, topic, partition)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static CompletableFuture<Long> send(KafkaProducer<byte[], byte[]> producer, String topic, int partition) {
        CompletableFuture<Long> offset = new CompletableFuture<>();
        var unused = producer.send(new ProducerRecord<>(topic, partition, null, new byte[100]), (written, failure) -> {
            if (failure == null) {
                offset.complete(written.offset());
            } else {
                offset.completeExceptionally(failure);
            }
        });
        return offset;
    }
}
