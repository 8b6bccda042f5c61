// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierFormat;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRoot;
import io.tidemark.v1.TierTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;

/** Finds the topics of all tiers in a location. It lists folders and reads heads, so the number of objects does not matter. */
final class StoredTopics {
    private static final int TOPICS_MAX = 10_000;

    /** A directory keeps the empty folders of deleted topics. */
    private static final int FOLDERS_MAX = 10 * TOPICS_MAX;

    /** Any partition's root names its topic, but that of an idle partition may have an earlier name. */
    private static final int ROOTS_READ_MAX = 8;

    private static final int THREADS = 16;
    private static final Pattern TOPIC_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern PARTITION = Pattern.compile("\\d{1,5}");

    private final MarkedStore store;
    private final TierTree tree;

    StoredTopics(MarkedStore store) {
        this.store = store;
        this.tree = new TierTree(store);
    }

    List<TierTopic> list() throws TierException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, new NamedThreads("tidemark-tier-list"));
        try {
            List<TierTopic> topics = new ArrayList<>();
            for (String tierId : store.tierIds()) {
                List<Future<Optional<TierTopic>>> described = new ArrayList<>();
                for (String topicId : folders(tierId + "/", TOPIC_ID)) {
                    described.add(threads.submit(() -> describe(tierId, UUID.fromString(topicId))));
                }
                for (Future<Optional<TierTopic>> topic : described) {
                    topic.get().ifPresent(topics::add);
                    if (topics.size() > TOPICS_MAX) {
                        throw new Commands.Refused("the store has more than " + TOPICS_MAX + " topics");
                    }
                }
            }
            return topics;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TierException failed) {
                throw failed;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } finally {
            threads.shutdownNow();
        }
    }

    private SortedSet<String> folders(String prefix, Pattern form) throws TierException {
        SortedSet<String> names = new TreeSet<>();
        store.listFolders(prefix, name -> {
            if (form.matcher(name).matches() && names.add(name) && names.size() > FOLDERS_MAX) {
                throw new Commands.Refused("the store has more than " + FOLDERS_MAX + " folders under " + prefix);
            }
        });
        return names;
    }

    /** Empty if no root can be read, as while the topic is being deleted. That must not hide the other topics. */
    private Optional<TierTopic> describe(String tierId, UUID topicId) throws TierException {
        List<Integer> partitions = folders(tierId + "/" + topicId + "/", PARTITION).stream()
                .map(Integer::valueOf)
                .sorted()
                .toList();
        List<TierRoot> roots = new ArrayList<>();
        for (Iterator<Integer> each = partitions.iterator(); each.hasNext() && roots.size() < ROOTS_READ_MAX; ) {
            try {
                root(TierKey.prefix(tierId, new PartitionKey(topicId, each.next())))
                        .ifPresent(roots::add);
            } catch (TierException e) {
                if (e.kind() == TierException.Kind.UNAVAILABLE) {
                    throw e;
                }
            }
        }
        return roots.stream()
                .max(Comparator.comparingLong(TierRoot::getWrittenMs))
                .map(root -> TierTopic.newBuilder()
                        .setTierId(tierId)
                        .setTopicId(Uuids.toBytes(topicId))
                        .setName(root.getTopic())
                        .setClusterId(root.getClusterId())
                        .setPartitionCount(
                                Math.max(partitions.get(partitions.size() - 1) + 1, root.getPartitionCount()))
                        .setUploadedMs(root.getWrittenMs())
                        .build());
    }

    /** The committed root, which a mount reads; the newest one if the head names none of this prefix that exists. */
    private Optional<TierRoot> root(String prefix) throws TierException {
        TierContent head = new Head(store, prefix).read();
        String named = head == null ? "" : head.getRootKey();
        byte[] committed = named.startsWith(prefix) ? store.find(named) : null;
        if (committed != null) {
            return Optional.of(TierFormat.root(named, committed));
        }
        List<TierKey> roots = tree.roots(prefix);
        return roots.isEmpty()
                ? Optional.empty()
                : Optional.of(tree.root(roots.get(0).toString()));
    }
}
