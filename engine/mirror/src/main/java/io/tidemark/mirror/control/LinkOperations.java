// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INCONSISTENT_CLUSTER_ID;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.Cuts;
import io.tidemark.mirror.sync.LinkEdit;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.mirror.sync.SwitchDecision;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.mirror.sync.switches.SwitchRequest.CheckSource;
import io.tidemark.mirror.sync.switches.SwitchRequest.CommitCutOffsets;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.DescribeMirrorRequest;
import io.tidemark.v1.MirrorCutOffset;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSplit;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.StreamsState;
import io.tidemark.warning.WarningCode;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The admin operations on links. They block, and fail with {@link LinkException}. Thread-safe. */
final class LinkOperations {
    private static final long SETTLE_MS = 3_000;
    private static final long SETTLE_POLL_MS = 50;
    private static final int PARALLEL_COMMITS = 50;
    private static final int LISTED_GROUPS_MAX = 10;

    /** Shorter than the other cluster waits for the response. */
    private static final String REACH_TIMEOUT_MS = "3000";

    private final TargetCluster target;
    private final LinkDescriptions descriptions;
    private final NameFences fences;

    LinkOperations(TargetCluster target, LinkDescriptions descriptions) {
        this.target = target;
        this.descriptions = descriptions;
        this.fences = new NameFences(target);
    }

    MirrorDescription create(MirrorSpec spec) {
        Links.validate(spec);
        ClusterImage image = target.image();
        AccessFollower.requireSupport(target, spec.getAccess());
        MirrorLink present = image.rows(MirrorLinks.TABLE).get(spec.getName());
        if (present != null) {
            Links.require(
                    present.getSpec().equals(spec) && present.getPhase() == MIRROR_PHASE_MIRRORING,
                    "a mirror with this name already exists; delete it or choose another name");
            return LinkDescriptions.summary(image, present);
        }
        Links.require(
                spec.getReplicationFactor() <= image.brokers().size(),
                "the replication factor exceeds this cluster's "
                        + image.brokers().size() + " brokers");
        try (MirrorSource source = MirrorSource.open(target.resolve(spec.getSource(), spec))) {
            if (spec.getSyncAcls()) {
                target.requireAclSync();
            }
            String clusterId = source.clusterId();
            Links.require(!clusterId.isEmpty(), "the source is still starting; retry");
            Links.require(
                    !clusterId.equals(image.clusterId()),
                    "the source at " + spec.getSource() + " has this cluster's id, " + clusterId
                            + ", and a cluster cannot mirror itself; give the address of another cluster");
            MirrorLink link = MirrorLink.newBuilder()
                    .setSpec(spec)
                    .setSourceClusterId(clusterId)
                    .setPhase(MIRROR_PHASE_MIRRORING)
                    .addAllSourceBrokers(
                            source.brokers().stream().limit(Links.BROKERS_MAX).toList())
                    .build();
            List<SourceTopic> topics = source.topics();
            List<MirrorProblem> clashes = TopicSync.of(image, link, topics).problems().stream()
                    .limit(LinkCoordinator.PROBLEMS_MAX)
                    .toList();
            // The first names are stored with the link, and the first synchronization stores the rest.
            target.submit(KeptNames.changes(image, link, topics).stream()
                    .findFirst()
                    .orElse(Links.change(link))
                    .setLink(link)
                    .setReport(MirrorReport.newBuilder().addAllProblems(clashes)));
        }
        return summary(spec.getName());
    }

    List<MirrorDescription> list() {
        ClusterImage image = target.image();
        return image.rows(MirrorLinks.TABLE).values().stream()
                .map(link -> withFindings(LinkDescriptions.summary(image, link)))
                .toList();
    }

    MirrorDescription describe(DescribeMirrorRequest request) {
        return withFindings(describe(request.getName()));
    }

    private MirrorDescription withFindings(MirrorDescription mirror) {
        return mirror.toBuilder()
                .addAllFindings(NameConflicts.of(target.image(), mirror.getLink()))
                .build();
    }

    private MirrorDescription describe(String name) {
        ClusterImage image = target.image();
        return descriptions.explain(image, find(image, name));
    }

    MirrorDescription alter(AlterMirrorRequest request) {
        if (request.hasNameFence()) {
            fences.accept(request.getNameFence());
            return MirrorDescription.getDefaultInstance();
        } else if (request.hasNameClaim()) {
            fences.accept(request.getNameClaim());
            return MirrorDescription.getDefaultInstance();
        } else if (request.hasRedirect()) {
            return MirrorDescription.newBuilder()
                    .setReport(MirrorReport.newBuilder()
                            .addAllProblems(new Redirects(target).accept(request.getRedirect())))
                    .build();
        } else if (request.getLiftNameFences()) {
            fences.lift(request.getName(), request.getLiftClusterId());
            return MirrorDescription.getDefaultInstance();
        }
        ClusterImage image = target.image();
        MirrorLink link = find(image, request.getName());
        if (request.hasSplit()) {
            Links.require(
                    request.toBuilder().clearName().clearSplit().build().getSerializedSize() == 0,
                    "a split cannot be combined with other changes");
            return split(image, link, request.getSplit());
        }
        AccessFollower.requireSupport(target, request.getAccess());
        ChangeMirror.Builder change = new LinkEdit(image, link).alter(request);
        if (request.hasSource()) {
            try (MirrorSource source = MirrorSource.open(target.resolve(request.getSource(), link.getSpec()))) {
                List<String> brokers =
                        source.brokers().stream().limit(Links.BROKERS_MAX).toList();
                Links.requireSource(change.getLink(), source.clusterId());
                change.getLinkBuilder().addAllSourceBrokers(brokers);
            }
        }
        target.submit(change);
        return summary(request.getName());
    }

    private MirrorDescription split(ClusterImage image, MirrorLink link, MirrorSplit split) {
        List<ChangeMirror.Builder> changes = new LinkEdit(image, link).split(split);
        for (ChangeMirror.Builder change : changes) {
            // The topics must not leave their link if the new one would be refused.
            CommandAnswer trial = target.tryOut(new TopicStateCommands.ChangeLink(change.build()));
            if (!trial.isOk()) {
                throw new LinkException(trial.error(), trial.message());
            }
        }
        changes.forEach(target::submit);
        return summary(split.getName());
    }

    MirrorDescription delete(String name) {
        MirrorDescription before = summary(name);
        Cuts.requireDeletable(target.image(), before.getLink());
        target.submit(Links.change(before.getLink()).setDelete(true));
        fences.onDeleted(before.getLink());
        return before;
    }

    MirrorPlan startSwitch(SwitchMirrorRequest request) {
        String reverseSource = request.getOptions().getReverseSource();
        if (!reverseSource.isEmpty()) {
            // Throws if an address is malformed.
            ClientConfig.of(reverseSource);
        }
        // Before the recovery points are measured, so that the plan's time of day is never too late.
        long wallMs = target.broker().clock().wallMs();
        MirrorDescription mirror = settled(request);
        boolean namesGroups =
                (request.getKind() == MIRROR_SWITCH_FAILOVER || request.getKind() == MIRROR_SWITCH_FAILBACK)
                        && mirror.getTopicsList().stream().anyMatch(StreamsState::isChangelog);
        List<String> groups = namesGroups ? target.groupIds() : List.of();
        ClusterImage image = target.image();
        SwitchDecision decision = request.getKind() == MIRROR_SWITCH_RESYNC && request.getTopicsCount() == 0
                ? ResyncCheck.decide(target, image, mirror, request)
                : new SwitchDecision(image, mirror, request, wallMs, groups);
        MirrorPlan.Builder plan = decision.plan().toBuilder();
        new SwitchCalls(target)
                .on(CheckSource.class, check -> new SourceCheck(target, image, check.link(), plan).run())
                .on(CommitCutOffsets.class, commit -> commitCut(commit.paused(), plan, commit.promoted().toBuilder()))
                .run(machine -> machine.start(mirror.getLink(), decision.change(), request.getExecute()));
        return plan.build();
    }

    /** Gives the groups the offsets of a paused link's cut, and returns the promoted link. */
    private MirrorLink commitCut(MirrorLink paused, MirrorPlan.Builder plan, MirrorLink.Builder promoted) {
        ExecutorService pool = Tasks.elasticPool("mirror-cut", PARALLEL_COMMITS);
        try {
            List<MirrorCutOffset> offsets =
                    MirrorCuts.of(target.image(), paused.getSpec().getName()).getOffsetsList();
            List<String> failed = new CutCommits(target, pool)
                    .commit(paused, offsets).stream()
                            .map(MirrorCutOffset::getGroupId)
                            .distinct()
                            .sorted()
                            .limit(LISTED_GROUPS_MAX)
                            .toList();
            if (!failed.isEmpty()) {
                PlanWarning warning = WarningCode.GROUP_OFFSETS_NOT_COMMITTED.of(
                        failed,
                        Cuts.offsetsWarning("the coordinator of group " + failed.get(0)
                                + ", and perhaps of others, did not take the last offsets"));
                MirrorWarnings.add(plan, warning);
                MirrorWarnings.addOfFailover(promoted.addAllUncommittedGroups(failed), warning);
            }
        } finally {
            Tasks.stop(pool);
        }
        return promoted.build();
    }

    /** Describes the link. Before a switchover, it gives a leader change or the next synchronization a moment to finish. */
    private MirrorDescription settled(SwitchMirrorRequest request) {
        long deadlineMs = target.broker().clock().monotonicMs() + SETTLE_MS;
        while (true) {
            MirrorDescription mirror = describe(request.getName());
            if (request.getKind() != MIRROR_SWITCH_SWITCHOVER
                    || mirror.getLink().getPhase() != MIRROR_PHASE_MIRRORING
                    || mirror.getLink().getPaused()
                    || SwitchDecision.obstacle(target.image(), mirror).isEmpty()
                    || target.broker().clock().monotonicMs() >= deadlineMs
                    || Thread.currentThread().isInterrupted()) {
                return mirror;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SETTLE_POLL_MS));
        }
    }

    MirrorDescription reverse(ReverseMirrorRequest request) {
        if (request.getCheckSource() && request.getClusterId().isEmpty()) {
            requireReachable(request.getLink());
        }
        ChangeMirror.Builder change = Reversal.accept(target.image(), request);
        if (change != null) {
            target.submit(change);
        }
        return summary(request.getLink().getSpec().getName());
    }

    private void requireReachable(MirrorLink link) {
        Links.validate(link.getSpec());
        MirrorSpec hasty = link.getSpec().toBuilder()
                .putClientConfigs("default.api.timeout.ms", REACH_TIMEOUT_MS)
                .build();
        try (MirrorSource source = MirrorSource.open(target.resolve(hasty.getSource(), hasty))) {
            Links.requireSource(link, source.clusterId());
        } catch (SourceException | IllegalArgumentException failure) {
            throw new LinkException(ERROR_CODE_INCONSISTENT_CLUSTER_ID, String.valueOf(failure.getMessage()));
        }
    }

    private MirrorDescription summary(String name) {
        ClusterImage image = target.image();
        return LinkDescriptions.summary(image, find(image, name));
    }

    private static MirrorLink find(ClusterImage image, String name) {
        MirrorLink link = image.rows(MirrorLinks.TABLE).get(name);
        if (link == null) {
            throw new LinkException(
                    "this cluster has no such mirror; mirrors are managed on their target, see `tidemark mirror list`");
        }
        return link;
    }
}
