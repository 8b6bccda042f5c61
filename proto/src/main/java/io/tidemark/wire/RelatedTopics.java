// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the topics that a restore, a mirror or a failback has left with the records of another. Immutable. */
public final class RelatedTopics {
    private final Map<ByteString, TopicDescription> byId = new HashMap<>();
    private final Map<ByteString, List<TopicDescription>> byLineage = new HashMap<>();
    private final Map<String, List<TopicDescription>> byFormerName = new HashMap<>();

    /** Among these topics. */
    public RelatedTopics(List<TopicDescription> all) {
        for (TopicDescription topic : all) {
            byId.put(topic.getTopicId(), topic);
            lineage(topic).forEach(id -> byLineage
                    .computeIfAbsent(id, same -> new ArrayList<>())
                    .add(topic));
            byFormerName
                    .computeIfAbsent(ReservedNames.formerName(topic.getName()), same -> new ArrayList<>())
                    .add(topic);
        }
    }

    /** Those that share an origin with a chosen topic, at any distance, and those that a chosen topic has replaced. */
    public List<TopicDescription> of(Set<ByteString> chosen) {
        return of(chosen, List.of());
    }

    /** The same for the topic of an erasure's row, which may be gone. */
    public List<TopicDescription> of(Retraction row) {
        return of(Set.of(row.getTopicId()), row.getSearch().getOriginIdsList());
    }

    /** The same, with further ids that count as origins of the chosen topics. */
    public List<TopicDescription> of(Set<ByteString> chosen, List<ByteString> originIds) {
        Deque<ByteString> due = new ArrayDeque<>(chosen);
        due.addAll(originIds);
        chosen.stream()
                .map(byId::get)
                .filter(Objects::nonNull)
                .flatMap(topic -> byFormerName.getOrDefault(topic.getName(), List.of()).stream())
                .forEach(former -> due.add(former.getTopicId()));
        Set<ByteString> visited = new HashSet<>();
        Map<ByteString, TopicDescription> found = new HashMap<>();
        while (!due.isEmpty()) {
            ByteString id = due.remove();
            for (TopicDescription topic :
                    visited.add(id) ? byLineage.getOrDefault(id, List.of()) : List.<TopicDescription>of()) {
                found.put(topic.getTopicId(), topic);
                due.addAll(lineage(topic));
            }
        }
        found.keySet().removeAll(chosen);
        return found.values().stream()
                .sorted(Comparator.comparing(TopicDescription::getName))
                .toList();
    }

    /** The deleted topics that share an origin with one of the given ones or had its name, and the deleted copies of those. */
    public static List<TopicDescription> deleted(List<TopicDescription> deleted, List<TopicDescription> of) {
        Set<String> names = of.stream().map(TopicDescription::getName).collect(Collectors.toSet());
        List<ByteString> ids = Stream.concat(
                        of.stream().flatMap(topic -> lineage(topic).stream()),
                        deleted.stream()
                                .filter(topic -> isFormer(topic.getName(), names))
                                .map(TopicDescription::getTopicId))
                .toList();
        return new RelatedTopics(deleted).of(Set.of(), ids);
    }

    /** The ids by which a topic's deleted copies are related to these topics, and it to them in turn. */
    public List<ByteString> linksOf(TopicDescription topic, List<TopicDescription> deleted) {
        return deleted(deleted, List.of(topic)).stream()
                .flatMap(copy -> lineage(copy).stream())
                .filter(id -> byLineage.containsKey(id) && !id.equals(topic.getTopicId()))
                .distinct()
                .toList();
    }

    /** Without partitions. */
    public static List<TopicDescription> describe(List<TopicListing> topics) {
        return topics.stream()
                .map(topic -> TopicDescription.newBuilder()
                        .setName(topic.getName())
                        .setTopicId(topic.getTopicId())
                        .setStatus(TopicStatus.newBuilder()
                                .setState(topic.getState())
                                .addAllAncestorIds(topic.getAncestorIdsList()))
                        .build())
                .toList();
    }

    /** The same for a purged topic. */
    public static TopicDescription describe(PurgedCopy topic) {
        return TopicDescription.newBuilder()
                .setName(topic.getTopic())
                .setTopicId(topic.getTopicId())
                .setStatus(TopicStatus.newBuilder().addAllAncestorIds(topic.getAncestorIdsList()))
                .build();
    }

    /** Whether the name is one of these, or that of a copy which one of them has replaced. */
    public static boolean isFormer(String name, Set<String> names) {
        return names.contains(ReservedNames.formerName(name));
    }

    /** The topics among these that had the default dead letters of a name. */
    static Stream<TopicDescription> letters(List<TopicDescription> topics, String name) {
        String letters = name + ReservedNames.DEAD_LETTER_SUFFIX;
        return topics.stream()
                .filter(topic -> topic.getName().startsWith(letters) && isFormer(topic.getName(), Set.of(letters)));
    }

    /** See {@link TopicAncestors#lineage}. */
    public static Set<ByteString> lineage(TopicDescription topic) {
        return TopicAncestors.lineage(topic.getTopicId(), topic.getStatus());
    }
}
