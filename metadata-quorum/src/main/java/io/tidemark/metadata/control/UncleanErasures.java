// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.ErasedCopies;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * An uncleanly elected leader may have older values that an erasure's search has not seen, and may never get the records that replaced
 * them. Such an erasure stays pending until it is repeated.
 */
final class UncleanErasures {
    private UncleanErasures() {}

    /** Completes any decision that elects leaders. */
    static Decision complete(ClusterDraft cluster, Decision decision) {
        ClusterDelta delta = decision.delta();
        ClusterImage before = cluster.before();
        if (delta == null || before.rows(Retractions.TABLE).isEmpty()) {
            return decision;
        }
        Map<UUID, Set<Integer>> elected = new TreeMap<>();
        delta.partitions().forEach((key, partition) -> {
            PartitionImage earlier = before.partition(key);
            if (earlier != null && earlier.lastUncleanLeaderEpoch() != partition.lastUncleanLeaderEpoch()) {
                elected.computeIfAbsent(key.topicId(), id -> new HashSet<>()).add(key.partition());
            }
        });
        elected.forEach((topicId, partitions) -> onElections(cluster, topicId, partitions));
        return elected.isEmpty() ? decision : cluster.done(decision.answer());
    }

    private static void onElections(ClusterDraft cluster, UUID topicId, Set<Integer> partitions) {
        long confirmedMs = ErasedCopies.named(ErasureRecording.statusOf(cluster, topicId), ErasedCopies.REPLICAS)
                .getErasedUntilMs();
        for (Retraction row : Erasures.searchesAfter(Erasures.of(cluster.before(), topicId), confirmedMs)) {
            ErasureSearch search = lacking(row.getSearch(), log -> partitions.contains(log.getPartition()));
            if (!search.equals(row.getSearch())) {
                cluster.put(
                        Retractions.TABLE,
                        row.toBuilder()
                                .setSearch(search)
                                .setVersion(row.getVersion() + 1)
                                .build());
            }
        }
    }

    /** A new search of this cluster's logs, with the elections that have come between it and its erasure. */
    static ErasureSearch withLaterElections(TopicImage topic, ErasureSearch search) {
        return lacking(
                search,
                log -> log.getPartition() >= 0
                        && log.getPartition() < topic.partitions().size()
                        && topic.partitions().get(log.getPartition()).lastUncleanLeaderEpoch() > log.getLeaderEpoch());
    }

    private static ErasureSearch lacking(ErasureSearch search, Predicate<SearchedPartition> isElected) {
        ErasureSearch.Builder noted = search.toBuilder();
        noted.getPartitionsBuilderList().stream()
                .filter(log -> log.getCompactedEndOffset() > 0 && isElected.test(log.build()))
                .forEach(log -> log.setLacksReplacements(true));
        return noted.build();
    }
}
