// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.ClientConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads committed records from assigned partitions. Not thread-safe, except where a method says so. With {@code
 * client.rack} it prefers an in-sync replica in that rack (KIP-392).
 */
public interface Consumer extends AutoCloseable {
    /** Connects on first use; close it to release threads and connections. */
    static Consumer create(ClientConfig config) {
        return new GrpcConsumer(config);
    }

    /** Replaces the assignment. Partitions that stay assigned keep their positions. */
    void assign(Collection<TopicPartition> partitions);

    /** All partitions of a topic, in order; waits for metadata. */
    List<TopicPartition> partitionsFor(String topic);

    /** The next poll reads from {@code offset}. */
    void seek(TopicPartition partition, long offset);

    /** The next poll reads from the log start. */
    void seekToBeginning(Collection<TopicPartition> partitions);

    /** The next poll reads from the {@linkplain #endOffsets end}. */
    void seekToEnd(Collection<TopicPartition> partitions);

    /**
     * Stops returning records from these partitions until they are resumed. Positions and fetched records are kept. A
     * partition that is unassigned and assigned again is no longer paused.
     *
     * @throws IllegalStateException if a partition is not assigned
     */
    void pause(Collection<TopicPartition> partitions);

    /** Resumes paused partitions. */
    void resume(Collection<TopicPartition> partitions);

    /** Partitions that are paused. */
    Set<TopicPartition> paused();

    /** Offset of the next record that poll returns. */
    long position(TopicPartition partition);

    /**
     * Returns records, in order within each partition, as soon as there are some; empty after {@code timeout}.
     *
     * @throws io.tidemark.client.TidemarkException when the position is out of range and no reset policy is set, or the
     *     topic is gone
     */
    List<ConsumerRecord> poll(Duration timeout);

    /** Log start offsets. */
    Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions);

    /**
     * Last stable offsets, or high watermarks with {@code isolation.level=read_uncommitted}. The offsets before the end may hold
     * transaction markers and no record, so compare it with {@link #position} to detect the end.
     */
    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);

    /** First offset at or after a time, milliseconds since 1970-01-01 UTC; empty when there is none. */
    Optional<Long> offsetForTime(TopicPartition partition, long timestampMs);

    /** Makes the current or next poll return immediately, without an exception. Thread-safe. */
    void wakeup();

    @Override
    void close();

    /**
     * Closes the consumer, spending at most {@code timeout} on committing offsets and leaving its group. The default
     * implementation is for consumers that do neither.
     */
    default void close(Duration timeout) {
        close();
    }

    /**
     * A snapshot of this client's metrics by name. Names that end in {@code -total} are counters; the others are gauges.
     * Thread-safe. The default implementation has none.
     */
    default Map<String, Long> metrics() {
        return Map.of();
    }
}
