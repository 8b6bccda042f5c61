// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.Header;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.TransferInfo;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;

/**
 * A batch as a transfer reads it.
 *
 * @param isExact whether the arrival time is
 * @param abortedProducerId the producer of the aborted batch that this placeholder stands for; otherwise -1
 * @param mayBeCompacted whether compaction may have removed records of its offsets
 */
record LogBatch(ByteBuffer bytes, long arrivalMs, boolean isExact, long abortedProducerId, boolean mayBeCompacted) {
    static List<LogBatch> of(ReadResult result) {
        TransferInfo info = result.response().getTransfer();
        Map<Long, Long> aborted = new HashMap<>();
        info.getAbortedBatchesList().forEach(batch -> aborted.put(batch.getFirstOffset(), batch.getProducerId()));
        List<LogBatch> batches = new ArrayList<>();
        for (ByteBuffer bytes : result.batches().split()) {
            long baseOffset = RecordBatch.baseOffset(bytes);
            batches.add(new LogBatch(
                    bytes,
                    info.getArrivalTimesMs(batches.size()),
                    baseOffset >= info.getApproximateEndOffset(),
                    aborted.getOrDefault(baseOffset, -1L),
                    result.cleanedEndOffset() > 0
                            && isSparse(bytes)
                            && !aborted.containsKey(baseOffset)
                            && !BatchSubset.isVacancy(bytes)));
        }
        return batches;
    }

    private static boolean isSparse(ByteBuffer bytes) {
        return RecordBatch.count(bytes) <= RecordBatch.lastOffsetDelta(bytes);
    }

    /** Without its records, so that it keeps no fetch in memory. */
    LogBatch header() {
        return copy(RecordBatch.HEADER_BYTES);
    }

    /** In memory of its own. */
    LogBatch copy() {
        return copy(bytes.remaining());
    }

    private LogBatch copy(int length) {
        ByteBuffer own = ByteBuffer.allocate(length).put(0, bytes, bytes.position(), length);
        return new LogBatch(own, arrivalMs, isExact, abortedProducerId, mayBeCompacted);
    }

    long baseOffset() {
        return RecordBatch.baseOffset(bytes);
    }

    long endOffset() {
        return RecordBatch.endOffset(bytes);
    }

    boolean isAborted() {
        return abortedProducerId >= 0;
    }

    /** Whether a consumer can get records of it at either isolation level. */
    boolean hasRecords() {
        return isAborted() || (RecordBatch.count(bytes) > 0 && !RecordBatch.isControl(bytes));
    }

    long producerId() {
        return isAborted() ? abortedProducerId : RecordBatch.producerId(bytes);
    }

    boolean isCommittedTransaction() {
        return CommitTimes.of(bytes) != CommitTimes.NONE;
    }

    /** The time by which it is selected: that of its commit, or else that of its arrival. */
    long timeMs() {
        return isCommittedTransaction() ? CommitTimes.of(bytes) : arrivalMs;
    }

    /** None if it is a marker, or the placeholder of an aborted batch. */
    Iterable<RecordView> records() {
        return RecordBatch.count(bytes) == 0 || RecordBatch.isControl(bytes) ? List.of() : BatchRecords.of(bytes);
    }

    /** The offsets of its records in a half-open range. Only a sparse batch is decoded. */
    LongStream offsets(long fromOffset, long untilOffset) {
        return isAborted() || !isSparse(bytes)
                ? LongStream.range(Math.max(fromOffset, baseOffset()), Math.min(untilOffset, endOffset()))
                : StreamSupport.stream(records().spliterator(), false)
                        .mapToLong(RecordView::offset)
                        .filter(offset -> offset >= fromOffset && offset < untilOffset);
    }

    static List<Header> headersOf(RecordView record) {
        return record.headers().stream()
                .map(header -> new Header(header.key(), header.value()))
                .toList();
    }
}
