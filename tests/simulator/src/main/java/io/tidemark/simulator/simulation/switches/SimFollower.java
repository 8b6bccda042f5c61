// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_NOT_FOUND;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.source.UnlistedStates;
import io.tidemark.mirror.sync.GroupSync;
import io.tidemark.mirror.sync.HoldSync;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.mirror.sync.switches.SwitchRequest.Done;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.DescribeGroupRequest;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Stands in for the ordinary synchronization of one broker: it copies topics and the group with the production decisions. */
record SimFollower(SimBroker broker, Site local, Site source, Wire inside, Wire across) {

    MirrorDescription describe(MirrorLink link) {
        MirrorDescription.Builder mirror = MirrorDescription.newBuilder().setLink(link);
        for (TopicImage topic : Links.topicsOf(broker.image(), link)) {
            mirror.addTopics(topic.name());
            local.partitions().forEach(number -> mirror.addPartitions(local.status(topic, number)));
        }
        return mirror.build();
    }

    CompletableFuture<Done> follow(MirrorLink link) {
        return copyTopics(link)
                .thenCompose(sync ->
                        copyGroup(link, sync.followed(), () -> describe(link).getPartitionsList()))
                .thenApply(isComplete -> Done.DONE);
    }

    /** The source's image after every change that it has acknowledged. */
    CompletableFuture<ClusterImage> currentSource() {
        return across.call(broker, source, asked -> Wire.submit(asked, new TopicStateCommands.Alter(List.of()))
                .thenApply(done -> asked.image()));
    }

    /** The image of one of its brokers. */
    CompletableFuture<ClusterImage> knownSource() {
        return across.call(broker, source, asked -> completedFuture(asked.image()))
                .thenApply(image -> {
                    Links.require(!image.clusterId().isEmpty(), "the source is still starting");
                    return image;
                });
    }

    static List<SourceTopic> selectable(ClusterImage image) {
        return image.topics().values().stream()
                .filter(topic -> !ReservedNames.isInternalTopic(topic.name()) && !UnlistedStates.contain(topic))
                .map(topic -> new SourceTopic(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions().size(),
                        topic.status().getOriginsList().stream()
                                .filter(origin ->
                                        TopicStates.isCopy(topic.status().getState()))
                                .map(TopicOrigin::getClusterId)
                                .toList(),
                        topic.status().getCleanupHeld()))
                .toList();
    }

    CompletableFuture<TopicSync> copyTopics(MirrorLink link) {
        return knownSource()
                .thenCompose(
                        known -> compare(link, known).problems().isEmpty() ? completedFuture(known) : currentSource())
                .thenCompose(image -> Wire.each(changes(link, image), command -> Wire.submit(broker, command))
                        .thenApply(done -> compare(link, image)));
    }

    private TopicSync compare(MirrorLink link, ClusterImage ofSource) {
        return TopicSync.of(broker.image(), link, selectable(ofSource));
    }

    private List<ClusterCommand> changes(MirrorLink link, ClusterImage ofSource) {
        TopicSync sync = compare(link, ofSource);
        List<ClusterCommand> changes = new ArrayList<>();
        HoldSync.change(link, sync).ifPresent(change -> changes.add(new TopicStateCommands.ChangeLink(change.build())));
        sync.missing().forEach((name, topic) -> {
            TopicImage original = Objects.requireNonNull(ofSource.topics().get(topic.topicId()));
            changes.add(new TopicStateCommands.Create(
                    creation(name, original),
                    TopicSync.statusOf(link, topic).toBuilder()
                            .addAllForks(original.status().getForksList())
                            .build(),
                    link.getVersion()));
        });
        for (TopicSync.Pair pair : sync.followed()) {
            List<LogFork> forks = Objects.requireNonNull(
                            ofSource.topics().get(pair.source().topicId()))
                    .status()
                    .getForksList();
            if (!forks.isEmpty() && !forks.equals(pair.local().status().getForksList())) {
                changes.add(new TopicStateCommands.ChangeLink(Links.change(link)
                        .addTopics(TopicAlteration.newBuilder()
                                .setTopicId(Uuids.toBytes(pair.local().topicId()))
                                .addAllSourceForks(forks))
                        .build()));
            }
        }
        return changes;
    }

    ClusterCommand.CreateTopic creation(String name, TopicImage like) {
        return new ClusterCommand.CreateTopic(
                name, broker.world().prng().uuid(), like.partitions().size(), 3, like.configs(), List.of());
    }

    CompletableFuture<Boolean> copyGroup(
            MirrorLink link, List<TopicSync.Pair> topics, Supplier<List<MirrorPartitionStatus>> partitions) {
        Links.require(link.equals(Site.linkIn(broker.image())), "the mirror has changed");
        return describeGroup(across, source)
                .thenCompose(original -> {
                    GroupSync sync = new GroupSync(topics, partitions.get(), 0, link.getAfterCut());
                    List<SourceOffset> offsets = original.getOffsetsList().stream()
                            .map(each -> new SourceOffset(
                                    each.getTopic(), each.getPartition(), each.getOffset(), "", each.getMirrored()))
                            .toList();
                    return describeGroup(inside, local)
                            .thenCompose(
                                    copy -> commit(sync.decide(offsets, copy).offsets()));
                })
                .thenApply(done -> true);
    }

    private CompletableFuture<DescribeGroupResponse> describeGroup(Wire wire, Site site) {
        DescribeGroupRequest request =
                DescribeGroupRequest.newBuilder().setGroupId(Site.GROUP).build();
        return wire.callLeader(broker, site, OffsetsTopic.NAME, 0, coordinator -> coordinator
                        .coordinators()
                        .groups()
                        .describeGroup(RequestContext.LOCAL, request))
                .thenApply(group -> {
                    if (group.getError() != ERROR_CODE_GROUP_NOT_FOUND) {
                        Wire.require(group.getError());
                    }
                    return group;
                });
    }

    private CompletableFuture<Done> commit(List<OffsetToCommit> offsets) {
        return offsets.isEmpty()
                ? completedFuture(Done.DONE)
                : inside.callLeader(
                        broker,
                        local,
                        OffsetsTopic.NAME,
                        0,
                        coordinator -> commit(coordinator, RequestContext.LOCAL, offsets));
    }

    static CompletionStage<Done> commit(SimBroker coordinator, RequestContext context, List<OffsetToCommit> offsets) {
        CommitOffsetsRequest request = CommitOffsetsRequest.newBuilder()
                .setGroupId(Site.GROUP)
                .addAllOffsets(offsets)
                .build();
        return coordinator
                .coordinators()
                .groups()
                .commitOffsets(context, request)
                .thenApply(response -> {
                    Wire.require(response.getError());
                    response.getPartitionsList().forEach(each -> Wire.require(each.getError()));
                    return Done.DONE;
                });
    }
}
