// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.BalancerMoveRecord;
import io.tidemark.v1.BalancerStatusRecord;
import io.tidemark.v1.ErrorCode;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies a step of the balancer. Steps are numbered, so a plan that did not see the previous step is refused. A move is skipped
 * if its partition changed after it was planned, which protects an operator's reassignment.
 */
final class BalancerSteps {
    private BalancerSteps() {}

    static Decision decide(ClusterDraft cluster, BalancerCommands.Step command) {
        BalancerStatusRecord status = command.step().getStatus();
        long next = BalancerCommands.status(cluster.before()).getStep() + 1;
        if (status.getStep() != next) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, "the balancer's next step is " + next);
        }
        cluster.put(BalancerCommands.STATUS, status);
        long throttle = BalancerCommands.settings(cluster.before(), status.getDefaults())
                .getThrottleBytesPerS();
        for (BalancerMoveRecord move : command.step().getMovesList()) {
            PartitionKey key = BalancerCommands.key(move);
            PartitionImage partition = cluster.partition(key);
            if (partition != null && partition.partitionEpoch() == move.getPartitionEpoch()) {
                ReplicaChange change = new ReplicaChange(key, move.getReplicasList(), throttle);
                if (Reassignment.outcome(cluster, change).error() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                    cluster.put(BalancerCommands.MOVES, move);
                }
            }
        }
        for (PartitionKey key : cluster.rows(BalancerCommands.MOVES).keySet()) {
            PartitionImage partition = cluster.partition(key);
            if (partition == null || !partition.isMoving()) {
                cluster.remove(BalancerCommands.MOVES, key);
            }
        }
        Sites.adopted(cluster.before()).forEach(key -> cluster.remove(Sites.ADOPTIONS, key));
        freeUnregisteredIds(cluster);
        return cluster.done();
    }

    /** A broker that was decommissioned after it was unregistered has no later event that would remove its mark. */
    private static void freeUnregisteredIds(ClusterDraft cluster) {
        Set<Integer> free =
                new TreeSet<>(cluster.rows(BalancerCommands.DECOMMISSIONS).keySet());
        free.removeAll(cluster.before().brokers().keySet());
        if (!free.isEmpty()) {
            cluster.forEachPartition((key, partition) -> partition.replicas().forEach(free::remove));
            free.forEach(id -> cluster.remove(BalancerCommands.DECOMMISSIONS, id));
        }
    }
}
