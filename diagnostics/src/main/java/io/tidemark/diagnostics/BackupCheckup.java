// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import com.google.protobuf.ByteString;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the results that backup runs and restore drills have recorded in the cluster. */
final class BackupCheckup {
    private static final String OFFSETS_TOPIC = "__consumer_offsets";

    private final DescribeBackupsResponse backups;
    private final Duration maxAge;
    private final Map<ByteString, BackupStatus> byTopicId = new HashMap<>();

    BackupCheckup(DescribeBackupsResponse backups, Duration maxAge) {
        this.backups = backups;
        this.maxAge = maxAge;
        backups.getStatusesList().forEach(status -> byTopicId.put(status.getTopicId(), status));
    }

    List<Finding> run(TopicDescription topic) {
        if (!backups.getSupported() || topic.getName().equals(OFFSETS_TOPIC)) {
            return List.of();
        }
        Resource resource = Resource.topic(topic.getName());
        BackupStatus status = byTopicId.getOrDefault(topic.getTopicId(), BackupStatus.getDefaultInstance());
        Finding backup = backup(resource, status.getRestorableUntilMs());
        return status.hasDrill() ? List.of(backup, drill(resource, status.getDrill())) : List.of(backup);
    }

    private Finding backup(Resource topic, long untilMs) {
        if (untilMs == 0) {
            return new Finding(
                    FindingCode.TOPIC_NO_RECENT_BACKUP,
                    topic,
                    "has no recorded backup",
                    "run 'tidemark backup run --repo DIR'");
        }
        Instant until = Instant.ofEpochMilli(untilMs);
        if (backups.getWallTimeMs() - untilMs > maxAge.toMillis()) {
            return new Finding(
                    FindingCode.TOPIC_NO_RECENT_BACKUP,
                    topic,
                    "has no recent backup: the last one ends at " + until,
                    "check that 'tidemark backup run' still runs and includes this topic");
        }
        return new Finding(FindingCode.TOPIC_BACKED_UP, topic, "is backed up until " + until, "");
    }

    private static Finding drill(Resource topic, RestoreDrillResult drill) {
        Instant time = Instant.ofEpochMilli(drill.getTimeMs());
        if (drill.getPassed()) {
            return new Finding(
                    FindingCode.TOPIC_RESTORE_DRILL_PASSED,
                    topic,
                    "passed a restore drill at " + time + " in " + drill.getRecoveryTimeMs() + " ms",
                    "");
        }
        return new Finding(
                FindingCode.TOPIC_RESTORE_DRILL_FAILED,
                topic,
                "failed a restore drill at " + time,
                "run 'tidemark backup verify', then repeat 'tidemark drill restore'");
    }
}
