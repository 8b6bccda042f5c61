// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorLinks;
import org.jspecify.annotations.Nullable;

/** The high watermark lies within the log and, but for an unclean election or a failback, nothing below it is ever cut. */
final class HighWatermarkMonotone implements Invariant {
    @Override
    public String name() {
        return "I4 I12 I14 nothing below the high watermark is taken back";
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState now = step.now();
        if (now.role() == ReplicaState.Role.OFFLINE) {
            return null;
        }
        if (now.logStartOffset() > now.highWatermark() || now.highWatermark() > now.logEndOffset()) {
            return "log start <= high watermark <= log end: " + step;
        }
        ReplicaState before = step.before();
        if (before == null || before.role() == ReplicaState.Role.OFFLINE) {
            return null;
        }
        boolean fell = now.highWatermark() < before.highWatermark() || now.logStartOffset() < before.logStartOffset();
        if (fell && mayHaveMissedTombstones(step, before)) {
            step.stage().world().reached("follower copies again after missed tombstones");
            return null;
        }
        if (fell && step.metadata().lastUncleanLeaderEpoch() < 0 && !wasFailedBack(step)) {
            return "fell without an unclean election: " + step;
        }
        return null;
    }

    private static boolean wasFailedBack(ReplicaStep step) {
        return MirrorLinks.truncations(step.stage().quorum().image())
                .containsKey(step.host().key());
    }

    /** A follower that lacks compacted offsets may drop its log; {@link CandidateCompleteness} checks that nobody counts on it. */
    private static boolean mayHaveMissedTombstones(ReplicaStep step, ReplicaState before) {
        return step.now().logStartOffset() >= before.logStartOffset()
                && !step.isLeader()
                && before.logEndOffset() < step.truth().originals().expiryEndOffset();
    }
}
