// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.diagnostics.PartitionHealth;
import io.tidemark.v1.PartitionRecord;
import java.util.List;

/**
 * Where a partition's replicas are.
 *
 * @param leader -1 if there is none
 */
record PartitionRow(
        String topic,
        int id,
        State state,
        int leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> adding,
        int minIsr) {
    /** In ascending order of severity. */
    enum State {
        IN_SYNC,
        UNDER_REPLICATED,
        UNDER_MIN_ISR,
        OFFLINE;

        static State of(PartitionRecord partition) {
            PartitionHealth health = new PartitionHealth(partition);
            if (health.isOffline()) {
                return OFFLINE;
            }
            if (health.isUnderMinIsr()) {
                return UNDER_MIN_ISR;
            }
            return health.isUnderReplicated() ? UNDER_REPLICATED : IN_SYNC;
        }
    }

    static PartitionRow of(String topic, PartitionRecord partition) {
        return new PartitionRow(
                topic,
                partition.getPartition(),
                State.of(partition),
                partition.getLeader(),
                partition.getLeaderEpoch(),
                partition.getReplicasList(),
                partition.getIsrList(),
                partition.getAddingList(),
                partition.getMinIsr());
    }
}
