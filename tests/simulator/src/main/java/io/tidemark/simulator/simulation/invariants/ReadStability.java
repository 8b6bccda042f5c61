// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.simulator.simulation.cluster.Truth;
import org.jspecify.annotations.Nullable;

/**
 * The records below any replica's high watermark were committed by a leader and never change. This invariant also extends
 * the {@link Truth} whenever a leader advances its high watermark.
 */
final class ReadStability implements Invariant {
    private static final String STALE_CHECKPOINT = "a follower reopens a log that a deposed leader committed alone";

    @Override
    public String name() {
        return "I6 committed records never change";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState now = step.now();
        ReplicaState before = step.before();
        long known = before == null || before.role() == ReplicaState.Role.OFFLINE ? 0 : before.highWatermark();
        if (step.beganToLead() && !step.mayHaveLost()) {
            // A deposed leader's high watermark may cover records that survived an unclean election. Leading commits
            // them.
            known = Math.min(known, step.truth().highWatermark());
        }
        if (now.highWatermark() <= known) {
            return null;
        }
        Truth truth = step.truth();
        int oldestEpoch = Math.min(step.lastEpoch(), before == null ? Integer.MAX_VALUE : before.leaderEpoch());
        long kept = Math.min(step.keptEndOffset(Math.min(oldestEpoch, now.leaderEpoch())), step.heldEndOffset());
        // A checkpoint may predate the loss; the leader then makes the follower truncate.
        boolean reopensLoss = before == null && !step.isLeader() && truth.losses() > 0 && now.highWatermark() > kept;
        if (step.isGivenUp() || reopensLoss) {
            String fault = truth.difference(step.log(), known, Math.min(now.highWatermark(), kept));
            if (fault == null && step.isLeader() && !step.mayHaveLost()) {
                fault = truth.extendByDeposed(step.log(), now.highWatermark());
            }
            return fault == null ? null : step + ": " + fault;
        }
        if (step.mayHaveLost() && truth.difference(step.log(), 0, now.highWatermark()) != null) {
            // This log is from another lineage. Only the winner's log shows which one continues.
            if (step.isLeader()) {
                truth.setAside(step.log(), known, now.highWatermark());
            }
            return null;
        }
        String difference = truth.difference(step.log(), known, now.highWatermark());
        if (difference != null) {
            if (!reopensDeposedLog(step)) {
                return step + ": " + difference;
            }
            step.stage().world().reached(STALE_CHECKPOINT);
            return null;
        }
        if (now.highWatermark() <= truth.highWatermark()) {
            return null;
        }
        if (before == null && !step.isLeader() && now.highWatermark() > truth.sharedEndOffset(step.log())) {
            // The checkpoint covers what a leader committed after an unclean election had deposed it.
            return null;
        }
        // One iteration may advance the high watermark and then end the leader role.
        boolean led = before != null && before.role() == ReplicaState.Role.LEADER;
        if (!step.isLeader() && !led && (step.mayHaveLost() || !step.ledMeanwhile())) {
            return step.mayHaveLost() || before == null
                    ? null
                    : "a follower's high watermark is above all leaders': " + step;
        }
        String fault = truth.extend(step.log(), now.highWatermark());
        return fault == null ? null : step + ": " + fault;
    }

    /** A follower's checkpoint may predate an unclean election. Its first fetch truncates the divergent suffix. */
    private static boolean reopensDeposedLog(ReplicaStep step) {
        long end = Math.min(step.now().highWatermark(), step.truth().sharedEndOffset(step.log()));
        return step.before() == null && !step.isLeader() && step.truth().difference(step.log(), 0, end) == null;
    }
}
