// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.Retraction;
import java.util.ArrayDeque;
import java.util.Arrays;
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
    private final Samples samples = new Samples();
    private long firstOffset = -1;
    private long lastOffset = -1;
    private long committedEndOffset;
    private long records;
    private long aborted;
    private long abortedUnseen;
    private long alreadyHidden;
    private long keptBetween;
    private long keptSinceLast;
    private boolean isApproximate;
    private boolean hasLateRecords;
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
        this.selection = selection.in(partition);
        this.hidden = new HiddenRecords(existing, partition);
        this.producers = producers;
        this.spans =
                new SpanBuilder(partition.partition(), !selection.producerIds().isEmpty());
        this.marks = new ArrayDeque<>(marks);
    }

    /** Returns whether the batch has a selected record. */
    boolean accept(LogBatch batch) {
        long[] all =
                batch.offsets(selection.startOffset(), selection.endOffset()).toArray();
        long[] chosen = selection.offsetsIn(batch);
        abortedUnseen +=
                batch.isAborted() && selection.content().readsRecords() && selection.selects(batch) ? all.length : 0;
        hasLateRecords = hasLateRecords || selection.isLate(partition, batch);
        if (all.length > 0 && selection.mayMiss(batch)) {
            missedFirstOffset = missedFirstOffset < 0 ? all[0] : missedFirstOffset;
            missedLastOffset = all[all.length - 1];
        }
        for (int at = 0, next = 0; at < all.length; ) {
            int first = at;
            for (; next < chosen.length && all[at] == chosen[next]; next++) {
                at++;
            }
            if (at > first) {
                hide(batch, all[first], all[at - 1]);
            }
            first = at;
            while (at < all.length && (next == chosen.length || all[at] != chosen[next])) {
                at++;
            }
            if (at > first) {
                keep(batch, all[first], at - first);
            }
        }
        if (chosen.length > 0) {
            count(batch, chosen);
        }
        return chosen.length > 0;
    }

    private void hide(LogBatch batch, long first, long last) {
        spans.hide(first, last + 1, batch);
        Samples.offer(samples.selected(), partition, batch, first);
        firstOffset = firstOffset < 0 ? first : firstOffset;
        lastOffset = last;
        keptBetween += keptSinceLast;
        keptSinceLast = 0;
    }

    private void keep(LogBatch batch, long first, int count) {
        spans.keep(batch.producerId());
        if (!batch.isAborted() && firstOffset >= 0) {
            keptSinceLast += count;
            Samples.offer(samples.kept(), partition, batch, first);
        }
    }

    private void count(LogBatch batch, long[] chosen) {
        int committed = batch.isAborted() ? 0 : chosen.length;
        producers.add(partition, batch, chosen[0], committed);
        while (!marks.isEmpty() && marks.getFirst() <= chosen[chosen.length - 1]) {
            long mark = marks.removeFirst();
            belowMarks.put(
                    mark,
                    records
                            + Arrays.stream(chosen, 0, committed)
                                    .filter(offset -> offset < mark)
                                    .count());
        }
        List<HiddenRecords.Part> parts = hidden.of(batch);
        if (!parts.isEmpty()) {
            alreadyHidden += Arrays.stream(chosen)
                    .filter(offset -> HiddenRecords.hides(parts, offset))
                    .count();
            parts.stream()
                    .filter(part -> Arrays.stream(chosen).anyMatch(part.offsets()::has))
                    .forEach(part -> hiddenBy.add(part.id()));
        }
        committedEndOffset = committed == 0 ? committedEndOffset : chosen[committed - 1] + 1;
        records += committed;
        aborted += chosen.length - committed;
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

    /** The offset after the last selected record that is not aborted; 0 if there is none. */
    long committedEndOffset() {
        return committedEndOffset;
    }

    SpanBuilder spans() {
        return spans;
    }

    Samples samples() {
        return samples;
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

    /** The aborted records whose keys and headers the selection would need. */
    long abortedUnseen() {
        return abortedUnseen;
    }

    boolean hasLateRecords() {
        return hasLateRecords;
    }

    boolean isApproximate() {
        return isApproximate;
    }
}
