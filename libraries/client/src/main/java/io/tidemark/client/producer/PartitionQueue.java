// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.TopicPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.CompressionRatio;
import io.tidemark.record.RecordHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of one partition on their way to the sender: one batch that grows and those that are closed. Application
 * threads append, the sender thread takes; all under this object's lock.
 */
final class PartitionQueue {
    final TopicPartition partition;

    private final Compression compression;
    private final CompressionRatio ratio = new CompressionRatio();
    private final BatchArrays arrays;
    private final LongSupplier batchIds;
    private final Consumer<ProducerBatch> onOpened;
    private final Deque<ProducerBatch> closed = new ArrayDeque<>();
    private @Nullable ProducerBatch growing;
    private int lastBatchBytes;
    private boolean isShut;

    /** An empty queue. {@code onOpened} is called for each new batch before it can complete. */
    PartitionQueue(
            TopicPartition partition,
            Compression compression,
            BatchArrays arrays,
            LongSupplier batchIds,
            Consumer<ProducerBatch> onOpened) {
        this.partition = partition;
        this.compression = compression;
        this.arrays = arrays;
        this.batchIds = batchIds;
        this.onOpened = onOpened;
    }

    /**
     * A record to append.
     *
     * @param record the record
     * @param headers its headers
     * @param timestampMs its time
     * @param reservedBytes the buffer memory reserved for it: an upper bound of its size
     */
    record Entry(ProducerRecord record, List<RecordHeader> headers, long timestampMs, int reservedBytes) {}

    /** The record's future, and whether the append opened or closed a batch. */
    record Appended(CompletableFuture<RecordMetadata> future, boolean isNews) {}

    /** Reads the clock only when it opens a batch. */
    synchronized Appended append(Entry entry, BatchLimits limits, LongSupplier nowMs) {
        if (isShut) {
            throw new IllegalStateException("the producer is closed");
        }
        ProducerBatch batch = growing;
        if (batch != null && !limits.hasRoom(batch.builder(), entry.reservedBytes())) {
            closeGrowing(batch);
            batch = null;
        }
        boolean isNews = batch == null;
        if (batch == null) {
            batch = open(nowMs.getAsLong());
        }
        CompletableFuture<RecordMetadata> future;
        try {
            future = batch.append(entry.record(), entry.headers(), entry.timestampMs(), entry.reservedBytes());
        } catch (RuntimeException invalid) {
            if (isNews) {
                batch.releaseArray(true);
            }
            throw invalid;
        }
        growing = batch;
        if (isNews) {
            onOpened.accept(batch);
        }
        if (limits.isFull(batch.builder())) {
            closeGrowing(batch);
            isNews = true;
        }
        return new Appended(future, isNews);
    }

    /** The previous batch predicts the size of this one. */
    private ProducerBatch open(long nowMs) {
        byte[] array = arrays.isWorthwhile(lastBatchBytes) ? arrays.borrow() : null;
        BatchBuilder builder =
                array == null ? new BatchBuilder(compression, ratio) : new BatchBuilder(compression, ratio, array);
        return new ProducerBatch(batchIds.getAsLong(), partition, nowMs, builder, arrays, array);
    }

    /** The next closed batch; closes the growing one for it when it was opened at {@code openedUntilMs} or before. */
    synchronized @Nullable ProducerBatch poll(long openedUntilMs) {
        ProducerBatch batch = growing;
        if (closed.isEmpty() && batch != null && batch.openedMs <= openedUntilMs) {
            closeGrowing(batch);
        }
        return closed.poll();
    }

    /** When the growing batch was opened; {@link Long#MAX_VALUE} when there is none. */
    synchronized long growingOpenedMs() {
        return growing == null ? Long.MAX_VALUE : growing.openedMs;
    }

    synchronized boolean isEmpty() {
        return growing == null && closed.isEmpty();
    }

    /** Stops accepting records and returns the remaining batches. */
    synchronized List<ProducerBatch> shut() {
        isShut = true;
        List<ProducerBatch> left = new ArrayList<>(closed);
        closed.clear();
        if (growing != null) {
            left.add(growing);
            growing = null;
        }
        return left;
    }

    private void closeGrowing(ProducerBatch batch) {
        lastBatchBytes = batch.close();
        closed.add(batch);
        growing = null;
    }
}
