// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Apache Kafka's own clients, with their default settings: a good producer, a faulty one, and a group member. */
final class Shop implements AutoCloseable {
    static final String GROUP = "billing";

    private static final String BAD_KEY = "bad";
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long READ_LIMIT_NANOS = Duration.ofMinutes(2).toNanos();
    private static final int CLOSE_WAIT_MS = 5_000;

    private final KafkaProducer<String, byte[]> good;
    private final KafkaProducer<String, byte[]> faulty;
    private final KafkaConsumer<String, byte[]> member;
    private final Thread reader = new Thread(this::follow, "demo-consumer");
    private final Tally followed = new Tally();
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    /** What a reader got. A good record's key is its number. */
    record Seen(int good, int repeated, int bad) {}

    private static final class Tally {
        private final BitSet numbers = new BitSet();
        private int repeated;
        private int bad;

        synchronized void add(ConsumerRecord<String, byte[]> record) {
            if (BAD_KEY.equals(record.key())) {
                bad++;
            } else {
                int number = Integer.parseInt(record.key());
                repeated += numbers.get(number) ? 1 : 0;
                numbers.set(number);
            }
        }

        synchronized Seen seen() {
            return new Seen(numbers.cardinality(), repeated, bad);
        }
    }

    Shop(String bootstrap) {
        good = producer(bootstrap);
        faulty = producer(bootstrap);
        member = consumer(Map.of("bootstrap.servers", bootstrap, "group.id", GROUP, "auto.offset.reset", "earliest"));
        reader.setDaemon(true);
        reader.start();
    }

    private static KafkaProducer<String, byte[]> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new ByteArraySerializer());
    }

    private static KafkaConsumer<String, byte[]> consumer(Map<String, Object> settings) {
        return new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
    }

    void writeGood(int number, InputFile input) throws IOException {
        send(good, number, String.valueOf(number), input.next());
    }

    void writeBad(int number) {
        send(faulty, number, BAD_KEY, "price=0".getBytes(StandardCharsets.UTF_8));
    }

    private void send(KafkaProducer<String, byte[]> producer, int number, String key, byte[] value) {
        var unused = producer.send(
                new ProducerRecord<>(DemoPlan.TOPIC, number % DemoPlan.PARTITION_COUNT, key, value),
                (written, failed) -> {
                    if (failed != null) {
                        failure.compareAndSet(null, failed);
                    }
                });
    }

    /** Waits until every write is acknowledged. */
    void flush() {
        good.flush();
        faulty.flush();
        requireRunning();
    }

    /** What the group's member has got so far. */
    Seen followed() {
        requireRunning();
        return followed.seen();
    }

    private void requireRunning() {
        Exception failed = failure.get();
        if (failed != null) {
            throw CommandException.failed("a Kafka client failed: " + failed);
        }
    }

    private void follow() {
        try (member) {
            member.subscribe(List.of(DemoPlan.TOPIC));
            while (true) {
                member.poll(POLL).forEach(followed::add);
            }
        } catch (WakeupException closed) {
            return;
        } catch (RuntimeException failed) {
            failure.compareAndSet(null, failed);
        }
    }

    /** The ids of the producers that have written to the first partition. */
    static Set<Long> producerIds(String bootstrap) {
        TopicPartition first = new TopicPartition(DemoPlan.TOPIC, 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            return admin
                    .describeProducers(List.of(first))
                    .partitionResult(first)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .activeProducers()
                    .stream()
                    .map(ProducerState::producerId)
                    .collect(Collectors.toSet());
        }
    }

    /** Reads the whole topic with a new consumer. */
    static Seen readAll(String bootstrap) {
        List<TopicPartition> partitions = IntStream.range(0, DemoPlan.PARTITION_COUNT)
                .mapToObj(number -> new TopicPartition(DemoPlan.TOPIC, number))
                .toList();
        Tally tally = new Tally();
        long deadlineNanos = System.nanoTime() + READ_LIMIT_NANOS;
        try (KafkaConsumer<String, byte[]> consumer = consumer(Map.of("bootstrap.servers", bootstrap))) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw CommandException.failed("a consumer did not reach the end of the topic at " + bootstrap);
                }
                consumer.poll(POLL).forEach(tally::add);
            }
        }
        return tally.seen();
    }

    @Override
    public void close() {
        member.wakeup();
        good.close(Duration.ZERO);
        faulty.close(Duration.ZERO);
        try {
            reader.join(CLOSE_WAIT_MS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
