// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_ABORT;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.UnlistedStates;
import io.tidemark.text.Times;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Names;
import io.tidemark.warning.StreamsState;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Validates a requested switch, explains it, and derives the command that starts it. */
public final class SwitchDecision {
    private static final int KEPT_WARNINGS_MAX = 30;
    private static final int PROBLEMS_LISTED_MAX = 100;

    private final MirrorDescription mirror;
    private final MirrorLink link;
    private final SwitchMirrorRequest request;
    private final MirrorPlan.Builder plan = MirrorPlan.newBuilder();
    private final ChangeMirror.Builder change;

    /** For a plan that need not give times of day or ages. */
    public SwitchDecision(ClusterImage image, MirrorDescription mirror, SwitchMirrorRequest request) {
        this(image, mirror, request, 0);
    }

    /** For a plan that need not name groups. */
    public SwitchDecision(ClusterImage image, MirrorDescription mirror, SwitchMirrorRequest request, long wallMs) {
        this(image, mirror, request, wallMs, List.of());
    }

    /**
     * Decides; throws {@link LinkException} if the switch is not possible in the link's state.
     *
     * @param groups the ids of this cluster's groups; empty if they are unknown
     */
    public SwitchDecision(
            ClusterImage image,
            MirrorDescription mirror,
            SwitchMirrorRequest request,
            long wallMs,
            List<String> groups) {
        this.mirror = mirror;
        this.link = mirror.getLink();
        this.request = request;
        this.change = Links.change(link);
        plan.setMirror(mirror);
        switch (request.getKind()) {
            case MIRROR_SWITCH_SWITCHOVER -> switchover(image);
            case MIRROR_SWITCH_FAILOVER -> failover(image, wallMs, groups);
            case MIRROR_SWITCH_FAILBACK -> failback(image, groups);
            case MIRROR_SWITCH_RESYNC -> resync(image);
            case MIRROR_SWITCH_ABORT -> abort();
            default -> throw new LinkException("the kind of switch is missing or unknown");
        }
        plan.setTransactionsAtRisk(Cuts.isAtRisk(plan.getFindingsList()));
    }

    /** The steps and risks. */
    public MirrorPlan plan() {
        return plan.build();
    }

    /** The command that starts the switch. It changes nothing if the switch has already started. */
    public ChangeMirror change() {
        return change.build();
    }

    private void switchover(ClusterImage image) {
        if (hasStarted(MIRROR_PHASE_DRAINING, MIRROR_PHASE_SWITCHING_OVER, MIRROR_PHASE_SWITCHED_OVER)) {
            return;
        }
        Links.require(
                link.getPhase() == MIRROR_PHASE_MIRRORING,
                "the mirror has failed over; after a failback, run the switchover on the other cluster");
        Links.require(!link.getPaused(), "the mirror is paused; resume it first");
        Links.require(
                Links.topicsOf(image, link).stream()
                        .noneMatch(topic -> link.getPausedTopicsList().contains(Uuids.toBytes(topic.topicId()))),
                "topics of the mirror are paused; resume it first");
        Links.require(
                !link.getSourceFenced(),
                "the abort of the last switchover has not finished; repeat `tidemark mirror abort` to wait for it");
        SortedSet<String> stopped = stoppedTopics();
        Links.require(
                stopped.isEmpty(),
                "copying of " + stopped
                        + " has stopped, so a switchover would lose records; run `tidemark mirror resync` first");
        SwitchoverCheck.require(obstacle(image, mirror));
        List<String> orphans = orphans(mirror);
        String moved = count(mirror.getTopicsCount() - orphans.size());
        if (mirror.getTopicsCount() == orphans.size()) {
            warn(Warnings.accepted(WarningCode.NO_TOPICS.of(
                    "The mirror has no topic to move. Check its filters against the source's topics.")));
        }
        boolean controlled = Links.controlsSource(link);
        if (controlled) {
            plan.addSteps("Make " + moved + " read-only on " + source() + ".");
        } else {
            warn(WarningCode.SOURCE_CANNOT_BE_FENCED.of(
                    "A Kafka source cannot be made read-only. Stop its producers first; later writes are not copied."));
        }
        plan.addSteps("Copy the remaining records" + (link.getSpec().getSkipGroups() ? "." : " and group offsets."));
        plan.addSteps("Make " + moved + " writable on this cluster.");
        orphans.forEach(name -> plan.addSteps("Leave " + name + " read-only, because its source topic is gone."));
        if (controlled && !request.getOptions().getNoReverse()) {
            plan.addSteps("Reverse the link, so that " + source() + " mirrors this cluster.");
            warnOfOtherTopics(image);
        }
        warnOfClients();
        StreamsState.switchoverWarning(mirror.getTopicsList(), link.getSpec().getRedirectClients())
                .ifPresent(this::warn);
        MirrorWarnings.add(plan, StayingTopics.warnings(image, link));
        if (link.getSpec().getThrottleBytesPerS() > 0) {
            warn(WarningCode.THROTTLE_DELAYS_SWITCH.of(
                    "The throttle stays in force, and nobody can write until the backlog is copied."));
        }
        Cuts.explain(image, mirror, false, plan);
        warnOfProblems();
        enter(MIRROR_PHASE_DRAINING);
    }

    private void warnOfClients() {
        boolean redirects = link.getSpec().getRedirectClients();
        if (!link.getSpec().getSkipGroups()) {
            warn(WarningCode.LATE_COMMITS_NOT_COPIED.of(
                    redirects
                            ? "Running groups process some records twice, because their last commits are not copied."
                            : "Stop the source's consumers first; offsets that they commit later are not copied."));
        }
        if (!redirects && Links.mayRedirect(link)) {
            warn(WarningCode.CLIENTS_NOT_REDIRECTED.of(
                    "To keep producers and consumers running instead, first run `tidemark mirror alter "
                            + link.getSpec().getName() + " --redirect-clients`."));
        }
    }

    /** Why a switchover could not finish, as far as this cluster knows; empty if it could. */
    public static String obstacle(ClusterImage image, MirrorDescription mirror) {
        String problem = SwitchoverCheck.ofProblems(mirror.getReport().getProblemsList());
        return problem.isEmpty() ? SwitchoverCheck.ofTarget(image, mirror, orphans(mirror)) : problem;
    }

    private static List<String> orphans(MirrorDescription mirror) {
        return mirror.getReport().getProblemsList().stream()
                .filter(problem -> problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_DELETED)
                .map(MirrorProblem::getSubject)
                .filter(mirror.getTopicsList()::contains)
                .toList();
    }

    private void abort() {
        if (link.getPhase() == MIRROR_PHASE_MIRRORING) {
            plan.addSteps(
                    link.getSourceFenced()
                            ? "Wait for the abort that is in progress."
                            : "Nothing to do: no switchover is in progress.");
            return;
        }
        Links.require(
                link.getPhase() == MIRROR_PHASE_DRAINING,
                "only a switchover that is still draining can be aborted, and this cluster may already have taken writes; let the switch finish, then switch back");
        plan.addSteps("End the switchover, and continue mirroring.");
        if (Links.controlsSource(link)) {
            plan.addSteps("Make the topics writable again on " + source()
                    + ", unless another mirror's switch keeps them read-only.");
        }
        change.setLink(link.toBuilder()
                        .setPhase(MIRROR_PHASE_MIRRORING)
                        .setAborted(true)
                        .setSourceFenced(Links.controlsSource(link))
                        .clearOptions())
                .setReport(MirrorReport.getDefaultInstance());
    }

    private void failover(ClusterImage image, long wallMs, List<String> groups) {
        if (hasStarted(MIRROR_PHASE_FAILING_OVER, MIRROR_PHASE_FAILED_OVER)) {
            MirrorWarnings.add(plan, MirrorWarnings.ofFailover(link));
            return;
        }
        Links.require(
                !Links.isFinished(link),
                "this cluster is no longer the mirror's target; run the failover on the cluster that should take the writes");
        plan.addSteps("Stop copying from " + source() + ".");
        List<String> uncopied = MirrorLinks.isFollowing(link) ? UncopiedTopics.of(image, mirror) : List.of();
        if (!uncopied.isEmpty()) {
            warn(WarningCode.TOPICS_NOT_COPIED.of(
                    MirrorWarnings.topicsAmong(uncopied),
                    "Selected topics have no copy here, or lack partitions: " + String.join(", ", uncopied) + "."));
        }
        PlannedGaps.explainFailover(image, mirror, uncopied, groups, wallMs, plan);
        MirrorWarnings.add(plan, StayingTopics.warnings(image, link));

        if (MirrorLinks.isFollowing(link)) {
            warnOfLosses(wallMs);
            Cuts.explain(image, mirror, true, plan);
        }

        plan.addSteps("Record each partition's fork offset and make " + topics() + " writable on this cluster.");

        if (Links.controlsSource(link) && !request.getOptions().getNoFence()) {
            plan.addSteps("Keep trying to make the topics read-only on " + source() + ", with retention suspended.");
        }

        mirror.getReport().getOmissionsList().forEach(omission -> warnOf(WarningCode.LEFT_OUT, omission));
        warnOfProblems();
        enter(MIRROR_PHASE_FAILING_OVER);
        change.getLinkBuilder()
                .setAwaitsSourceEnds(!request.getOptions().getNoFence() && PlannedGaps.mayBeExact(image, mirror));
        // The response may be lost, and a repeated request could not derive them again.
        change.getLinkBuilder().addAllUncopiedTopics(uncopied);
        plan.getFindingsList().stream()
                .limit(KEPT_WARNINGS_MAX)
                .forEach(warning -> MirrorWarnings.addOfFailover(change.getLinkBuilder(), warning));
    }

    private void warnOfLosses(long wallMs) {
        List<MirrorPartitionStatus> partitions = mirror.getPartitionsList();
        long lossMs = partitions.stream()
                .mapToLong(MirrorPartitionStatus::getRecoveryPointMs)
                .max()
                .orElse(0);
        String since = wallMs > lossMs ? " Reconcile from " + Times.format(wallMs - lossMs) + "." : "";
        warn(WarningCode.RECORDS_NOT_COPIED.of(
                partitions.isEmpty()
                        ? "No topic has been copied, so all of the source's records are missing here."
                        : partitions.stream().anyMatch(partition -> partition.getRecoveryPointMs() < 0)
                                ? "The recovery point of some partitions is unknown; any number of their records may be missing here."
                                : "Records that the source acknowledged in the last " + lossMs
                                        + " ms may be missing here." + since));
        warn(WarningCode.NEW_TOPICS_NOT_COPIED.of(
                "Topics and partitions that the source has created since the last contact are missing here."
                        + (mirror.getTopicsList().stream().anyMatch(StreamsState::isChangelog)
                                ? " If a changelog of Kafka Streams is among them, delete that application's state.dir."
                                : "")));
        warn(WarningCode.SOURCE_STILL_WRITABLE.of(
                "Producers that still reach the source can write there until it is read-only. Redirect or stop them."));
        warn(
                WarningCode.CLIENTS_NEED_RESTART.of(
                        link.getSpec().getRedirectClients()
                                ? "If the source is down, restart the clients that do not return to the bootstrap name: kcat, and Kafka's Java"
                                        + " client before 4.0, as in Spark and Flink."
                                : "The mirror does not redirect clients. Restart producers and consumers with this cluster's addresses."));
        AccessAge.warning(link, mirror.getReport(), wallMs).ifPresent(this::warn);
    }

    private void failback(ClusterImage image, List<String> groups) {
        if (hasStarted(MIRROR_PHASE_FAILING_BACK, MIRROR_PHASE_FAILED_BACK)) {
            MirrorWarnings.add(plan.addAllTails(link.getTailsList()), MirrorWarnings.ofReversal(link));
            return;
        }
        Links.require(Links.controlsSource(link), "a Kafka cluster cannot become the target of a mirror");
        Links.require(
                link.getPhase() == MIRROR_PHASE_FAILED_OVER,
                "a failback needs a completed failover; run it on the cluster that took over");
        plan.addSteps("Make " + topics() + " read-only on " + source() + ".");
        if (request.getOptions().getIncremental()) {
            plan.addSteps("Copy their unmirrored records to NAME.diverged.N there, and truncate them at the fork.");
            warn(WarningCode.CONSUMERS_MISS_TRUNCATION.of(
                    "The topics keep their ids. A consumer of the old source that has read unmirrored records"
                            + " notices the truncation only with a client of release 0.3.0 or a Kafka client that validates"
                            + " leader epochs. Stop other consumers first."));
            if (MirrorCuts.isNeeded(image, link.getSpec().getName())) {
                warn(
                        WarningCode.OLD_SOURCE_GROUPS_DIFFER.of(
                                "A group that has no offset here for a partition keeps the old source's, and would skip the"
                                        + " input of dropped transactions. Run it here, or reset it there, before you switch back."));
                warn(WarningCode.OLD_SOURCE_GROUPS_DIFFER.of(
                        "Other groups there return to their offsets at the consistency point, unless they commit again. Stop"
                                + " them first. One whose output was not mirrored will repeat its input since then."));
            }
        } else {
            plan.addSteps("Keep each there as NAME.diverged.N, with retention and compaction suspended.");
            warn(WarningCode.COPIED_IN_FULL.of(
                    "The old source needs disk space for a second copy until you delete the diverged topics."
                            + " With --incremental it copies only the records after the fork."));
        }
        PlannedGaps.explainFailback(image, mirror.getTopicsList(), groups, plan);
        plan.addSteps("Reverse the link, so that " + source() + " copies the topics from this cluster.");
        warn(WarningCode.WRITES_STAY_HERE.of(
                "Writes stay on this cluster. To move them back, then run `tidemark mirror switchover "
                        + link.getSpec().getName() + "` on " + source() + "."));
        warnOfOtherTopics(image);
        enter(MIRROR_PHASE_FAILING_BACK);
    }

    /** The reversed link keeps the filter, which can also select this cluster's own topics. */
    private void warnOfOtherTopics(ClusterImage image) {
        LinkFilter filter = new LinkFilter(link);
        String prefix = link.getSpec().getPrefix();
        SortedSet<String> others = new TreeSet<>();
        for (TopicImage topic : image.topics().values()) {
            String name = topic.name();
            if (!topic.isDeleted()
                    && topic.status().getOriginsCount() == 0
                    && !UnlistedStates.contain(topic)
                    && !ReservedNames.isInternalTopic(name)
                    && name.startsWith(prefix)
                    && filter.selectsTopic(link.getSourcePrefix() + name.substring(prefix.length()))) {
                others.add(name);
            }
        }
        if (!others.isEmpty()) {
            warn(WarningCode.REVERSED_LINK_COPIES_MORE.of(
                    others,
                    "The reversed link also copies this cluster's own " + Names.first(others)
                            + ". A later switchover makes every copied topic read-only here."));
        }
    }

    private void resync(ClusterImage image) {
        Links.require(
                MirrorLinks.isFollowing(link), "the mirror's topics have been promoted, so there is nothing to resync");
        Set<String> taken = Reversal.takenNames(image.topicIds().keySet());
        List<String> begun = Cuts.awaitingResync(image, link).stream()
                .map(new LinkFilter(link)::localName)
                .toList();
        for (String name : request.getTopicsCount() > 0 ? new TreeSet<>(request.getTopicsList()) : stoppedTopics()) {
            if (begun.contains(name)) {
                plan.addSteps("Wait for the resync of " + name + ", which has begun.");
                continue;
            }
            TopicImage topic = image.topic(name);
            if (topic == null || !mirror.getTopicsList().contains(name)) {
                throw new LinkException("topic " + name + " does not belong to this mirror");
            }
            TopicAlteration kept = Reversal.keep(Uuids.toBytes(topic.topicId()), name, taken);
            change.addTopics(kept).setLink(link).setReport(MirrorReport.getDefaultInstance());
            plan.addSteps(
                    "Keep " + name + " read-only as " + kept.getNewName() + ", and copy it again from the start.");
        }
        if (plan.getStepsCount() == 0) {
            plan.addSteps("Nothing to do: no topic needs a resync.");
        } else {
            warn(WarningCode.RESYNC_INCOMPLETE.of(
                    "A failover before the new copies have caught up promotes incomplete topics."));
        }
    }

    /** Excludes topics whose source was deleted: nothing is left to copy. */
    private SortedSet<String> stoppedTopics() {
        SortedSet<String> stopped = new TreeSet<>();
        mirror.getPartitionsList().stream()
                .filter(partition -> partition.getState() == MIRROR_PARTITION_STATE_STOPPED)
                .forEach(partition -> stopped.add(partition.getTopic()));
        for (MirrorProblem problem : mirror.getReport().getProblemsList()) {
            if (problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_RECREATED) {
                stopped.add(problem.getSubject());
            } else if (problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_DELETED) {
                stopped.remove(problem.getSubject());
            }
        }
        stopped.retainAll(mirror.getTopicsList());
        return stopped;
    }

    /** The last of the phases is the completed one. */
    private boolean hasStarted(MirrorPhase... phases) {
        int at = List.of(phases).indexOf(link.getPhase());
        if (at >= 0) {
            plan.addSteps(
                    at == phases.length - 1
                            ? "Nothing to do: this switch is already complete."
                            : "Wait for the switch that is in progress.");
        }
        return at >= 0;
    }

    private void warnOfProblems() {
        mirror.getReport()
                .getProblemsList()
                .forEach(problem -> warnOf(
                        problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_RETRACTIONS
                                ? WarningCode.RETRACTIONS_DIFFER
                                : WarningCode.LINK_PROBLEM,
                        problem));
        if (mirror.getReport().getProblemsCount() >= PROBLEMS_LISTED_MAX) {
            warn(WarningCode.LINK_PROBLEM.of(
                    "A mirror lists only its first " + PROBLEMS_LISTED_MAX + " problems, so it may have more."));
        }
        Map<String, List<String>> notes = new LinkedHashMap<>();
        mirror.getPartitionsList().stream()
                .filter(partition -> partition.getState() == MIRROR_PARTITION_STATE_COPYING
                        && !partition.getMessage().isEmpty())
                .forEach(partition -> notes.computeIfAbsent(partition.getMessage(), note -> new ArrayList<>())
                        .add(partition.getTopic() + "-" + partition.getPartition()));
        MirrorWarnings.add(
                plan,
                notes.entrySet().stream()
                        .map(note -> WarningCode.LINK_PROBLEM.of(
                                note.getValue(), Names.brief(note.getValue()) + ": " + note.getKey()))
                        .toList());
    }

    private void warnOf(WarningCode code, MirrorProblem problem) {
        warn(code.of(problem.getSubject(), problem.getSubject() + ": " + problem.getMessage()));
    }

    private void warn(PlanWarning warning) {
        MirrorWarnings.add(plan, warning);
    }

    private void enter(MirrorPhase phase) {
        change.setLink(link.toBuilder()
                        .setPhase(phase)
                        .setPaused(false)
                        .setAborted(false)
                        .setSourceFenced(link.getSourceFenced() && link.getPhase() != MIRROR_PHASE_MIRRORING)
                        .clearPausedTopics()
                        .clearReadOnlyTopics()
                        .clearTails()
                        .clearFullCopies()
                        .clearReversalProblems()
                        .clearFailoverWarnings()
                        .clearFindings()
                        .clearUncommittedGroups()
                        .clearUncopiedTopics()
                        .setOptions(request.getOptions()))
                .setReport(MirrorReport.getDefaultInstance());
    }

    private String topics() {
        return count(mirror.getTopicsCount());
    }

    private static String count(int topics) {
        return topics + (topics == 1 ? " topic" : " topics");
    }

    private String source() {
        return "cluster " + link.getSourceClusterId();
    }
}
