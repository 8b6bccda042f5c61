// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.TopicAncestors;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the topics that a restore, a mirror or a failback has left with the records of another. Pure. */
final class RelatedTopics {
    private RelatedTopics() {}

    /** Those that share an origin with a chosen topic, at any distance, and those that a chosen topic has replaced. */
    static List<TopicDescription> of(List<TopicDescription> all, Set<ByteString> chosen) {
        return of(all, chosen, chosen);
    }

    /** The same for the topic of an erasure's row, which may be gone. */
    static List<TopicDescription> of(List<TopicDescription> all, Retraction row) {
        Set<ByteString> ids = new HashSet<>(row.getSearch().getOriginIdsList());
        ids.add(row.getTopicId());
        return of(all, Set.of(row.getTopicId()), ids);
    }

    private static List<TopicDescription> of(
            List<TopicDescription> all, Set<ByteString> chosen, Set<ByteString> known) {
        Set<ByteString> ids = new HashSet<>(known);
        Set<String> names = all.stream()
                .filter(topic -> chosen.contains(topic.getTopicId()))
                .map(TopicDescription::getName)
                .collect(Collectors.toSet());
        List<TopicDescription> found = new ArrayList<>();
        for (int before = -1; before < ids.size(); ) {
            before = ids.size();
            found.clear();
            for (TopicDescription topic : all) {
                if (!Collections.disjoint(ids, lineage(topic)) || isFormer(topic.getName(), names)) {
                    ids.addAll(lineage(topic));
                    found.add(topic);
                }
            }
        }
        found.removeIf(topic -> chosen.contains(topic.getTopicId()));
        return found;
    }

    /** The deleted topics that share an origin with one of the given ones, or had its name. */
    static List<TopicDescription> deleted(List<TopicListing> deleted, List<TopicDescription> of) {
        Set<ByteString> ids =
                of.stream().flatMap(topic -> lineage(topic).stream()).collect(Collectors.toSet());
        Set<String> names = of.stream().map(TopicDescription::getName).collect(Collectors.toSet());
        return deleted.stream()
                .map(RelatedTopics::describe)
                .filter(topic -> !Collections.disjoint(ids, lineage(topic)) || isFormer(topic.getName(), names))
                .toList();
    }

    /** Without partitions. */
    static TopicDescription describe(TopicListing topic) {
        return TopicDescription.newBuilder()
                .setName(topic.getName())
                .setTopicId(topic.getTopicId())
                .setStatus(TopicStatus.newBuilder()
                        .setState(topic.getState())
                        .addAllAncestorIds(topic.getAncestorIdsList()))
                .build();
    }

    /** Whether the name is one of these, or that of a copy which one of them has replaced. */
    static boolean isFormer(String name, Set<String> names) {
        return names.contains(ReservedNames.formerName(name));
    }

    static Set<ByteString> lineage(TopicDescription topic) {
        return TopicAncestors.lineage(topic.getTopicId(), topic.getStatus());
    }
}
