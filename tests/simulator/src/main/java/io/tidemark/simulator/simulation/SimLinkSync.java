// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.copy.CopyState;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.Cuts;
import io.tidemark.mirror.sync.GroupSync;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.invariants.MirroredPartition;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Stands in for a link's coordinator: creates the link and its topics, and moves one group's offsets and the cut with the production
 * decisions, from the statuses of current and former leaders.
 */
final class SimLinkSync {
    private static final String LINK = "link";
    private static final long TIMEOUT_MS = 1_000;
    private static final double CUT_CHANCE = 0.2;

    private final Stage source;
    private final Stage target;
    private final Prng prng;
    private final SortedMap<PartitionKey, MirroredPartition> partitions = new TreeMap<>();
    private final Set<PartitionKey> everStopped = new TreeSet<>();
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

    void run(boolean paused, long throttleBytesPerS, List<CopyStatus> statuses) {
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
        if (current == null
                || current.getPaused() != paused
                || !current.getSpec().equals(wanted.getSpec())) {
            submit(
                    broker,
                    new TopicStateCommands.ChangeLink(ChangeMirror.newBuilder()
                            .setName(LINK)
                            .setExpectedVersion(wanted.getVersion())
                            .setLink(wanted)
                            .build()));
            return;
        }
        sourceTopics()
                .filter(topic -> broker.image().topic(topic.name()) == null)
                .forEach(topic -> create(broker, topic, wanted.getVersion()));
        MirrorLinks.topicsOf(broker.image(), LINK).forEach(topic -> syncGroup(topic, statuses));
        moveCut(broker, current, statuses);
    }

    /** The cut that the target's quorum has committed. */
    long cutMs() {
        return MirrorCuts.of(target.quorum().image(), LINK).getTimeMs();
    }

    /** Whether a partition has never stopped, so that the cut has always waited for it. */
    boolean isCut(PartitionKey key) {
        return !everStopped.contains(key);
    }

    private void moveCut(SimBroker broker, MirrorLink link, List<CopyStatus> statuses) {
        if (!MirrorCuts.isNeeded(broker.image(), LINK)
                || !prng.chance(CUT_CHANCE)
                || sourceTopics().anyMatch(topic -> broker.image().topic(topic.name()) == null)) {
            return;
        }
        MirrorDescription.Builder mirror = MirrorDescription.newBuilder();
        for (PartitionKey key : partitions.keySet()) {
            MirrorPartitionStatus.Builder described = mirror.addPartitionsBuilder()
                    .setTornCuts(partitions.get(key).tornCuts());
            statuses.stream().filter(status -> status.partition().equals(key)).forEach(status -> {
                described.setCopiedUntilMs(Math.max(described.getCopiedUntilMs(), status.copiedUntilMs()));
                if (status.state().isStopped()) {
                    described.setState(MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED);
                    everStopped.add(key);
                }
            });
        }
        long wallMs = broker.machine().clock().wallMs();
        if (Cuts.isTornAt(mirror.build(), wallMs, wallMs)) {
            target.world().reached("mirror cut waits for removed records");
        }
        long timeMs = Cuts.copiedUntilMs(mirror.build(), wallMs);
        submit(
                broker,
                new TopicStateCommands.ChangeLink(Links.change(link)
                        .setCut(MirrorCut.newBuilder().setName(LINK).setTimeMs(timeMs))
                        .build()));
    }

    private Stream<TopicImage> sourceTopics() {
        return source.quorum().image().topics().values().stream()
                .filter(topic -> topic.status().getOwner().isEmpty() && !ReservedNames.isInternalTopic(topic.name()));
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

    private void syncGroup(TopicImage topic, List<CopyStatus> statuses) {
        UUID sourceId = Uuids.of(topic.status().getOrigins(0).getTopicId());
        List<SourceOffset> offsets = new ArrayList<>();
        for (int number = 0; number < topic.partitions().size(); number++) {
            long end = partitions
                    .computeIfAbsent(
                            new PartitionKey(topic.topicId(), number),
                            to -> new MirroredPartition(source, new PartitionKey(sourceId, to.partition()), target, to))
                    .sourceEndOffset();
            offsets.add(new SourceOffset(topic.name(), number, prng.chance(0.8) ? end : prng.between(0, end), ""));
        }
        List<MirrorPartitionStatus> copying = statuses.stream()
                .filter(status ->
                        status.partition().topicId().equals(topic.topicId()) && status.state() == CopyState.COPYING)
                .map(status -> MirrorPartitionStatus.newBuilder()
                        .setSourceTopic(topic.name())
                        .setPartition(status.partition().partition())
                        .setState(MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING)
                        .setEndOffset(status.committedOffset())
                        .build())
                .toList();
        var pair = new TopicSync.Pair(topic, new SourceTopic(topic.name(), sourceId, offsets.size(), List.of()));
        for (OffsetToCommit commit : new GroupSync(List.of(pair), copying, 0, false)
                .decide(offsets, DescribeGroupResponse.getDefaultInstance())
                .offsets()) {
            boolean clamped =
                    commit.getOffset() < offsets.get(commit.getPartition()).offset();
            target.world().reached(clamped ? "mirror group offset clamped" : "mirror group offset exact");
            groupOffsets.put(new PartitionKey(topic.topicId(), commit.getPartition()), commit.getOffset());
        }
    }

    private static void submit(SimBroker broker, ClusterCommand command) {
        var unused = broker.metadata().submit(command, TIMEOUT_MS);
    }
}
