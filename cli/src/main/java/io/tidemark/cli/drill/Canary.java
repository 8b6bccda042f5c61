// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.v1.TopicDescription;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/** An ordinary producer and consumer that keep every partition of a topic busy, and know nothing of the drill. */
final class Canary implements AutoCloseable {
    private static final long INTERVAL_MS = 10;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int VALUE_BYTES = Integer.BYTES + Long.BYTES;

    private final List<TopicPartition> partitions;
    private final CanaryLedger ledger;
    private final Producer producer;
    private final Consumer consumer;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);

    Canary(Clients clients, ClientConfig config, TopicDescription topic) {
        partitions = IntStream.range(0, topic.getPartitionsCount())
                .mapToObj(number -> new TopicPartition(topic.getName(), number))
                .toList();
        ledger = new CanaryLedger(partitions.size());
        producer = clients.producer(config.with("acks", "all").with("enable.idempotence", "true"));
        consumer = clients.consumer(config);
    }

    CanaryLedger start() {
        consumer.assign(partitions);
        partitions.forEach(partition -> consumer.seek(partition, 0));
        repeat(this::write);
        repeat(() -> read(ledger::onDelivered));
        return ledger;
    }

    private void repeat(Runnable step) {
        Runnable guarded = () -> {
            try {
                step.run();
            } catch (RuntimeException e) {
                ledger.onError(String.valueOf(e.getMessage()));
            }
        };
        Future<?> unused = threads.scheduleWithFixedDelay(guarded, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void write() {
        for (int i = 0; i < partitions.size(); i++) {
            int number = ledger.nextNumber();
            long sentMs = MonotonicClock.nowMs();
            TopicPartition target = partitions.get(number % partitions.size());
            byte[] value = ByteBuffer.allocate(VALUE_BYTES)
                    .putInt(number)
                    .putLong(sentMs)
                    .array();
            var record = new ProducerRecord(
                    target.topic(), OptionalInt.of(target.partition()), OptionalLong.empty(), null, value, List.of());
            Future<?> unused = producer.send(record).whenComplete((written, failure) -> {
                if (failure == null) {
                    ledger.onAcknowledged(number, MonotonicClock.nowMs() - sentMs);
                } else {
                    ledger.onError(String.valueOf(failure.getMessage()));
                }
            });
        }
    }

    private void read(ObjLongConsumer<Integer> onRecord) {
        for (ConsumerRecord record : consumer.poll(POLL)) {
            ByteBuffer value = ByteBuffer.wrap(Objects.requireNonNullElse(record.value(), new byte[0]));
            int number = value.remaining() == VALUE_BYTES ? value.getInt() : -1;
            if (number >= 0 && number < ledger.sent()) {
                onRecord.accept(number, MonotonicClock.nowMs() - value.getLong());
            } else {
                ledger.onError("the canary topic has a foreign record at offset " + record.offset());
            }
        }
    }

    /** Stops writing and lets the consumer catch up. */
    void drain() throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw CommandException.failed("the canary's clients are blocked; run 'tidemark cluster health'");
        }
        producer.close(TIMEOUT);
        readToEnd(ledger::onDelivered);
    }

    /** Reads the topic again, which finds records that were delivered and then taken back. */
    CanaryLedger.Result verify() {
        partitions.forEach(partition -> consumer.seek(partition, 0));
        readToEnd((number, delayMs) -> ledger.onStored(number));
        return ledger.result();
    }

    private void readToEnd(ObjLongConsumer<Integer> onRecord) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        long deadlineMs = MonotonicClock.nowMs() + TIMEOUT.toMillis();
        while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            if (MonotonicClock.nowMs() > deadlineMs) {
                throw CommandException.failed(
                        "the canary topic could not be read to its end; run 'tidemark cluster health'");
            }
            read(onRecord);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        try (consumer) {
            producer.close(Duration.ZERO);
            threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
