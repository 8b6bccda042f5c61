// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.sync.FormerChains;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Receipts;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.mirror.sync.switches.SwitchRequest.AdvanceCut;
import io.tidemark.mirror.sync.switches.SwitchRequest.AlterTopics;
import io.tidemark.mirror.sync.switches.SwitchRequest.AwaitReversal;
import io.tidemark.mirror.sync.switches.SwitchRequest.CopyAccess;
import io.tidemark.mirror.sync.switches.SwitchRequest.CopyConfigs;
import io.tidemark.mirror.sync.switches.SwitchRequest.CopyGroups;
import io.tidemark.mirror.sync.switches.SwitchRequest.CopyTopics;
import io.tidemark.mirror.sync.switches.SwitchRequest.DescribeCopies;
import io.tidemark.mirror.sync.switches.SwitchRequest.FenceNames;
import io.tidemark.mirror.sync.switches.SwitchRequest.FindCounterpart;
import io.tidemark.mirror.sync.switches.SwitchRequest.Follow;
import io.tidemark.mirror.sync.switches.SwitchRequest.ListSelectable;
import io.tidemark.mirror.sync.switches.SwitchRequest.ListTopics;
import io.tidemark.mirror.sync.switches.SwitchRequest.Log;
import io.tidemark.mirror.sync.switches.SwitchRequest.PeekTopics;
import io.tidemark.mirror.sync.switches.SwitchRequest.PrepareSealedEnds;
import io.tidemark.mirror.sync.switches.SwitchRequest.ReadOpenEnds;
import io.tidemark.mirror.sync.switches.SwitchRequest.ReadSealedEnds;
import io.tidemark.mirror.sync.switches.SwitchRequest.Reverse;
import io.tidemark.mirror.sync.switches.SwitchRequest.ReviewAccess;
import io.tidemark.mirror.sync.switches.SwitchRequest.SendRedirect;
import io.tidemark.mirror.sync.switches.SwitchRequest.StoreStayingNames;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.TopicAlteration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the requests of a link's steps over one set of connections. {@link SwitchMachine} decides them. One thread at a time. */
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
    private final RetractionFollower retractions;
    private final CutFollower cut;
    private final GroupFollower groups;
    private final AclFollower acls;
    private final OmissionSurvey omissions;
    private final Receipts receipts;
    private final ErasureReporter erasures;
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
        this.retractions = new RetractionFollower(target, source);
        this.erasures = new ErasureReporter(target, this::control, retractions, receipts);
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
        List<MirrorProblem> unredirected = new ArrayList<>();
        try (Failback failback = new Failback(target, this::control, link, false)) {
            SwitchCalls calls = failback.calls()
                    .onDone(SendRedirect.class, send -> unredirected.addAll(redirects.update(control(), link)));
            addCopying(calls, link, report);
            addSource(calls, link);
            report.setWaitingFor(calls.run(machine -> machine.step(step, link)));
        }
        report.addAllProblems(unredirected);
        if (step == LinkStep.WATCH && link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILED_OVER) {
            retractions.recover(link);
        }
        if (step == LinkStep.WATCH) {
            erasures.confirmPromoted(link);
        }
    }

    private void addCopying(SwitchCalls calls, MirrorLink link, MirrorReport.Builder report) {
        calls.onDone(Follow.class, follow -> follow(link, report))
                .on(DescribeCopies.class, describe -> descriptions.describe(target.image(), link))
                .on(CopyTopics.class, copy -> topics.syncTopics(link, report))
                .onDone(AdvanceCut.class, advance -> cut.advance(link))
                .on(CopyConfigs.class, copy -> topics.syncConfigs(link, copy.topics(), report))
                .on(CopyGroups.class, copy -> groups.sync(link, copy.topics(), copy::partitions, report))
                .on(CopyAccess.class, copy -> acls.sync(link, copy.topics(), groups.followed(), report))
                .onDone(StoreStayingNames.class, store -> SourceWriters.changes(
                                target.image(), link, SourceWriters.ofDescribed(link, store.listed()))
                        .forEach(target::submit))
                .onDone(Log.class, log -> LOG.warn("{}", log.message()));
    }

    private void addSource(SwitchCalls calls, MirrorLink link) {
        calls.on(ListTopics.class, list -> control().topics(target.image(), link))
                .on(PeekTopics.class, peek -> control().knownTopics(link))
                .on(ListSelectable.class, list -> source.topics())
                .on(FenceNames.class, fence -> control().setNameFence(target, link, fence.active()))
                .onDone(AlterTopics.class, alter -> control().alter(alter.alterations(), alter.mayBeDenied()))
                .onDone(PrepareSealedEnds.class, prepare -> control().prepareSealedEnds(prepare.topics()))
                .on(ReadSealedEnds.class, read -> control().sealedEnds(read.topics()))
                .on(ReadOpenEnds.class, read -> openEnds(read.topics()))
                .on(FindCounterpart.class, find -> control().counterpart(link))
                .on(ReviewAccess.class, review -> new AccessReview(target, source, link).addTo(review.reversal()))
                .on(Reverse.class, reverse -> control().reverse(retractions.complete(link, reverse.reversal())))
                .on(AwaitReversal.class, await -> ReversalCheck.await(target, control(), link, await.reversed()));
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
            erasures.confirm(
                    link, sync.followed().stream().map(TopicSync.Pair::local).toList());
        }
    }

    private Map<String, List<Long>> openEnds(List<TopicSync.Pair> followed) {
        Map<String, List<Long>> ends = new TreeMap<>();
        followed.forEach(pair -> ends.put(pair.source().name(), new NamedReads(source).endOffsets(pair.source())));
        return ends;
    }

    private List<MirrorPartitionStatus> partitions(MirrorLink link) {
        return descriptions.describe(target.image(), link).getPartitionsList();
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
