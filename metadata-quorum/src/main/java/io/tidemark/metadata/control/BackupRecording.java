// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.v1.BackupStatus;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Keeps the newest restorable point and the last restore drill of each topic. */
final class BackupRecording {
    private BackupRecording() {}

    static Decision decide(ClusterDraft cluster, BackupCommands.RecordBackups command) {
        Map<UUID, BackupStatus> rows = new TreeMap<>();
        for (BackupCommands.Result result : command.results()) {
            if (cluster.liveTopic(result.topicId()) != null) {
                BackupStatus stored = cluster.before()
                        .rows(BackupCommands.TABLE)
                        .getOrDefault(result.topicId(), BackupStatus.getDefaultInstance());
                BackupStatus before = rows.getOrDefault(result.topicId(), stored);
                BackupStatus after = merge(before, result.toRow(), cluster.timeMs());
                if (!after.equals(before)) {
                    rows.put(result.topicId(), after);
                }
            }
        }
        rows.values().forEach(row -> cluster.put(BackupCommands.TABLE, row));
        return cluster.done();
    }

    private static BackupStatus merge(BackupStatus before, BackupStatus reported, long nowMs) {
        // A time in the future would hide a backup that has stopped.
        long untilMs = Math.min(nowMs, Math.max(before.getRestorableUntilMs(), reported.getRestorableUntilMs()));
        BackupStatus.Builder row =
                before.toBuilder().setTopicId(reported.getTopicId()).setRestorableUntilMs(untilMs);
        if (reported.hasDrill()) {
            row.setDrill(reported.getDrill().toBuilder().setTimeMs(nowMs));
        }
        return row.build();
    }
}
