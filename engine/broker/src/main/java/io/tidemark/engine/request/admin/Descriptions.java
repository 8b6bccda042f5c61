// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DemotionState;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FollowerDescription;
import io.tidemark.v1.MirrorRedirect;
import io.tidemark.v1.PartitionOutcome;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicMove;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.TopicAncestors;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The image's parts as administrators see them. */
final class Descriptions {
    private Descriptions() {}

    static TopicDescription withTiers(TopicDescription description, TopicImage topic, ClusterImage image) {
        return Tiers.isUsedBy(image, topic)
                ? description.toBuilder()
                        .addAllTiers(Tiers.rowsOf(image.rows(Tiers.TABLE), topic.topicId()))
                        .build()
                : description;
    }

    /** With which of its partitions are among those whose replicas lie in fewer racks than they could. */
    static TopicDescription of(TopicImage topic, List<PartitionKey> rackBroken, List<String> configNotes) {
        TopicDescription.Builder description = of(topic).toBuilder().addAllConfigNotes(configNotes);
        for (PartitionKey partition : rackBroken) {
            if (partition.topicId().equals(topic.topicId())) {
                description.addRackBroken(partition.partition());
            }
        }
        return description.build();
    }

    static TopicDescription of(TopicImage topic) {
        TopicDescription.Builder description = TopicDescription.newBuilder()
                .setName(topic.name())
                .setTopicId(WireIds.toWire(topic.topicId()))
                .putAllConfigs(topic.configs());
        if (!topic.status().equals(TopicStatus.getDefaultInstance())) {
            description.setStatus(topic.status());
        }
        for (int number = 0; number < topic.partitions().size(); number++) {
            description.addPartitions(
                    MetadataCodec.toProto(number, topic.partitions().get(number)));
        }
        return description.build();
    }

    /** Adds where the topic's clients continue, if a switch moves them. {@code network} is the caller's listener. */
    static TopicDescription withMove(TopicDescription description, ClusterImage image, String network) {
        TopicImage topic = image.topic(description.getName());
        MirrorRedirect redirect = SiteMoves.destination(image, description.getName());
        if (redirect == null && (topic == null || !SiteMoves.awaitsSwitch(image, topic))) {
            return description;
        }
        TopicMove.Builder move = TopicMove.newBuilder();
        if (redirect != null) {
            move.setClusterId(redirect.getClusterId());
            SiteMoves.brokers(redirect, network)
                    .forEach(broker -> move.addAddresses(new Endpoint(broker.getHost(), broker.getPort()).toString()));
        }
        return description.toBuilder().setMove(move).build();
    }

    static TopicDescription unknown(String name) {
        return TopicDescription.newBuilder()
                .setName(name)
                .setError(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION)
                .build();
    }

    /** Of a topic of which a node that has just started cannot say whether it exists. */
    static TopicDescription notKnownYet(String name) {
        return TopicDescription.newBuilder()
                .setName(name)
                .setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE)
                .build();
    }

    static TopicListing listing(TopicImage topic) {
        return TopicListing.newBuilder()
                .setName(topic.name())
                .setTopicId(WireIds.toWire(topic.topicId()))
                .setPartitionCount(topic.partitions().size())
                .setReplicationFactor(topic.partitions().get(0).replicas().size())
                .setState(topic.status().getState())
                .setPurgeAtMs(topic.isDeleted() ? topic.purgeAtMs() : 0)
                .setDiscarded(ReservedNames.isDiscarded(topic.name(), Uuids.toBytes(topic.topicId()), topic.status()))
                .addAllAncestorIds(TopicAncestors.of(topic.status()))
                .build();
    }

    static ReplicaDescription of(PartitionSnapshot snapshot, ClusterImage image) {
        // Consumers of a mirror stop at its cut, at every isolation level.
        boolean isCut = MirrorCuts.visibility(image, new PartitionKey(snapshot.topicId(), snapshot.partition()))
                .isCut();
        ReplicaState state = snapshot.state();
        ReplicaDescription.Builder description = ReplicaDescription.newBuilder()
                .setTopic(snapshot.topic())
                .setPartition(snapshot.partition())
                .setSizeBytes(snapshot.sizeBytes())
                .setLeads(state.role() == ReplicaState.Role.LEADER)
                .setLogStartOffset(state.logStartOffset())
                .setLogEndOffset(state.logEndOffset())
                .setLastStableOffset(snapshot.lastStableOffset())
                .setHighWatermark(
                        isCut ? Math.min(snapshot.lastStableOffset(), state.highWatermark()) : state.highWatermark());
        if (snapshot.tier() != null) {
            description.setTier(snapshot.tier());
        }
        String offline = snapshot.offline();
        if (offline != null) {
            description.setOffline(offline);
        }
        if (snapshot.sinceWeakWriteMs() != PartitionSnapshot.NEVER) {
            description.setSinceWeakWriteMs(snapshot.sinceWeakWriteMs());
        }
        for (int i = 0; i < state.followers().size(); i++) {
            description.addFollowers(FollowerDescription.newBuilder()
                    .setBrokerId(state.followers().get(i))
                    .setLogEndOffset(state.followerEndOffsets().get(i)));
        }
        return description.build();
    }

    static BrokerDescription of(BrokerImage broker, Endpoint address, @Nullable Demotion demotion) {
        return BrokerDescription.newBuilder()
                .setBrokerId(broker.brokerId())
                .setBrokerEpoch(broker.brokerEpoch())
                .setEndpoint(MetadataCodec.toProto(address))
                .setRack(broker.rack())
                .setFenced(broker.fenced())
                .setInControlledShutdown(broker.inControlledShutdown())
                .setDraining(broker.draining())
                .setDemotion(
                        demotion == null
                                ? DemotionState.DEMOTION_STATE_UNSPECIFIED
                                : demotion.state().wire())
                .build();
    }

    static PartitionOutcome of(CommandAnswer.PartitionOutcome outcome) {
        PartitionOutcome.Builder wire = PartitionOutcome.newBuilder()
                .setTopicId(WireIds.toWire(outcome.partition().topicId()))
                .setPartition(outcome.partition().partition())
                .setError(outcome.error());
        PartitionImage record = outcome.record();
        if (record != null) {
            wire.setRecord(MetadataCodec.toProto(outcome.partition().partition(), record));
        }
        return wire.build();
    }
}
