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
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.TopicAncestors;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Keeps the purged topics in {@link BackupCommands#PURGED}. A row costs the brokers nothing until it lacks the erasure of a related topic,
 * made before or after the purge. They then confirm that its bytes are gone, and that topic takes over its repositories and standbys.
 */
final class PurgedCopies {
    /** Of the rows that lack no erasure. Brokers still notice the files of one that gives way, but nothing else of it. */
    static final int IDLE_MAX = 1_000;

    private PurgedCopies() {}

    /** Whether a copy is out of the reach of this cluster's brokers and their stores. */
    static boolean isOutside(String copy) {
        return !copy.equals(ErasedCopies.REPLICAS)
                && !copy.equals(ErasedCopies.TIER)
                && !copy.startsWith(ErasedCopies.STORE);
    }

    /** @param unfinished their own erasures that the replicas or the tier have not confirmed */
    static void onPurge(ClusterDraft cluster, Collection<TopicImage> purged, List<Retraction> unfinished) {
        purged.forEach(topic -> cluster.put(BackupCommands.PURGED, row(cluster, topic)));
        unfinished.forEach(erasure -> awaitRemains(cluster, Uuids.of(erasure.getTopicId()), erasure));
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
                    .sorted(Comparator.comparing((PurgedCopy row) -> row.getTiered() || row.getOutsideCopiesCount() > 0)
                            .thenComparingLong(PurgedCopy::getPurgedIndex)
                            .reversed())
                    .skip(IDLE_MAX)
                    .forEach(row -> cluster.remove(BackupCommands.PURGED, Uuids.of(row.getTopicId())));
        }
    }

    private static PurgedCopy row(ClusterDraft cluster, TopicImage topic) {
        List<String> copies = ErasedCopies.of(
                        ErasedCopies.withOldSource(ErasureRecording.statusOf(cluster, topic.topicId()), topic.status()))
                .stream()
                .filter(copy -> !copy.getGone())
                .map(ErasedCopy::getName)
                .toList();
        return PurgedCopy.newBuilder()
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .setTopic(topic.name())
                .addAllAncestorIds(TopicAncestors.of(topic.status()))
                .setPurgedIndex(cluster.index())
                .setTiered(Tiers.rowsOf(cluster.before().rows(Tiers.TABLE), topic.topicId()).stream()
                        .anyMatch(tier -> !tier.getMounted()))
                .setInReplacedStore(copies.stream().anyMatch(name -> name.startsWith(ErasedCopies.STORE)))
                .addAllOutsideCopies(
                        copies.stream().filter(PurgedCopies::isOutside).toList())
                .build();
    }

    /** Takes new rows of erasures. One that a restore brings back has reached the purged topics when it was made. */
    static void onErasures(ClusterDraft cluster, List<Retraction> rows) {
        List<Retraction> erasures = rows.stream()
                .filter(row -> topicOf(cluster, row).state() != TopicState.TOPIC_STATE_RESTORING)
                .toList();
        if (erasures.isEmpty()) {
            return;
        }
        addForgotten(cluster);
        List<TopicDescription> purged = cluster.rows(BackupCommands.PURGED).values().stream()
                .map(RelatedTopics::describe)
                .toList();
        List<TopicDescription> nameless =
                purged.stream().filter(PurgedCopies::isForgotten).toList();
        ErasureCoverage coverage = new ErasureCoverage(
                Erasures.describe(cluster.before(), false),
                purged,
                Stream.concat(Erasures.withRetired(cluster.before()).stream(), erasures.stream())
                        .toList());
        for (Retraction erasure : erasures) {
            Stream.concat(
                            coverage.lackingWithLetters(
                                    erasure, topicOf(cluster, erasure).name()),
                            nameless.stream().filter(copy -> !coverage.covers(copy, erasure)))
                    .forEach(copy -> noteLack(cluster, Uuids.of(copy.getTopicId()), erasure));
        }
    }

    private static TopicImage topicOf(ClusterDraft cluster, Retraction erasure) {
        return Objects.requireNonNull(cluster.liveTopic(Uuids.of(erasure.getTopicId())));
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
        if (known != null) {
            ErasureRecording.inheritCopies(cluster, erasure, known);
            awaitRemains(cluster, topicId, erasure);
        }
    }

    private static void awaitRemains(ClusterDraft cluster, UUID topicId, Retraction erasure) {
        PurgedCopy known = cluster.rows(BackupCommands.PURGED).get(topicId);
        if (known == null || known.getGone()) {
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
            cluster.put(
                    BackupCommands.PURGED,
                    known.toBuilder()
                            .setGone(true)
                            .clearOriginalIds()
                            .clearLacksFromMs()
                            .clearCleanBrokerIds()
                            .clearTiered()
                            .clearTierKeepsVersions()
                            .clearInReplacedStore()
                            .build());
        } else if (!next.equals(known)) {
            cluster.put(BackupCommands.PURGED, next);
        }
    }
}
