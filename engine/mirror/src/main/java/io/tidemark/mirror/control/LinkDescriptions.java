// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PROMOTED;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PROMOTING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_RETRYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STARTING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;

import io.tidemark.client.TopicPartition;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.copy.CopyState;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.sync.Cuts;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.DescribeMirrorRequest;
import io.tidemark.v1.MirrorCutHold;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorReport;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Describes links from the image and from the leaders of their partitions. Thread-safe. */
final class LinkDescriptions {
    private final TargetCluster target;
    private final Supplier<CompletableFuture<List<CopyStatus>>> copiers;

    /** One entry for each link that this broker coordinates. */
    private final Map<CutFollower, Holds> holds = new ConcurrentHashMap<>();

    private record Holds(String linkName, List<MirrorCutHold> causes) {}

    LinkDescriptions(TargetCluster target, Supplier<CompletableFuture<List<CopyStatus>>> copiers) {
        this.target = target;
        this.copiers = copiers;
    }

    static MirrorDescription summary(ClusterImage image, MirrorLink link) {
        String name = link.getSpec().getName();
        return MirrorDescription.newBuilder()
                .setLink(link)
                .setReport(image.rows(MirrorLinks.REPORTS).getOrDefault(name, MirrorReport.getDefaultInstance()))
                .setChained(Cuts.isChained(image, link))
                .setCoordinatorId(Links.coordinator(image, name))
                .addAllTopics(Links.topicsOf(image, link).stream()
                        .map(TopicImage::name)
                        .toList())
                .build();
    }

    /** Replaces what a coordinator has found to hold back a link's cut, apart from the copies. */
    void publish(CutFollower follower, String linkName, List<MirrorCutHold> causes) {
        holds.put(follower, new Holds(linkName, List.copyOf(causes)));
    }

    void withdraw(CutFollower follower) {
        holds.remove(follower);
    }

    /** Blocks until every leader has responded or timed out. */
    MirrorDescription describe(ClusterImage image, MirrorLink link) {
        return describe(image, link, false);
    }

    /** Also finds what holds back the cut, and where it stops consumers. */
    MirrorDescription explain(ClusterImage image, MirrorLink link) {
        String name = link.getSpec().getName();
        if (!MirrorLinks.isFollowing(link) || !MirrorCuts.isNeeded(image, name)) {
            return describe(image, link);
        }
        MirrorDescription mirror = describe(image, link, true);
        MirrorDescription.Builder explained = mirror.toBuilder().clearCutHolds();
        if (link.getPaused()) {
            return explained
                    .addCutHolds(CutHolds.of(name, "the mirror is paused; resume it"))
                    .build();
        }
        long cutMs = MirrorCuts.of(image, name).getTimeMs();
        return explained
                .addAllCutHolds(
                        CutHolds.ofCopies(mirror, cutMs, target.broker().clock().wallMs()))
                .addAllCutHolds(mirror.getCutHoldsList())
                .build();
    }

    private MirrorDescription describe(ClusterImage image, MirrorLink link, boolean explainsCut) {
        MirrorDescription.Builder description = summary(image, link).toBuilder();
        Map<TopicPartition, MirrorPartitionStatus> reported =
                MirrorLinks.isFollowing(link) ? askLeaders(image, description, explainsCut) : Map.of();
        for (TopicImage topic : Links.topicsOf(image, link)) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                MirrorPartitionStatus status = reported.get(new TopicPartition(topic.name(), number));
                description.addPartitions(status == null ? withoutCopier(image, topic, number) : status);
            }
        }
        return description.build();
    }

    /** To explain the cut, it also asks the coordinator, and adds that one's holds to the description. */
    private Map<TopicPartition, MirrorPartitionStatus> askLeaders(
            ClusterImage image, MirrorDescription.Builder description, boolean explainsCut) {
        MirrorLink link = description.getLink();
        DescribeMirrorRequest request = DescribeMirrorRequest.newBuilder()
                .setName(link.getSpec().getName())
                .setLocal(true)
                .setExplainCut(explainsCut)
                .build();
        Map<Integer, CompletableFuture<MirrorDescription>> calls = new TreeMap<>();
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (TopicImage topic : Links.topicsOf(image, link)) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                BrokerImage leader =
                        image.brokers().get(topic.partitions().get(number).leader());
                if (leader != null) {
                    leaders.put(new TopicPartition(topic.name(), number), leader.brokerId());
                    calls.computeIfAbsent(leader.brokerId(), id -> ask(leader, request));
                }
            }
        }
        BrokerImage coordinator = explainsCut ? image.brokers().get(description.getCoordinatorId()) : null;
        if (coordinator != null) {
            description.addAllCutHolds(
                    Tasks.await(calls.computeIfAbsent(coordinator.brokerId(), id -> ask(coordinator, request)))
                            .getCutHoldsList());
        }
        Map<TopicPartition, MirrorPartitionStatus> reported = new HashMap<>();
        calls.forEach((brokerId, call) -> Tasks.await(call).getPartitionsList().forEach(status -> {
            TopicPartition partition = new TopicPartition(status.getTopic(), status.getPartition());
            if (brokerId.equals(leaders.get(partition))
                    && Uuids.of(status.getTopicId()).equals(image.topicIds().get(status.getTopic()))) {
                reported.put(partition, status);
            }
        }));
        return reported;
    }

    private CompletableFuture<MirrorDescription> ask(BrokerImage broker, DescribeMirrorRequest request) {
        return broker.brokerId() == target.broker().identity().brokerId()
                ? local(request)
                : target.describeAt(broker, request);
    }

    /** What this broker knows of a link. Does not block. */
    CompletableFuture<MirrorDescription> local(DescribeMirrorRequest request) {
        return copied(request.getName()).thenCompose(partitions -> {
            MirrorDescription.Builder local = MirrorDescription.newBuilder().addAllPartitions(partitions);
            if (!request.getExplainCut()) {
                return CompletableFuture.completedFuture(local.build());
            }
            holds.values().stream()
                    .filter(each -> each.linkName().equals(request.getName()))
                    .forEach(each -> local.addAllCutHolds(each.causes()));
            return ReadableEnds.addTo(local.build(), target.broker().dataPath());
        });
    }

    private CompletableFuture<List<MirrorPartitionStatus>> copied(String linkName) {
        return copiers.get().exceptionally(timeout -> List.of()).thenApply(statuses -> {
            ClusterImage image = target.image();
            long wallMs = target.broker().clock().wallMs();
            List<MirrorPartitionStatus> result = new ArrayList<>();
            for (CopyStatus status : statuses) {
                TopicImage topic = image.topics().get(status.partition().topicId());
                if (topic != null && status.link().equals(linkName)) {
                    boolean misdated = status.transactions() == CopyStatus.Transactions.MISDATED;
                    result.add(stored(image, topic, status.partition().partition())
                            .setState(stateOf(status.state()))
                            .setMessage(status.message())
                            .setStopCode(
                                    status.state().isStopped()
                                            ? WarningCode.valueOf(status.state().name())
                                                    .name()
                                            : "")
                            .setEndOffset(status.committedOffset())
                            .setSourceEndOffset(status.sourceEndOffset())
                            .setLagRecords(status.lagRecords(image))
                            .setCopiedUntilMs(Math.max(0, status.copiedUntilMs()))
                            .setKeptUntilMs(Math.max(0, status.completeUntilMs()))
                            .setHasTransactions(status.transactions() != CopyStatus.Transactions.NONE)
                            .setBeyondCut(misdated || status.transactions() == CopyStatus.Transactions.BEYOND_CUT)
                            .setCommitsMisdated(misdated)
                            .setRecoveryPointMs(status.recoveryPointMs(wallMs))
                            .build());
                }
            }
            return result;
        });
    }

    private static MirrorPartitionState stateOf(CopyState state) {
        return switch (state) {
            case STARTING -> MIRROR_PARTITION_STATE_STARTING;
            case COPYING -> MIRROR_PARTITION_STATE_COPYING;
            case PAUSED -> MIRROR_PARTITION_STATE_PAUSED;
            default -> state.isStopped() ? MIRROR_PARTITION_STATE_STOPPED : MIRROR_PARTITION_STATE_RETRYING;
        };
    }

    private static MirrorPartitionStatus withoutCopier(ClusterImage image, TopicImage topic, int number) {
        MirrorPartitionStatus.Builder status = stored(image, topic, number)
                .setEndOffset(-1)
                .setSourceEndOffset(-1)
                .setLagRecords(-1)
                .setRecoveryPointMs(-1);
        boolean hasLeader = topic.partitions().get(number).hasLeader();
        switch (topic.state(number)) {
            case TOPIC_STATE_MIRROR ->
                status.setMessage(hasLeader ? "its leader has not reported" : "it has no leader");
            case TOPIC_STATE_PROMOTING ->
                status.setState(MIRROR_PARTITION_STATE_PROMOTING)
                        .setMessage(
                                hasLeader
                                        ? "waiting for min.insync.replicas to confirm the log end"
                                        : "it has no leader");
            default -> {
                long fork = Math.max(0, topic.forkOffset(number));
                status.setState(MIRROR_PARTITION_STATE_PROMOTED)
                        .setForkOffset(fork)
                        .setEndOffset(fork);
                OffsetGaps.ofLastFork(topic.status())
                        .map(gap -> OffsetGaps.resumeOffset(gap, number))
                        .filter(offset -> offset >= 0)
                        .ifPresent(status::setResumeOffset);
                long common = Cuts.commonEnd(image, topic, number);
                if (common < topic.forkOffset(number)) {
                    status.setMessage("transactions from offset " + common
                            + " on were dropped if they had not been copied completely");
                }
            }
        }
        return status.build();
    }

    private static MirrorPartitionStatus.Builder stored(ClusterImage image, TopicImage topic, int number) {
        MirrorPartitionRecord row = image.rows(MirrorLinks.PARTITIONS)
                .getOrDefault(new PartitionKey(topic.topicId(), number), MirrorPartitionRecord.getDefaultInstance());
        return MirrorPartitionStatus.newBuilder()
                .setTopic(topic.name())
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .setPartition(number)
                .setSourceTopic(topic.status().getOrigins(0).getTopic())
                .addAllGaps(row.getGapsList())
                .setTornCuts(row.getTornCuts());
    }
}
