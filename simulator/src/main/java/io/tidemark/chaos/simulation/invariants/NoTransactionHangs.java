// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.engine.transaction.Participants;
import org.jspecify.annotations.Nullable;

/** Whatever is open in a partition has a marker coming. */
record NoTransactionHangs(TransactionModel model) implements Invariant {
    @Override
    public String name() {
        return "every open transaction is in its coordinator's record";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        CommittedPartition partition = step.isLeader() ? model.partition(step.key()) : null;
        if (partition == null
                || partition.openProducers().isEmpty()
                || !model.decisions().catchUp()) {
            return null;
        }
        for (long producerId : partition.openProducers()) {
            if (!model.decisions().expects(producerId, Participants.of(step.key()))) {
                return "no coordinator will end the transaction of producer " + producerId + ": " + step;
            }
        }
        return null;
    }
}
