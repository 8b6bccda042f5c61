// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which topic a dead letter means by the name of its origin. A cluster knows only a topic's first and last name, and those of its
 * origins. Pure.
 */
final class TopicNames {
    private final Map<String, List<Holder>> byName = new HashMap<>();
    private final Map<ByteString, Set<String>> byId = new HashMap<>();
    private final Set<ByteString> renamed = new HashSet<>();
    private final Map<ByteString, TopicDescription> live = new HashMap<>();
    private final Map<String, Boolean> vouched;

    enum Owner {
        CHOSEN,
        OTHER,
        UNKNOWN
    }

    /** @param fromMs 0 for a copy, whose letters can be older than it is */
    private record Holder(ByteString id, long fromMs, long untilMs) {}

    /** @param vouched by name, whether the user says that the chosen topics had it */
    TopicNames(List<TopicDescription> topics, List<TopicLifetime> lifetimes, Map<String, Boolean> vouched) {
        this.vouched = vouched;
        Map<ByteString, TopicLifetime> current = new HashMap<>();
        for (TopicLifetime each : lifetimes) {
            if (each.getDeletedMs() == 0) {
                current.put(each.getTopicId(), each);
            } else {
                long fromMs = each.getOriginTopicId().isEmpty() ? each.getCreatedMs() : 0;
                add(new Holder(each.getTopicId(), fromMs, each.getDeletedMs()), each.getNamesList(), List.of());
            }
        }
        for (TopicDescription topic : topics) {
            live.put(topic.getTopicId(), topic);
            TopicLifetime lifetime = current.getOrDefault(topic.getTopicId(), TopicLifetime.getDefaultInstance());
            Set<String> own = new HashSet<>(lifetime.getNamesList());
            own.add(topic.getName());
            TopicStatus status = topic.getStatus();
            long fromMs = status.getOriginsCount() == 0 ? lifetime.getCreatedMs() : 0;
            add(new Holder(topic.getTopicId(), fromMs, Long.MAX_VALUE), own, status.getOriginsList());
        }
    }

    private void add(Holder holder, Collection<String> own, List<TopicOrigin> origins) {
        if (own.size() > 1) {
            renamed.add(holder.id);
        }
        Set<String> names = new HashSet<>(own);
        origins.forEach(origin -> names.add(origin.getTopic()));
        names.forEach(
                name -> byName.computeIfAbsent(name, same -> new ArrayList<>()).add(holder));
        byId.computeIfAbsent(holder.id, same -> new HashSet<>()).addAll(names);
    }

    /** Every name that a topic is known to have had. */
    Set<String> of(ByteString topicId) {
        return byId.getOrDefault(topicId, Set.of());
    }

    /** The topic that had a name at a time. One that is gone counts as its chosen copy. */
    Owner owner(String name, long timeMs, Set<ByteString> chosen) {
        if (vouched.containsKey(name)) {
            return vouched.getOrDefault(name, false) ? Owner.CHOSEN : Owner.OTHER;
        }
        List<Holder> all = byName.getOrDefault(name, List.of());
        List<Holder> then = all.stream()
                .filter(holder -> holder.fromMs <= timeMs && timeMs <= holder.untilMs)
                .toList();
        List<Holder> others =
                then.stream().filter(holder -> !isChosen(holder, chosen)).toList();
        if (others.stream()
                .anyMatch(other -> !renamed.contains(other.id) && (other.fromMs > 0 || others.equals(then)))) {
            return Owner.OTHER;
        } else if (others.isEmpty() && !then.isEmpty()) {
            return Owner.CHOSEN;
        }
        boolean mayBeChosen = all.isEmpty()
                || all.stream().anyMatch(holder -> isChosen(holder, chosen))
                || chosen.stream().anyMatch(renamed::contains);
        return mayBeChosen ? Owner.UNKNOWN : Owner.OTHER;
    }

    private boolean isChosen(Holder holder, Set<ByteString> chosen) {
        return chosen.contains(holder.id)
                || (!live.containsKey(holder.id)
                        && chosen.stream()
                                .map(id -> live.getOrDefault(id, TopicDescription.getDefaultInstance()))
                                .anyMatch(topic -> RelatedTopics.lineage(topic).contains(holder.id)));
    }

    /** Whether a topic of this name may have been the default dead-letter topic of a chosen one. */
    boolean mayHaveLetters(String topic, Set<ByteString> chosen) {
        if (!topic.endsWith(ReservedNames.DEAD_LETTER_SUFFIX)) {
            return false;
        }
        String name = topic.substring(0, topic.length() - ReservedNames.DEAD_LETTER_SUFFIX.length());
        long createdMs = byName.getOrDefault(topic, List.of()).stream()
                .mapToLong(Holder::fromMs)
                .min()
                .orElse(0);
        return chosen.stream().anyMatch(id -> of(id).contains(name))
                || owner(name, createdMs, chosen) != Owner.OTHER
                || owner(name, Long.MAX_VALUE, chosen) != Owner.OTHER;
    }
}
