// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.StateWatch;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.PartitionRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The cluster and topic that a nemesis acts on.
 *
 * @param cluster the cluster
 * @param topic topic under load
 * @param topicConfig the topic's config overrides
 * @param watch the states that the nodes report
 * @param clockNanos the history's clock
 * @param random the source of the run's random choices
 */
public record Battlefield(
        ProcessCluster cluster,
        String topic,
        Map<String, String> topicConfig,
        StateWatch watch,
        LongSupplier clockNanos,
        Random random) {
    /** Partitions of the topic under load. */
    public static final int PARTITIONS = 6;

    private static final Duration WHOLE = Duration.ofSeconds(45);
    private static final long DESCRIBE_MS = 3_000;
    private static final long FRESH_NANOS = 2_000_000_000L;

    /** Whether the topic acknowledges writes only after an fsync. */
    boolean isFlushed() {
        return !"replicated".equals(topicConfig.get("durability"));
    }

    private List<NodeSample> fresh() {
        return watch.latestSince(clockNanos.getAsLong() - FRESH_NANOS);
    }

    /** Returns the latest sample from the partition's leader with the highest epoch; empty if no leader reported recently. */
    Optional<PartitionSample> leaderOf(int partition) {
        return fresh().stream()
                .flatMap(sample -> sample.partitions().stream())
                .filter(sample -> sample.partition() == partition && sample.isLeader())
                .max(java.util.Comparator.comparingInt(PartitionSample::leaderEpoch));
    }

    /** The leader of the hottest partition, or else any running node. */
    int hotLeader() {
        return leaderOf(0).map(PartitionSample::leader).orElseGet(this::anyNode);
    }

    /** The leader of a random partition, or else any running node. */
    int anyLeader() {
        return leaderOf(random.nextInt(PARTITIONS)).map(PartitionSample::leader).orElseGet(this::anyNode);
    }

    /** The active controller as the nodes report it, or else any running node. */
    int controller() {
        return fresh().stream()
                .mapToInt(NodeSample::controllerId)
                .filter(nodeId -> nodeId > 0)
                .findFirst()
                .orElseGet(this::anyNode);
    }

    /** The coordinator of all groups, or else any running node. */
    int coordinator() {
        int coordinator = cluster.coordinator();
        return coordinator > 0 ? coordinator : anyNode();
    }

    /** A node that does not lead the hottest partition, preferably a running one that is not the controller. */
    int plainFollower() {
        List<Integer> followers = new ArrayList<>(others(hotLeader()));
        Collections.shuffle(followers, random);
        int controller = controller();
        return followers.stream()
                .filter(nodeId -> nodeId != controller && cluster.isAlive(nodeId))
                .findFirst()
                .orElse(followers.get(0));
    }

    /** A partition as the cluster describes it; empty while no node responds. */
    Optional<PartitionRecord> described(int partition) {
        try {
            return Optional.of(cluster.describe(topic).getPartitions(partition));
        } catch (TidemarkException e) {
            return Optional.empty(); // The caller retries: nodes may be down, some because of the fault.
        }
    }

    /**
     * Waits until one node's description of the hottest partition meets the condition, and returns whether it did. A node that a
     * fault has cut off can describe an old state for long, so the caller chooses one that must know.
     */
    boolean waitForDescription(int nodeId, Duration limit, Predicate<PartitionRecord> condition) {
        NodeAddress node = NodeAddress.parse(cluster.plan(nodeId).address());
        DescribeTopicsRequest request =
                DescribeTopicsRequest.newBuilder().addNames(topic).build();
        Pause pause = new Pause("describing " + topic);
        try (Connections connections = Connections.of(cluster.config())) {
            return waitFor(limit, () -> {
                try {
                    return connections
                            .ask(node, AdminServiceGrpc.getDescribeTopicsMethod(), request, DESCRIBE_MS, pause)
                            .getTopicsList()
                            .stream()
                            .flatMap(described -> described.getPartitionsList().stream())
                            .limit(1)
                            .anyMatch(condition);
                } catch (ExecutionException unanswered) {
                    return false;
                }
            });
        }
    }

    /** A random running node. */
    int anyNode() {
        List<Integer> alive =
                cluster.nodeIds().stream().filter(cluster::isAlive).toList();
        return alive.isEmpty() ? cluster.nodeIds().get(0) : alive.get(random.nextInt(alive.size()));
    }

    /** All nodes but one. */
    List<Integer> others(int nodeId) {
        List<Integer> others = new ArrayList<>(cluster.nodeIds());
        others.remove(Integer.valueOf(nodeId));
        return others;
    }

    /** A random minority of the nodes, as large as possible. */
    List<Integer> minority() {
        List<Integer> nodes = new ArrayList<>(cluster.nodeIds());
        Collections.shuffle(nodes, random);
        return nodes.subList(0, (nodes.size() - 1) / 2);
    }

    /**
     * Waits until every replica is in sync, for faults that require it.
     *
     * @throws IllegalStateException when that takes too long
     */
    void awaitWhole() {
        cluster.awaitWhole(topic, WHOLE);
    }

    /** Waits until the condition holds or the limit expires. Returns whether it held. */
    boolean waitFor(Duration limit, java.util.function.BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            LockSupport.parkNanos(10_000_000L);
        }
        return true;
    }
}
