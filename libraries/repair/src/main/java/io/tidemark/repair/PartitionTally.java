// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Applies a selection to the batches of one partition, in order. Pure. */
public final class PartitionTally {
    private final TransferPartition partition;
    private final Selection selection;
    private final HiddenRecords hidden;
    private final Producers producers;
    private final SpanBuilder spans;
    private final Deque<Long> marks;
    private final Map<Long, Long> belowMarks = new HashMap<>();
    private final Set<String> hiddenBy = new TreeSet<>();
    private long firstOffset = -1;
    private long lastOffset = -1;
    private long records;
    private long aborted;
    private long alreadyHidden;
    private long keptBetween;
    private long keptSinceLast;
    private boolean isApproximate;
    private long missedFirstOffset = -1;
    private long missedLastOffset = -1;

    /**
     * What the selection matches in one partition.
     *
     * @param records the selected records, without the aborted ones
     * @param alreadyHidden how many of both other retractions hide
     */
    public record Counts(
            String topic,
            int partition,
            long firstOffset,
            long lastOffset,
            long records,
            long aborted,
            long keptBetween,
            long alreadyHidden) {}

    /** @param marks the offsets for {@link #recordsBelow} */
    PartitionTally(
            TransferPartition partition,
            Selection selection,
            List<Retraction> existing,
            Producers producers,
            SortedSet<Long> marks) {
        this.partition = partition;
        this.selection = selection;
        this.hidden = new HiddenRecords(existing, partition);
        this.producers = producers;
        this.spans =
                new SpanBuilder(partition.partition(), !selection.producerIds().isEmpty());
        this.marks = new ArrayDeque<>(marks);
    }

    void accept(LogBatch batch) {
        long start = Math.max(batch.baseOffset(), selection.startOffset());
        long end = Math.min(batch.endOffset(), selection.endOffset());
        long count = batch.offsets(start, end).count();
        if (count == 0) {
            return;
        } else if (!selection.selects(batch)) {
            spans.keep(batch.producerId());
            keptSinceLast += batch.isAborted() || firstOffset < 0 ? 0 : count;
            if (selection.mayMiss(batch)) {
                missedFirstOffset = missedFirstOffset < 0 ? start : missedFirstOffset;
                missedLastOffset = end - 1;
            }
            return;
        }
        spans.hide(start, end, batch);
        producers.add(partition, batch, start, batch.isAborted() ? 0 : count);
        while (!marks.isEmpty() && marks.getFirst() < end) {
            long mark = marks.removeFirst();
            belowMarks.put(
                    mark,
                    records
                            + (batch.isAborted()
                                    ? 0
                                    : batch.offsets(start, mark).count()));
        }
        List<HiddenRecords.Part> parts = hidden.of(batch);
        if (!parts.isEmpty()) {
            alreadyHidden += batch.offsets(start, end)
                    .filter(offset -> HiddenRecords.hides(parts, offset))
                    .count();
            parts.stream()
                    .filter(part ->
                            part.span().getStartOffset() < end && part.span().getEndOffset() > start)
                    .forEach(part -> hiddenBy.add(part.id()));
        }
        records += batch.isAborted() ? 0 : count;
        aborted += batch.isAborted() ? count : 0;
        firstOffset = firstOffset < 0 ? start : firstOffset;
        lastOffset = end - 1;
        keptBetween += keptSinceLast;
        keptSinceLast = 0;
        isApproximate |= !batch.isExact();
    }

    boolean isEmpty() {
        return firstOffset < 0;
    }

    Counts counts() {
        return new Counts(
                partition.topic(),
                partition.partition(),
                firstOffset,
                lastOffset,
                records,
                aborted,
                keptBetween,
                alreadyHidden);
    }

    /** Empty if there are too many. */
    Optional<List<RetractedSpan>> spans() {
        return spans.build();
    }

    /** The selected, committed records below one of the marks. */
    long recordsBelow(long mark) {
        return belowMarks.getOrDefault(mark, records);
    }

    /** The retractions that already hide selected records. */
    Set<String> hiddenBy() {
        return hiddenBy;
    }

    /** The offsets of later records that may have arrived in the window, as FIRST-LAST. */
    Optional<String> missed() {
        return missedFirstOffset < 0 ? Optional.empty() : Optional.of(missedFirstOffset + "-" + missedLastOffset);
    }

    boolean isApproximate() {
        return isApproximate;
    }
}
