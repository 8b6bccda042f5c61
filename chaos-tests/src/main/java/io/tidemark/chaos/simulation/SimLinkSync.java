// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation;

import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListOffsetsPartition;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListOffsetsResponse;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.OffsetSpec;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Stands in for a link's coordinator: creates the link and its topics, and mirrors one group's offsets with the production
 * decision, from high watermarks that any target broker may return.
 */
final class SimLinkSync {
    private static final String LINK = "link";
    private static final long TIMEOUT_MS = 1_000;

    private final Stage source;
    private final Stage target;
    private final Prng prng;
    private final SortedMap<PartitionKey, MirroredPartition> partitions = new TreeMap<>();
    private final Map<PartitionKey, Long> groupOffsets = new TreeMap<>();

    SimLinkSync(Stage source, Stage target, Prng prng) {
        this.source = source;
        this.target = target;
        this.prng = prng;
    }

    SortedMap<PartitionKey, MirroredPartition> partitions() {
        return partitions;
    }

    long groupOffset(PartitionKey key) {
        return groupOffsets.getOrDefault(key, 0L);
    }

    void run(boolean paused, long throttleBytesPerS) {
        SimBroker broker = prng.pick(target.machines()).broker();
        if (broker == null || broker.isPaused()) {
            return;
        }
        MirrorLink current = broker.image().rows(MirrorLinks.TABLE).get(LINK);
        MirrorLink wanted = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder()
                        .setName(LINK)
                        .setSource("source:1")
                        .setThrottleBytesPerS(throttleBytesPerS))
                .setSourceClusterId("source")
                .setPhase(MirrorPhase.MIRROR_PHASE_MIRRORING)
                .setPaused(paused)
                .setVersion(current == null ? 0 : current.getVersion())
                .build();
        if (!wanted.equals(current)) {
            submit(
                    broker,
                    new TopicStateCommands.ChangeLink(ChangeMirror.newBuilder()
                            .setName(LINK)
                            .setExpectedVersion(wanted.getVersion())
                            .setLink(wanted)
                            .build()));
            return;
        }
        source.quorum().image().topics().values().stream()
                .filter(topic -> broker.image().topic(topic.name()) == null)
                .forEach(topic -> create(broker, topic, wanted.getVersion()));
        for (TopicImage topic : MirrorLinks.topicsOf(broker.image(), LINK)) {
            UUID sourceId = Uuids.of(topic.status().getOrigins(0).getTopicId());
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionKey key = new PartitionKey(topic.topicId(), number);
                MirroredPartition partition = partitions.computeIfAbsent(
                        key,
                        to -> new MirroredPartition(source, new PartitionKey(sourceId, to.partition()), target, to));
                syncGroup(
                        broker,
                        key,
                        prng.chance(0.8) ? partition.sourceEndOffset() : prng.between(0, partition.sourceEndOffset()));
            }
        }
    }

    private void create(SimBroker broker, TopicImage topic, long linkVersion) {
        TopicStatus status = TopicStatus.newBuilder()
                .setState(TopicState.TOPIC_STATE_MIRROR)
                .setOwner(MirrorLinks.owner(LINK))
                .addOrigins(TopicOrigin.newBuilder()
                        .setClusterId("source")
                        .setTopic(topic.name())
                        .setTopicId(Uuids.toBytes(topic.topicId())))
                .build();
        submit(
                broker,
                new TopicStateCommands.Create(
                        new ClusterCommand.CreateTopic(
                                topic.name(), prng.uuid(), topic.partitions().size(), 3, topic.configs(), List.of()),
                        status,
                        linkVersion));
    }

    private void syncGroup(SimBroker broker, PartitionKey key, long sourceOffset) {
        var request = ListOffsetsRequest.newBuilder()
                .addPartitions(ListOffsetsPartition.newBuilder()
                        .setTopicId(Uuids.toBytes(key.topicId()))
                        .setPartition(key.partition())
                        .setSpec(OffsetSpec.OFFSET_SPEC_LATEST))
                .build();
        broker.requests().offsets().list(RequestContext.LOCAL, request, new Responder<>() {
            @Override
            public void respond(ListOffsetsResponse response) {
                ListedOffset latest = response.getPartitions(0);
                if (latest.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                    long offset = Math.min(sourceOffset, latest.getOffset());
                    target.world()
                            .reached(
                                    offset < sourceOffset
                                            ? "mirror group offset clamped"
                                            : "mirror group offset exact");
                    groupOffsets.put(key, offset);
                }
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                // The next run asks again.
            }
        });
    }

    private static void submit(SimBroker broker, ClusterCommand command) {
        var unused = broker.metadata().submit(command, TIMEOUT_MS);
    }
}
