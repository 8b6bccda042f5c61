// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import static java.util.Objects.requireNonNull;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BalancerBroker;
import io.tidemark.v1.BalancerMove;
import io.tidemark.v1.DecommissionRecord;
import io.tidemark.v1.DescribeBalancerResponse;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Describes the balancer from the metadata, so that any broker can respond. */
final class BalancerDescription {
    private BalancerDescription() {}

    static DescribeBalancerResponse.Builder of(ClusterImage image, Predicate<String> isVisible) {
        DescribeBalancerResponse.Builder response = DescribeBalancerResponse.newBuilder()
                .setMetadataIndex(image.index())
                .setSettings(BalancerCommands.settings(image))
                .setOverrides(BalancerCommands.overrides(image))
                .addAllWaits(BalancerCommands.status(image).getWaitsList());
        replicaCounts(image).forEach((id, replicas) -> {
            BrokerImage broker = image.brokers().get(id);
            BalancerBroker.Builder described = response.addBrokersBuilder()
                    .setBrokerId(id)
                    .setReplicas(replicas)
                    .setDecommissioned(BalancerCommands.isDecommissioned(image, id))
                    .setDown(broker == null || broker.fenced())
                    .setRegistered(broker != null);
            DecommissionRecord row = image.rows(BalancerCommands.DECOMMISSIONS).get(id);
            described.setTierChecked(row != null && row.getTierChecked());
        });
        BalancerCommands.running(image).forEach((key, goal) -> {
            TopicImage topic = requireNonNull(image.topics().get(key.topicId()));
            PartitionImage partition = topic.partitions().get(key.partition());
            response.addMoves(BalancerMove.newBuilder()
                    .setTopic(isVisible.test(topic.name()) ? topic.name() : "")
                    .setPartition(key.partition())
                    .setGoal(goal)
                    .addAllRemoving(partition.removing())
                    .addAllAdding(partition.adding())
                    .setReason(topic.isDeleted() ? "the topic is deleted" : reason(image, partition)));
        });
        return response;
    }

    private static SortedMap<Integer, Integer> replicaCounts(ClusterImage image) {
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        image.brokers().keySet().forEach(id -> counts.put(id, 0));
        image.topics().values().stream()
                .filter(topic -> !topic.isDeleted())
                .flatMap(topic -> topic.partitions().stream())
                .forEach(each -> each.replicas().forEach(id -> counts.merge(id, 1, Integer::sum)));
        return counts;
    }

    private static String reason(ClusterImage image, PartitionImage partition) {
        if (!partition.hasLeader()) {
            return "the partition has no leader";
        }
        return partition.target().stream()
                .filter(id -> !partition.isr().contains(id))
                .map(id -> {
                    BrokerImage broker = image.brokers().get(id);
                    if (broker == null || !broker.isEligible()) {
                        return "broker " + id + " is down";
                    }
                    return "broker " + id + (partition.adding().contains(id) ? " is copying" : " is out of sync");
                })
                .collect(Collectors.joining(", "));
    }
}
