// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A batch with the futures of its records. It grows under its queue's lock; once closed, the sender thread owns it. Its
 * bytes do not change while the transport may still hold them: another identity gets another copy, and a borrowed array is
 * reused only after the batch's only attempt was acknowledged.
 */
final class ProducerBatch {
    final long batchId;
    final TopicPartition partition;
    final long openedMs;

    private final List<QueuedRecord> records = new ArrayList<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final BatchArrays arrays;
    private byte @Nullable [] borrowed;
    private @Nullable BatchBuilder builder;
    private @Nullable ByteBuffer bytes;
    private @Nullable BatchIdentity stamped;
    private int reservedBytes;
    private int attempts;
    private boolean isTransactional;

    private record QueuedRecord(long timestampMs, CompletableFuture<RecordMetadata> future) {}

    ProducerBatch(
            long batchId,
            TopicPartition partition,
            long openedMs,
            BatchBuilder builder,
            BatchArrays arrays,
            byte @Nullable [] borrowed) {
        this.batchId = batchId;
        this.partition = partition;
        this.openedMs = openedMs;
        this.builder = builder;
        this.arrays = arrays;
        this.borrowed = borrowed;
    }

    BatchBuilder builder() {
        if (builder == null) {
            throw new IllegalStateException("the batch is closed");
        }
        return builder;
    }

    CompletableFuture<RecordMetadata> append(
            ProducerRecord record, List<RecordHeader> headers, long timestampMs, int recordBytes) {
        builder().append(timestampMs, record.key(), record.value(), headers);
        CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
        records.add(new QueuedRecord(timestampMs, future));
        reservedBytes += recordBytes;
        return future;
    }

    /** Returns the batch's size. A batch that would waste most of a borrowed array is copied out of it. */
    int close() {
        BatchBuilder full = builder();
        // The checksum covers the identity, which is not known before the batch is stamped.
        full.deferChecksum();
        ByteBuffer built;
        if (borrowed == null) {
            built = full.buildLast(0, -1);
        } else if (arrays.isWorthwhile(full.sizeBytes())) {
            built = full.buildInPlace(0, -1);
        } else {
            built = full.build(0, -1);
            releaseArray(true);
        }
        bytes = built;
        builder = null;
        return built.remaining();
    }

    /** Ends the loan of the batch's array, if it has one. */
    void releaseArray(boolean isReusable) {
        if (borrowed != null) {
            arrays.release(borrowed, isReusable);
            borrowed = null;
        }
    }

    /** Call it before {@link #stamp}. */
    void markTransactional() {
        isTransactional = true;
    }

    /** The batch with this identity. */
    ByteString stamp(BatchIdentity identity) {
        ByteBuffer current = bytes;
        if (current == null) {
            throw new IllegalStateException("the batch is not closed");
        }
        if (stamped == null) {
            write(identity, current);
        } else if (!stamped.equals(identity)) {
            current = ByteBuffer.allocate(current.limit())
                    .put(current.duplicate())
                    .flip();
            write(identity, current);
            bytes = current;
        }
        stamped = identity;
        attempts++;
        return UnsafeByteOperations.unsafeWrap(current.duplicate());
    }

    private void write(BatchIdentity identity, ByteBuffer batch) {
        if (isTransactional) {
            RecordBatch.setTransactionalProducer(
                    batch, identity.producerId(), identity.producerEpoch(), identity.baseSequence());
        } else {
            RecordBatch.setProducer(batch, identity.producerId(), identity.producerEpoch(), identity.baseSequence());
        }
    }

    boolean wasSent() {
        return stamped != null;
    }

    int recordCount() {
        return records.size();
    }

    int reservedBytes() {
        return reservedBytes;
    }

    /** Completes when every record's future has completed. */
    CompletableFuture<Void> done() {
        return done;
    }

    void complete(WrittenAt writtenAt) {
        releaseArray(attempts == 1);
        for (int i = 0; i < records.size(); i++) {
            QueuedRecord record = records.get(i);
            long offset = writtenAt.baseOffset() < 0 ? -1 : writtenAt.baseOffset() + i;
            record.future()
                    .complete(new RecordMetadata(
                            partition.topic(),
                            partition.partition(),
                            offset,
                            writtenAt.logAppendTimeMs() < 0 ? record.timestampMs() : writtenAt.logAppendTimeMs(),
                            writtenAt.replicaCount(),
                            writtenAt.isFlushed()));
        }
        done.complete(null);
    }

    void fail(TidemarkException failure) {
        releaseArray(false);
        records.forEach(record -> record.future().completeExceptionally(failure));
        done.complete(null);
    }
}
