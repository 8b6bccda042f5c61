// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;

/** Keeps the rows that a prune or a purge removes in {@link Retractions#RETIRED}. The oldest give way, unless they are pending erasures. */
final class RetiredRetractions {
    private RetiredRetractions() {}

    /** Completes any decision that purges topics. */
    static Decision complete(ClusterDraft cluster, Decision decision) {
        ClusterDelta delta = decision.delta();
        if (delta == null || delta.deletedTopics().isEmpty() || Retractions.format(cluster.before()) == 0) {
            return decision;
        }
        List<Retraction> rows = new ArrayList<>();
        List<Retraction> unfinished = new ArrayList<>();
        for (UUID topicId : delta.deletedTopics()) {
            List<ErasedCopy> copies = ErasedCopies.of(
                    Erasures.withOldSource(cluster.before(), topicId, ErasureRecording.statusOf(cluster, topicId)));
            for (Retraction row : Retractions.of(cluster.before(), topicId)) {
                List<String> pending = copies.stream()
                        .filter(copy -> row.getErased() && ErasedCopies.settledUntilMs(copy) < row.getTimeMs())
                        .map(ErasedCopy::getName)
                        .toList();
                rows.add(row.toBuilder()
                        .setUnconfirmed(pending.stream().anyMatch(PurgedCopies::isOutside))
                        .build());
                if (!pending.stream().allMatch(PurgedCopies::isOutside)) {
                    unfinished.add(row);
                }
            }
        }
        List<TopicImage> purged = delta.deletedTopics().stream()
                .map(cluster.before().topics()::get)
                .filter(Objects::nonNull)
                .toList();
        purged.forEach(topic -> OldSources.onPurge(cluster, topic));
        retire(cluster, rows);
        PurgedCopies.onPurge(cluster, purged, unfinished);
        return cluster.done(decision.answer());
    }

    /** Whether the pending erasures alone exceed the table's limit. */
    static boolean isFull(ClusterImage image) {
        return image.rows(Retractions.RETIRED).values().stream()
                        .filter(isPending(image.rows(BackupCommands.PURGED).values()))
                        .mapToLong(Retraction::getSerializedSize)
                        .sum()
                > RetractedSpans.CLUSTER_MAX_BYTES;
    }

    /** An erasure also waits for the remains of the purged topics that lack it. */
    private static Predicate<Retraction> isPending(Collection<PurgedCopy> purged) {
        List<PurgedCopy> awaited =
                purged.stream().filter(copy -> copy.getOriginalIdsCount() > 0).toList();
        return row -> row.getUnconfirmed()
                || (row.getErased() && awaited.stream().anyMatch(copy -> ErasureCoverage.lacks(copy, row)));
    }

    static void retire(ClusterDraft cluster, List<Retraction> rows) {
        if (rows.isEmpty() || Retractions.format(cluster.before()) == 0) {
            return;
        }
        for (Retraction row : rows) {
            cluster.remove(Retractions.RETIRED, Retractions.key(row));
        }
        List<Retraction> earlier =
                new ArrayList<>(cluster.rows(Retractions.RETIRED).values());
        long bytes = 0;
        for (Retraction row : rows) {
            TopicImage topic = cluster.before().topics().get(Uuids.of(row.getTopicId()));
            Retraction named =
                    row.toBuilder().setTopic(topic == null ? "" : topic.name()).build();
            cluster.put(Retractions.RETIRED, named);
            bytes += named.getSerializedSize();
        }
        earlier.sort(Comparator.comparingLong(Retraction::getTimeMs).reversed());
        Predicate<Retraction> isPending =
                isPending(cluster.rows(BackupCommands.PURGED).values());
        for (Retraction row : earlier) {
            bytes += row.getSerializedSize();
            if (bytes > RetractedSpans.CLUSTER_MAX_BYTES && !isPending.test(row)) {
                cluster.remove(Retractions.RETIRED, Retractions.key(row));
            }
        }
    }
}
