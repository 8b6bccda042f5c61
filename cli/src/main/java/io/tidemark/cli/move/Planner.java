// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.move;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TopicPartition;
import io.tidemark.metadata.control.balance.Balancer;
import io.tidemark.metadata.control.balance.ReplicaSet;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans reassignments. The goals, by priority: each partition in as many racks as possible, equal replica counts on all brokers,
 * the fewest replicas copied. A broker that is fenced, stopping, draining or decommissioned receives no replica.
 * With {@code primary.rack}, each site gets half of every partition.
 */
public final class Planner {
    private final List<TopicDescription> topics;
    private final @Nullable String primary;
    private final Map<Integer, String> racks = new HashMap<>();
    private final Set<Integer> live = new TreeSet<>();
    private final Set<Integer> available = new TreeSet<>();

    /** The same for a cluster that may span two sites. */
    public Planner(DescribeClusterResponse cluster, List<TopicDescription> topics) {
        this.topics = topics;
        this.primary = cluster.getPrimaryRack().isEmpty() ? null : cluster.getPrimaryRack();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            racks.put(broker.getBrokerId(), broker.getRack());
            if (!broker.getFenced() && !broker.getInControlledShutdown()) {
                live.add(broker.getBrokerId());
                if (!broker.getDraining() && !broker.getDecommissioned()) {
                    available.add(broker.getBrokerId());
                }
            }
        }
    }

    /** Returns how many partitions {@link #rebalance} skips because they are moving or a reassignment could not complete. */
    public long skipped() {
        return topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .filter(partition -> !isMovable(partition))
                .count();
    }

    /** Balances the whole cluster. {@code sizeBytes} breaks ties and may be incomplete. */
    public List<Reassignment> rebalance(Map<TopicPartition, Long> sizeBytes) {
        List<ReplicaSet> sets = balanced((name, partition) -> {
            if (!isMovable(partition)) {
                return fixed(name, partition);
            }
            List<Integer> replicas = partition.getReplicasList();
            List<Integer> pinned =
                    replicas.stream().filter(id -> !available.contains(id)).toList();
            return new ReplicaSet(
                            subject(name, sizeBytes.getOrDefault(name, 0L)),
                            replicas,
                            pinned,
                            available,
                            replicas.size(),
                            racks)
                    .acrossSites(primary);
        });
        Map<TopicPartition, List<Integer>> changes = changes(sets);
        Map<Integer, Integer> leaders = new HashMap<>();
        sets.stream()
                .flatMap(set -> successions(set.ordered()))
                .forEach(order -> leaders.merge(order.get(0), 1, Integer::sum));
        Balancer.spreadLeaders(
                leaders, changes.values().stream().flatMap(this::successions).toList(), available);
        return reassignments(changes);
    }

    private Stream<List<Integer>> successions(List<Integer> replicas) {
        return primary == null ? Stream.of(replicas) : new SiteLayout(primary, racks::get).stretches(replicas).stream();
    }

    /** Adds or removes replicas of one topic, and moves none. */
    public List<Reassignment> resize(String topic, int replicationFactor) {
        return reassignments(changes(balanced((name, partition) ->
                name.topic().equals(topic) && target(partition).size() != replicationFactor
                        ? resized(name, partition, replicationFactor).acrossSites(primary)
                        : fixed(name, partition))));
    }

    private ReplicaSet resized(TopicPartition name, PartitionRecord partition, int size) {
        if (isMoving(partition) || partition.getLeader() < 0) {
            throw CommandException.failed("cannot change the replication factor while " + name
                    + (isMoving(partition)
                            ? " is being reassigned; see 'tidemark partition reassign --verify'"
                            : " is offline; see 'tidemark cluster health'"));
        }
        List<Integer> replicas = partition.getReplicasList();
        if (size > replicas.size()) {
            long limit = Stream.concat(replicas.stream(), available.stream())
                    .distinct()
                    .count();
            if (size > limit) {
                throw CommandException.failed("replication factor " + size + " needs " + size + " brokers, but only "
                        + limit + " are available for " + name);
            }
            return new ReplicaSet(subject(name, 0), replicas, replicas, available, size, racks);
        }
        // The leader stays, and replicas that are out of sync are removed first.
        List<Integer> isr = partition.getIsrList();
        return isr.size() >= size
                ? new ReplicaSet(subject(name, 0), replicas, List.of(partition.getLeader()), isr, size, racks)
                : new ReplicaSet(subject(name, 0), replicas, isr, replicas, size, racks);
    }

    private List<ReplicaSet> balanced(BiFunction<TopicPartition, PartitionRecord, ReplicaSet> constraints) {
        List<ReplicaSet> sets = new ArrayList<>();
        for (TopicDescription topic : topics) {
            for (PartitionRecord partition : topic.getPartitionsList()) {
                sets.add(constraints.apply(new TopicPartition(topic.getName(), partition.getPartition()), partition));
            }
        }
        new Balancer(List.copyOf(available), sets).run();
        return sets;
    }

    private ReplicaSet fixed(TopicPartition name, PartitionRecord partition) {
        List<Integer> replicas = target(partition);
        return new ReplicaSet(subject(name, 0), replicas, replicas, List.of(), replicas.size(), racks);
    }

    private static ReplicaSet.Subject subject(TopicPartition name, long sizeBytes) {
        return new ReplicaSet.Subject(name.topic(), name.partition(), sizeBytes);
    }

    private boolean isMovable(PartitionRecord partition) {
        return !isMoving(partition) && partition.getLeader() >= 0 && live.containsAll(partition.getReplicasList());
    }

    private static boolean isMoving(PartitionRecord partition) {
        return partition.getAddingCount() > 0 || partition.getRemovingCount() > 0;
    }

    private static List<Integer> target(PartitionRecord partition) {
        return partition.getReplicasList().stream()
                .filter(id -> !partition.getRemovingList().contains(id))
                .toList();
    }

    private static Map<TopicPartition, List<Integer>> changes(List<ReplicaSet> sets) {
        Map<TopicPartition, List<Integer>> changes = new TreeMap<>();
        sets.stream()
                .filter(ReplicaSet::isChanged)
                .forEach(set -> changes.put(
                        new TopicPartition(set.subject().topic(), set.subject().partition()), set.ordered()));
        return changes;
    }

    private static List<Reassignment> reassignments(Map<TopicPartition, List<Integer>> changes) {
        return changes.entrySet().stream()
                .map(change -> Reassignment.newBuilder()
                        .setTopic(change.getKey().topic())
                        .setPartition(change.getKey().partition())
                        .addAllReplicas(change.getValue())
                        .build())
                .toList();
    }
}
