// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a selection matches in all its partitions, and why that may be incomplete. Pure. */
public final class Findings {
    public final Producers producers = new Producers();
    public final Map<TopicPartition, PartitionTally.Counts> counts = new TreeMap<>();
    public final Samples samples = new Samples();
    final SelectedSpans spans = new SelectedSpans();
    public final Map<String, GroupPositions.Reader> readers = new TreeMap<>();
    public final Set<String> hiddenBy = new TreeSet<>();

    /** By partition, the offset from which an open transaction hides the rest of the selection. */
    final Map<TopicPartition, Long> blocked = new TreeMap<>();

    /** Partitions that may still get records of the selection, or have got some since the search for keys. */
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
    /** By topic id, the partitions that had deleted records of the selection's range. */
    final Map<ByteString, List<SearchedPartition>> unseen = new HashMap<>();

    /** The offset after each partition's last selected record that is not aborted. */
    final Map<TopicPartition, Long> committedEnds = new HashMap<>();

    long abortedUnseen;
    private boolean isApproximate;

    void add(LogWalk walk, PartitionTally tally, GroupPositions groups) {
        TopicPartition partition = walk.partition().byName();
        if (walk.state() == LogWalk.State.BLOCKED) {
            blocked.put(partition, walk.offset());
        } else if (walk.state() != LogWalk.State.DONE || tally.hasLateRecords()) {
            unconfirmed.add(partition);
        }
        addUnseen(walk);
        abortedUnseen += tally.abortedUnseen();
        tally.missed().ifPresent(offsets -> missed.put(partition, offsets));
        if (tally.isEmpty()) {
            return;
        }
        counts.put(partition, tally.counts());
        committedEnds.put(partition, tally.committedEndOffset());
        hiddenBy.addAll(tally.hiddenBy());
        isApproximate |= tally.isApproximate();
        spans.add(partition, tally.spans());
        samples.addAll(tally.samples());
        groups.readers(partition, tally::recordsBelow)
                .forEach(reader -> readers.merge(
                        reader.group(),
                        reader,
                        (a, b) -> new GroupPositions.Reader(a.group(), a.share(), a.records() + b.records())));
    }

    void addUnseen(LogWalk walk) {
        walk.unseen().ifPresent(log -> unseen.computeIfAbsent(walk.partition().topicId(), id -> new ArrayList<>())
                .add(log));
    }

    /** What an erasure stores of a topic's search. */
    List<SearchedPartition> logsOf(ByteString topicId, String topic) {
        return unseen.getOrDefault(topicId, List.of()).stream()
                .map(log -> log.toBuilder()
                        .setSelectedEndOffset(
                                committedEnds.getOrDefault(new TopicPartition(topic, log.getPartition()), 0L))
                        .build())
                .toList();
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

    /** The rows of a retraction, if the spans fit. */
    List<Retraction> rows(List<TransferPartition> partitions, String id, String reason, boolean storesBitmaps) {
        return spans.rows(
                partitions,
                Retraction.newBuilder().setId(id).setReason(reason).build(),
                partition -> Optional.ofNullable(counts.get(partition))
                        .map(PartitionTally.Counts::records)
                        .orElse(0L),
                storesBitmaps);
    }
}
