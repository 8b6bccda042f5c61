// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.OffsetsTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.internal.OwnedNames;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.sync.Drain;
import io.tidemark.mirror.sync.Fencing;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Receipts;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.mirror.sync.SwitchoverCheck;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.mirror.sync.internal.FormerChains;
import io.tidemark.mirror.sync.internal.PromotedAccess;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out a link's steps over one set of connections. Every step can be repeated. One thread at a time. */
final class LinkSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSession.class);
    private static final int PARALLEL_CALLS = 4;

    /** Reading a group takes two round trips, and every group that is consuming waits for all others. */
    private static final int PARALLEL_GROUPS = 50;

    /** The shortest pause between copies of the offsets of groups that are consuming. */
    private static final int ACTIVE_GROUPS_MS = 200;

    /** Each cut is a metadata entry, and this pause adds to the recovery point. */
    private static final int CUT_PAUSE_MS = 300;

    private final TargetCluster target;
    private final LinkDescriptions descriptions;
    private final MirrorLink opened;
    private final SourceSearch search;
    private final MirrorSource source;
    private final ExecutorService pool = Tasks.pool("mirror-sync", PARALLEL_CALLS, 2 * TopicFollower.CHUNK);
    /** Separate, so that slow topic and config requests do not hold up group offsets. */
    private final ExecutorService groupPool = Tasks.elasticPool("mirror-groups", PARALLEL_GROUPS);

    private final ExecutorService refreshPool = Tasks.elasticPool("mirror-refresh", PARALLEL_GROUPS);
    private final ScheduledExecutorService refresher =
            Executors.newScheduledThreadPool(2, new NamedThreads("mirror-offsets"));
    private final TopicFollower topics;
    private final CutFollower cut;
    private final GroupFollower groups;
    private final AclFollower acls;
    private final OmissionSurvey omissions;
    private final Receipts receipts;
    private final RedirectSender redirects;
    private final FormerChains chains = new FormerChains();
    private @Nullable SourceControl control;

    LinkSession(TargetCluster target, LinkDescriptions descriptions, MirrorLink link, SourceSearch search) {
        this.target = target;
        this.descriptions = descriptions;
        this.opened = link;
        this.receipts = new Receipts(target.image().clusterId(), link.getSpec().getName());
        this.search = search;
        this.redirects = new RedirectSender(target);
        this.source = MirrorSource.open(search.address());
        this.acls = new AclFollower(target, source);
        this.omissions = new OmissionSurvey(target, source);
        this.topics = new TopicFollower(target, source, pool);
        this.cut = new CutFollower(target, descriptions, source, search.address(), refreshPool);
        this.groups = new GroupFollower(target, source, cut, groupPool, refreshPool);
        long pauseMs = Math.max(ACTIVE_GROUPS_MS, Links.syncIntervalMs(link.getSpec()) / 5);
        var unused = refresher.scheduleWithFixedDelay(groups::refresh, pauseMs, pauseMs, TimeUnit.MILLISECONDS);
        var unusedToo =
                refresher.scheduleWithFixedDelay(() -> cut.follow(link), 0, CUT_PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    boolean serves(MirrorLink link) {
        return link.getCreatedVersion() == opened.getCreatedVersion()
                && target.serversOf(link).equals(search.servers());
    }

    SourceSearch search() {
        return search;
    }

    /** Runs one step, and adds its findings to the report. */
    void run(LinkStep step, MirrorLink link, MirrorReport.Builder report) {
        omissions.addTo(report, link);
        // Before the step, so that no topic is fenced before its clients know whether to wait.
        List<MirrorProblem> unredirected = link.getSpec().hasRedirectClients() && Links.controlsSource(link)
                ? redirects.update(control(), link)
                : List.of();
        switch (step) {
            case FOLLOW -> follow(link, report);
            case DRAIN -> report.setWaitingFor(drain(link, report));
            case FENCE -> fence(link);
            case UNFENCE -> unfence(link);
            case WATCH -> watch(link);
            case REVERSE -> report.setWaitingFor(reverse(link));
            case FINISH -> target.submit(Links.replace(link, link.toBuilder().setPhase(MIRROR_PHASE_SWITCHED_OVER)));
            case IDLE, AWAIT_PROMOTION -> {}
        }
        report.addAllProblems(unredirected);
    }

    private void follow(MirrorLink link, MirrorReport.Builder report) {
        List<String> brokers =
                source.brokers().stream().limit(Links.BROKERS_MAX).toList();
        TopicSync sync = topics.syncTopics(link, report);
        omissions.findUnseen(link);
        omissions.addTo(report, link);
        if (!link.getSourceBrokersList().containsAll(brokers)) {
            target.submit(Links.change(link)
                    .setLink(link.toBuilder().clearSourceBrokers().addAllSourceBrokers(brokers)));
            return;
        }
        if (groups.sync(link, sync.followed(), () -> partitions(link), report) && !groups.awaitsCut()) {
            long wallMs = target.broker().clock().wallMs();
            for (List<TopicAlteration> chunk :
                    Tasks.chunks(chains.ended(sync, () -> partitions(link), wallMs), TopicFollower.CHUNK)) {
                target.submit(Links.change(link).addAllTopics(chunk));
            }
        }
        topics.syncConfigs(link, sync.followed(), report);
        acls.sync(link, sync.followed(), groups.awaitsCut() ? null : groups.followed(), report);
        omissions.setAccess(acls.omissions());
        omissions.refresh(link, topics.omittedConfigs());
        omissions.addTo(report, link);
        if (Links.controlsSource(link)) {
            var sourceTopics =
                    sync.followed().stream().map(TopicSync.Pair::source).toList();
            control()
                    .record(receipts.due(
                            sourceTopics,
                            partitions(link),
                            target.broker().clock().wallMs()));
        }
    }

    /** Returns what the switchover waits for; empty once the promotion has begun. */
    private String drain(MirrorLink link, MirrorReport.Builder report) {
        boolean controlled = Links.controlsSource(link);
        List<TopicDescription> current = controlled ? control().topics(target.image(), link) : List.of();
        TopicSync sync = topics.syncTopics(link, report);
        if (!sync.isComplete() || !SwitchoverCheck.ofProblems(sync.problems()).isEmpty()) {
            return "topics that cannot be copied; see the mirror's problems";
        }
        cut.advance(link);
        SwitchedTopics switched = SwitchedTopics.of(target.image(), link, current, source::topics);
        Map<String, List<Long>> ends = new TreeMap<>();
        if (controlled) {
            String unfenced = fenceForDrain(link, switched, sync);
            if (!unfenced.isEmpty()) {
                return unfenced;
            }
            ends.putAll(control().sealedEnds(switched.affected()));
        } else {
            sync.followed()
                    .forEach(pair -> ends.put(pair.source().name(), new NamedReads(source).endOffsets(pair.source())));
        }
        List<MirrorPartitionStatus> partitions = partitions(link);
        String backlog = Drain.waitingFor(ends, partitions);
        if (!backlog.isEmpty()) {
            return backlog;
        }
        topics.syncConfigs(link, sync.followed(), report);
        if (!groups.sync(link, sync.followed(), () -> partitions, report)) {
            return "group offsets that cannot be copied; see the mirror's problems";
        }
        if (!acls.sync(link, sync.followed(), groups.followed(), report)) {
            return "ACLs, users or quotas that cannot be copied; see the mirror's problems";
        }
        if (controlled
                && !link.getSpec().getSkipGroups()
                && !Drain.coordinatorsWereStable(
                        switched.offsetsPartitions(), switched(link).offsetsPartitions())) {
            return "every partition of the source's " + OffsetsTopic.NAME + " to have a stable leader";
        }
        ChangeMirror.Builder promotion = Links.replace(
                link,
                PromotedAccess.record(target.image(), link.toBuilder())
                        .setPhase(MIRROR_PHASE_SWITCHING_OVER)
                        .setPromotedMs(target.promotionTimeMs())
                        .setSourceFenced(controlled)
                        .setFenceVersion(controlled ? fenceVersion(link, switched) : 0)
                        .clearReadOnlyTopics());
        List<String> orphans = sync.orphans();
        Links.topicsOf(target.image(), link).stream()
                .filter(topic -> orphans.contains(topic.name()))
                .forEach(topic -> promotion.addTopics(Reversal.leaveBehind(topic)));
        target.submit(promotion);
        return "";
    }

    /** Returns what the fence waits for; empty once the source is read-only. It stays writable while the drain could not end. */
    private String fenceForDrain(MirrorLink link, SwitchedTopics switched, TopicSync sync) {
        switched.requireOriginals();
        String rival = Fencing.rival(target.image().clusterId(), link, switched.affected());
        if (!rival.isEmpty()) {
            return "another switch to be aborted: " + rival;
        }
        if (!switched.idsIn(TOPIC_STATE_UNSPECIFIED).isEmpty()) {
            ClusterImage image = target.image();
            String obstacle = SwitchoverCheck.ofTarget(image, descriptions.describe(image, link), sync.orphans());
            obstacle = obstacle.isEmpty() ? switched.obstacle(link) : obstacle;
            if (!obstacle.isEmpty()) {
                return "both clusters to be ready before the source becomes read-only: " + obstacle;
            }
            control().prepareSealedEnds(switched.affected());
        }
        control().fenceNames(target, link);
        return control().fence(target, link, switched.affected())
                        && switched.copied().size() == sync.followed().size()
                ? ""
                : "the source's topics to become read-only";
    }

    private SwitchedTopics switched(MirrorLink link) {
        return SwitchedTopics.of(target.image(), link, control().topics(target.image(), link), source::topics);
    }

    private List<MirrorPartitionStatus> partitions(MirrorLink link) {
        return descriptions.describe(target.image(), link).getPartitionsList();
    }

    private void fence(MirrorLink link) {
        // First, so that the listing has every topic that can still be writable.
        control().fenceNames(target, link);
        SwitchedTopics switched = switched(link);
        // Separate requests, so that a refusal for a topic that was never copied does not leave the others writable.
        boolean copiedFenced = control()
                .fence(
                        target,
                        link,
                        switched.copied().stream()
                                .map(SwitchedTopics.Match::source)
                                .toList());
        if (control().fence(target, link, switched.uncopied()) && copiedFenced) {
            target.submit(Links.replace(
                    link, link.toBuilder().setSourceFenced(true).setFenceVersion(fenceVersion(link, switched))));
        }
    }

    private long fenceVersion(MirrorLink link, SwitchedTopics switched) {
        return control()
                .fencing(target, link)
                .versionFor(switched.copied().stream()
                        .map(SwitchedTopics.Match::source)
                        .toList());
    }

    /** A source that takes writes again is treated as after a failover: it is fenced, and a failback keeps its records. */
    private void watch(MirrorLink link) {
        control().requireSource(link);
        // The first listing is cheap, but may come from a node that is still loading its metadata.
        List<TopicDescription> listed = control().admin().describeTopics(List.of());
        if (!hasSecondWriter(link, listed) || !hasSecondWriter(link, control().topics(target.image(), link))) {
            fenceNewTopics(link, listed);
            dateFences(link, listed);
            SourceWriters.changes(target.image(), link, SourceWriters.ofDescribed(link, listed))
                    .forEach(target::submit);
            return;
        }
        LOG.warn(
                "The old source of mirror {} has started from older data and accepts writes. Making it read-only again; run a failback afterwards",
                link.getSpec().getName());
        target.submit(Links.replace(
                link,
                link.toBuilder()
                        .setPhase(MIRROR_PHASE_FAILED_OVER)
                        .setSourceFenced(false)
                        .clearFenceVersion()
                        .clearOptions()
                        .clearReversalProblems()
                        .clearTails()
                        .clearFindings()
                        .clearFullCopies()));
    }

    /**
     * Until it is reversed, a source that cannot refuse the link's names gets each new topic fenced. That ends when another
     * link moves writes back there, and the fence on names ends once this cluster has none left.
     */
    private void fenceNewTopics(MirrorLink link, List<TopicDescription> listed) {
        boolean reversed = link.getPhase() != MIRROR_PHASE_FAILED_OVER
                && !link.getOptions().getNoReverse();
        if (reversed) {
            return;
        }
        LinkFilter filter = new LinkFilter(link);
        Predicate<TopicDescription> isNew = topic -> !OwnedNames.isExempt(topic.getName())
                && filter.selectsTopic(topic.getName())
                && Fencing.isForgotten(target.image().clusterId(), link, topic);
        List<TopicDescription> found = listed.stream().filter(isNew).toList();
        boolean returned = hasReturnedWrites(found);
        if (returned
                && Links.topicsOf(target.image(), link).stream()
                        .noneMatch(topic -> topic.state() == TOPIC_STATE_WRITABLE)) {
            control().liftNameFence(target, link);
        } else if (!control().fenceNames(target, link) && !returned && !found.isEmpty()) {
            List<TopicDescription> current =
                    switched(link).uncopied().stream().filter(isNew).toList();
            if (!hasReturnedWrites(current)) {
                control().fence(target, link, current);
            }
        }
    }

    private void dateFences(MirrorLink link, List<TopicDescription> listed) {
        String clusterId = target.image().clusterId();
        if (!link.getOptions().getNoFence()
                && !Fencing.undated(clusterId, link, listed).isEmpty()) {
            control()
                    .fence(
                            target,
                            link,
                            Fencing.undated(clusterId, link, switched(link).affected()));
        }
    }

    /** Whether one of the source's writable topics is a promoted copy of one of this cluster's. */
    private boolean hasReturnedWrites(List<TopicDescription> writable) {
        String clusterId = target.image().clusterId();
        return writable.stream()
                .flatMap(topic -> topic.getStatus().getOriginsList().stream())
                .anyMatch(origin -> origin.getClusterId().equals(clusterId));
    }

    private boolean hasSecondWriter(MirrorLink link, List<TopicDescription> all) {
        ClusterImage image = target.image();
        return SwitchedTopics.of(image, link, all, List::of).copied().stream()
                .anyMatch(match -> match.local().status().getState() == TOPIC_STATE_UNSPECIFIED
                        && Fencing.isForgotten(image.clusterId(), link, match.source()));
    }

    private void unfence(MirrorLink link) {
        control().liftNameFence(target, link);
        if (control().unfence(target, link, switched(link).affected())) {
            target.submit(
                    Links.replace(link, link.toBuilder().setSourceFenced(false).clearReadOnlyTopics()));
        }
    }

    /** Returns what the reversal waits for; empty once it is complete. */
    private String reverse(MirrorLink link) {
        ClusterImage image = target.image();
        control().fenceNames(target, link);
        SwitchedTopics switched = switched(link);
        MirrorLink reversed = control()
                .counterpart(link)
                .filter(other -> Reversal.isReverseOf(other, link, image.clusterId()))
                .orElse(null);
        long fenceVersion = link.getFenceVersion();
        if (reversed == null) {
            switched.requireOriginals();
            if (!control().fence(target, link, switched.affected())) {
                return "the source's topics to become read-only";
            }
            fenceVersion = fenceVersion(link, switched);
            Map<String, List<Long>> ends = control().sealedEnds(switched.affected());
            String unsealed = Drain.unsealed(ends);
            if (!unsealed.isEmpty()) {
                return unsealed;
            }
            ReverseMirrorRequest request = Failback.reversal(target, control(), link, switched, ends, false);
            request = new AccessReview(target, source, link).addTo(request, control());
            target.submit(Links.change(link));
            reversed = control().reverse(request);
        }
        List<String> problems = ReversalCheck.await(target, control(), link, reversed);
        MirrorPhase done =
                link.getPhase() == MIRROR_PHASE_FAILING_BACK ? MIRROR_PHASE_FAILED_BACK : MIRROR_PHASE_SWITCHED_OVER;
        target.submit(Links.replace(
                link,
                link.toBuilder()
                        .setPhase(done)
                        .clearPromotedAccess()
                        .setSourceFenced(true)
                        .setFenceVersion(fenceVersion)
                        .addAllReversalProblems(problems)
                        .addAllTails(reversed.getTailsList())
                        .clearFindings()
                        .addAllFindings(reversed.getFindingsList())
                        .addAllFullCopies(reversed.getFullCopiesList())));
        return "";
    }

    private SourceControl control() {
        if (control == null) {
            control = new SourceControl(search.address());
        }
        return control;
    }

    @Override
    public void close() {
        List.of(refresher, refreshPool, groupPool, pool).forEach(Tasks::stop);
        cut.close();
        source.close();
        if (control != null) {
            control.close();
        }
    }
}
