// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import org.jspecify.annotations.Nullable;

/** A partition that is beyond the guarantee still has the committed records below the suffix that a disk lost. */
final class LossSparesThePrefix implements Invariant {
    @Override
    public String name() {
        return "I1 a lost suffix takes no earlier record";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        boolean isElected = step.beganToLead()
                && step.now().leaderEpoch() == step.metadata().leaderEpoch();
        boolean hasOwnLoss = step.mayHaveLost()
                || step.stage().machines().get(step.broker()).disk().wasRolledBack(step.key());
        String difference = isElected && !hasOwnLoss
                ? step.truth().difference(step.log(), 0, step.truth().sparedEndOffset())
                : null;
        return difference == null ? null : step + ": " + difference;
    }
}
