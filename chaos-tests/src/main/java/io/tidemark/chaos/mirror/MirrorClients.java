// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import static io.tidemark.chaos.mirror.Sites.PARTITIONS;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A producer and a group on the source, and a reader and two checkers on the target, each on its own thread. */
final class MirrorClients implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    final AtomicLong groupChecks = new AtomicLong();
    final AtomicLong watermarkChecks = new AtomicLong();
    final AtomicLong recoveryPointChecks = new AtomicLong();

    private final Sites sites;
    private final List<MirrorHistory> histories;
    private final List<CompletableFuture<Void>> threads;
    private volatile boolean closed;

    MirrorClients(Sites sites, List<MirrorHistory> histories, int recordsPerSecond) {
        this.sites = sites;
        this.histories = histories;
        this.threads = Stream.<Runnable>of(
                        () -> produce(recordsPerSecond),
                        this::consume,
                        this::readTarget,
                        this::checkTarget,
                        this::checkWatermarks)
                .map(client -> CompletableFuture.runAsync(client, task -> new Thread(task, "mirror-client").start()))
                .toList();
    }

    static ProducerRecord record(int partition, long id) {
        byte[] value = ByteBuffer.allocate(200).putLong(id).array();
        return new ProducerRecord(Sites.TOPIC, OptionalInt.of(partition), OptionalLong.empty(), null, value, List.of());
    }

    /** Requests give up quickly, so that checks continue during a fault. */
    static ClientConfig config(ProcessCluster cluster) {
        return cluster.config()
                .with("default.api.timeout.ms", "4000")
                .with("group.id", Sites.GROUP)
                .with("enable.auto.commit", "false")
                .with("max.poll.records", "10000");
    }

    static long end(Map<TopicPartition, Long> offsets, int partition) {
        return Objects.requireNonNull(offsets.get(PARTITIONS.get(partition)));
    }

    private void produce(int recordsPerSecond) {
        Producer producer = Producer.create(sites.source.config());
        AtomicLong ids = new AtomicLong();
        try {
            repeat(Duration.ofMillis(20), () -> {
                for (int count = 0; count * 50 < recordsPerSecond && !closed; count++) {
                    long id = ids.getAndIncrement();
                    int partition = (int) (id % PARTITIONS.size());
                    var unused = producer.send(record(partition, id)).thenAccept(stored -> histories
                            .get(partition)
                            .acknowledged(stored.offset(), id, System.currentTimeMillis()));
                }
            });
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void consume() {
        try (GroupConsumer group = GroupConsumer.create(config(sites.source))) {
            group.subscribe(List.of(Sites.TOPIC));
            repeat(POLL, () -> {
                group.poll(POLL)
                        .forEach(record -> histories.get(record.partition()).processed(record.offset() + 1));
                group.commitSync();
            });
        }
    }

    private void readTarget() {
        try (Consumer consumer = Consumer.create(config(sites.target))) {
            consumer.assign(PARTITIONS);
            repeat(Duration.ofMillis(10), () -> consumer.poll(POLL)
                    .forEach(record -> histories.get(record.partition()).served(MirrorHistory.Entry.of(record))));
        }
    }

    private void checkTarget() {
        try (GroupConsumer target = GroupConsumer.create(config(sites.target))) {
            repeat(POLL, () -> {
                long beforeMs = System.currentTimeMillis();
                MirrorDescription mirror = sites.mirrors.describe(Sites.LINK);
                Map<TopicPartition, OffsetAndMetadata> committed = target.committed(PARTITIONS);
                Map<TopicPartition, Long> ends = target.endOffsets(PARTITIONS);
                committed.forEach((partition, offset) -> {
                    histories.get(partition.partition()).checkGroup(offset.offset(), end(ends, partition.partition()));
                    groupChecks.incrementAndGet();
                });
                for (MirrorPartitionStatus status : Sites.partitions(mirror)) {
                    if (status.getRecoveryPointMs() >= 0) {
                        histories
                                .get(status.getPartition())
                                .checkRecoveryPoint(
                                        beforeMs - status.getRecoveryPointMs(), end(ends, status.getPartition()));
                        recoveryPointChecks.incrementAndGet();
                    }
                }
            });
        }
    }

    private void checkWatermarks() {
        try (Consumer target = Consumer.create(config(sites.target));
                Consumer source = Consumer.create(config(sites.source))) {
            repeat(POLL, () -> {
                Map<TopicPartition, Long> ends = target.endOffsets(PARTITIONS);
                source.endOffsets(PARTITIONS).forEach((partition, sourceEnd) -> {
                    histories.get(partition.partition()).checkCommitted(end(ends, partition.partition()), sourceEnd);
                    watermarkChecks.incrementAndGet();
                });
            });
        }
    }

    private void repeat(Duration interval, Runnable step) {
        while (!closed) {
            try {
                step.run();
            } catch (TidemarkException e) {
                // Expected during a fault. The run requires progress after each one.
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }

    /** Stops the clients, and rethrows an unexpected failure of any. */
    @Override
    public void close() {
        closed = true;
        CompletableFuture.allOf(threads.toArray(CompletableFuture<?>[]::new)).join();
    }
}
