// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import org.jspecify.annotations.Nullable;

/** A cleanly elected leader holds every committed record. Data loss is accounted for at unclean elections. */
final class LeaderCompleteness implements Invariant {
    @Override
    public String name() {
        return "I1 leader completeness";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        boolean mayHaveLost = step.mayHaveLost();
        boolean isCurrent = step.now().leaderEpoch() == step.metadata().leaderEpoch();
        // An uncleanly elected leader may take over only after the election. The records it lacks are the lost ones.
        boolean isWhoMayLose =
                mayHaveLost && step.now().leaderEpoch() == step.metadata().lastUncleanLeaderEpoch();
        if (!step.beganToLead() || !(isCurrent || isWhoMayLose)) {
            return null;
        }
        String difference = step.truth().difference(step.log(), 0, Long.MAX_VALUE);
        if (difference != null) {
            if (!mayHaveLost) {
                return step + ": " + difference;
            }
            step.truth().cutTo(step.log(), step.metadata().lastUncleanLeaderEpoch());
        }
        step.truth().lossSettled(step.metadata().lastUncleanLeaderEpoch());
        if (!mayHaveLost) {
            return null;
        }
        step.truth().lostBelowLogStart(step.log(), step.metadata().lastUncleanLeaderEpoch());
        return step.truth().adopt(step.log(), step.now().highWatermark());
    }
}
