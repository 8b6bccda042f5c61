// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a tiered replica. Like its others, they are for its owner thread.
 *
 * @param <E> what takes the replica's effects
 */
public interface TierInputs<E> {
    /** Precedes the assignment from the same image. Null means that the topic is not tiered. */
    void onBounds(@Nullable TierBounds bounds, E out);

    /** Local retention asks to delete the records below an offset from the disk. Only those in the tier go. */
    void onLocalRetention(long offset, E out);

    /** The reset of the log that waits for the store; null for none. */
    @Nullable
    Reset awaitedReset();

    /** Lets that reset proceed when it is next attempted: the store has the local records below the offset. */
    void onResetPermitted(long endOffset);

    /**
     * A reset that would discard uploaded records.
     *
     * @param endOffset only the store has another copy of the local records below it
     * @param isUrgent whether the partition takes no writes until it is done
     */
    record Reset(long endOffset, boolean isUrgent) {}

    /** The first offset on the disk. */
    long localStartOffset();

    /** On a leader, the first offset on each follower's disk by broker id; -1 for one that is not in sync or has not fetched yet. */
    SortedMap<Integer, Long> followerStarts();

    /** The log start that the leader has to commit to the metadata, unless that has it already. */
    long wantedStartOffset();
}
