// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.CopyReports;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.Topology;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.StoredTimes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The backups, restore drills and remote mirrors that are recorded for each topic. Ages use the cluster's clock, and are
 * null for a time in the future.
 */
record BackupsView(boolean supported, Page<Topic> topics) {
    record Backup(long untilMs, @Nullable Long ageMs, boolean recent) {}

    record Drill(boolean passed, @Nullable Long ageMs, long durationMs) {}

    record Copy(String cluster, String link, @Nullable Long ageMs, long recoveryPointMs) {}

    record Topic(
            String name,
            @Nullable Backup backup,
            @Nullable Drill drill,
            @Nullable Copy copy) {}

    static BackupsView of(Topology topology, DescribeBackupsResponse recorded, Query query) {
        Map<ByteString, BackupStatus> byId = new HashMap<>();
        recorded.getStatusesList().forEach(status -> byId.put(status.getTopicId(), status));
        List<TopicDescription> topics = topology.matching(name -> query.matches(name) && !Topology.isInternal(name))
                .toList();
        return new BackupsView(
                recorded.getSupported(),
                Page.of(topics, query)
                        .map(topic -> row(
                                topic.getName(),
                                byId.getOrDefault(topic.getTopicId(), BackupStatus.getDefaultInstance()),
                                recorded.getWallTimeMs())));
    }

    private static Topic row(String name, BackupStatus status, long nowMs) {
        long untilMs = status.getRestorableUntilMs();
        Long ageMs = ageMs(untilMs, nowMs);
        long maxAgeMs = Diagnostics.BACKUP_MAX_AGE.toMillis();
        boolean recent = ageMs != null && ageMs <= maxAgeMs && !CopyReports.hasStopped(status, nowMs, maxAgeMs);
        RestoreDrillResult drill = status.getDrill();
        MirrorReceipt copy = status.getMirror();
        return new Topic(
                name,
                untilMs == 0 ? null : new Backup(untilMs, ageMs, recent),
                status.hasDrill()
                        ? new Drill(drill.getPassed(), ageMs(drill.getTimeMs(), nowMs), drill.getRecoveryTimeMs())
                        : null,
                status.hasMirror()
                        ? new Copy(
                                copy.getClusterId(),
                                copy.getLink(),
                                ageMs(copy.getTimeMs(), nowMs),
                                copy.getRecoveryPointMs())
                        : null);
    }

    private static @Nullable Long ageMs(long timeMs, long nowMs) {
        return StoredTimes.isInFuture(timeMs, nowMs) ? null : Math.max(0, nowMs - timeMs);
    }
}
