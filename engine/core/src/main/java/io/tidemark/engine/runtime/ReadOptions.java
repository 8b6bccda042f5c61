// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.runtime.tier.TierRead;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a fetch, or a look-up of an offset, sees the log.
 *
 * @param readsCommitted whether the reader needs the outcomes of the transactions that it gets
 * @param stopsAtCut whether the log ends before the first batch that a mirror's cut withholds
 * @param hidden looks up the retracted records when the read begins, which can be long after the request; thread-safe
 * @param tier filled in if the read turns to the tier; null for the broker's own reads
 */
public record ReadOptions(
        Reader reader,
        boolean readsCommitted,
        boolean stopsAtCut,
        Supplier<HiddenRecords> hidden,
        @Nullable TierRead tier) {
    /** The whole log, as it is stored. */
    public static final ReadOptions STORED =
            new ReadOptions(Reader.CONSUMER, false, false, () -> HiddenRecords.NONE, null);

    /** The same for a follower. */
    public static final ReadOptions FOLLOWER =
            new ReadOptions(Reader.FOLLOWER, false, false, () -> HiddenRecords.NONE, null);

    /** Who reads. */
    public enum Reader {
        CONSUMER,
        /** A backup or mirror, which needs commit times and the progress of compaction. */
        COPY,
        /** Needs the digests of what it cannot read in full, and is never served from the tier. */
        FOLLOWER
    }

    boolean isFollower() {
        return reader == Reader.FOLLOWER;
    }

    /** The markers that the reader needs for its transactional batches; null for none. */
    @Nullable
    MarkerRuns neededMarkers(MarkerIndex index) {
        if (!readsCommitted) {
            return null;
        }
        return reader == Reader.COPY ? index.all() : index.aborts();
    }
}
