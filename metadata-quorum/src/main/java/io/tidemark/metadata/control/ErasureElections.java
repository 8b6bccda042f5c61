// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.Exposure;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.ErasedCopies;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Until the replicas have confirmed an erasure, any log but the searched one may have records that the search has not seen. If it leads,
 * backups and standbys can read them, so those must confirm again. If its election was unclean, it may never get the records that
 * replace them, and needs a search itself.
 */
final class ErasureElections {
    private ErasureElections() {}

    /** Completes any decision that elects leaders. */
    static Decision complete(ClusterDraft cluster, Decision decision) {
        ClusterDelta delta = decision.delta();
        ClusterImage before = cluster.before();
        if (delta == null || before.rows(Retractions.TABLE).isEmpty()) {
            return decision;
        }
        // By topic and partition, whether the election was unclean.
        Map<UUID, Map<Integer, Boolean>> elected = new TreeMap<>();
        delta.partitions().forEach((key, partition) -> {
            PartitionImage earlier = before.partition(key);
            if (earlier != null && earlier.leaderEpoch() != partition.leaderEpoch()) {
                elected.computeIfAbsent(key.topicId(), id -> new HashMap<>())
                        .put(key.partition(), earlier.lastUncleanLeaderEpoch() != partition.lastUncleanLeaderEpoch());
            }
        });
        elected.forEach((topicId, partitions) -> onElections(cluster, topicId, partitions));
        return elected.isEmpty() ? decision : cluster.done(decision.answer());
    }

    private static void onElections(ClusterDraft cluster, UUID topicId, Map<Integer, Boolean> elected) {
        long confirmedMs = ErasedCopies.named(ErasureRecording.statusOf(cluster, topicId), ErasedCopies.REPLICAS)
                .getErasedUntilMs();
        for (Retraction earlier : Erasures.searchesAfter(Erasures.of(cluster.before(), topicId), confirmedMs)) {
            // The decision may also have cut the row.
            Retraction row = cluster.rows(Retractions.TABLE).get(Retractions.key(earlier));
            if (row == null) {
                continue;
            }
            ErasureSearch lacking = lacking(row.getSearch(), log -> elected.getOrDefault(log.getPartition(), false));
            // Standbys copy a new version, and an exposure concerns only this cluster.
            Retraction noted = row.toBuilder()
                    .setSearch(exposed(lacking, log -> elected.containsKey(log.getPartition())))
                    .setVersion(row.getVersion() + (lacking.equals(row.getSearch()) ? 0 : 1))
                    .build();
            if (!noted.equals(row)) {
                cluster.put(Retractions.TABLE, noted);
            }
            if (ErasedCopies.isExposed(noted) && !ErasedCopies.isExposed(row)) {
                ErasureRecording.onExposure(cluster, topicId, noted);
            }
        }
    }

    /** A new search of this cluster's logs, with the elections that have come between it and its erasure. */
    static ErasureSearch withLaterElections(TopicImage topic, ErasureSearch search) {
        Predicate<SearchedPartition> exists = log -> log.getPartition() >= 0
                && log.getPartition() < topic.partitions().size();
        ErasureSearch lacking = lacking(
                search.toBuilder().clearExposure().build(),
                exists.and(log ->
                        topic.partitions().get(log.getPartition()).lastUncleanLeaderEpoch() > log.getLeaderEpoch()));
        return exposed(
                lacking,
                exists.and(log -> topic.partitions().get(log.getPartition()).leaderEpoch() > log.getLeaderEpoch()));
    }

    /** A row for another topic than the searched one. */
    static Retraction copied(Retraction row) {
        return row.hasSearch()
                ? row.toBuilder()
                        .setSearch(exposed(
                                row.getSearch().toBuilder().clearExposure().build(), log -> true))
                        .build()
                : row;
    }

    private static ErasureSearch exposed(ErasureSearch search, Predicate<SearchedPartition> hasOtherLeader) {
        return search.getPartitionsList().stream().anyMatch(hasOtherLeader)
                ? search.toBuilder().setExposure(Exposure.EXPOSURE_BEGUN).build()
                : search;
    }

    private static ErasureSearch lacking(ErasureSearch search, Predicate<SearchedPartition> isUnclean) {
        ErasureSearch.Builder noted = search.toBuilder();
        noted.getPartitionsBuilderList().stream()
                .filter(log -> log.getCompactedEndOffset() > 0 && isUnclean.test(log.build()))
                .forEach(log -> log.setLacksReplacements(true));
        return noted.build();
    }
}
