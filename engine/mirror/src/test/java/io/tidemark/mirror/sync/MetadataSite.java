// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.control.Decision;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The metadata of a one-broker cluster, changed by the real controller. It has at most one link, "dr". */
final class MetadataSite {
    ClusterImage image;
    long timeMs;

    MetadataSite(String clusterId) {
        BrokerImage broker = new BrokerImage(
                1,
                1,
                Uuids.NONE,
                new Endpoint(clusterId, 1),
                "",
                Uuids.NONE,
                false,
                false,
                false,
                Uuids.NONE,
                FeatureLevel.LATEST);
        image = new ClusterImage(
                1,
                clusterId,
                TreePMap.singleton(1, broker),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
    }

    void setFeatureLevel(int level) {
        image = new ClusterImage(
                image.index(),
                image.clusterId(),
                image.brokers(),
                image.topics(),
                image.topicIds(),
                image.clusterConfigs(),
                image.nextProducerId(),
                level,
                image.tables());
    }

    void apply(ClusterCommand command) {
        Decision decision =
                ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, timeMs, 0));
        assertThat(decision.answer().message()).isEmpty();
        ClusterDelta delta = decision.delta();
        image = delta == null ? image : ClusterImages.apply(image, delta);
    }

    void apply(ChangeMirror.@Nullable Builder change) {
        apply(new TopicStateCommands.ChangeLink(Objects.requireNonNull(change).build()));
    }

    void create(String name, TopicStatus status) {
        create(name, 1, status);
    }

    void create(String name, int partitions, TopicStatus status) {
        UUID id = new UUID(image.clusterId().hashCode(), image.index());
        apply(new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic(name, id, partitions, 1, new TreeMap<>(), List.of()), status, 0));
    }

    void linkTo(MetadataSite source, String prefix) {
        MirrorLink link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder()
                        .setName("dr")
                        .setSource("alias:1")
                        .setPrefix(prefix))
                .setSourceClusterId(source.image.clusterId())
                .setPhase(MIRROR_PHASE_MIRRORING)
                .build();
        apply(Links.change(link).setLink(link));
    }

    /** Creates the missing topics, and returns the comparison afterwards. */
    TopicSync follow(MetadataSite source) {
        List<SourceTopic> topics = source.image.topics().values().stream()
                .map(topic -> new SourceTopic(
                        topic.name(),
                        topic.topicId(),
                        topic.partitions().size(),
                        topic.state() == TOPIC_STATE_MIRROR
                                ? topic.status().getOriginsList().stream()
                                        .map(TopicOrigin::getClusterId)
                                        .toList()
                                : List.of()))
                .toList();
        TopicSync.of(image, link(), topics)
                .missing()
                .forEach((name, topic) -> create(name, topic.partitions(), TopicSync.statusOf(link(), topic)));
        return TopicSync.of(image, link(), topics);
    }

    void start(MirrorSwitch kind) {
        apply(new SwitchDecision(
                        image,
                        MirrorDescription.newBuilder().setLink(link()).build(),
                        SwitchMirrorRequest.newBuilder().setKind(kind).build())
                .change().toBuilder());
    }

    void enter(MirrorPhase phase) {
        apply(Links.replace(link(), link().toBuilder().setPhase(phase)));
    }

    void fork(String name, long offset) {
        TopicImage topic = topic(name);
        apply(new TopicStateCommands.Promote(List.of(PartitionFork.newBuilder()
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .setLeaderEpoch(topic.partitions().get(0).leaderEpoch())
                .setOffset(offset)
                .build())));
    }

    void setState(String name, TopicState state) {
        apply(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(topic(name).topicId()))
                .setState(state)
                .build())));
    }

    LinkStep step() {
        return LinkStep.of(image, link());
    }

    MirrorLink link() {
        return Objects.requireNonNull(image.rows(MirrorLinks.TABLE).get("dr"));
    }

    TopicImage topic(String name) {
        return Objects.requireNonNull(image.topic(name));
    }
}
