// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BackupLocation;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.RestoreDrillResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the newest restorable point, the last drills and the best mirror of each topic. */
final class BackupRecording {
    private static final int OTHER_LOCATIONS_MAX = 7;

    private BackupRecording() {}

    static Decision decide(ClusterDraft cluster, BackupCommands.RecordBackups command) {
        Map<UUID, BackupStatus> rows = new TreeMap<>();
        for (BackupCommands.Result result : command.results()) {
            TopicImage topic = cluster.liveTopic(result.topicId());
            if (topic == null && result.erased() != null) {
                ErasureRecording.recordPurged(cluster, result.topicId(), result.erased());
            } else if (topic != null) {
                BackupStatus stored = cluster.before()
                        .rows(BackupCommands.TABLE)
                        .getOrDefault(result.topicId(), BackupStatus.getDefaultInstance());
                BackupStatus before = rows.getOrDefault(result.topicId(), stored);
                BackupStatus after = merge(
                        before,
                        result.toRow(),
                        cluster.timeMs(),
                        cluster.before().featureLevel());
                if (cluster.before().featureLevel() >= FeatureLevel.DRILLS) {
                    after = withDrillHistory(after.toBuilder(), before, result.toRow(), cluster.timeMs());
                }
                if (cluster.before().featureLevel() >= FeatureLevel.BACKUP_LOCATIONS) {
                    after = withLocation(after.toBuilder(), before, result.toRow(), cluster.timeMs());
                }
                if (result.prune() != null && cluster.before().featureLevel() >= FeatureLevel.STANDBY_ACCESS) {
                    after = after.toBuilder()
                            .setPrune(next(before.getPrune(), result.toRow().getPrune(), cluster.timeMs()))
                            .build();
                }
                if (cluster.before().featureLevel() >= FeatureLevel.SAFE_DEFAULTS) {
                    after = ErasureRecording.record(
                            cluster, topic, ErasureRecording.keepDisplaced(before, after), result.toRow());
                    if (result.nextReportWithinMs() > 0) {
                        long dueMs = cluster.timeMs() + Math.min(result.nextReportWithinMs(), Integer.MAX_VALUE);
                        after = after.toBuilder().setNextReportDueMs(dueMs).build();
                    }
                }
                if (!after.equals(before)) {
                    rows.put(result.topicId(), after);
                }
            }
        }
        rows.values().forEach(row -> cluster.put(BackupCommands.TABLE, row));
        command.results().stream()
                .filter(result -> result.erased() != null)
                .map(result -> cluster.liveTopic(result.topicId()))
                .filter(Objects::nonNull)
                .forEach(topic -> FormerStandbys.onReport(cluster, topic));
        return cluster.done();
    }

    private static BackupStatus merge(BackupStatus before, BackupStatus reported, long nowMs, int featureLevel) {
        // A time in the future would hide a backup that has stopped.
        long untilMs = Math.min(nowMs, Math.max(before.getRestorableUntilMs(), reported.getRestorableUntilMs()));
        BackupStatus.Builder row =
                before.toBuilder().setTopicId(reported.getTopicId()).setRestorableUntilMs(untilMs);
        if (reported.hasDrill()) {
            row.setDrill(reported.getDrill().toBuilder().setTimeMs(nowMs));
        }
        if (reported.hasMirror()) {
            boolean isStored = featureLevel >= FeatureLevel.RETRACTIONS;
            MirrorReceipt receipt = reported.getMirror().toBuilder()
                    .setTimeMs(nowMs)
                    .setHidesRetractions(isStored && reported.getMirror().getHidesRetractions())
                    .build();
            if (isStored && !receipt.getHidesRetractions()) {
                row.setShowingMirror(receipt);
            } else if (isSameLink(receipt, before.getShowingMirror())) {
                row.clearShowingMirror();
            }
            if (!before.hasMirror() || supersedes(receipt, before.getMirror())) {
                row.setMirror(receipt);
            }
        }
        return row.build();
    }

    /** A location corrects its own time, but does not hide a later one in another repository. */
    private static BackupStatus withLocation(
            BackupStatus.Builder row, BackupStatus before, BackupStatus reported, long nowMs) {
        boolean corrects =
                !reported.getLocationId().isEmpty() && reported.getLocationId().equals(before.getLocationId());
        if (corrects || reported.getRestorableUntilMs() > before.getRestorableUntilMs()) {
            row.setLocationId(reported.getLocationId())
                    .setRestorableUntilMs(Math.max(0, Math.min(nowMs, reported.getRestorableUntilMs())));
        }
        // A backup recognizes an unmounted repository by its location's earlier report.
        List<BackupLocation> others = Stream.concat(
                        Stream.of(locationOf(reported, nowMs), locationOf(before, nowMs)),
                        before.getOtherLocationsList().stream())
                .filter(other -> !other.getLocationId().isEmpty()
                        && !other.getLocationId().equals(row.getLocationId()))
                .collect(Collectors.toMap(
                        BackupLocation::getLocationId, other -> other, (newer, older) -> newer, LinkedHashMap::new))
                .values()
                .stream()
                .limit(OTHER_LOCATIONS_MAX)
                .toList();
        return row.clearOtherLocations().addAllOtherLocations(others).build();
    }

    private static BackupLocation locationOf(BackupStatus status, long nowMs) {
        return BackupLocation.newBuilder()
                .setLocationId(status.getLocationId())
                .setRestorableUntilMs(Math.max(0, Math.min(nowMs, status.getRestorableUntilMs())))
                .build();
    }

    private static BackupStatus withDrillHistory(
            BackupStatus.Builder row, BackupStatus before, BackupStatus reported, long nowMs) {
        if (reported.hasDrill()) {
            row.setDrill(next(before.getDrill(), reported.getDrill(), nowMs));
        }
        if (reported.hasLeaderLossDrill()) {
            row.setLeaderLossDrill(next(before.getLeaderLossDrill(), reported.getLeaderLossDrill(), nowMs));
        }
        if (reported.hasFailoverDrill()) {
            row.setFailoverDrill(next(before.getFailoverDrill(), reported.getFailoverDrill(), nowMs));
        }
        return row.build();
    }

    private static RestoreDrillResult next(RestoreDrillResult before, RestoreDrillResult reported, long nowMs) {
        long lastPassedMs = before.getPassed() ? before.getTimeMs() : before.getLastPassedMs();
        return reported.toBuilder()
                .setTimeMs(nowMs)
                .setLastPassedMs(reported.getPassed() ? 0 : lastPassedMs)
                .build();
    }

    /** A link corrects its own receipt, but a lagging link does not hide a current one. */
    private static boolean supersedes(MirrorReceipt next, MirrorReceipt stored) {
        return isSameLink(next, stored)
                || next.getTimeMs() - next.getRecoveryPointMs() > stored.getTimeMs() - stored.getRecoveryPointMs();
    }

    private static boolean isSameLink(MirrorReceipt one, MirrorReceipt other) {
        return one.getClusterId().equals(other.getClusterId()) && one.getLink().equals(other.getLink());
    }
}
