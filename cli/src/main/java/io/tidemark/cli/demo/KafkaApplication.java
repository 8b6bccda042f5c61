// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One producer and one group member of Apache Kafka's own client, with its default settings. A record's key is its number. */
final class KafkaApplication implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int CLOSE_WAIT_MS = 5_000;

    private final DemoPlan plan;
    private final SwitchAccount account;
    private final IntSupplier clockMs;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Semaphore allowed = new Semaphore(0);
    private final Thread writer = new Thread(this::write, "demo-producer");
    private final Thread reader = new Thread(this::read, "demo-consumer");

    KafkaApplication(DemoPlan plan, String bootstrap, SwitchAccount account, IntSupplier clockMs) {
        this.plan = plan;
        this.account = account;
        this.clockMs = clockMs;
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
        this.consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", DemoPlan.TOPIC, "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        for (Thread thread : List.of(writer, reader)) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    static int numberOf(byte[] key) {
        return Integer.parseInt(new String(key, StandardCharsets.US_ASCII));
    }

    /** Lets the producer write this many more records, at the plan's pace. */
    void allow(int count) {
        allowed.release(count);
    }

    private void write() {
        long stepNanos = plan.linesPerSecond() == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / plan.linesPerSecond();
        long dueNanos = System.nanoTime();
        try (InputFile input = new InputFile(plan.input())) {
            for (int number = 0; number < plan.recordCount(); number++) {
                if (!allowed.tryAcquire()) {
                    allowed.acquire();
                    dueNanos = System.nanoTime();
                }
                dueNanos += stepNanos;
                TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                send(number, input.next());
            }
        } catch (InterruptedException | InterruptException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failure) {
            account.onFailure("the producer failed: " + failure);
        }
    }

    private void send(int number, byte[] line) {
        int sentMs = clockMs.getAsInt();
        account.onSent(line);
        byte[] key = String.valueOf(number).getBytes(StandardCharsets.US_ASCII);
        var unused = producer.send(
                new ProducerRecord<>(DemoPlan.TOPIC, SwitchAccount.partitionOf(number), key, line),
                (written, failure) -> {
                    if (failure == null) {
                        account.onAcknowledged(number, clockMs.getAsInt() - sentMs);
                    } else {
                        account.onFailure("record " + number + " failed: " + failure);
                    }
                });
    }

    private void read() {
        try (consumer) {
            consumer.subscribe(List.of(DemoPlan.TOPIC));
            while (true) {
                consumer.poll(POLL)
                        .forEach(record -> account.onProcessed(numberOf(Objects.requireNonNull(record.key()))));
            }
        } catch (WakeupException closed) {
            return;
        } catch (RuntimeException failure) {
            account.onFailure("the consumer failed: " + failure);
        }
    }

    @Override
    public void close() {
        writer.interrupt();
        consumer.wakeup();
        producer.close(Duration.ZERO);
        try {
            reader.join(CLOSE_WAIT_MS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
