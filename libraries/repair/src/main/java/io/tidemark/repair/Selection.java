// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordView;
import io.tidemark.text.Times;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.StreamSupport;
import org.roaringbitmap.longlong.Roaring64NavigableMap;

/**
 * The records that an operator means in each chosen partition. Times are inclusive, and offsets half-open.
 *
 * @param producerIds empty for all; -1 stands for writes without idempotence
 * @param skipped records that are not selected after all
 * @param searchedEnds where the search for keys has ended in compacted partitions. A later record would be hidden, but not reverted.
 * @param cutoff a repeated erasure leaves out the records that were written after the first
 * @param offsets those that the content lists and that are skipped; {@link #in} sets them
 */
public record Selection(
        long fromMs,
        long toMs,
        long startOffset,
        long endOffset,
        Set<Long> producerIds,
        Content content,
        ListedRecords skipped,
        Map<TopicPartition, Long> searchedEnds,
        Cutoff cutoff,
        LongPredicate offsets) {
    private static final long OPEN = Long.MAX_VALUE;
    private static final ListedRecords NONE = new ListedRecords();
    private static final LongPredicate ANY_OFFSET = Selection::isOffset;

    public static Selection ofTimes(long fromMs, long toMs, Set<Long> producerIds) {
        return new Selection(fromMs, toMs, 0, OPEN, producerIds, Content.ANY, NONE, Map.of(), Cutoff.NONE, ANY_OFFSET);
    }

    public static Selection ofOffsets(long startOffset, long endOffset, Set<Long> producerIds) {
        return new Selection(
                0, OPEN, startOffset, endOffset, producerIds, Content.ANY, NONE, Map.of(), Cutoff.NONE, ANY_OFFSET);
    }

    /** At any time and offset. */
    public static Selection ofAll(Set<Long> producerIds) {
        return ofOffsets(0, OPEN, producerIds);
    }

    /** Only its records with this content. */
    public Selection with(Content wanted) {
        return new Selection(
                fromMs, toMs, startOffset, endOffset, producerIds, wanted, skipped, searchedEnds, cutoff, offsets);
    }

    Selection until(Cutoff first) {
        return new Selection(
                fromMs, toMs, startOffset, endOffset, producerIds, content, skipped, searchedEnds, first, offsets);
    }

    Selection without(ListedRecords records, Map<TopicPartition, Long> ends) {
        return new Selection(
                fromMs, toMs, startOffset, endOffset, producerIds, content, records, ends, cutoff, offsets);
    }

    /** The selection in one partition. Only such a one can judge records. */
    Selection in(TransferPartition partition) {
        Roaring64NavigableMap left = skipped.of(partition.byName());
        long searchedEnd = searchedEnd(partition);
        ListedRecords listed = content.listed();
        if (listed == null) {
            return new Selection(
                    fromMs,
                    toMs,
                    startOffset,
                    endOffset,
                    producerIds,
                    content,
                    skipped,
                    searchedEnds,
                    cutoff.in(partition),
                    offset -> offset < searchedEnd && (left.isEmpty() || !left.contains(offset)));
        }
        Roaring64NavigableMap own = listed.of(partition.byName());
        long start = own.isEmpty() ? 0 : Math.max(startOffset, own.first());
        long end = own.isEmpty() ? 0 : Math.min(endOffset, own.last() + 1);
        return new Selection(
                fromMs,
                toMs,
                start,
                end,
                producerIds,
                content,
                skipped,
                searchedEnds,
                cutoff.in(partition),
                offset -> offset < searchedEnd && own.contains(offset) && !left.contains(offset));
    }

    private long searchedEnd(TransferPartition partition) {
        return searchedEnds.getOrDefault(partition.byName(), OPEN);
    }

    /** Whether only the end of the search for keys keeps it from selecting records of the batch. */
    boolean isLate(TransferPartition partition, LogBatch batch) {
        return batch.endOffset() > searchedEnd(partition)
                && !batch.isAborted()
                && without(skipped, Map.of()).in(partition).offsetsIn(batch).length > 0;
    }

    /** Whether it has every record of its producers between two times, except the {@link #isLate late} ones. */
    boolean isWholeWindow() {
        return isByTime() && content.isAny() && skipped.partitions().isEmpty();
    }

    boolean selects(LogBatch batch, RecordView record) {
        return selects(batch) && hasOffset(record.offset()) && hasContent(batch, record);
    }

    /** A revert's record is as old as the write that it repeats. */
    private boolean hasContent(LogBatch batch, RecordView record) {
        return content.matches(record) && (hasArrived(batch) || repeatsEarlierWrite(batch, record));
    }

    private boolean hasArrived(LogBatch batch) {
        return cutoff.admits(batch.baseOffset(), batch.arrivalMs(), batch.isExact());
    }

    private boolean repeatsEarlierWrite(LogBatch batch, RecordView record) {
        RevertMark.Origin write = RevertMark.of(batch, record).origin();
        return write.timeMs() >= 0 && cutoff.admits(write.offset(), write.timeMs(), true);
    }

    /** The batch's selected offsets, in order. */
    long[] offsetsIn(LogBatch batch) {
        return selects(batch) ? matching(batch) : new long[0];
    }

    /** Whatever its time and producer. An aborted batch shows no keys and headers. */
    private long[] matching(LogBatch batch) {
        LongStream all = content.readsRecords()
                ? StreamSupport.stream(batch.records().spliterator(), false)
                        .filter(record -> hasContent(batch, record))
                        .mapToLong(RecordView::offset)
                : batch.offsets(startOffset, endOffset);
        return all.filter(this::hasOffset).toArray();
    }

    private static boolean isOffset(long offset) {
        return offset >= 0;
    }

    public boolean isByTime() {
        return toMs != OPEN;
    }

    /** Whether it selects those of the batch's records that have its offsets and its content. */
    boolean selects(LogBatch batch) {
        return batch.hasRecords()
                && batch.baseOffset() < endOffset
                && batch.endOffset() > startOffset
                && hasTime(batch)
                && (hasArrived(batch) || content.readsRecords())
                && hasProducer(batch.producerId());
    }

    /** Whether only a time that an import may have raised keeps it from selecting the batch. No import changes a commit time. */
    boolean mayMiss(LogBatch batch) {
        return !batch.isExact()
                && !batch.isCommittedTransaction()
                && batch.arrivalMs() > toMs
                && hasProducer(batch.producerId())
                && matching(batch).length > 0;
    }

    /** Whether it selects the write that a revert's record repeats. */
    boolean selects(RevertMark.Origin write, RecordView repetition) {
        return hasOffset(write.offset())
                && write.timeMs() >= fromMs
                && write.timeMs() <= toMs
                && hasProducer(write.producerId())
                && content.matches(repetition);
    }

    private boolean hasProducer(long producerId) {
        return producerIds.isEmpty() || producerIds.contains(producerId);
    }

    boolean hasTime(LogBatch batch) {
        return batch.timeMs() >= fromMs && batch.timeMs() <= toMs;
    }

    boolean hasOffset(long offset) {
        return offset >= startOffset && offset < endOffset && offsets.test(offset);
    }

    /** Its part of a log, from a little earlier on. */
    LogWalk.Range range(long earlierMs) {
        return isByTime()
                ? new LogWalk.Range(0, OPEN, Math.max(0, fromMs - earlierMs), toMs + CommitTimes.CLOCK_ERROR_MS)
                : LogWalk.Range.ofOffsets(startOffset, endOffset == OPEN ? LogWalk.CURRENT_END : endOffset);
    }

    /** Completes "the records ...". */
    public String describe() {
        String producers = producerIds.stream().sorted().map(Producers::label).collect(Collectors.joining(", "));
        List<String> parts = content.describe();
        if (!producers.isEmpty()) {
            parts.add("of producer " + producers);
        }
        if (isByTime()) {
            parts.add("from " + Times.format(fromMs) + " to " + Times.format(toMs));
        } else if (endOffset != OPEN) {
            parts.add("at offsets " + startOffset + "-" + (endOffset - 1));
        }
        if (cutoff.timeMs() != OPEN) {
            parts.add("from before the erasure of " + Times.format(cutoff.timeMs()));
        }
        return String.join(" ", parts);
    }
}
