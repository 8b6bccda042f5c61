// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which topics of a cluster may have the records of another topic's erasure, but lack that erasure. Immutable. */
public final class ErasureCoverage {
    private static final int NAME_MAX_CHARS = 249;

    /** By the id of an erasure, the topics that have it. */
    private final Map<String, Set<ByteString>> erasedIn;

    private final Map<ByteString, List<TopicDescription>> related = new HashMap<>();
    private final List<TopicDescription> deleted;

    /**
     * For one state of a cluster.
     *
     * @param deleted the topics in their grace period
     * @param rows those of all erasures, with the retired ones
     */
    public ErasureCoverage(List<TopicDescription> live, List<TopicDescription> deleted, Collection<Retraction> rows) {
        this.deleted = List.copyOf(deleted);
        erasedIn = rows.stream()
                .collect(Collectors.groupingBy(
                        RetractedSpans::idOf, Collectors.mapping(Retraction::getTopicId, Collectors.toSet())));
        RelatedTopics index = new RelatedTopics(live);
        Map<ByteString, TopicDescription> byId =
                live.stream().collect(Collectors.toMap(TopicDescription::getTopicId, topic -> topic));
        List<TopicDescription> longest = Stream.concat(live.stream(), deleted.stream())
                .filter(topic -> topic.getName().length() == NAME_MAX_CHARS)
                .toList();
        // Only an erasure's first row has the origins of its topic.
        rows.stream()
                .sorted(Comparator.comparing(row -> !row.hasSearch()))
                .forEach(row -> related.computeIfAbsent(row.getTopicId(), id -> {
                    TopicDescription own = byId.getOrDefault(id, gone(row));
                    return Stream.of(
                                    index.of(row),
                                    RelatedTopics.deleted(deleted, List.of(own)),
                                    shortened(longest, own))
                            .flatMap(List::stream)
                            .distinct()
                            .toList();
                }));
    }

    /** It gets no name, which may now be that of a later topic. */
    private static TopicDescription gone(Retraction row) {
        return TopicDescription.newBuilder()
                .setTopicId(row.getTopicId())
                .setStatus(TopicStatus.newBuilder()
                        .addAllAncestorIds(row.getSearch().getOriginIdsList()))
                .build();
    }

    /** A long name is cut when its topic is set aside, so it proves too little to erase that topic unasked. */
    private static List<TopicDescription> shortened(List<TopicDescription> longest, TopicDescription own) {
        return longest.stream()
                .filter(topic -> !topic.getName().equals(own.getName())
                        && own.getName().startsWith(ReservedNames.formerName(topic.getName())))
                .toList();
    }

    /** The live and deleted copies of the row's topic. */
    public List<TopicDescription> related(Retraction row) {
        return related.getOrDefault(row.getTopicId(), List.of());
    }

    /** Whether a topic has the row's erasure, carried out or not. */
    public boolean covers(TopicDescription topic, Retraction row) {
        return erasedIn.getOrDefault(RetractedSpans.idOf(row), Set.of()).contains(topic.getTopicId());
    }

    /** Whether a purged topic may have had the records of the row's erasure. */
    public static boolean lacks(PurgedCopy copy, Retraction row) {
        return row.getTimeMs() >= copy.getLacksFromMs()
                && copy.getOriginalIdsList().contains(row.getTopicId());
    }

    /** Like {@link #lacking}, and also the deleted topics that had the default dead letters of the row's topic, which has this name. */
    public Stream<TopicDescription> lackingWithLetters(Retraction row, String name) {
        return Stream.concat(lacking(row), RelatedTopics.letters(deleted, name).filter(topic -> !covers(topic, row)));
    }

    /** The copies that lack the row's erasure. */
    public Stream<TopicDescription> lacking(Retraction row) {
        return related(row).stream().filter(topic -> !covers(topic, row));
    }
}
