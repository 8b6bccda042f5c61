// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.clients.SimConsumer;
import io.tidemark.simulator.simulation.clients.SimProducer;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a healed cluster has converged. Every broker runs, every replica leads or follows and has the same log, no
 * write is pending, and the consumers have read everything.
 */
public final class Rest {
    private Rest() {}

    /** Describes the first condition that is not met; null if the cluster has converged. */
    public static @Nullable String missing(Stage stage, List<SimProducer> producers, List<SimConsumer> consumers) {
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            if (broker == null || !broker.isRunning()) {
                return "L1 broker " + machine.node() + " is "
                        + (broker == null
                                ? "down"
                                : broker.phase() + " "
                                        + broker.image().brokers().get(broker.node()));
            }
            Demotion demotion = Demotion.of(stage.quorum().image(), machine.node());
            if (demotion != null && demotion.isFailing()) {
                return "L1 broker " + machine.node() + " is still demoted: " + demotion;
            }
            if (!broker.image().topics().equals(stage.quorum().image().topics())) {
                return "L3 broker " + machine.node() + " has an old image";
            }
        }
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (stage.oracle().isBeyondBudget(new PartitionKey(topic.topicId(), number))) {
                    continue;
                }
                if (!partition.hasLeader()) {
                    return "L7 " + topic.name() + " has no leader: " + partition;
                }
                if (!partition.adding().isEmpty() || !partition.removing().isEmpty()) {
                    return "L6 " + topic.name() + " still moves: " + partition;
                }
                if (mustMove(stage.quorum().image(), partition)) {
                    return "L6 " + topic.name() + " is still on a decommissioned broker: " + partition;
                }
                if (!new TreeSet<>(partition.isr()).equals(new TreeSet<>(partition.replicas()))) {
                    return "L5 " + topic.name() + " is not in sync: " + partition;
                }
            }
        }
        for (SimProducer producer : producers) {
            if (!producer.isIdle()) {
                return "L4 producer " + producer.node() + " waits: " + producer.describe();
            }
        }
        String unrest = replicas(stage);
        for (SimConsumer consumer : consumers) {
            unrest = unrest == null ? consumer.missing() : unrest;
        }
        return unrest;
    }

    /** An operator's late reassignment can leave too few brokers for a decommission. */
    private static boolean mustMove(ClusterImage image, PartitionImage partition) {
        return partition.replicas().stream().anyMatch(id -> BalancerCommands.isDecommissioned(image, id))
                && image.brokers().keySet().stream()
                        .anyMatch(id -> !BalancerCommands.isDecommissioned(image, id)
                                && !partition.replicas().contains(id));
    }

    private static @Nullable String replicas(Stage stage) {
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            if (broker == null) {
                return "L1 broker " + machine.node() + " is down";
            }
            for (PartitionHost host : broker.hosts()) {
                if (stage.oracle().isBeyondBudget(host.key())) {
                    continue;
                }
                ReplicaState state = host.state();
                if (state.highWatermark() != state.logEndOffset()) {
                    return "L8 " + host.label() + " on broker " + machine.node() + " " + state;
                }
                if (state.logEndOffset() != stage.oracle().truth(host.key()).highWatermark()) {
                    return "L5 " + host.label() + " on broker " + machine.node() + " ends at " + state.logEndOffset()
                            + ", committed is "
                            + stage.oracle().truth(host.key()).highWatermark();
                }
            }
        }
        return null;
    }
}
