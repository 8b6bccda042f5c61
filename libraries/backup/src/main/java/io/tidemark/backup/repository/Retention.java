// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Interlude;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.RepositoryState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** Decides what a restore to a cutoff, or to any later time, no longer needs. */
final class Retention {
    private final Catalog catalog;
    private final long cutoffMs;
    private final List<TopicHistory> removedTopics = new ArrayList<>();
    private final Set<Integer> removedTimelines = new TreeSet<>();
    private final Map<UUID, Long> topicCutoffsMs = new TreeMap<>();
    private final Map<Integer, Long> startOffsets;

    /** The cutoff is lowered as needed to keep the last restorable point of the repository and of each remaining topic. */
    Retention(Repository repository, long beforeMs) {
        catalog = repository.storedCatalog();
        cutoffMs = Math.max(0, Math.min(beforeMs, catalog.lastRestorableMs().orElse(0)));
        for (TopicHistory topic : catalog.topics()) {
            List<Timeline> timelines = catalog.timelines(topic);
            if (topic.latest().deleted() && topic.latest().seenMs() <= cutoffMs) {
                removedTopics.add(topic);
                timelines.forEach(timeline -> removedTimelines.add(timeline.id()));
                continue;
            }
            long topicCutoffMs =
                    Math.min(cutoffMs, catalog.lastRestorableMs(topic).orElse(0));
            topicCutoffsMs.put(topic.id(), topicCutoffMs);
            for (int i = 1; i < timelines.size(); i++) {
                Timeline next = timelines.get(i);
                if (next.partition() == timelines.get(i - 1).partition() && next.fromMs() <= topicCutoffMs) {
                    removedTimelines.add(timelines.get(i - 1).id());
                }
            }
        }
        startOffsets = repository.logStarts(timeline -> topicCutoffsMs.getOrDefault(timeline.topicId(), 0L));
        startOffsets.keySet().removeAll(removedTimelines);
    }

    long cutoffMs() {
        return cutoffMs;
    }

    List<String> removedTopics() {
        return removedTopics.stream().map(TopicHistory::name).toList();
    }

    boolean needs(Chunk chunk) {
        return chunk.endOffset() > startOffsets.getOrDefault(chunk.timelineId(), Long.MAX_VALUE);
    }

    boolean needs(Index.LogStart start) {
        return start.offset() > startOffsets.getOrDefault(start.timelineId(), Long.MAX_VALUE);
    }

    boolean needs(Interlude interlude) {
        return startOffsets.containsKey(interlude.timelineId())
                && catalog.timeline(interlude.timelineId())
                        .filter(timeline ->
                                interlude.times().lastMs() >= topicCutoffsMs.getOrDefault(timeline.topicId(), 0L))
                        .isPresent();
    }

    /** The bytes that rewriting a pack would free. However few they are, they may be all that is left of a deleted value. */
    long freeableBytes(Pack pack) {
        return pack.chunks().stream()
                .filter(chunk -> !needs(chunk))
                .mapToLong(Chunk::storedBytes)
                .sum();
    }

    /** The commit, on top of a state that a running backup may have advanced. */
    Change toChange(RepositoryState state, int replacedIndexes, List<String> indexes, List<Change.Retired> retired) {
        if (!new HashSet<>(state.topics()).containsAll(removedTopics)) {
            throw new BackupException(
                    BackupException.Kind.FENCED,
                    "A topic was undeleted during the prune. Nothing was removed; run the prune again.");
        }
        Set<UUID> topics = removedTopics.stream().map(TopicHistory::id).collect(Collectors.toCollection(TreeSet::new));
        return Change.of(new Change.Removal(
                topics, removedTimelines, topicCutoffsMs, startOffsets, replacedIndexes, indexes, retired));
    }
}
