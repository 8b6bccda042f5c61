// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * State that is derived from the log's batches in offset order, such as the producer state. The log saves a snapshot at
 * the end of a segment, so that the state need not be rebuilt from all batches, and before it deletes a segment, so
 * that deletion does not change the state. Used by one thread at a time.
 */
public interface LogFold {
    /** Forgets everything: the value of an empty log. */
    void clear();

    /** Restores the state from the output of {@link #save}. */
    void restore(ByteBuffer saved);

    /** As {@link #restore(ByteBuffer)}, for a value whose batches all arrived by a time, in epoch milliseconds. */
    void restore(ByteBuffer saved, long arrivedByMs);

    /** Takes the next batch that was not imported, with its {@link ArrivalStamp}. The buffer is valid only during the call. */
    void onStamped(ByteBuffer batch, long stamp);

    /** Takes a batch that is {@link ArrivalStamp#IMPORTED}, in place of {@link #onStamped}. */
    void onImported(ByteBuffer batch, long stamp);

    /** Whether any batch so far belongs to a transaction. The log then withholds no batch that may still be repaired. */
    boolean hasTransactions();

    /** Takes the place of lost batches that may have included transaction markers. The offsets are half-open. */
    void onLostMarkers(long fromOffset, long toOffset);

    /**
     * The batches whose headers compaction must keep, so that a copy of the log has this value; null if the value says
     * nothing about producers.
     */
    @Nullable
    Predicate<ByteBuffer> neededHeaders();

    /** The {@link #neededHeaders} of which each producer needs only its last. */
    Predicate<ByteBuffer> replaceableHeaders();

    /** The last offsets of the batches that a producer may still retry, ascending. The log keeps their digests. */
    long[] rememberedOffsets();

    /** The log will never again hold transactional records below the offset, even after a crash. */
    void forgetBelow(long offset);

    /** The value as bytes. */
    ByteBuffer save();
}
