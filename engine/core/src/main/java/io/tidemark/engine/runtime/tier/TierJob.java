// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.tier.TierException;
import io.tidemark.v1.TierChange;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A leader's work on the store. Its steps block, and run one at a time. A step that failed may be repeated. */
@FunctionalInterface
public interface TierJob {
    Step step(AttachedTier tier) throws TierException, IOException;

    /** What came of a step. */
    sealed interface Step {}

    /** There is more to do, after the other partitions have had a turn. */
    record More() implements Step {}

    /** The next step must wait until the controller has confirmed that this broker still leads. */
    record Confirm() implements Step {}

    /** The store, the log or the code failed. */
    record Failed(Exception cause) implements Step {}

    /**
     * The job has ended.
     *
     * @param change what to commit, without the partition and the expected state; null for nothing
     * @param oldest the first data objects once that is committed; null if the job did not read them
     */
    record Done(@Nullable TierChange change, @Nullable List<RetainedSegment> oldest) implements Step {}
}
