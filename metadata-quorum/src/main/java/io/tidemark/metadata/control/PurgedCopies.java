// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.TopicAncestors;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Keeps the purged topics in {@link BackupCommands#PURGED}. A row costs the brokers nothing until it lacks the erasure of a related topic,
 * made before or after the purge. It then lasts until its bytes are gone, or it is dismissed.
 */
final class PurgedCopies {
    /** Of the rows that lack no erasure. Brokers still notice the files of one that gives way, but not its deleted objects. */
    static final int IDLE_MAX = 1_000;

    private PurgedCopies() {}

    static void onPurge(ClusterDraft cluster, Collection<TopicImage> purged) {
        purged.forEach(topic -> cluster.put(BackupCommands.PURGED, row(cluster, topic)));
        List<Retraction> erasures = Erasures.withRetired(cluster.before());
        if (!erasures.isEmpty()) {
            ErasureCoverage coverage = Erasures.coverage(cluster.before());
            for (Retraction erasure : erasures) {
                coverage.lacking(erasure)
                        .map(copy -> Uuids.of(copy.getTopicId()))
                        .filter(id -> !ErasedCopies.named(
                                        ErasureRecording.statusOf(cluster, id), ErasedCopies.vouched(erasure))
                                .getDismissed())
                        .forEach(id -> noteLack(cluster, id, erasure));
            }
        }
        if (cluster.rows(BackupCommands.PURGED).size() > IDLE_MAX) {
            cluster.rows(BackupCommands.PURGED).values().stream()
                    .filter(row -> row.getOriginalIdsCount() == 0)
                    .sorted(Comparator.comparing(PurgedCopy::getTiered)
                            .thenComparingLong(PurgedCopy::getPurgedIndex)
                            .reversed())
                    .skip(IDLE_MAX)
                    .forEach(row -> cluster.remove(BackupCommands.PURGED, Uuids.of(row.getTopicId())));
        }
    }

    private static PurgedCopy row(ClusterDraft cluster, TopicImage topic) {
        return PurgedCopy.newBuilder()
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .setTopic(topic.name())
                .addAllAncestorIds(TopicAncestors.of(topic.status()))
                .setPurgedIndex(cluster.index())
                .setTiered(Tiers.rowsOf(cluster.before().rows(Tiers.TABLE), topic.topicId()).stream()
                        .anyMatch(tier -> !tier.getMounted()))
                .setInReplacedStore(ErasureRecording.statusOf(cluster, topic.topicId()).getCopiesList().stream()
                        .anyMatch(copy -> copy.getName().startsWith(ErasedCopies.STORE) && !copy.getDismissed()))
                .build();
    }

    /** Takes the rows of new erasures. */
    static void onErasures(ClusterDraft cluster, List<Retraction> erasures) {
        if (erasures.isEmpty()) {
            return;
        }
        addForgotten(cluster);
        List<TopicDescription> purged = cluster.rows(BackupCommands.PURGED).values().stream()
                .map(row -> TopicDescription.newBuilder()
                        .setName(row.getTopic())
                        .setTopicId(row.getTopicId())
                        .setStatus(TopicStatus.newBuilder().addAllAncestorIds(row.getAncestorIdsList()))
                        .build())
                .toList();
        List<TopicDescription> nameless =
                purged.stream().filter(PurgedCopies::isForgotten).toList();
        ErasureCoverage coverage = new ErasureCoverage(Erasures.describe(cluster.before(), false), purged, erasures);
        for (Retraction erasure : erasures) {
            for (List<TopicDescription> copies : List.of(coverage.related(erasure), nameless)) {
                copies.forEach(copy -> noteLack(cluster, Uuids.of(copy.getTopicId()), erasure));
            }
        }
    }

    /** Objects whose topic is no longer known may be those of any topic. Their row has the id as its name. */
    private static void addForgotten(ClusterDraft cluster) {
        ClusterImage image = cluster.before();
        tieredTopics(image).stream()
                .filter(id -> !image.topics().containsKey(id)
                        && !cluster.rows(BackupCommands.PURGED).containsKey(id))
                .forEach(id -> cluster.put(
                        BackupCommands.PURGED,
                        PurgedCopy.newBuilder()
                                .setTopicId(Uuids.toBytes(id))
                                .setTopic(id.toString())
                                .setTiered(true)
                                .build()));
    }

    private static boolean isForgotten(TopicDescription purged) {
        return purged.getName().equals(Uuids.of(purged.getTopicId()).toString());
    }

    private static Set<UUID> tieredTopics(ClusterImage image) {
        Set<UUID> ids = new HashSet<>();
        image.rows(Tiers.TABLE).values().stream()
                .filter(row -> !row.getMounted())
                .forEach(row -> ids.add(Uuids.of(row.getTopicId())));
        return ids;
    }

    /** Does nothing for a topic that exists. */
    private static void noteLack(ClusterDraft cluster, UUID topicId, Retraction erasure) {
        PurgedCopy known = cluster.rows(BackupCommands.PURGED).get(topicId);
        if (known == null || ErasureCoverage.lacks(known, erasure)) {
            return;
        }
        PurgedCopy.Builder next = known.toBuilder()
                .setLacksFromMs(
                        known.getOriginalIdsCount() == 0
                                ? erasure.getTimeMs()
                                : Math.min(known.getLacksFromMs(), erasure.getTimeMs()));
        ByteString original = erasure.getTopicId();
        if (!known.getOriginalIdsList().contains(original)) {
            next.addOriginalIds(original);
        }
        cluster.put(BackupCommands.PURGED, next.build());
    }

    /** No broker reaches the old store any more, so every topic that may have objects there keeps it among its copies. */
    static void onNewStore(ClusterDraft cluster) {
        ClusterImage image = cluster.before();
        addForgotten(cluster);
        cluster.rows(BackupCommands.PURGED).values().stream()
                .filter(PurgedCopy::getTiered)
                .forEach(row -> cluster.put(
                        BackupCommands.PURGED,
                        row.toBuilder().setInReplacedStore(true).build()));
        tieredTopics(image).stream()
                .filter(image.topics()::containsKey)
                .forEach(id -> ErasureRecording.keepStore(cluster, id, Tiers.id(image)));
    }

    /** Takes a dismissal, or the report of a broker that has no files left and has seen the objects deleted. */
    static void record(ClusterDraft cluster, UUID topicId, ErasedCopy report) {
        PurgedCopy known = cluster.rows(BackupCommands.PURGED).get(topicId);
        if (known == null || known.getOriginalIdsCount() == 0) {
            return;
        }
        Collection<Integer> brokerIds = cluster.before().brokers().keySet();
        // A report from before the purge has a layout.
        List<Integer> clean = brokerIds.stream()
                .filter(id -> known.getCleanBrokerIdsList().contains(id)
                        || (report.getName().equals(ErasedCopies.BROKER + id) && report.getLayout() == 0))
                .toList();
        PurgedCopy next = known.toBuilder()
                .clearCleanBrokerIds()
                .addAllCleanBrokerIds(clean)
                .setTierKeepsVersions(known.getTierKeepsVersions() || report.getTierKeepsVersions())
                .build();
        boolean isDismissed = report.getDismissed() && report.getName().equals(ErasedCopies.PURGED + known.getTopic());
        if (isDismissed || (clean.size() == brokerIds.size() && !ErasedCopies.isKeptInStore(next))) {
            cluster.remove(BackupCommands.PURGED, topicId);
        } else if (!next.equals(known)) {
            cluster.put(BackupCommands.PURGED, next);
        }
    }
}
