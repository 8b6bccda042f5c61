// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Which offsets of tiered topics the brokers have on their disks. */
final class LocalCopies {
    private final List<Copy> copies = new ArrayList<>();

    /** A replica's disk has the offsets {@code [startOffset, endOffset)}. */
    record Copy(String topic, int partition, int broker, long startOffset, long endOffset) {}

    static LocalCopies query(Admin admin, List<String> topics, Terminal terminal) {
        LocalCopies found = new LocalCopies();
        for (BrokerDescription broker : admin.describeCluster().getBrokersList()) {
            try {
                DescribeReplicasResponse report = admin.describeReplicas(broker, topics);
                for (RemovedTierReplica removed : report.getRemovedTierReplicasList()) {
                    found.copies.add(new Copy(
                            removed.getTopic(),
                            removed.getPartition(),
                            broker.getBrokerId(),
                            removed.getStartOffset(),
                            removed.getEndOffset()));
                }
                for (ReplicaDescription replica : report.getReplicasList()) {
                    if (replica.hasTier() && replica.getOffline().isEmpty()) {
                        found.copies.add(new Copy(
                                replica.getTopic(),
                                replica.getPartition(),
                                broker.getBrokerId(),
                                replica.getTier().getLocalStartOffset(),
                                replica.getLogEndOffset()));
                    }
                }
            } catch (TidemarkException e) {
                terminal.warn("broker " + broker.getBrokerId() + " did not report its logs: " + e.getMessage());
            }
        }
        return found;
    }

    /** The disk that begins first among those with some offsets of a range. */
    Optional<Copy> fullest(String topic, int partition, long startOffset, long endOffset) {
        return copies.stream()
                .filter(copy -> copy.topic.equals(topic) && copy.partition == partition)
                .filter(copy -> Math.max(startOffset, copy.startOffset) < Math.min(endOffset, copy.endOffset))
                .min(Comparator.comparingLong((Copy copy) -> Math.max(startOffset, copy.startOffset))
                        .thenComparingLong(copy -> -copy.endOffset));
    }

    /** The replicas of a partition that have not reported their disks. */
    List<Integer> unknown(TopicDescription topic, int partition) {
        List<Integer> replicas = new ArrayList<>();
        for (PartitionRecord each : topic.getPartitionsList()) {
            if (each.getPartition() == partition) {
                replicas.addAll(each.getReplicasList());
            }
        }
        copies.stream()
                .filter(copy -> copy.topic.equals(topic.getName()) && copy.partition == partition)
                .forEach(copy -> replicas.remove(Integer.valueOf(copy.broker)));
        return replicas;
    }
}
