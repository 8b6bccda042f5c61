// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Prune;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.RelatedTopics;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** Applies an erasure's selection to a repository, which may have records that the cluster has deleted. */
final class BackupSelector implements Prune.Selector {
    private final Scope scope;
    private final List<Retraction> rows;
    private final Set<ByteString> lineage;
    private final Set<String> names;
    private final Set<Integer> partitions;
    private final DeadLetterSearch letters;
    private final Map<ByteString, TopicDescription> live;
    private final Map<ByteString, List<Retraction>> storedRows = new HashMap<>();
    private final Map<ByteString, Cutoff> cutoffs = new HashMap<>();
    private final Map<Integer, Selection> byTimeline = new HashMap<>();
    private final Set<Integer> letterTimelines = new HashSet<>();
    private String erasureId = "";

    /**
     * @param lineage the ids of the topics whose records the chosen ones have, and of their purged copies
     * @param partitions only these; empty for all
     */
    BackupSelector(
            Scope scope,
            List<TopicDescription> chosen,
            List<Retraction> rows,
            Set<ByteString> lineage,
            Set<Integer> partitions,
            DeadLetterSearch letters) {
        this.letters = letters;
        this.scope = scope;
        this.live = chosen.stream().collect(Collectors.toMap(TopicDescription::getTopicId, topic -> topic));
        this.rows = rows;
        this.lineage = lineage;
        this.partitions = partitions;
        this.names = scope.partitions().stream().map(TransferPartition::topic).collect(Collectors.toSet());
    }

    /** Has the repository remember that it was searched for an erasure. */
    BackupSelector of(String id) {
        erasureId = id;
        return this;
    }

    @Override
    public String erasureId() {
        return erasureId;
    }

    @Override
    public List<Retraction> erasures(TopicHistory topic) {
        return rows.stream()
                .filter(row -> row.getTopicId().equals(TopicIds.bytes(topic.id())))
                .toList();
    }

    /** In any other log than the present one, an offset can name another record. */
    @Override
    public boolean searches(TopicHistory topic, Timeline timeline, boolean isLatest) {
        ByteString topicId = TopicIds.bytes(topic.id());
        boolean isChosen = ErasurePlan.namesOffsets(scope.selection())
                ? isLatest && scope.topicIds().contains(topicId)
                : lineage.contains(topicId) || RelatedTopics.isFormer(topic.name(), names);
        if (topic.versions().stream()
                .anyMatch(
                        version -> letters.searches(topicId, version.settings().name()))) {
            letterTimelines.add(timeline.id());
        }
        if (!isChosen || !(partitions.isEmpty() || partitions.contains(timeline.partition()))) {
            return letterTimelines.contains(timeline.id());
        }
        List<Retraction> stored = storedRows.computeIfAbsent(topicId, id -> new StoredRetractions(topic).erasures());
        // Only the repository still has the rows of a purged topic.
        Cutoff cutoff = cutoffs.computeIfAbsent(
                topicId, id -> scope.selection().cutoff().with(id, stored));
        boolean isSearchedLog =
                isLatest && stored.stream().anyMatch(cutoff::isFirst) && !mayHaveForked(topicId, timeline);
        byTimeline.put(
                timeline.id(),
                scope.selection()
                        .until(isSearchedLog ? cutoff : cutoff.inOtherHistory())
                        .in(new TransferPartition(topic.name(), topicId, timeline.partition())));
        return true;
    }

    /** A backup can store an erasure before it has noticed an unclean election. */
    private boolean mayHaveForked(ByteString topicId, Timeline timeline) {
        TopicDescription topic = live.get(topicId);
        return topic == null
                || timeline.partition() >= topic.getPartitionsCount()
                || timeline.resume().leaderEpoch()
                        < topic.getPartitions(timeline.partition()).getLastUncleanLeaderEpoch();
    }

    @Override
    public LongPredicate offsets(Timeline timeline, ArrivedBatch stored) {
        boolean isExact = RecordBatch.baseOffset(stored.batch()) >= timeline.approximateEndOffset();
        LogBatch batch = new LogBatch(stored.batch(), stored.arrivalMs(), isExact, -1, false);
        Selection selection = byTimeline.get(timeline.id());
        long[] selected = selection == null ? new long[0] : selection.offsetsIn(batch);
        Set<Long> ofLetters = new HashSet<>();
        if (letterTimelines.contains(timeline.id())) {
            for (RecordView record : batch.records()) {
                if (letters.isOfErased(record, batch)) {
                    ofLetters.add(record.offset());
                }
            }
        }
        return offset -> Arrays.binarySearch(selected, offset) >= 0 || ofLetters.contains(offset);
    }
}
