// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import com.google.protobuf.ByteString;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.RetractionParts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds the retractions that a cluster has for a topic's records in other topics: in its mirror, promoted or not, and in a restored
 * copy that has its name. A copy under another name is for inspection, and does not count.
 */
public final class Successors {
    private final Map<UUID, List<Copy>> byOrigin = new HashMap<>();

    private record Copy(TopicDescription topic, List<Retraction> rows) {}

    /** Takes a cluster's retractions and topics. */
    public Successors(List<Retraction> listed, Function<UUID, Optional<TopicDescription>> topics) {
        listed.stream().collect(Collectors.groupingBy(Retraction::getTopicId)).forEach((id, rows) -> topics.apply(
                        TopicIds.of(id))
                .filter(topic -> topic.getStatus().getState() != TopicState.TOPIC_STATE_RESTORING)
                .ifPresent(topic -> origins(topic, topics)
                        .forEach(origin -> byOrigin.computeIfAbsent(origin, unused -> new ArrayList<>())
                                .add(new Copy(topic, rows)))));
    }

    /** A restored topic names only its direct origin. */
    private static Set<UUID> origins(TopicDescription copy, Function<UUID, Optional<TopicDescription>> topics) {
        Set<UUID> found = new HashSet<>();
        Deque<TopicOrigin> waiting = new ArrayDeque<>(copy.getStatus().getOriginsList());
        while (!waiting.isEmpty()) {
            ByteString id = waiting.remove().getTopicId();
            if (id.size() == 2 * Long.BYTES && !id.equals(copy.getTopicId()) && found.add(TopicIds.of(id))) {
                topics.apply(TopicIds.of(id))
                        .ifPresent(origin -> waiting.addAll(origin.getStatus().getOriginsList()));
            }
        }
        return found;
    }

    /** Their rows, without the spans of what a promoted mirror has written and the topic has not copied. */
    public List<Retraction> rows(TopicHistory original) {
        boolean follows = Boolean.TRUE.equals(original.latest().settings().mirror());
        List<Retraction> rows = new ArrayList<>();
        for (Copy copy : byOrigin.getOrDefault(original.id(), List.of())) {
            TopicStatus status = copy.topic.getStatus();
            boolean isMirror = status.getState() == TopicState.TOPIC_STATE_MIRROR;
            boolean hasName = original.versions().stream()
                    .anyMatch(version -> version.settings().name().equals(copy.topic.getName()));
            if (isMirror || hasName || status.getForkOffsetsCount() > 0) {
                List<Long> forks = follows ? List.of() : forks(status, TopicIds.bytes(original.id()));
                copy.rows.forEach(row -> rows.add(RetractionParts.below(
                        row,
                        number ->
                                number < forks.size() && forks.get(number) >= 0 ? forks.get(number) : Long.MAX_VALUE)));
            }
        }
        return rows;
    }

    /** Where a copy's log parts from an origin's. A full failback makes a new topic, which copies the promoted one. */
    private static List<Long> forks(TopicStatus copy, ByteString origin) {
        List<Long> own = copy.getState() == TopicState.TOPIC_STATE_MIRROR ? List.of() : copy.getForkOffsetsList();
        return copy.getOrigins(0).getTopicId().equals(origin)
                ? own
                : copy.getForksList().stream()
                        .filter(fork -> fork.getSourceTopicId().equals(origin))
                        .reduce((older, newer) -> newer)
                        .map(LogFork::getOffsetsList)
                        .orElse(own);
    }
}
