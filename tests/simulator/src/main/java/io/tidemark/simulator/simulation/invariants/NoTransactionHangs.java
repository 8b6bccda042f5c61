// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.transaction.Participants;
import org.jspecify.annotations.Nullable;

/** Whatever is open in a partition has a marker coming, unless an unclean election has lost one of its producer. */
record NoTransactionHangs(TransactionModel model) implements Invariant {
    @Override
    public String name() {
        return "every open transaction is in its coordinator's record";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        CommittedPartition partition = step.isLeader() ? model.committed(step) : null;
        if (partition == null
                || partition.openProducers().isEmpty()
                || !model.decisions().catchUp()) {
            return null;
        }
        for (long producerId : partition.openProducers()) {
            if (!model.decisions().expects(producerId, Participants.of(step.key()))
                    && !TransactionModel.mayHaveOrphan(
                            step, TransactionModel.committedLineage(step), partition.endOffset(), producerId)) {
                return "no coordinator will end the transaction of producer " + producerId + ": " + step;
            }
        }
        return null;
    }
}
