// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.SourceEpoch;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Golden samples of {@link TopicStateCommands}. */
final class TopicStateSamples {
    private TopicStateSamples() {}

    static void addTo(Map<String, ClusterCommand> commands) {
        UUID topicId = new UUID(5, 6);
        ByteString id = Uuids.toBytes(topicId);
        TopicStatus status = TopicStatus.newBuilder()
                .setState(TOPIC_STATE_MIRROR)
                .setOwner("mirror:dr")
                .addOrigins(TopicOrigin.newBuilder()
                        .setClusterId("east")
                        .setTopicId(id)
                        .setTopic("orders"))
                .build();
        commands.put(
                "create-topic-in-state",
                new TopicStateCommands.Create(
                        new ClusterCommand.CreateTopic("copy", topicId, 2, 1, new TreeMap<>(), List.of()), status, 9));
        commands.put(
                "alter-topics",
                new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                        .setTopicId(id)
                        .setState(TOPIC_STATE_READ_ONLY)
                        .setCleanupHeld(true)
                        .setNewName("old")
                        .build())));
        commands.put(
                "promote-partitions",
                new TopicStateCommands.Promote(List.of(PartitionFork.newBuilder()
                        .setTopicId(id)
                        .setPartition(1)
                        .setLeaderEpoch(2)
                        .setOffset(3)
                        .build())));
        commands.put(
                "put-mirror-partitions",
                new TopicStateCommands.PutPartitions(List.of(MirrorPartitionRecord.newBuilder()
                        .setTopicId(id)
                        .setLeaderEpoch(2)
                        .addSourceEpochs(SourceEpoch.newBuilder().setEpoch(4).setStartOffset(7))
                        .build())));
        MirrorLink.Builder link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setName("dr").setSource("east:9092"))
                .setSourceClusterId("east")
                .setPhase(MIRROR_PHASE_MIRRORING);
        commands.put(
                "change-mirror",
                new TopicStateCommands.ChangeLink(
                        ChangeMirror.newBuilder().setName("dr").setLink(link).build()));
    }
}
