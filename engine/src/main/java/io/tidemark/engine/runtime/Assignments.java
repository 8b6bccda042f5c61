// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.PartitionAssignment;
import io.tidemark.engine.replication.ReplicaLife;
import io.tidemark.engine.replication.WriteAccess;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Turns what the metadata says of a partition into the core's own words. */
final class Assignments {
    private Assignments() {}

    /**
     * The assignment.
     *
     * @param before the partition in the image that this broker had before; null when it was not there
     */
    static PartitionAssignment of(
            ClusterImage image,
            UUID topicId,
            PartitionImage partition,
            @Nullable PartitionImage before,
            WriteAccess access) {
        return new PartitionAssignment(
                image.index(),
                partition.replicas(),
                partition.isr(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.minIsr(),
                partition.recovery() == RecoveryState.RECOVERING,
                partition.lastUncleanLeaderEpoch(),
                predecessorServes(image, partition, before),
                lives(image, partition, broker -> mayJoinIsr(image, partition, broker)),
                lives(image, partition, broker -> true),
                mayElectOutsideIsr(image, topicId, partition),
                access);
    }

    static WriteAccess access(ClusterImage image, TopicImage topic, int partition) {
        WriteAccess.Mode mode =
                switch (topic.state(partition)) {
                    case TOPIC_STATE_WRITABLE -> WriteAccess.Mode.PRODUCE;
                    case TOPIC_STATE_RESTORING, TOPIC_STATE_MIRROR -> WriteAccess.Mode.IMPORT;
                    case TOPIC_STATE_PROMOTING -> WriteAccess.Mode.PROMOTING;
                    default -> WriteAccess.Mode.SEALED;
                };
        return new WriteAccess(mode, topic.status().getOwner(), image.featureLevel() >= FeatureLevel.TOPIC_STATES);
    }

    /** Whether the controller may, without an operator, elect a replica that the leader does not wait for (R15). */
    private static boolean mayElectOutsideIsr(ClusterImage image, UUID topicId, PartitionImage partition) {
        return !partition.isr().containsAll(partition.replicas())
                && TopicConfigs.of(image, topicId).uncleanLeaderElection();
    }

    /**
     * Whether somebody may take itself for the leader who is neither in sync, where it would have to hear of its successor
     * before anything new is committed, nor fenced. An image that passes over leader epochs passes over leaders too: then it
     * may be any replica.
     */
    private static boolean predecessorServes(
            ClusterImage image, PartitionImage partition, @Nullable PartitionImage before) {
        if (before == null) {
            return partition.leaderEpoch() > 0
                    && image.brokers().keySet().stream()
                            .anyMatch(brokerId -> servesUnheard(image, partition, brokerId));
        }
        Set<Integer> candidates = new TreeSet<>(before.isr());
        candidates.add(before.leader());
        if (partition.leaderEpoch() > before.leaderEpoch() + 1) {
            candidates.addAll(before.replicas());
            candidates.addAll(partition.replicas());
        }
        return candidates.stream().anyMatch(brokerId -> servesUnheard(image, partition, brokerId));
    }

    /** A demoted broker that cannot replicate would hold up the high watermark: it joins only an ISR that needs it. */
    private static boolean mayJoinIsr(ClusterImage image, PartitionImage partition, BrokerImage broker) {
        Demotion demotion = Demotion.of(image, broker.brokerId());
        return broker.isEligible()
                && (demotion == null
                        || demotion.canReplicate()
                        || partition.isr().size() < partition.minIsr());
    }

    private static boolean servesUnheard(ClusterImage image, PartitionImage partition, int brokerId) {
        BrokerImage broker = image.brokers().get(brokerId);
        return broker != null
                && !broker.fenced()
                && brokerId != partition.leader()
                && !partition.isr().contains(brokerId);
    }

    private static List<ReplicaLife> lives(
            ClusterImage image, PartitionImage partition, Predicate<BrokerImage> condition) {
        List<ReplicaLife> lives = new ArrayList<>();
        for (int replica : new TreeSet<>(partition.replicas())) {
            BrokerImage broker = image.brokers().get(replica);
            if (broker != null && condition.test(broker)) {
                lives.add(new ReplicaLife(broker.brokerId(), broker.brokerEpoch()));
            }
        }
        return List.copyOf(lives);
    }
}
