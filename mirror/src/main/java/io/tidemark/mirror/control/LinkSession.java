// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;

import io.tidemark.engine.runtime.OffsetsTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.sync.Drain;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Receipts;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/** Carries out a link's steps over one set of connections. Every step can be repeated. One thread at a time. */
final class LinkSession implements AutoCloseable {
    private static final int PARALLEL_CALLS = 4;

    private final TargetCluster target;
    private final LinkDescriptions descriptions;
    private final MirrorLink opened;
    private final SourceAddress address;
    private final MirrorSource source;
    private final ExecutorService pool = Tasks.pool("mirror-sync", PARALLEL_CALLS, 2 * TopicFollower.CHUNK);
    private final TopicFollower topics;
    private final GroupFollower groups;
    private final AclFollower acls;
    private final Receipts receipts;
    private @Nullable SourceControl control;

    LinkSession(TargetCluster target, LinkDescriptions descriptions, MirrorLink link) {
        this.target = target;
        this.descriptions = descriptions;
        this.opened = link;
        this.receipts = new Receipts(target.image().clusterId(), link.getSpec().getName());
        this.address = target.sourceOf(link);
        this.source = MirrorSource.open(address);
        this.acls = new AclFollower(target, source);
        this.topics = new TopicFollower(target, source, pool);
        this.groups = new GroupFollower(target, source, pool);
    }

    boolean serves(MirrorLink link) {
        return link.getCreatedVersion() == opened.getCreatedVersion()
                && target.sourceOf(link).equals(address);
    }

    /** Runs one step, and adds its findings to the report. */
    void run(LinkStep step, MirrorLink link, MirrorReport.Builder report) {
        switch (step) {
            case FOLLOW -> follow(link, report);
            case DRAIN -> report.setWaitingFor(drain(link, report));
            case FENCE -> fence(link);
            case REVERSE -> report.setWaitingFor(reverse(link));
            case FINISH -> target.submit(Links.replace(link, link.toBuilder().setPhase(MIRROR_PHASE_SWITCHED_OVER)));
            case IDLE, AWAIT_PROMOTION -> {}
        }
    }

    private void follow(MirrorLink link, MirrorReport.Builder report) {
        List<String> brokers =
                source.brokers().stream().limit(Links.BROKERS_MAX).toList();
        TopicSync sync = topics.syncTopics(link, report);
        if (!link.getSourceBrokersList().containsAll(brokers)) {
            target.submit(Links.change(link)
                    .setLink(link.toBuilder().clearSourceBrokers().addAllSourceBrokers(brokers)));
            return;
        }
        topics.syncConfigs(link, sync.followed(), report);
        groups.sync(link, sync.followed(), () -> partitions(link), report);
        acls.sync(link, sync.followed(), groups.followed(), report);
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
        if (!sync.isComplete()
                || sync.problems().stream()
                        .anyMatch(problem -> problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_RECREATED)) {
            return "topics that cannot be copied; see the mirror's problems";
        }
        Map<String, List<Long>> ends = new TreeMap<>();
        if (controlled) {
            List<SourceControl.Match> matches = SourceControl.match(target.image(), link, current);
            SourceControl.requireOriginals(matches);
            if (!control().fence(target, link, matches)
                    || matches.size() != sync.followed().size()) {
                return "the source's topics to become read-only";
            }
            ends.putAll(control().sealedEnds(matches));
        } else {
            sync.followed().forEach(pair -> ends.put(pair.source().name(), source.endOffsets(pair.source())));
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
            return "ACLs that cannot be copied; see the mirror's problems";
        }
        if (controlled
                && !link.getSpec().getSkipGroups()
                && !Drain.coordinatorsWereStable(
                        offsetsPartitions(current), offsetsPartitions(control().topics(target.image(), link)))) {
            return "every partition of the source's " + OffsetsTopic.NAME + " to have a stable leader";
        }
        target.submit(Links.replace(
                link, link.toBuilder().setPhase(MIRROR_PHASE_SWITCHING_OVER).setSourceFenced(controlled)));
        return "";
    }

    private List<MirrorPartitionStatus> partitions(MirrorLink link) {
        return descriptions.describe(target.image(), link).getPartitionsList();
    }

    private static List<PartitionRecord> offsetsPartitions(List<TopicDescription> topics) {
        return topics.stream()
                .filter(topic -> topic.getName().equals(OffsetsTopic.NAME))
                .flatMap(topic -> topic.getPartitionsList().stream())
                .toList();
    }

    private void fence(MirrorLink link) {
        if (control()
                .fence(
                        target,
                        link,
                        SourceControl.match(target.image(), link, control().topics(target.image(), link)))) {
            target.submit(Links.replace(link, link.toBuilder().setSourceFenced(true)));
        }
    }

    /** Returns what the reversal waits for; empty once it is complete. */
    private String reverse(MirrorLink link) {
        ClusterImage image = target.image();
        List<TopicDescription> current = control().topics(target.image(), link);
        MirrorLink reversed = control()
                .counterpart(link)
                .filter(other -> Reversal.isReverseOf(other, link, image.clusterId()))
                .orElse(null);
        if (reversed == null) {
            List<SourceControl.Match> matches = SourceControl.match(image, link, current);
            SourceControl.requireOriginals(matches);
            if (!control().fence(target, link, matches)) {
                return "the source's topics to become read-only";
            }
            Map<String, List<Long>> ends = control().sealedEnds(matches);
            String unsealed = Drain.unsealed(ends);
            if (!unsealed.isEmpty()) {
                return unsealed;
            }
            target.submit(Links.change(link));
            reversed = control().reverse(SourceControl.reversal(image, link, current, ends));
        }
        MirrorPhase done =
                link.getPhase() == MIRROR_PHASE_FAILING_BACK ? MIRROR_PHASE_FAILED_BACK : MIRROR_PHASE_SWITCHED_OVER;
        target.submit(Links.replace(
                link, link.toBuilder().setPhase(done).setSourceFenced(true).addAllTails(reversed.getTailsList())));
        return "";
    }

    private SourceControl control() {
        if (control == null) {
            control = new SourceControl(address);
        }
        return control;
    }

    @Override
    public void close() {
        Tasks.stop(pool);
        source.close();
        if (control != null) {
            control.close();
        }
    }
}
