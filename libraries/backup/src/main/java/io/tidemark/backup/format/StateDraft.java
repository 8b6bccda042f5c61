// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.MissedTopics;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Applies one commit to a copy of the state. */
final class StateDraft {
    private final RepositoryState before;
    private final SortedMap<UUID, TopicHistory> topics = new TreeMap<>();
    private final SortedMap<Integer, Timeline> timelines = new TreeMap<>();
    private long listedMs;
    private List<String> indexes;
    private Index tail;
    private List<Change.Retired> retired;
    private List<MissedTopic> missed;

    StateDraft(RepositoryState before) {
        this.before = before;
        before.topics().forEach(topic -> topics.put(topic.id(), topic));
        before.timelines().forEach(timeline -> timelines.put(timeline.id(), timeline));
        listedMs = before.listedMs();
        indexes = before.indexes();
        tail = before.tail();
        retired = before.retired();
        missed = Objects.requireNonNullElse(before.missed(), List.of());
    }

    RepositoryState apply(Commit commit, String hash) {
        Change change = commit.change();
        if (change.append() != null) {
            append(change.append());
        }
        if (change.sealedIndex() != null) {
            indexes = Stream.concat(indexes.stream(), Stream.of(change.sealedIndex()))
                    .toList();
            tail = Index.EMPTY;
        }
        if (change.removal() != null) {
            remove(change.removal());
        }
        List<Author> authors = Stream.concat(
                        before.authors().stream()
                                .filter(other -> other.role() != commit.author().role()),
                        Stream.of(commit.author()))
                .toList();
        int nextTimelineId = Math.max(before.nextTimelineId(), timelines.isEmpty() ? 0 : timelines.lastKey() + 1);
        return new RepositoryState(
                before.commit() + 1,
                hash,
                authors,
                listedMs,
                nextTimelineId,
                List.copyOf(topics.values()),
                List.copyOf(timelines.values()),
                indexes,
                tail,
                retired,
                missed);
    }

    /** The backup's rows may predate a concurrent prune, whose bounds must not move back. */
    private void append(Change.Append append) {
        listedMs = append.listedMs();
        tail = tail.plus(append.index());
        if (append.missed() != null) {
            missed = MissedTopics.plus(missed, append.missed());
        }
        for (TopicHistory topic : append.topics()) {
            topics.merge(topic.id(), topic, (old, next) -> next.pruned(old.prunedBeforeMs()));
        }
        for (Timeline timeline : append.timelines()) {
            timelines.merge(timeline.id(), timeline, (old, next) -> pruned(next, old.startOffset()));
        }
    }

    private void remove(Change.Removal removal) {
        topics.keySet().removeAll(removal.topics());
        timelines.keySet().removeAll(removal.timelines());
        topics.replaceAll((id, topic) -> topic.pruned(removal.prunedBeforeMs().getOrDefault(id, 0L)));
        timelines.replaceAll(
                (id, timeline) -> pruned(timeline, removal.startOffsets().getOrDefault(id, 0L)));
        indexes = Stream.concat(removal.indexes().stream(), indexes.stream().skip(removal.replacedIndexes()))
                .toList();
        retired = removal.retired();
        long prunedMs = topics.values().stream()
                .mapToLong(TopicHistory::prunedBeforeMs)
                .min()
                .orElse(0);
        missed = missed.stream()
                .filter(each -> each.times().lastMs() >= prunedMs
                        && (each.id() == null || !removal.topics().contains(each.id())))
                .toList();
    }

    private Timeline pruned(Timeline timeline, long startOffset) {
        return timeline.pruned(
                startOffset,
                Objects.requireNonNull(topics.get(timeline.topicId())).prunedBeforeMs());
    }
}
