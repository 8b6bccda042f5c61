// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.recovery;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.pcollections.TreePMap;

/**
 * The metadata that a recovered quorum starts from. It trusts nothing that may have changed after the survivor's last
 * entry: every broker must register again, and no partition has a leader or in-sync replicas. The surviving replicas become
 * the last known eligible ones, so the controller compares their logs and elects the most complete.
 *
 * @param image the new image
 * @param offline partitions, as "topic-number", with no surviving replica that was in sync; they wait for all their replicas
 */
public record RecoveredImage(ClusterImage image, List<String> offline) {
    /** Matches no process, so that no registration is taken for a retry of the old one. */
    private static final UUID NO_INCARNATION = new UUID(0, 0);

    /**
     * Derives the image.
     *
     * @param last the survivor's image
     * @param lost the nodes that elections should not wait for
     */
    public static RecoveredImage of(ClusterImage last, Collection<Integer> lost) {
        long index = RecoveryGaps.nextIndex(last.index());
        TreePMap<Integer, BrokerImage> brokers = last.brokers();
        for (BrokerImage broker : last.brokers().values()) {
            brokers = brokers.plus(broker.brokerId(), expired(broker, index));
        }
        List<String> offline = new ArrayList<>();
        TreePMap<UUID, TopicImage> topics = last.topics();
        for (TopicImage topic : last.topics().values()) {
            List<PartitionImage> partitions = new ArrayList<>();
            for (PartitionImage partition : topic.partitions()) {
                boolean survives = hasCompleteSurvivor(partition, lost);
                if (!survives && !topic.isDeleted()) {
                    offline.add(topic.name() + "-" + partitions.size());
                }
                List<Integer> candidates = partition.replicas().stream()
                        .filter(id -> last.brokers().containsKey(id) && !(survives && lost.contains(id)))
                        .toList();
                partitions.add(leaderless(partition, candidates));
            }
            topics = topics.plus(topic.topicId(), topic.withPartitions(partitions));
        }
        long nextProducerId = Math.addExact(last.nextProducerId(), RecoveryGaps.PRODUCER_IDS);
        ClusterImage changed = new ClusterImage(
                index,
                last.clusterId(),
                brokers,
                topics,
                last.topicIds(),
                last.clusterConfigs(),
                nextProducerId,
                last.featureLevel(),
                Tiers.recovered(last.topics().values(), last.tables()));
        return new RecoveredImage(changed, List.copyOf(offline));
    }

    private static boolean hasCompleteSurvivor(PartitionImage partition, Collection<Integer> lost) {
        if (partition.lacksEligible()) {
            // Any one of the last known replicas may be the only complete one.
            return Collections.disjoint(partition.lastKnownElr(), lost)
                    && !partition.lastKnownElr().isEmpty();
        }
        return !lost.containsAll(partition.isr()) || !lost.containsAll(partition.elr());
    }

    private static BrokerImage expired(BrokerImage broker, long brokerEpoch) {
        return new BrokerImage(
                broker.brokerId(),
                brokerEpoch,
                NO_INCARNATION,
                broker.endpoint(),
                broker.rack(),
                broker.directoryId(),
                true,
                false,
                false,
                broker.replicaSecret(),
                broker.supportedLevel());
    }

    private static PartitionImage leaderless(PartitionImage partition, List<Integer> candidates) {
        return new PartitionImage(
                partition.replicas(),
                partition.adding(),
                partition.removing(),
                List.of(),
                List.of(),
                candidates,
                PartitionImage.NO_LEADER,
                Math.addExact(partition.leaderEpoch(), RecoveryGaps.LEADER_EPOCHS),
                Math.addExact(partition.partitionEpoch(), RecoveryGaps.PARTITION_EPOCHS),
                partition.minIsr(),
                partition.recovery(),
                partition.lastUncleanLeaderEpoch(),
                partition.throttleBytesPerS(),
                List.of(),
                partition.minRacks(),
                partition.racks());
    }
}
