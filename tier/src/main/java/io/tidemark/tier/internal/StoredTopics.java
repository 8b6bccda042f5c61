// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier.internal;

import io.tidemark.engine.tier.internal.Head;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierKey;
import io.tidemark.engine.tier.internal.TierTree;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRoot;
import io.tidemark.v1.TierTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the topics of all tiers in a location. It lists every object once. */
final class StoredTopics {
    private static final int TOPICS_MAX = 10_000;

    /** Any partition's root names its topic, but that of an idle partition may have an earlier name. */
    private static final int ROOTS_READ_MAX = 8;

    private static final Pattern PREFIX =
            Pattern.compile("[^/]+/(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})/(\\d{1,5})/");

    private final MarkedStore store;
    private final TierTree tree;

    private static final class Found {
        final Map<String, String> newestRoots = new TreeMap<>();
        int partitionCount;
    }

    StoredTopics(MarkedStore store) {
        this.store = store;
        this.tree = new TierTree(store);
    }

    List<TierTopic> list() throws TierException {
        List<TierTopic> topics = new ArrayList<>();
        for (String tierId : store.tierIds()) {
            Map<UUID, Found> found = new TreeMap<>();
            store.list(tierId + "/", key -> {
                add(found, key);
                if (topics.size() + found.size() > TOPICS_MAX) {
                    throw new Commands.Refused("the store has more than " + TOPICS_MAX + " topics");
                }
            });
            for (Map.Entry<UUID, Found> topic : found.entrySet()) {
                describe(topic.getValue())
                        .ifPresent(described -> topics.add(described
                                .setTierId(tierId)
                                .setTopicId(Uuids.toBytes(topic.getKey()))
                                .build()));
            }
        }
        return topics;
    }

    private static void add(Map<UUID, Found> topics, String name) {
        TierKey key = TierKey.parse(name);
        Matcher parts = PREFIX.matcher(key == null ? "" : key.prefix());
        if (key != null && key.kind() == TierKey.Kind.ROOT && parts.matches()) {
            Found found = topics.computeIfAbsent(UUID.fromString(parts.group(1)), unused -> new Found());
            found.partitionCount = Math.max(found.partitionCount, Integer.parseInt(parts.group(2)) + 1);
            if (found.newestRoots.size() < ROOTS_READ_MAX || found.newestRoots.containsKey(key.prefix())) {
                found.newestRoots.put(key.prefix(), name);
            }
        }
    }

    /** Empty if no root can be read, as while the topic is being deleted. That must not hide the other topics. */
    private Optional<TierTopic.Builder> describe(Found found) throws TierException {
        List<TierRoot> roots = new ArrayList<>();
        for (Map.Entry<String, String> newest : found.newestRoots.entrySet()) {
            try {
                roots.add(root(newest.getKey(), newest.getValue()));
            } catch (TierException e) {
                if (e.kind() == TierException.Kind.UNAVAILABLE) {
                    throw e;
                }
            }
        }
        return roots.stream()
                .max(Comparator.comparingLong(TierRoot::getWrittenMs))
                .map(root -> TierTopic.newBuilder()
                        .setName(root.getTopic())
                        .setClusterId(root.getClusterId())
                        .setPartitionCount(Math.max(found.partitionCount, root.getPartitionCount()))
                        .setUploadedMs(root.getWrittenMs()));
    }

    /** The committed root, which a mount reads; the newest one if the head names none of this prefix that exists. */
    private TierRoot root(String prefix, String newestKey) throws TierException {
        TierContent head = new Head(store, prefix).read();
        boolean isNamed = head != null && head.getRootKey().startsWith(prefix) && store.find(head.getRootKey()) != null;
        return tree.root(head != null && isNamed ? head.getRootKey() : newestKey);
    }
}
