// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;

/**
 * The commit time that a batch of a committed transaction carries once a backup or mirror has read it. Copies have no markers, so
 * this is all that ties the parts of a transaction together. It takes the place of the producer's epoch and sequence, which mean
 * nothing in a copy: both fields are negative, and their other 15 and 31 bits hold the time in epoch milliseconds.
 */
public final class CommitTimes {
    /** The commit time of a batch outside a transaction. */
    public static final long NONE = -1;

    /**
     * How far the clocks of a cluster's brokers may differ. A transaction's batches arrive before its commit, so a copy that is
     * complete until this long after a time has every transaction that committed by then.
     */
    public static final long CLOCK_ERROR_MS = 250;

    /**
     * The commit times of a transactional id do not fall, so that a copy keeps a prefix of its transactions. One that is further
     * ahead of the clock than this is ignored, or every later transaction would be dated as wrongly.
     */
    public static final long AHEAD_MAX_MS = 86_400_000;

    private static final int SEQUENCE_BITS = Integer.SIZE - 1;

    /** In the year 4199. A later time would make the epoch -1, which means no producer. */
    private static final long TIME_MAX_MS = ((long) Short.MAX_VALUE << SEQUENCE_BITS) - 1;

    private CommitTimes() {}

    /** Turns a transactional batch into a plain one with a commit time, in place. */
    public static void stamp(ByteBuffer batch, long commitTimeMs) {
        long timeMs = Math.max(0, Math.min(commitTimeMs, TIME_MAX_MS));
        RecordBatch.setTransactional(batch, false);
        RecordBatch.setProducer(
                batch,
                RecordBatch.producerId(batch),
                (short) (Short.MIN_VALUE | (int) (timeMs >>> SEQUENCE_BITS)),
                Integer.MIN_VALUE | (int) timeMs);
    }

    /** A batch's commit time, or {@link #NONE}. */
    public static long of(ByteBuffer batch) {
        short epoch = RecordBatch.producerEpoch(batch);
        return epoch >= -1 || RecordBatch.producerId(batch) < 0
                ? NONE
                : (long) (epoch & Short.MAX_VALUE) << SEQUENCE_BITS
                        | (RecordBatch.baseSequence(batch) & Integer.MAX_VALUE);
    }

    /**
     * Whether a batch has records of a producer and no trace of a transaction, as compaction leaves a producer's last batches. A restored
     * batch without an epoch is meant to have no time.
     */
    public static boolean mayBeLost(ByteBuffer batch) {
        return RecordBatch.count(batch) > 0
                && RecordBatch.producerId(batch) >= 0
                && RecordBatch.producerEpoch(batch) != -1
                && !RecordBatch.isTransactional(batch)
                && of(batch) == NONE;
    }

    /** The batch without its commit time: a copy if it has one. */
    public static ByteBuffer without(ByteBuffer batch) {
        if (of(batch) == NONE) {
            return batch;
        }
        ByteBuffer copy =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        RecordBatch.setProducer(copy, RecordBatch.NO_PRODUCER_ID, (short) -1, -1);
        return copy;
    }
}
