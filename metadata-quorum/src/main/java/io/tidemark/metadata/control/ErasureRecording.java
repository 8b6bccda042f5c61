// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/** Records which copies of a topic have carried out its erasures. */
final class ErasureRecording {
    /** Besides the brokers. The last one stands for all further ones, and confirms nothing. */
    private static final int COPIES_MAX = 64;

    private static final String FURTHER_COPIES = "others";
    private static final String AFTER_REPLICAS =
            "it confirms after the replicas, from which a resync could copy records that the search has not seen";

    private ErasureRecording() {}

    /** A row has the receipts of only a few repositories and standbys. One that gives way still has the records. */
    static BackupStatus keepDisplaced(BackupStatus before, BackupStatus after) {
        List<String> displaced = new ArrayList<>(ErasedCopies.withReceipts(before));
        displaced.removeAll(ErasedCopies.withReceipts(after));
        BackupStatus row = after;
        for (String name : displaced) {
            List<ErasedCopy> rest = row.getCopiesList().stream()
                    .filter(copy -> !copy.getName().equals(name))
                    .toList();
            row = with(
                    row.toBuilder().clearCopies().addAllCopies(rest).build(),
                    ErasedCopies.named(row, name).toBuilder());
        }
        return row;
    }

    /** Adds a report to the topic's row. */
    static BackupStatus record(ClusterDraft cluster, TopicImage topic, BackupStatus row, BackupStatus reported) {
        ErasedCopy given = reported.getCopiesCount() > 0 ? reported.getCopies(0) : null;
        if (given == null) {
            // The row itself keeps only one standby, and a backup that runs again is no longer dismissed.
            String name = reported.hasMirror()
                    ? ErasedCopies.standby(reported.getMirror())
                    : ErasedCopies.backup(reported.getLocationId());
            ErasedCopy known = ErasedCopies.named(row, name);
            return reported.hasMirror() || known.getDismissed()
                    ? with(row, known.toBuilder().clearDismissed().clearGone())
                    : row;
        }
        ErasedCopy known = ErasedCopies.named(row, given.getName());
        List<Retraction> erasures = Erasures.of(cluster.before(), topic.topicId());
        long lastMs = Erasures.lastMs(erasures);
        if (given.getHurried()) {
            return known.getErasedUntilMs() < lastMs
                    ? with(row, known.toBuilder().setHurried(true))
                    : row;
        } else if (given.getName().startsWith(ErasedCopies.BROKER) && !given.getDismissed()) {
            return given.getLayout() == Erasures.layout(topic, erasures)
                    ? confirmIfClean(cluster, topic, with(row, given.toBuilder()), erasures)
                    : row;
        } else if (given.getDismissed()) {
            return with(row, known.toBuilder().setDismissed(true).setGone(given.getGone()));
        }
        // No copy can confirm an erasure that is yet to be made.
        ErasedCopy.Builder report = given.toBuilder().setErasedUntilMs(Math.min(given.getErasedUntilMs(), lastMs));
        long endedUntilMs = given.getName().startsWith(ErasedCopies.STANDBY)
                ? ErasedCopies.named(row, ErasedCopies.REPLICAS).getErasedUntilMs()
                : given.getExposedUntilMs();
        erasures.stream()
                .filter(ErasedCopies::isExposed)
                .filter(erasure -> erasure.getTimeMs() > Math.max(endedUntilMs, known.getErasedUntilMs()))
                .forEach(erasure -> withhold(report, erasure));
        long untilMs = Math.max(report.getErasedUntilMs(), known.getErasedUntilMs());
        return with(
                row,
                report.clearExposedUntilMs()
                        .clearGone()
                        .setDismissedUntilMs(known.getDismissedUntilMs())
                        .setErasedUntilMs(untilMs)
                        .setHurried(known.getHurried() && untilMs < lastMs));
    }

    /** Once no broker has the records, none can get them back from another, so the confirmation is final. */
    private static BackupStatus confirmIfClean(
            ClusterDraft cluster, TopicImage topic, BackupStatus row, List<Retraction> erasures) {
        long layout = Erasures.layout(topic, erasures);
        List<ErasedCopy> reports = cluster.before().brokers().values().stream()
                .map(BrokerImage::brokerId)
                .map(brokerId -> ErasedCopies.named(row, ErasedCopies.BROKER + brokerId))
                .toList();
        boolean allLed = topic.partitions().stream().allMatch(partition -> partition.leader() >= 0);
        if (!allLed || !reports.stream().allMatch(report -> isClean(report, layout))) {
            return row;
        }
        BackupStatus.Builder rest = row.toBuilder().clearCopies();
        row.getCopiesList().stream()
                .filter(copy -> !copy.getName().startsWith(ErasedCopies.BROKER))
                .forEach(rest::addCopies);
        long lastMs = Erasures.lastMs(erasures);
        ErasedCopy.Builder tier = ErasedCopies.named(row, ErasedCopies.TIER).toBuilder();
        if (reports.stream().anyMatch(ErasedCopy::getTierKeepsVersions)) {
            tier.clearDismissed().clearGone().setReason(ErasedCopies.VERSIONS);
        } else {
            tier.clearReason().setErasedUntilMs(lastMs);
        }
        return with(
                with(rest.build(), tier),
                ErasedCopy.newBuilder().setName(ErasedCopies.REPLICAS).setErasedUntilMs(lastMs));
    }

    private static boolean isClean(ErasedCopy report, long layout) {
        return report.getLayout() == layout
                && report.getReason().isEmpty()
                && report.getTierReason().isEmpty();
    }

    /**
     * Nobody has vouched for a new erasure. One that another cluster has made may also be older than those that this cluster's copies
     * have confirmed.
     */
    static void onNewErasure(ClusterDraft cluster, UUID topicId, long timeMs) {
        BackupStatus row = cluster.rows(BackupCommands.TABLE).get(topicId);
        if (row == null) {
            return;
        }
        BackupStatus.Builder lowered = row.toBuilder();
        lowered.getCopiesBuilderList().forEach(copy -> reopen(copy, timeMs));
        if (!lowered.build().equals(row)) {
            cluster.put(BackupCommands.TABLE, lowered.build());
        }
    }

    /** The topic's repositories and standbys may now get records that the search has not seen. */
    static void onExposure(ClusterDraft cluster, UUID topicId, Retraction erasure) {
        BackupStatus row = cluster.rows(BackupCommands.TABLE).get(topicId);
        if (row != null) {
            BackupStatus.Builder lowered = row.toBuilder();
            lowered.getCopiesBuilderList().forEach(copy -> withhold(copy, erasure));
            cluster.put(BackupCommands.TABLE, lowered.build());
        }
    }

    private static void withhold(ErasedCopy.Builder copy, Retraction exposed) {
        boolean isStandby = copy.getName().startsWith(ErasedCopies.STANDBY);
        if (ErasedCopies.isOutside(copy.getName()) && copy.getErasedUntilMs() >= exposed.getTimeMs()) {
            copy.setErasedUntilMs(exposed.getTimeMs() - 1)
                    .setReason(isStandby ? AFTER_REPLICAS : ErasedCopies.searchAgain(exposed));
        }
    }

    private static void reopen(ErasedCopy.Builder copy, long timeMs) {
        copy.setErasedUntilMs(Math.min(copy.getErasedUntilMs(), timeMs - 1));
        if (!copy.getGone() && !copy.getName().startsWith(ErasedCopies.VOUCHED)) {
            long dismissedMs = copy.getDismissed() ? Long.MAX_VALUE : copy.getDismissedUntilMs();
            copy.setDismissedUntilMs(Math.min(dismissedMs, timeMs - 1)).clearDismissed();
        }
    }

    static BackupStatus statusOf(ClusterDraft cluster, UUID topicId) {
        return cluster.before().rows(BackupCommands.TABLE).getOrDefault(topicId, BackupStatus.getDefaultInstance());
    }

    /** Adds a store that the cluster has replaced to the topic's copies. */
    static void keepStore(ClusterDraft cluster, UUID topicId, String tierId) {
        ErasedCopy.Builder store = ErasedCopy.newBuilder()
                .setName(ErasedCopies.STORE + tierId)
                .setReason("'tidemark tier init' has replaced that store; delete its objects under " + tierId
                        + "/, and dismiss it with --gone");
        cluster.put(BackupCommands.TABLE, with(rowOf(cluster, topicId), store));
    }

    /** The copies of a purged topic that lacks an erasure can only confirm it for the topic that has it, so they do that again. */
    static void inheritCopies(ClusterDraft cluster, Retraction erasure, PurgedCopy purged) {
        UUID topicId = Uuids.of(erasure.getTopicId());
        for (String name : purged.getOutsideCopiesList()) {
            if (!cluster.before().topics().containsKey(topicId)
                    || cluster.rows(BackupCommands.PURGED).containsKey(topicId)) {
                markUnconfirmed(cluster, erasure);
                return;
            }
            BackupStatus row = rowOf(cluster, topicId);
            ErasedCopy.Builder copy = ErasedCopies.named(row, name).toBuilder();
            if (ErasedCopies.of(row).stream().noneMatch(known -> known.getName().equals(name))) {
                copy.setReason("it had the purged topic " + purged.getTopic() + "; "
                        + (name.startsWith(ErasedCopies.BACKUP)
                                ? "repeat the erasure with --repeat and --repo"
                                : "purge or resync that topic there")
                        + ", and dismiss it unless it also copies this topic");
            }
            reopen(copy, erasure.getTimeMs());
            cluster.put(BackupCommands.TABLE, with(row, copy));
        }
    }

    private static void markUnconfirmed(ClusterDraft cluster, Retraction erasure) {
        Retraction retired = cluster.rows(Retractions.RETIRED).get(Retractions.key(erasure));
        if (retired != null) {
            cluster.put(
                    Retractions.RETIRED,
                    retired.toBuilder().setUnconfirmed(true).build());
        }
    }

    /** The topic's row in the draft; a new one if it has none. */
    static BackupStatus rowOf(ClusterDraft cluster, UUID topicId) {
        return cluster.rows(BackupCommands.TABLE)
                .getOrDefault(
                        topicId,
                        BackupStatus.newBuilder()
                                .setTopicId(Uuids.toBytes(topicId))
                                .build());
    }

    /** Takes a report on a topic that is gone. */
    static void recordPurged(ClusterDraft cluster, UUID topicId, ErasedCopy report) {
        PurgedCopies.record(cluster, topicId, report);
        if (report.getDismissed() && !report.getName().startsWith(ErasedCopies.PURGED)) {
            dismissPurged(cluster, topicId);
        }
    }

    /** An operator vouches for the copies of a purged topic. */
    private static void dismissPurged(ClusterDraft cluster, UUID topicId) {
        for (Retraction row : cluster.before()
                .rows(Retractions.RETIRED)
                .subMap(topicId + "/", topicId + "0")
                .values()) {
            if (row.getUnconfirmed()) {
                cluster.put(
                        Retractions.RETIRED, row.toBuilder().clearUnconfirmed().build());
            }
        }
    }

    static BackupStatus with(BackupStatus row, ErasedCopy.Builder copy) {
        List<ErasedCopy> all = new ArrayList<>(row.getCopiesList());
        boolean isKnown = all.removeIf(other -> other.getName().equals(copy.getName()))
                || ErasedCopies.withReceipts(row).contains(copy.getName());
        if (!isKnown
                && ErasedCopies.isOutside(copy.getName())
                && ErasedCopies.of(row).size() >= COPIES_MAX) {
            return with(
                    row,
                    ErasedCopy.newBuilder()
                            .setName(FURTHER_COPIES)
                            .setReason("more than " + COPIES_MAX
                                    + " copies have reported; check the others yourself, and dismiss this"));
        }
        all.add(copy.build());
        all.sort(Comparator.comparing(ErasedCopy::getName));
        return row.toBuilder().clearCopies().addAllCopies(all).build();
    }
}
