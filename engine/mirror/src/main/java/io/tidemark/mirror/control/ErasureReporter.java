// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Receipts;
import io.tidemark.mirror.sync.RetractionSync;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TopicStates;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports to a link's source which erasures this cluster has carried out, also after it has taken over. Calls block. */
record ErasureReporter(
        TargetCluster target, Supplier<SourceControl> source, RetractionFollower retractions, Receipts receipts) {
    void confirm(MirrorLink link, List<TopicImage> copies) {
        ClusterImage image = target.image();
        List<TopicImage> erased = withErasures(image, copies);
        Map<UUID, ErasedCopy> reports = new TreeMap<>();
        Set<UUID> followed = copies.stream().map(TopicImage::topicId).collect(Collectors.toSet());
        ErasureCoverage coverage =
                erased.isEmpty() ? new ErasureCoverage(List.of(), List.of(), List.of()) : Erasures.coverage(image);
        Map<String, String> purgedEarly = erased.isEmpty() ? Map.of() : purgedEarly(image);
        for (TopicImage copy : erased) {
            ErasedCopy report = report(image, copy, link, followed, coverage, purgedEarly);
            if (report.getErasedUntilMs() > 0 || !report.getReason().isEmpty()) {
                reports.put(Uuids.of(RetractionSync.sourceId(copy)), report);
            }
        }
        source.get().record(receipts.erasures(reports));
        hurry(image, erased);
    }

    /** A report names only a time, so it must not cover an erasure that the old source has made alone. */
    void confirmPromoted(MirrorLink link) {
        ClusterImage image = target.image();
        List<TopicImage> promoted = withErasures(image, Links.topicsOf(image, link));
        if (!promoted.isEmpty()) {
            Map<ByteString, List<Retraction>> theirs = retractions.list().stream()
                    .filter(Retraction::getErased)
                    .collect(Collectors.groupingBy(Retraction::getTopicId));
            confirm(
                    link,
                    promoted.stream()
                            .filter(copy -> theirs.getOrDefault(RetractionSync.sourceId(copy), List.of()).stream()
                                    .map(row -> copy.topicId() + "/" + row.getId())
                                    .allMatch(key -> image.rows(Retractions.TABLE)
                                                    .containsKey(key)
                                            || image.rows(Retractions.RETIRED).containsKey(key)))
                            .toList());
        }
    }

    private static List<TopicImage> withErasures(ClusterImage image, List<TopicImage> copies) {
        return copies.stream()
                .filter(copy -> replicas(image, copy).getErasedUntilMs() > 0 || lastMs(image, copy) > 0)
                .toList();
    }

    /** By the id of an erasure, a topic that was purged before its backups and standbys had confirmed it. */
    private static Map<String, String> purgedEarly(ClusterImage image) {
        return image.rows(Retractions.RETIRED).values().stream()
                .filter(Retraction::getUnconfirmed)
                .collect(Collectors.toMap(RetractedSpans::idOf, Retraction::getTopic, (first, other) -> first));
    }

    /** A related topic that the link does not follow copies no erasure, so each must be repeated and carried out there. */
    private static ErasedCopy report(
            ClusterImage image,
            TopicImage copy,
            MirrorLink link,
            Set<UUID> followed,
            ErasureCoverage coverage,
            Map<String, String> purgedEarly) {
        ErasedCopy.Builder report = ErasedCopy.newBuilder().setErasedUntilMs(erasedUntilMs(image, copy, link));
        for (Retraction row : withRetired(image, copy).toList()) {
            String unconfirmed = purgedEarly.get(RetractedSpans.idOf(row));
            if (unconfirmed != null && row.getTimeMs() <= report.getErasedUntilMs()) {
                report.setErasedUntilMs(row.getTimeMs() - 1)
                        .setReason("its topic " + unconfirmed + " was purged before its backups and standbys had"
                                + " confirmed; run 'tidemark topic erasures' on that cluster");
            }
            for (PurgedCopy purged : image.rows(BackupCommands.PURGED).values()) {
                if (row.getTimeMs() <= report.getErasedUntilMs() && ErasureCoverage.lacks(purged, row)) {
                    report.setErasedUntilMs(row.getTimeMs() - 1)
                            .setReason("its purged topic " + purged.getTopic()
                                    + " may still have files; run 'tidemark topic erasures' on that cluster");
                }
            }
            for (TopicDescription related : coverage.related(row)) {
                TopicImage aside = Objects.requireNonNull(image.topics().get(Uuids.of(related.getTopicId())));
                if (row.getTimeMs() <= report.getErasedUntilMs()
                        && !followed.contains(aside.topicId())
                        && !(coverage.covers(related, row)
                                ? hasCarriedOut(image, aside, row, link)
                                : ErasedCopies.named(status(image, aside), ErasedCopies.vouched(row))
                                        .getDismissed())) {
                    report.setErasedUntilMs(row.getTimeMs() - 1)
                            .setReason(
                                    "its topic " + aside.name()
                                            + " may have the records; on that cluster, purge it, or "
                                            + (TopicStates.isCopy(aside.state()) ? "make it writable, " : "")
                                            + "repeat each erasure in that topic with --repeat and run 'tidemark topic erasures'");
                }
            }
        }
        return report.build();
    }

    private static boolean hasCarriedOut(ClusterImage image, TopicImage topic, Retraction erasure, MirrorLink link) {
        long untilMs = erasedUntilMs(image, topic, link);
        return withRetired(image, topic)
                .filter(row -> RetractedSpans.idOf(row).equals(RetractedSpans.idOf(erasure)))
                .allMatch(row -> row.getTimeMs() <= untilMs);
    }

    private static Stream<Retraction> withRetired(ClusterImage image, TopicImage topic) {
        return Stream.of(Retractions.TABLE, Retractions.RETIRED)
                .flatMap(table ->
                        image.rows(table).subMap(topic.topicId() + "/", topic.topicId() + "0").values().stream())
                .filter(Retraction::getErased);
    }

    /** Lifts the rate limit of the copies for which an operator waits at the source. */
    private void hurry(ClusterImage image, List<TopicImage> copies) {
        List<TopicImage> paced = copies.stream()
                .filter(copy -> !replicas(image, copy).getHurried()
                        && replicas(image, copy).getErasedUntilMs() < lastMs(image, copy))
                .toList();
        Set<ByteString> awaited = paced.isEmpty()
                ? Set.of()
                : source.get().backups().stream()
                        .filter(status ->
                                ErasedCopies.named(status, receipts.copyName()).getHurried())
                        .map(BackupStatus::getTopicId)
                        .collect(Collectors.toSet());
        ErasedCopy hurried = ErasedCopy.newBuilder()
                .setName(ErasedCopies.REPLICAS)
                .setHurried(true)
                .build();
        List<BackupCommands.Result> results = paced.stream()
                .filter(copy -> awaited.contains(RetractionSync.sourceId(copy)))
                .map(copy -> BackupCommands.Result.of(copy.topicId(), hurried))
                .toList();
        Tasks.chunks(results, TopicFollower.CHUNK)
                .forEach(chunk -> target.submit(new BackupCommands.RecordBackups(chunk)));
    }

    private static long lastMs(ClusterImage image, TopicImage topic) {
        return Erasures.lastMs(Erasures.of(image, topic.topicId()));
    }

    private static ErasedCopy replicas(ClusterImage image, TopicImage topic) {
        return ErasedCopies.named(status(image, topic), ErasedCopies.REPLICAS);
    }

    private static long erasedUntilMs(ClusterImage image, TopicImage topic, MirrorLink link) {
        return ErasedCopies.erasedUntilMs(
                ErasedCopies.withOldSource(status(image, topic), topic.status()), link.getSourceClusterId());
    }

    private static BackupStatus status(ClusterImage image, TopicImage topic) {
        return image.rows(BackupCommands.TABLE).getOrDefault(topic.topicId(), BackupStatus.getDefaultInstance());
    }
}
