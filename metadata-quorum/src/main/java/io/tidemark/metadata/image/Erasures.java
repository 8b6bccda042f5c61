// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RetractedSpans;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The retractions that are erasures. */
public final class Erasures {
    private Erasures() {}

    public static List<Retraction> of(ClusterImage image, UUID topicId) {
        return Retractions.of(image, topicId).stream()
                .filter(Retraction::getErased)
                .toList();
    }

    /** Only the topics that have any. */
    public static Map<UUID, List<Retraction>> byTopic(ClusterImage image) {
        return image.rows(Retractions.TABLE).values().stream()
                .filter(Retraction::getErased)
                .collect(Collectors.groupingBy(row -> Uuids.of(row.getTopicId()), TreeMap::new, Collectors.toList()));
    }

    /** A topic's status with every copy that its erasures must reach. */
    public static BackupStatus withOldSource(ClusterImage image, UUID topicId, BackupStatus status) {
        TopicImage topic = image.topics().get(topicId);
        return topic == null || of(image, topicId).isEmpty()
                ? status
                : ErasedCopies.withOldSource(status, topic.status());
    }

    /** Those of all topics. */
    public static List<Retraction> withRetired(ClusterImage image) {
        return Stream.of(Retractions.TABLE, Retractions.RETIRED)
                .flatMap(table -> image.rows(table).values().stream())
                .filter(Retraction::getErased)
                .toList();
    }

    /** Decides which topics lack the erasures, also those of purged topics. */
    public static ErasureCoverage coverage(ClusterImage image) {
        return new ErasureCoverage(describe(image, false), describe(image, true), withRetired(image));
    }

    /** The deleted topics or the others, without partitions. */
    public static List<TopicDescription> describe(ClusterImage image, boolean deleted) {
        return image.topics().values().stream()
                .filter(topic -> topic.isDeleted() == deleted)
                .map(topic -> TopicDescription.newBuilder()
                        .setName(topic.name())
                        .setTopicId(Uuids.toBytes(topic.topicId()))
                        .setStatus(topic.status())
                        .build())
                .toList();
    }

    /** The time of the latest one; 0 if there is none. */
    public static long lastMs(List<Retraction> rows) {
        return rows.stream().mapToLong(Retraction::getTimeMs).max().orElse(0);
    }

    /**
     * Changes with everything that can void a broker's report: another erasure, and a new replica or leader epoch, in which a replica
     * may copy records from one that still has them.
     */
    public static long layout(TopicImage topic, List<Retraction> rows) {
        long digest = 0;
        for (Retraction row : rows) {
            digest = 1_000_003 * (1_000_003 * digest + row.getId().hashCode()) + row.getVersion();
        }
        for (PartitionImage partition : topic.partitions()) {
            digest = 1_000_003 * (1_000_003 * digest + partition.replicas().hashCode()) + partition.leaderEpoch();
        }
        return digest;
    }

    /** For each erasure after a time, the row with its latest search. */
    public static List<Retraction> searchesAfter(List<Retraction> rows, long timeMs) {
        Map<String, Retraction> latest = new TreeMap<>();
        rows.stream()
                .filter(row -> row.hasSearch() && row.getTimeMs() > timeMs)
                .sorted(Comparator.comparingLong(Retraction::getTimeMs))
                .forEach(row -> latest.put(RetractedSpans.idOf(row), row));
        return List.copyOf(latest.values());
    }
}
