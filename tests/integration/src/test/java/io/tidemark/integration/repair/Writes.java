// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A Kafka producer with default settings that writes numbered records, one at a time, until it is verified. */
final class Writes implements AutoCloseable {
    private final Map<String, Object> config;
    private final String topic;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final CompletableFuture<Void> writer;
    private volatile boolean finished;

    Writes(Nodes nodes, String topic) {
        this.config = Map.of("bootstrap.servers", nodes.bootstrap());
        this.topic = topic;
        this.writer = CompletableFuture.runAsync(this::write, task -> new Thread(task, "writes").start());
    }

    private void write() {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            while (!finished) {
                String number = String.valueOf(acknowledged.get());
                producer.send(new ProducerRecord<>(topic, number, number)).get();
                acknowledged.incrementAndGet();
            }
        } catch (InterruptedException | ExecutionException failed) {
            throw new IllegalStateException("a write failed", failed);
        }
    }

    void awaitMore(int records) {
        int wanted = acknowledged.get() + records;
        Nodes.await("acknowledged writes", () -> writer.isDone() || acknowledged.get() >= wanted);
        assertThat(writer).isNotDone();
    }

    /** No write failed, and the topic holds every record once. */
    void verify() {
        awaitMore(20);
        finished = true;
        writer.join();
        List<Integer> read = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            while (read.size() < acknowledged.get()) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(Integer.valueOf(record.value())));
            }
        }
        assertThat(read.stream().sorted().toList())
                .isEqualTo(IntStream.range(0, acknowledged.get()).boxed().toList());
    }

    @Override
    public void close() {
        finished = true;
        writer.exceptionally(failed -> null).join();
    }
}
