// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import com.google.protobuf.ByteString;
import io.tidemark.client.Header;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import io.tidemark.v1.AbortedTransaction;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.TransferInfo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/** One partition in memory, which responds as a leader does to a transfer fetch. */
final class FakeLog {
    static final TransferPartition PARTITION =
            new TransferPartition("orders", ByteString.copyFromUtf8("0123456789abcdef"), 0);

    static final long REVERTER = 77;

    final List<LogBatch> batches = new ArrayList<>();
    long startOffset;
    long openFromOffset = Long.MAX_VALUE;
    long completeUntilMs = Long.MAX_VALUE - 1;
    long compactingEndOffset;
    int leaderEpoch;

    /** Of a transaction that begins at offset 0; 0 for none. */
    long markerOffset;

    int batchesPerRead = 3;
    int reads;

    long endOffset() {
        return batches.isEmpty() ? 0 : batches.get(batches.size() - 1).endOffset();
    }

    /** Each record is "key=value", or "key" for a tombstone. */
    LogBatch write(long producerId, long arrivalMs, String... records) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        if (producerId >= 0) {
            builder.producer(producerId, (short) 0, 0);
        }
        for (String record : records) {
            String[] parts = record.split("=", 2);
            builder.append(1, bytes(parts[0]), parts.length == 1 ? null : bytes(parts[1]), List.of());
        }
        return add(new LogBatch(builder.build(endOffset(), 0), arrivalMs, true, -1, false));
    }

    /** A record with headers. */
    LogBatch write(long producerId, long arrivalMs, ByteBuffer key, KeyHistory.Value value, List<Header> headers) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        if (producerId >= 0) {
            builder.producer(producerId, (short) 0, 0);
        }
        builder.append(
                1,
                ByteString.copyFrom(key.duplicate()).toByteArray(),
                value.bytes,
                headers.stream()
                        .map(header -> new RecordHeader(header.key(), header.value()))
                        .toList());
        return add(new LogBatch(builder.build(endOffset(), 0), arrivalMs, true, -1, false));
    }

    /** The tombstone of a revert that had read the log below the offset. */
    void revert(long arrivalMs, String key, long readEndOffset) {
        revert(arrivalMs, ByteBuffer.wrap(bytes(key)), KeyHistory.Value.TOMBSTONE, readEndOffset);
    }

    LogBatch revert(long arrivalMs, ByteBuffer key, KeyHistory.Value value, long readEndOffset) {
        return write(REVERTER, arrivalMs, key, value, RevertMark.headers(value, readEndOffset, REVERTER));
    }

    /** Of the batch's first record. */
    static KeyHistory.Value valueOf(LogBatch batch) {
        return new KeyHistory.Value(batch, batch.records().iterator().next());
    }

    LogBatch commit(long producerId, long arrivalMs, long commitMs, String... records) {
        LogBatch batch = write(producerId, arrivalMs, records);
        CommitTimes.stamp(batch.bytes(), commitMs);
        return batch;
    }

    LogBatch abort(long producerId, long arrivalMs, int count) {
        return add(new LogBatch(
                BatchSubset.placeholder(endOffset(), endOffset() + count, 0), arrivalMs, true, producerId, false));
    }

    void marker(long arrivalMs) {
        abort(-1, arrivalMs, 1);
    }

    /** Marks the last batch's arrival time as raised by an import. */
    void raiseLast() {
        LogBatch last = batches.remove(batches.size() - 1);
        add(new LogBatch(last.bytes(), last.arrivalMs(), false, -1, false));
    }

    private LogBatch add(LogBatch batch) {
        batches.add(batch);
        return batch;
    }

    /** Removes the records below the offset that a later one below it replaces. */
    void compact(long untilOffset) {
        Map<ByteBuffer, Long> last = new HashMap<>();
        batches.forEach(batch -> batch.records().forEach(record -> {
            if (record.offset() < untilOffset) {
                last.put(record.key(), record.offset());
            }
        }));
        batches.replaceAll(batch -> {
            List<RecordView> kept = StreamSupport.stream(batch.records().spliterator(), false)
                    .filter(record -> record.offset() >= last.getOrDefault(record.key(), 0L))
                    .toList();
            return kept.size() == RecordBatch.count(batch.bytes())
                    ? batch
                    : new LogBatch(BatchSubset.of(batch.bytes(), kept, -1), batch.arrivalMs(), true, -1, true);
        });
        compactingEndOffset = Math.max(compactingEndOffset, untilOffset);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Runs a walk until it ends, or waits twice at the same offset. */
    LogWalk run(LogWalk walk) {
        for (int idle = 0; walk.state() != LogWalk.State.DONE && idle < 2; ) {
            long before = walk.offset();
            walk.accept(read(before));
            idle = walk.offset() == before ? idle + 1 : 0;
        }
        return walk;
    }

    ReadResult read(long offset) {
        reads++;
        ReadPosition from = new ReadPosition(PARTITION, offset);
        long stableOffset = Math.min(openFromOffset, endOffset());
        FetchedPartition.Builder response = FetchedPartition.newBuilder()
                .setLogStartOffset(startOffset)
                .setHighWatermark(endOffset())
                .setLastStableOffset(stableOffset);
        if (offset < startOffset || offset > endOffset()) {
            return new ReadResult(ReadResult.Status.OUT_OF_RANGE, from, from, response.build());
        }
        TransferInfo.Builder info = response.getTransferBuilder()
                .setCompactingEndOffset(compactingEndOffset)
                .setLeaderEpoch(leaderEpoch);
        long next = offset;
        for (LogBatch batch : batches.stream()
                .filter(each -> each.endOffset() > offset && each.endOffset() <= stableOffset)
                .limit(batchesPerRead)
                .toList()) {
            response.setBatches(response.getBatches()
                    .concat(ByteString.copyFrom(batch.bytes().duplicate())));
            info.addArrivalTimesMs(batch.arrivalMs()).setCompleteUntilMs(batch.arrivalMs() - 1);
            if (!batch.isExact()) {
                info.setApproximateEndOffset(batch.endOffset());
            }
            if (batch.isAborted()) {
                info.addAbortedBatches(AbortedTransaction.newBuilder()
                        .setFirstOffset(batch.baseOffset())
                        .setProducerId(batch.producerId()));
            } else if (batch.mayBeCompacted()) {
                info.setCleanedEndOffset(endOffset());
            }
            next = batch.endOffset();
        }
        info.setHasTransactions(markerOffset > 0).setMayEndInTransaction(next <= markerOffset);
        if (next == endOffset()) {
            info.setCompleteUntilMs(completeUntilMs);
        }
        return new ReadResult(ReadResult.Status.OK, from, new ReadPosition(PARTITION, next), response.build());
    }
}
