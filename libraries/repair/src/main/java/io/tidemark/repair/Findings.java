// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a selection matches in all its partitions, and why that may be incomplete. Pure. */
public final class Findings {
    public final Producers producers = new Producers();
    public final Map<TopicPartition, PartitionTally.Counts> counts = new TreeMap<>();
    final Map<TopicPartition, List<RetractedSpan>> spans = new TreeMap<>();
    public final Map<String, GroupPositions.Reader> readers = new TreeMap<>();
    public final Set<String> hiddenBy = new TreeSet<>();

    /** By partition, the offset from which an open transaction hides the rest of the selection. */
    final Map<TopicPartition, Long> blocked = new TreeMap<>();

    /** Partitions that may still get records of the selection. */
    final Set<TopicPartition> unconfirmed = new TreeSet<>();

    /** By partition, the offsets of later records that may have arrived in the window. */
    final Map<TopicPartition, String> missed = new TreeMap<>();

    /** Partitions with selected records whose transactions are unknown. */
    final Set<TopicPartition> undated = new TreeSet<>();

    /** The reasons that need {@code --allow-partial-transactions}. */
    public final List<PlanWarning> doubts = new ArrayList<>();

    /** Coded findings that refuse nothing. */
    public final List<PlanWarning> others = new ArrayList<>();

    public final List<String> warnings = new ArrayList<>();
    private long spanCount;
    private boolean isApproximate;

    void add(LogWalk walk, PartitionTally tally, GroupPositions groups) {
        TopicPartition partition = walk.partition().byName();
        if (walk.state() == LogWalk.State.BLOCKED) {
            blocked.put(partition, walk.offset());
        } else if (walk.state() != LogWalk.State.DONE) {
            unconfirmed.add(partition);
        }
        tally.missed().ifPresent(offsets -> missed.put(partition, offsets));
        if (tally.isEmpty()) {
            return;
        }
        counts.put(partition, tally.counts());
        hiddenBy.addAll(tally.hiddenBy());
        isApproximate |= tally.isApproximate();
        Optional<List<RetractedSpan>> built = tally.spans();
        spanCount += built.map(List::size).orElse(RetractedSpans.SPANS_MAX + 1);
        if (!hasTooManySpans()) {
            spans.put(partition, built.orElseThrow());
        }
        groups.readers(partition, tally::recordsBelow)
                .forEach(reader -> readers.merge(
                        reader.group(),
                        reader,
                        (a, b) -> new GroupPositions.Reader(a.group(), a.share(), a.records() + b.records())));
    }

    boolean hasTooManySpans() {
        return spanCount > RetractedSpans.SPANS_MAX;
    }

    boolean isApproximate() {
        return isApproximate;
    }

    /** Whether every selected record was read. */
    public boolean isComplete() {
        return blocked.isEmpty() && unconfirmed.isEmpty() && missed.isEmpty();
    }

    public long records() {
        return counts.values().stream()
                .mapToLong(PartitionTally.Counts::records)
                .sum();
    }

    public long aborted() {
        return counts.values().stream()
                .mapToLong(PartitionTally.Counts::aborted)
                .sum();
    }

    public long alreadyHidden() {
        return counts.values().stream()
                .mapToLong(PartitionTally.Counts::alreadyHidden)
                .sum();
    }

    /** One row for each topic with selected records. */
    List<Retraction> rows(List<TransferPartition> partitions, String id, String reason) {
        Map<String, Retraction.Builder> rows = new TreeMap<>();
        for (TransferPartition partition : partitions) {
            PartitionTally.Counts counted = counts.get(partition.byName());
            if (counted != null) {
                Retraction.Builder row = rows.computeIfAbsent(partition.topic(), unused -> Retraction.newBuilder());
                row.setId(id)
                        .setTopicId(partition.topicId())
                        .setReason(reason)
                        .setRecordCount(row.getRecordCount() + counted.records())
                        .addAllSpans(Objects.requireNonNull(spans.get(partition.byName())));
            }
        }
        return rows.values().stream().map(Retraction.Builder::build).toList();
    }
}
