// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.producer.TransactionalProducer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** One thread for each partition of the orders. A transaction books a few payments and commits their offsets. */
final class Tellers implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long PAUSE_NANOS = 20_000_000;
    private static final long PROGRESS_LIMIT_MS = 120_000;

    private final Bank bank;
    private final @Nullable String kafkaBootstrap;
    private final AtomicLong restarts = new AtomicLong();
    private final AtomicLong booked = new AtomicLong();
    private final NavigableMap<Long, Long> begunAtMs = new ConcurrentSkipListMap<>();
    private final NavigableMap<Long, Long> acknowledgedAtMs = new ConcurrentSkipListMap<>();
    private final List<Thread> threads;
    private volatile boolean closed;
    private volatile String lastFailure = "none";

    /** Tellers with Tidemark's client. */
    Tellers(Bank bank) {
        this(bank, null);
    }

    /** Tellers with Apache Kafka's client, unless {@code kafkaBootstrap} is null. */
    Tellers(Bank bank, @Nullable String kafkaBootstrap) {
        this.bank = bank;
        this.kafkaBootstrap = kafkaBootstrap;
        this.threads = IntStream.range(0, Bank.TELLERS)
                .mapToObj(partition -> new Thread(() -> work(partition), "demo-teller"))
                .toList();
        for (Thread thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** The payments whose commit was acknowledged. */
    long booked() {
        return booked.get();
    }

    /** The payments that must have committed by a time, because they were acknowledged before it. */
    long acknowledgedBefore(long timeMs) {
        return acknowledgedAtMs.headMap(timeMs, false).values().stream().reduce(0L, Long::sum);
    }

    /** The payments that can have committed by a time, because their commit had begun. */
    long begunBy(long timeMs) {
        return begunAtMs.headMap(timeMs, true).values().stream().reduce(0L, Long::sum);
    }

    /** How often a teller failed and started again. */
    long restarts() {
        return restarts.get();
    }

    /** The longest time without an acknowledged commit that ended after a time. */
    long longestPauseMsSince(long timeMs) {
        long longestMs = 0;
        long previousMs = Objects.requireNonNullElse(acknowledgedAtMs.floorKey(timeMs), timeMs);
        for (long atMs : acknowledgedAtMs.tailMap(timeMs, false).keySet()) {
            longestMs = Math.max(longestMs, atMs - previousMs);
            previousMs = atMs;
        }
        return longestMs;
    }

    /** Waits until this many more are booked. */
    void book(int payments, Narrator narrator) {
        long goal = booked() + payments;
        long deadlineMs = MonotonicClock.nowMs() + PROGRESS_LIMIT_MS;
        while (booked() < goal) {
            if (MonotonicClock.nowMs() > deadlineMs) {
                throw CommandException.failed("the tellers make no progress; their last failure: " + lastFailure);
            }
            narrator.progress("book", String.format(Locale.ROOT, "%,d payments committed", booked()));
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /**
     * After any failure a teller starts again: its new producer ends the open transaction, and its group has the
     * offsets to resume from.
     */
    private void work(int partition) {
        while (!closed) {
            try {
                if (kafkaBootstrap == null) {
                    work(new TopicPartition(bank.payments(), partition));
                } else {
                    workWithKafka(kafkaBootstrap, partition);
                }
            } catch (TidemarkException | KafkaException failure) {
                restarts.incrementAndGet();
                lastFailure = String.valueOf(failure.getMessage());
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private void work(TopicPartition orders) {
        TransactionalProducer producer = TransactionalProducer.create(bank.config()
                .with("transactional.id", "teller-" + orders.partition())
                .with("max.block.ms", "5000"));
        try (GroupConsumer consumer = bank.clients()
                .groupConsumer(
                        bank.groupConfig().with("max.poll.records", "10").with("default.api.timeout.ms", "5000"))) {
            consumer.assign(List.of(orders));
            while (!closed) {
                List<ConsumerRecord> polled = consumer.poll(POLL);
                if (!polled.isEmpty()) {
                    producer.begin();
                    polled.stream()
                            .flatMap(order -> bank.bookings(order.partition(), order.offset(), order.value()).stream())
                            .forEach(booking -> {
                                var unused = producer.send(booking);
                            });
                    producer.sendOffsets(
                            Map.of(orders, new OffsetAndMetadata(consumer.position(orders))), consumer.groupMetadata());
                    commit(polled.size(), producer::commit);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } finally {
            producer.close(POLL);
        }
    }

    private void workWithKafka(String bootstrap, int number) {
        try (KafkaTeller teller = new KafkaTeller(bank, bootstrap, number)) {
            teller.start();
            while (!closed) {
                int payments = teller.prepare();
                if (payments > 0) {
                    commit(payments, teller::commit);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private void commit(long payments, Runnable commit) {
        begunAtMs.merge(System.currentTimeMillis(), payments, Long::sum);
        commit.run();
        acknowledgedAtMs.merge(System.currentTimeMillis(), payments, Long::sum);
        booked.addAndGet(payments);
    }

    /** Lets the open transactions end, or time out if the cluster is gone. */
    @Override
    public void close() {
        closed = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
