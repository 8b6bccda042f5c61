// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TopicGrowthRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Adds replicas to a topic that was created before the cluster had enough brokers, as those join. */
public final class ReplicaGrowth {
    /** Limits the copies that compete with the clients. */
    private static final int MOVING_MAX = 32;

    private ReplicaGrowth() {}

    /** The next moves of the topics that were created with a capped default factor. */
    public static List<ReplicaChange> due(ClusterImage image) {
        List<ReplicaChange> moves = new ArrayList<>();
        long moving = 0;
        for (TopicGrowthRecord row : image.rows(AddWithinShare.GROWTH).values()) {
            TopicImage topic = Objects.requireNonNull(image.topics().get(Uuids.of(row.getTopicId())));
            moves.addAll(moves(image, topic, row.getReplicationFactor()));
            moving += topic.partitions().stream()
                    .filter(partition -> partition.isMoving() && partition.hasLeader())
                    .count();
        }
        return moves.stream().limit(Math.max(0, MOVING_MAX - moving)).toList();
    }

    /** The moves that bring a topic's partitions closer to a replication factor now. */
    public static List<ReplicaChange> moves(ClusterImage image, TopicImage topic, int replicationFactor) {
        List<ReplicaChange> changes = new ArrayList<>();
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            List<Integer> target = mayGrow(
                            partition,
                            Math.min(replicationFactor, image.brokers().size()))
                    ? grown(image, topic.topicId(), partition, number, replicationFactor)
                    : partition.replicas();
            if (target.size() > partition.replicas().size()) {
                changes.add(new ReplicaChange(new PartitionKey(topic.topicId(), number), target));
            }
        }
        return changes;
    }

    static void record(ClusterDraft cluster, TopicImage created, int replicationFactor) {
        if (replicationFactor > created.partitions().get(0).replicas().size()) {
            cluster.put(
                    AddWithinShare.GROWTH,
                    TopicGrowthRecord.newBuilder()
                            .setTopicId(Uuids.toBytes(created.topicId()))
                            .setReplicationFactor(replicationFactor)
                            .build());
        }
    }

    /** An operator who lowers the factor or cancels its growth has chosen one. */
    static void onReassignment(ClusterDraft cluster, UUID topicId, PartitionImage before, PartitionImage after) {
        if (after.target().size() < before.target().size()) {
            cluster.remove(AddWithinShare.GROWTH, topicId);
        }
    }

    /** A running reassignment is left alone, and a new one could not complete while a replica is out of sync. */
    private static boolean mayGrow(PartitionImage partition, int replicationFactor) {
        return partition.replicas().size() < replicationFactor
                && !partition.isMoving()
                && partition.isr().containsAll(partition.replicas());
    }

    /** Prefers racks that the partition does not use yet; the partition number spreads ties over the brokers. */
    private static List<Integer> grown(
            ClusterImage image, UUID topicId, PartitionImage partition, int number, int replicationFactor) {
        List<Integer> target = new ArrayList<>(partition.replicas());
        List<String> usedRacks = new ArrayList<>();
        List<BrokerImage> candidates = new ArrayList<>();
        for (BrokerImage broker : image.brokers().values()) {
            if (target.contains(broker.brokerId())) {
                usedRacks.add(broker.rack());
            } else if (broker.takesLeaders() && !BalancerCommands.isDecommissioned(image, broker.brokerId())) {
                candidates.add(broker);
            }
        }
        Collections.rotate(candidates, -number);
        while (target.size() < replicationFactor && !candidates.isEmpty()) {
            BrokerImage next = Collections.min(
                    candidates, Comparator.comparingInt(broker -> Collections.frequency(usedRacks, broker.rack())));
            candidates.remove(next);
            usedRacks.add(next.rack());
            target.add(next.brokerId());
        }
        SiteLayout sites = Sites.layout(image);
        if (sites != null) {
            boolean isBalancers = image.rows(Sites.ADOPTIONS).containsKey(new PartitionKey(topicId, number));
            return isBalancers || !sites.isHalved(target) ? partition.replicas() : sites.ordered(target);
        }
        // The first replica is the preferred leader. Without this, the first broker would keep every leadership.
        Collections.sort(target);
        Collections.rotate(target, Math.floorMod(topicId.hashCode(), target.size()) + number);
        // The controller would refuse a target in too few racks.
        int minRacks = Math.min(TopicConfigs.of(image, topicId).get(TopicConfigs.MIN_IN_SYNC_RACKS), target.size());
        long racks =
                usedRacks.stream().filter(rack -> !rack.isEmpty()).distinct().count();
        return minRacks > 1 && racks < minRacks ? partition.replicas() : target;
    }
}
