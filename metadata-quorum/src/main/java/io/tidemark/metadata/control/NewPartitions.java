// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Partitions that begin, and what may be wrong with the replicas asked for. */
final class NewPartitions {
    /** Most partitions of a topic. */
    static final int MAX_PARTITIONS = 10_000;

    private NewPartitions() {}

    /**
     * One line that says what is wrong with an assignment; null when it is legal.
     *
     * @param size number of replicas that every partition must have
     */
    static @Nullable String problem(ClusterDraft cluster, List<List<Integer>> assignment, int size) {
        for (List<Integer> replicas : assignment) {
            String problem = replicas.size() != size
                    ? "replicas " + replicas
                            + ": every partition must have the same number of replicas, equal to the"
                            + " replication factor and at least one"
                    : problem(cluster, replicas);
            problem = problem == null ? decommissioned(cluster, replicas) : problem;
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** One line that says what is wrong with a partition's replicas; null when they are legal. */
    static @Nullable String problem(ClusterDraft cluster, List<Integer> replicas) {
        if (replicas.isEmpty()) {
            return "replicas " + replicas + ": every partition must have the same number of replicas, equal to the"
                    + " replication factor and at least one";
        }
        if (new TreeSet<>(replicas).size() != replicas.size()) {
            return "replicas " + replicas + " list a broker twice";
        }
        for (Integer brokerId : replicas) {
            if (cluster.broker(brokerId) == null) {
                return "replicas " + replicas + ": broker " + brokerId + " is not registered; start it first";
            }
        }
        return null;
    }

    /** One line that names a broker among these that must not get a new replica; null if there is none. */
    static @Nullable String decommissioned(ClusterDraft cluster, List<Integer> brokerIds) {
        return brokerIds.stream()
                .filter(id -> BalancerCommands.isDecommissioned(cluster.before(), id))
                .map(id -> "replicas " + brokerIds + ": broker " + id + " is decommissioned; choose another")
                .findFirst()
                .orElse(null);
    }

    /** A partition whose replicas are in sync if they are alive, since there is nothing to catch up with. */
    static PartitionImage of(ClusterDraft cluster, List<Integer> replicas, TopicConfigs configs) {
        List<Integer> isr = BrokerIds.where(replicas, cluster::isEligible);
        List<Integer> leaders = BrokerIds.where(isr, cluster::takesLeaders);
        return new PartitionImage(
                List.copyOf(replicas),
                List.of(),
                List.of(),
                isr,
                List.of(),
                List.of(),
                isr.isEmpty() ? PartitionImage.NO_LEADER : (leaders.isEmpty() ? isr : leaders).get(0),
                0,
                0,
                Math.min(configs.minInSyncReplicas(), replicas.size()),
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                RackMinimum.of(configs, replicas.size()),
                RackMinimum.racksOf(cluster, replicas));
    }
}
