// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Assigns the partitions of a share group, one topic at a time. With more partitions than subscribers, each partition has one
 * member. Otherwise each member has one partition, which it shares with others. An assignment changes as little as possible.
 */
final class ShareAssignor implements Assignor {
    /** The name of Kafka's only assignor for share groups. */
    static final String NAME = "simple";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public SortedMap<String, SortedSet<PartitionKey>> assign(
            SortedMap<String, Subscriber> members, GroupTopics topics) {
        SortedMap<String, SortedSet<PartitionKey>> targets = new TreeMap<>();
        SortedMap<String, List<String>> subscribers = new TreeMap<>();
        members.forEach((memberId, member) -> {
            targets.put(memberId, new TreeSet<>());
            member.topics().forEach(topic -> subscribers
                    .computeIfAbsent(topic, none -> new ArrayList<>())
                    .add(memberId));
        });
        Map<PartitionKey, List<String>> previous = new TreeMap<>();
        members.forEach((memberId, member) -> member.previous()
                .forEach(key ->
                        previous.computeIfAbsent(key, none -> new ArrayList<>()).add(memberId)));
        subscribers.forEach((topic, ids) -> {
            List<PartitionKey> keys = List.copyOf(Subscribed.partitions(topics, topic));
            if (ids.size() <= keys.size()) {
                // The members that have least so far get the partitions that do not divide evenly.
                ids.sort(Comparator.comparingInt(
                        id -> Objects.requireNonNull(targets.get(id)).size()));
                spread(keys, ids, key -> previous.getOrDefault(key, List.of()))
                        .forEach((key, id) ->
                                Objects.requireNonNull(targets.get(id)).add(key));
            } else if (!keys.isEmpty()) {
                spread(ids, keys, id -> Objects.requireNonNull(members.get(id))
                                .previous()
                                .subSet(keys.get(0), after(keys)))
                        .forEach((id, key) ->
                                Objects.requireNonNull(targets.get(id)).add(key));
            }
        });
        return targets;
    }

    private static PartitionKey after(List<PartitionKey> keys) {
        return new PartitionKey(keys.get(0).topicId(), keys.size());
    }

    /** Gives each item one bin, so that the sizes of the bins differ by at most one. An item stays in a previous bin that has room. */
    private static <I, B> Map<I, B> spread(List<I> items, List<B> bins, Function<I, Collection<B>> previous) {
        int even = items.size() / bins.size();
        Map<B, Integer> sizes = new LinkedHashMap<>();
        bins.forEach(bin -> sizes.put(bin, 0));
        Map<I, B> placed = new LinkedHashMap<>();
        int extra = items.size() % bins.size();
        for (I item : items) {
            for (B bin : previous.apply(item)) {
                int size = sizes.getOrDefault(bin, Integer.MAX_VALUE);
                if (size < even || (size == even && extra > 0)) {
                    extra -= size == even ? 1 : 0;
                    sizes.put(bin, size + 1);
                    placed.put(item, bin);
                    break;
                }
            }
        }
        Iterator<I> rest = items.stream()
                .filter(item -> !placed.containsKey(item))
                .toList()
                .iterator();
        for (int limit = even; rest.hasNext(); limit++) {
            for (Map.Entry<B, Integer> bin : sizes.entrySet()) {
                while (bin.getValue() < limit && rest.hasNext()) {
                    placed.put(rest.next(), bin.getKey());
                    bin.setValue(bin.getValue() + 1);
                }
            }
        }
        return placed;
    }
}
