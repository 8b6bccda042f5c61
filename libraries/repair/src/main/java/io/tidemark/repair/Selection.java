// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.record.CommitTimes;
import io.tidemark.text.Times;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The records that an operator means in each chosen partition. Times are inclusive, and offsets half-open.
 *
 * @param producerIds empty for all; -1 stands for writes without idempotence
 */
public record Selection(long fromMs, long toMs, long startOffset, long endOffset, Set<Long> producerIds) {
    private static final long OPEN = Long.MAX_VALUE;

    public static Selection ofTimes(long fromMs, long toMs, Set<Long> producerIds) {
        return new Selection(fromMs, toMs, 0, OPEN, producerIds);
    }

    public static Selection ofOffsets(long startOffset, long endOffset, Set<Long> producerIds) {
        return new Selection(0, OPEN, startOffset, endOffset, producerIds);
    }

    public boolean isByTime() {
        return toMs != OPEN;
    }

    /** Whether it selects those of the batch's records that lie in its offsets. */
    boolean selects(LogBatch batch) {
        return batch.hasRecords()
                && batch.baseOffset() < endOffset
                && batch.endOffset() > startOffset
                && hasTime(batch)
                && hasProducer(batch.producerId());
    }

    /** Whether only a time that an import may have raised keeps it from selecting the batch. No import changes a commit time. */
    boolean mayMiss(LogBatch batch) {
        return !batch.isExact()
                && !batch.isCommittedTransaction()
                && batch.arrivalMs() > toMs
                && hasProducer(batch.producerId());
    }

    boolean selects(RevertMark.Origin write) {
        return hasOffset(write.offset())
                && write.timeMs() >= fromMs
                && write.timeMs() <= toMs
                && hasProducer(write.producerId());
    }

    private boolean hasProducer(long producerId) {
        return producerIds.isEmpty() || producerIds.contains(producerId);
    }

    boolean hasTime(LogBatch batch) {
        return batch.timeMs() >= fromMs && batch.timeMs() <= toMs;
    }

    boolean hasOffset(long offset) {
        return offset >= startOffset && offset < endOffset;
    }

    /** Its part of a log, from a little earlier on. */
    LogWalk.Range range(long earlierMs) {
        return isByTime()
                ? new LogWalk.Range(0, OPEN, Math.max(0, fromMs - earlierMs), toMs + CommitTimes.CLOCK_ERROR_MS)
                : LogWalk.Range.ofOffsets(startOffset, endOffset);
    }

    /** Completes "the records ...". */
    public String describe() {
        String producers = producerIds.stream().sorted().map(Producers::label).collect(Collectors.joining(", "));
        return (producers.isEmpty() ? "" : "of producer " + producers + " ")
                + (isByTime()
                        ? "from " + Times.format(fromMs) + " to " + Times.format(toMs)
                        : "at offsets " + startOffset + "-" + (endOffset - 1));
    }
}
