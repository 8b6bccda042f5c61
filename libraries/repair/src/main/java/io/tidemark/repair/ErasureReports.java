// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.source.ClusterSource;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.RetractedSpans;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** Sends a cluster the reports on the copies of its erasures. */
public final class ErasureReports {
    private static final int REPORTS_MAX = 500;

    private ErasureReports() {}

    /** Reports the erasures that a prune has carried out, and returns its outcome as it was reported. */
    public static Prune.Outcome confirm(Admin admin, Repository repository, Prune.Outcome outcome) {
        String name = ErasedCopies.backup(ClusterSource.locationId(repository.location()));
        Map<UUID, Prune.Erased> erased = new TreeMap<>(outcome.erased());
        if (!erased.isEmpty()) {
            withholdForPurged(admin, repository.refresh(), name, erased);
        }
        List<BackupStatus> reports = erased.entrySet().stream()
                .map(topic -> BackupStatus.newBuilder()
                        .setTopicId(TopicIds.bytes(topic.getKey()))
                        .addCopies(ErasedCopy.newBuilder()
                                .setName(name)
                                .setErasedUntilMs(topic.getValue().untilMs())
                                .setExposedUntilMs(topic.getValue().exposedUntilMs())
                                .setReason(topic.getValue().reason()))
                        .build())
                .toList();
        record(admin, reports);
        return new Prune.Outcome(outcome.result(), erased, outcome.records(), outcome.obstacle());
    }

    /** A repository does not know which of its deleted topics were copies of an erased one. */
    private static void withholdForPurged(
            Admin admin, Repository repository, String name, Map<UUID, Prune.Erased> erased) {
        DescribeBackupsResponse recorded = admin.describeBackups();
        Catalog catalog = repository.storedCatalog();
        // The cluster withholds the names that this user may not describe.
        List<TopicDescription> purged = recorded.getPurgedCopiesList().stream()
                .map(copy -> catalog.topic(TopicIds.of(copy.getTopicId()))
                        .filter(topic -> copy.getTopic().isEmpty())
                        .map(topic -> copy.toBuilder().setTopic(topic.name()).build())
                        .orElse(copy))
                .map(RelatedTopics::describe)
                .toList();
        if (purged.isEmpty()) {
            return;
        }
        Map<ByteString, Long> confirmedMs = recorded.getStatusesList().stream()
                .collect(Collectors.toMap(BackupStatus::getTopicId, status -> ErasedCopies.named(status, name)
                        .getErasedUntilMs()));
        List<Retraction> rows = admin.listErasures().stream()
                .filter(row -> row.getTimeMs() > confirmedMs.getOrDefault(row.getTopicId(), 0L))
                .sorted(Comparator.comparingLong(Retraction::getTimeMs))
                .toList();
        Set<ByteString> storedIds = purged.stream()
                .map(TopicDescription::getTopicId)
                .filter(id -> catalog.topic(TopicIds.of(id))
                        .filter(topic -> !catalog.timelines(topic).isEmpty())
                        .isPresent())
                .collect(Collectors.toSet());
        ErasureCoverage coverage = new ErasureCoverage(RelatedTopics.describe(admin.listTopics()), purged, rows);
        for (Retraction row : rows) {
            UUID topicId = TopicIds.of(row.getTopicId());
            Prune.Erased claimed = erased.get(topicId);
            if (claimed != null && claimed.untilMs() >= row.getTimeMs()) {
                coverage.lackingWithLetters(row, row.getTopic())
                        .filter(copy -> storedIds.contains(copy.getTopicId()))
                        .filter(copy ->
                                !repository.wasSearched(TopicIds.of(copy.getTopicId()), RetractedSpans.idOf(row)))
                        .findFirst()
                        .ifPresent(copy -> erased.put(
                                topicId,
                                new Prune.Erased(row.getTimeMs() - 1, reason(row, copy), claimed.exposedUntilMs())));
            }
        }
    }

    private static String reason(Retraction erasure, TopicDescription purged) {
        return "it has the purged copy " + purged.getName()
                + "; prune beyond that topic's deletion, or unless the erasure" + " names offsets, "
                + ErasedCopies.repeat(erasure) + " and this repository as --repo";
    }

    /** Records any number of reports. */
    public static void record(Admin admin, List<BackupStatus> reports) {
        for (int from = 0; from < reports.size(); from += REPORTS_MAX) {
            admin.recordBackups(reports.subList(from, Math.min(reports.size(), from + REPORTS_MAX)));
        }
    }
}
