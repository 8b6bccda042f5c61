// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOwner;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.text.Times;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Restores into scratch topics and groups, verifies them, deletes them, and records the result in the cluster. The scratch
 * topics never open to clients. Run one drill at a time per cluster: a drill first deletes what earlier ones left.
 */
public final class RestoreDrill {
    /** The prefix of scratch topics and groups. */
    public static final String PREFIX = "restore-drill.";

    /** A point that is further ahead of the target's clock shows that one of the clocks is wrong. */
    private static final long CLOCK_SKEW_MS = 60_000;

    private final Repository repository;
    private final RestoreTarget target;
    private final boolean recordsResult;
    private final List<PlanWarning> warnings = new ArrayList<>();

    /**
     * A passed drill.
     *
     * @param recoveryTimeMs from the start of planning until records and group offsets were verified
     * @param recoveryPointAgeMs how old the restored point was at the start, by the target's clock if it reports one
     */
    public record Report(RestoreResult result, long recoveryTimeMs, long recoveryPointAgeMs) {}

    /** A drill of this repository. The target can be any cluster, but only the source cluster keeps the result. */
    public RestoreDrill(Repository repository, RestoreTarget target) {
        this(repository, target, true);
    }

    /** Pass false for an earlier state of a repository, whose result says nothing about the current backup. */
    public RestoreDrill(Repository repository, RestoreTarget target, boolean recordsResult) {
        this.repository = repository;
        this.target = target;
        this.recordsResult = recordsResult;
    }

    /** Runs the drill. It fails as {@link Restore} does, and cleans up in either case. One that leaves something out does not pass. */
    public Report run(RestoreOptions options, RestoreProgress progress) {
        long clusterMs = target.recorded().getWallTimeMs();
        long startedAtMs = clusterMs > 0 ? clusterMs : System.currentTimeMillis();
        warnings.clear();

        deleteScratchTopics();
        long startMs = MonotonicClock.nowMs();
        RestoreDrillResult.Builder outcome = RestoreDrillResult.newBuilder();
        List<UUID> topics = repository.catalog().topics().stream()
                .filter(topic -> topic.isActive() && options.selects(topic.name()))
                .map(TopicHistory::id)
                .toList();
        Set<String> groups = Set.of();
        try {
            Restore restore = Restore.prepare(repository, target, options.withScratchPrefix(PREFIX));
            RestorePlan plan = restore.plan();
            warnings.addAll(plan.findings());
            if (repository.catalog().topics().stream()
                    .noneMatch(topic -> topic.name().equals(TopicSettings.GROUP_OFFSETS)
                            || topic.latest().settings().groupsHidden() != null)) {
                warnings.add(Warnings.accepted(WarningCode.NO_GROUP_OFFSETS.of(
                        "The repository has no group offsets, so the drill restores none. If the cluster has consumer"
                                + " groups, the backup needs Read on the topic " + TopicSettings.GROUP_OFFSETS + ".")));
            }
            if (plan.problems().isEmpty()) {
                topics = plan.pending().stream().map(TopicPlan::sourceId).toList();
            }

            if (clusterMs > 0 && plan.timeMs() - clusterMs > CLOCK_SKEW_MS) {
                omit("The recovery point " + Times.format(plan.timeMs()) + " is in the future by this cluster's clock,"
                        + " so its age is unknown. Correct the clocks of this cluster and of the backed-up one.");
            }
            groups = plan.groups().keySet();
            RestoreResult result = restore.stage(progress);
            outcome.setPassed(omissions().isEmpty()).setRecoveryTimeMs(MonotonicClock.nowMs() - startMs);
            return new Report(result, outcome.getRecoveryTimeMs(), Math.max(0, startedAtMs - plan.timeMs()));
        } finally {
            finish(topics, groups, outcome.build());
        }
    }

    /** The last run's warnings, including scratch data that could not be deleted. */
    public List<String> warnings() {
        return Warnings.messages(findings());
    }

    /** The same with their codes, the errors first. */
    public List<PlanWarning> findings() {
        return Warnings.sorted(warnings);
    }

    /** The last run's warnings about something that it did not restore, delete or record. */
    public List<String> omissions() {
        return Warnings.messages(Warnings.errors(warnings));
    }

    private void finish(List<UUID> topics, Set<String> groups, RestoreDrillResult outcome) {
        boolean interrupted = Thread.interrupted();
        attempt("delete the topics that begin with " + PREFIX, this::deleteScratchTopics);
        attempt("delete the groups that begin with " + PREFIX, () -> groups.forEach(target::deleteGroup));
        if (interrupted) {
            Thread.currentThread().interrupt();
        } else if (recordsResult) {
            attempt(
                    "record the result",
                    () -> target.report(topics.stream()
                            .map(id -> BackupStatus.newBuilder()
                                    .setTopicId(TopicIds.bytes(id))
                                    .setDrill(outcome)
                                    .build())
                            .toList()));
        }
    }

    private void deleteScratchTopics() {
        for (TopicDescription topic : target.describe(false).topics()) {
            if (topic.getName().startsWith(PREFIX)
                    && RestoreOwner.ofUnfinished(topic).isPresent()) {
                target.deleteTopic(topic.getName());
            }
        }
    }

    private void attempt(String what, Runnable action) {
        try {
            action.run();
        } catch (TidemarkException e) {
            omit("Failed to " + what + ": " + e.getMessage());
        }
    }

    private void omit(String text) {
        warnings.add(WarningCode.DRILL_INCOMPLETE.of(text));
    }
}
