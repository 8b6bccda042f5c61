// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * How a log is compacted: only the last record of each key is kept.
 *
 * @param deleteRetentionMs how long a tombstone stays after the records that it deletes were removed, milliseconds
 * @param minDirtyShare share of the bytes that must be new before a pass runs, 0 to 1
 * @param memoryBytes bound on the memory for keys; keys that do not fit are left for the next pass
 * @param bytesPerSecond bound on reading and writing
 * @param keepTombstonesFrom tombstones at or above this offset stay whatever their age: a follower has not copied them
 *     yet
 * @param minLagMs a segment is not compacted until this long after its last record arrived
 * @param maxLagMs a segment of this age is compacted whatever share of the bytes is new
 * @param retentionMs the age at which retention deletes a segment; -1 if it does not
 * @param aborted the outcomes of transactions; if null, a pass ends before the first transactional batch
 * @param retracted the records that must not replace or delete the earlier values of their keys
 */
public record CompactionPolicy(
        long deleteRetentionMs,
        double minDirtyShare,
        int memoryBytes,
        long bytesPerSecond,
        long keepTombstonesFrom,
        long minLagMs,
        long maxLagMs,
        long retentionMs,
        @Nullable AbortedBatches aborted,
        Retracted retracted) {
    /** Merging delays the deletion of a record by at most the retention time divided by this. */
    private static final int AGE_CLASSES = 20;

    /**
     * A hidden record replaces nothing. So the value before a hidden tombstone can outlast it, even after a reinstatement, and the
     * tombstone must not expire.
     *
     * @param reinstated encloses the records that were hidden once
     */
    public record Retracted(HiddenRecords hidden, HiddenRecords reinstated) {
        public static final Retracted NONE = new Retracted(HiddenRecords.NONE, HiddenRecords.NONE);

        /** Whatever the arrival time, because keeping a record too many is safe. */
        LongPredicate hiddenIn(ByteBuffer batch) {
            return hidden.within(batch, ArrivalStamp.NONE);
        }

        boolean keepsTombstone(ByteBuffer batch, long offset) {
            return hidden.hides(batch, ArrivalStamp.NONE, offset) || reinstated.mayHide(offset, offset + 1);
        }
    }

    /** A policy for a log without transactions. */
    public CompactionPolicy(
            long deleteRetentionMs,
            double minDirtyShare,
            int memoryBytes,
            long bytesPerSecond,
            long keepTombstonesFrom,
            long minLagMs,
            long maxLagMs,
            long retentionMs) {
        this(
                deleteRetentionMs,
                minDirtyShare,
                memoryBytes,
                bytesPerSecond,
                keepTombstonesFrom,
                minLagMs,
                maxLagMs,
                retentionMs,
                null,
                Retracted.NONE);
    }

    /** This policy, but keeping every tombstone at or above {@code offset}. */
    public CompactionPolicy keepingTombstonesFrom(long offset) {
        return new CompactionPolicy(
                deleteRetentionMs,
                minDirtyShare,
                memoryBytes,
                bytesPerSecond,
                offset,
                minLagMs,
                maxLagMs,
                retentionMs,
                aborted,
                retracted);
    }

    /** This policy, for a pass that is due however few bytes are new. */
    public CompactionPolicy atOnce(boolean isHurried) {
        return new CompactionPolicy(
                deleteRetentionMs,
                0,
                memoryBytes,
                isHurried ? Long.MAX_VALUE : bytesPerSecond,
                keepTombstonesFrom,
                minLagMs,
                maxLagMs,
                retentionMs,
                aborted,
                retracted);
    }

    /** This policy, for one pass over a log with transactions. */
    public CompactionPolicy dropping(AbortedBatches batches) {
        return new CompactionPolicy(
                deleteRetentionMs,
                minDirtyShare,
                memoryBytes,
                bytesPerSecond,
                keepTombstonesFrom,
                minLagMs,
                maxLagMs,
                retentionMs,
                batches,
                retracted);
    }

    /** This policy, for a log with retractions. */
    public CompactionPolicy respecting(Retracted records) {
        return new CompactionPolicy(
                deleteRetentionMs,
                minDirtyShare,
                memoryBytes,
                bytesPerSecond,
                keepTombstonesFrom,
                minLagMs,
                maxLagMs,
                retentionMs,
                aborted,
                records);
    }

    /** Whether a pass must stop before this segment, because it has uncompacted records within the minimum lag. */
    public boolean isTooRecent(RetainedSegment segment, long dirtyOffset, long nowMs) {
        return minLagMs > 0 && segment.endOffset() > dirtyOffset && nowMs - segment.lastAppendMs() < minLagMs;
    }

    /**
     * Whether two segments may become one, which is as young as the younger. Time is cut into fixed intervals, because with a
     * limit on the difference a merged segment would be renewed again by every pass.
     */
    public boolean mayMerge(RetainedSegment one, RetainedSegment other) {
        long intervalMs = Math.max(1, retentionMs / AGE_CLASSES);
        return retentionMs < 0
                || (one.newestMs() / intervalMs == other.newestMs() / intervalMs
                        && one.newestTimestampMs() / intervalMs == other.newestTimestampMs() / intervalMs);
    }

    /** Whether an uncompacted segment has reached the maximum lag. */
    public boolean isOverdue(long createdMs, long nowMs) {
        return nowMs - createdMs >= maxLagMs;
    }
}
