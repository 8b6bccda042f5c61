// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.CopyReports;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.StoredTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the results that backups and restore drills have recorded, and what restores have left to do. */
final class BackupCheckup {
    static final String GROUP_OFFSETS = ReservedNames.OFFSETS_TOPIC;

    /** The limit of {@code BackupStatus.other_locations}. */
    private static final int OTHER_LOCATIONS_MAX = 7;

    private final DescribeBackupsResponse backups;
    private final Duration maxAge;
    private final Map<ByteString, BackupStatus> byTopicId = new HashMap<>();

    BackupCheckup(DescribeBackupsResponse backups, Duration maxAge) {
        this.backups = backups;
        this.maxAge = maxAge;
        backups.getStatusesList().forEach(status -> byTopicId.put(status.getTopicId(), status));
    }

    List<Finding> run(TopicDescription topic) {
        if (!backups.getSupported() || ReservedNames.isInternalTopic(topic.getName())) {
            return List.of();
        }
        Resource resource = Resource.topic(topic.getName());
        TopicState state = topic.getStatus().getState();
        if (state == TopicState.TOPIC_STATE_RESTORING) {
            return List.of(new Finding(
                    FindingCode.TOPIC_RESTORE_UNFINISHED,
                    resource,
                    "is being restored, so clients cannot use it",
                    "if the restore has stopped, repeat its command or delete the topic"));
        }
        BackupStatus status = status(topic);
        List<Finding> findings = new ArrayList<>(List.of(backup(resource, status)));
        findings.addAll(retractions(resource, status));
        if (status.hasDrill()) {
            findings.add(drill(resource, status.getDrill()));
        }
        failed(resource, "leader-loss", status.getLeaderLossDrill()).ifPresent(findings::add);
        failed(resource, "failover", status.getFailoverDrill()).ifPresent(findings::add);
        if (topic.getStatus().getCleanupHeld() && state != TopicState.TOPIC_STATE_READ_ONLY) {
            findings.add(new Finding(
                    FindingCode.TOPIC_CLEANUP_HELD,
                    resource,
                    "grows without limit, because retention and compaction are on hold",
                    "check its retention settings, then run 'tidemark topic release " + topic.getName() + "'"));
        }
        return findings;
    }

    /** A restore from a backup whose user cannot read the topic of group offsets loses every consumer's position. */
    Optional<Finding> groups(TopicDescription topic, TopicDescription groupOffsets) {
        if (ReservedNames.isInternalTopic(topic.getName())
                || !isRecent(topic)
                || sharesRepository(topic, groupOffsets)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingCode.TOPIC_BACKUP_LACKS_GROUPS,
                Resource.topic(topic.getName()),
                "is backed up without recent group offsets, so its consumers would lose their positions",
                "run the backup again, as a user with Read on " + GROUP_OFFSETS));
    }

    /** Only the times can be compared if an old backup named no location, or the cluster may have forgotten one. */
    private boolean sharesRepository(TopicDescription topic, TopicDescription other) {
        if (status(topic).getLocationId().isEmpty() || status(other).getOtherLocationsCount() >= OTHER_LOCATIONS_MAX) {
            return isRecent(other);
        }
        return !Collections.disjoint(recentLocations(topic), recentLocations(other));
    }

    private Set<ByteString> recentLocations(TopicDescription topic) {
        BackupStatus status = status(topic);
        Set<ByteString> locations = new HashSet<>();
        if (isRecent(status.getRestorableUntilMs())) {
            locations.add(status.getLocationId());
        }
        status.getOtherLocationsList().stream()
                .filter(other -> isRecent(other.getRestorableUntilMs()))
                .forEach(other -> locations.add(other.getLocationId()));
        return locations;
    }

    /** For a caller that may not see the topic of group offsets, and so not its backup either. */
    Optional<Finding> hiddenGroups(TopicDescription topic) {
        return isRecent(topic)
                ? Optional.of(new Finding(
                        FindingCode.TOPIC_BACKUP_LACKS_GROUPS,
                        Resource.topic(topic.getName()),
                        "is backed up, but this user cannot see whether the group offsets are",
                        "run 'tidemark doctor' as a user with Describe on " + GROUP_OFFSETS))
                : Optional.empty();
    }

    boolean isSupported() {
        return backups.getSupported();
    }

    boolean hasStopped(TopicDescription topic) {
        return CopyReports.hasStopped(status(topic), backups.getWallTimeMs(), maxAge.toMillis());
    }

    boolean isRecent(TopicDescription topic) {
        return isRecent(status(topic).getRestorableUntilMs());
    }

    private boolean isRecent(long untilMs) {
        return untilMs > 0
                && !StoredTimes.isInFuture(untilMs, backups.getWallTimeMs())
                && backups.getWallTimeMs() - untilMs <= maxAge.toMillis();
    }

    BackupStatus status(TopicDescription topic) {
        return byTopicId.getOrDefault(topic.getTopicId(), BackupStatus.getDefaultInstance());
    }

    private List<Finding> retractions(Resource topic, BackupStatus status) {
        List<Finding> findings = new ArrayList<>();
        if (CopyReports.oldestBackupMs(status) < status.getRetractedMs()) {
            findings.add(new Finding(
                    FindingCode.TOPIC_COPY_LACKS_RETRACTION,
                    topic,
                    "has a backup that lacks the retraction of " + Instant.ofEpochMilli(status.getRetractedMs())
                            + ", so a restore can show the retracted records",
                    "run 'tidemark backup run' for each repository, with the tool of this release"));
        }
        CopyReports.showingMirror(status, backups.getWallTimeMs())
                .filter(unused -> status.getRetractedMs() > 0)
                .ifPresent(receipt -> findings.add(new Finding(
                        FindingCode.TOPIC_COPY_LACKS_RETRACTION,
                        topic,
                        "has retracted records that mirror " + receipt.getLink() + " of cluster "
                                + receipt.getClusterId() + " shows",
                        "upgrade that cluster, and run 'tidemark features upgrade' there")));
        return findings;
    }

    private static Optional<Finding> failed(Resource topic, String kind, RestoreDrillResult drill) {
        return drill.getTimeMs() == 0 || drill.getPassed()
                ? Optional.empty()
                : Optional.of(new Finding(
                        FindingCode.TOPIC_DRILL_FAILED,
                        topic,
                        "failed a " + kind + " drill at " + Instant.ofEpochMilli(drill.getTimeMs()),
                        "fix the cause, then repeat 'tidemark drill " + kind + "'"));
    }

    private Finding backup(Resource topic, BackupStatus status) {
        long untilMs = status.getRestorableUntilMs();
        if (untilMs == 0 && !status.getLocationId().isEmpty()) {
            return new Finding(
                    FindingCode.TOPIC_NO_RECENT_BACKUP,
                    topic,
                    "has lost its backup: the last run found the repository missing or incomplete",
                    "check that the repository is mounted, then run 'tidemark backup verify' and 'tidemark backup run'");
        }
        if (untilMs == 0) {
            return new Finding(
                    FindingCode.TOPIC_NO_RECENT_BACKUP,
                    topic,
                    "has no recorded backup",
                    "run 'tidemark backup run --repo DIR'");
        }
        Instant until = Instant.ofEpochMilli(untilMs);
        if (StoredTimes.isInFuture(untilMs, backups.getWallTimeMs())) {
            return new Finding(
                    FindingCode.TOPIC_NO_RECENT_BACKUP,
                    topic,
                    "has a backup of unknown age: it ends in the future, at " + until + ", because a clock was ahead",
                    "synchronize the clocks, and check that 'tidemark backup run' still runs");
        }
        if (!isRecent(untilMs)) {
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
