// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierRecord;
import org.jspecify.annotations.Nullable;

/** A job that a {@link TierLeader} has started, and how far it has come. Shard thread only. */
final class TierRun {
    final TierJob job;
    final Kind kind;

    /** The row that the job began with. The job ends, in any phase, once the image shows another version or end offset. */
    final TierRecord base;

    Phase phase = Phase.READY;

    /** The job's result. Invariant: it is set, and has a change, exactly in {@code COMMITTING} and {@code AWAITING_ROW}. */
    TierJob.@Nullable Done done;

    enum Kind {
        /** Looks for roots that the row lacks. */
        CHECK,
        /** Looks for lost objects, and uploads their records again. */
        REPAIR,
        /** Removes erased records from the objects. */
        ERASE,
        /** Uploads new records, if there are any, and writes a root. */
        UPLOAD
    }

    /**
     * A job has at most one step or request in flight.
     *
     * <pre>
     * READY        --a step is started------------------> WORKING
     * WORKING      --more to do, or the store is down---> READY
     * WORKING      --the step needs a confirmation------> CONFIRMING --the controller agrees--> READY
     * WORKING      --done, with a change----------------> COMMITTING --an answer or timeout---> AWAITING_ROW
     * AWAITING_ROW --the row is unchanged after a pause-> COMMITTING
     * </pre>
     *
     * A job also ends when it has nothing to commit, when the controller refuses it, or on a failure that a retry cannot cure.
     */
    enum Phase {
        /** The next step can start. */
        READY,
        /** A step runs on a tier thread. */
        WORKING,
        /** The controller is being asked whether this broker still leads. */
        CONFIRMING,
        /** The controller is being asked to apply the change. */
        COMMITTING,
        /** That request has ended, but only the image shows whether the change was applied. */
        AWAITING_ROW
    }

    TierRun(TierJob job, TierRecord base, Kind kind) {
        this.job = job;
        this.base = base;
        this.kind = kind;
    }

    boolean isInFlight() {
        return phase != Phase.READY && phase != Phase.AWAITING_ROW;
    }

    /** What to commit; null until the last step has ended. */
    @Nullable
    TierChange change() {
        return done == null ? null : done.change();
    }
}
