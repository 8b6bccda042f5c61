// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.ArrivalStamp;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition: record batches in format v2, stored as given, found by offset.
 *
 * <p>One owner thread calls the methods that change the log ({@link #append}, {@link #appendEpoch},
 * {@link #truncateTo}, {@link #trimTo}, {@link #close}). {@link #read}, {@link #offsetForTime}, {@link #fold} and
 * {@link #flush} may be called from other threads at the same time.
 *
 * <p>After the first failed change that may have left bytes behind, the log is failed: every later change throws
 * {@link LogFailedException}, but stored batches can still be read. A change that is refused before its first byte (no
 * space) throws {@link DiskFullException} and leaves the log usable.
 */
public interface PartitionLog extends Closeable {
    /** First offset of the log. */
    long logStartOffset();

    /** Offset after the last record. */
    long logEndOffset();

    /** The end of the fsynced records; at most the log end offset. */
    long flushedEndOffset();

    /** A log start that no power failure takes back. A flush raises it to the log start. */
    default long flushedStartOffset() {
        return logStartOffset();
    }

    /** Bytes of live batches, for retention. */
    long sizeBytes();

    /** An estimate of the bytes of the batches from an offset on, which errs towards too few. Reads no file. */
    default long sizeBytesFrom(long offset) {
        return 0;
    }

    /**
     * Leader epochs in the log with the offset each begins at, strictly increasing in epoch, including a trailing epoch
     * that has no records yet.
     */
    List<EpochStart> epochs();

    /**
     * Appends one whole batch, as it is. Its base offset must be the log end offset, or above it when {@code
     * previousEndOffset} says that the gap was compacted away on the leader.
     *
     * @param batch from position to limit one batch with offsets and leader epoch set; not changed, not kept
     * @param previousEndOffset end offset of the batch before it in the leader's log; equal to the log end offset
     */
    void append(ByteBuffer batch, long previousEndOffset) throws IOException;

    /** As {@link #append(ByteBuffer, long)}, and stores an {@link ArrivalStamp} with the batch. */
    void append(ByteBuffer batch, long previousEndOffset, long stamp) throws IOException;

    /** Notes that {@code leaderEpoch} begins at the log end offset. An epoch not above the last one is ignored. */
    void appendEpoch(int leaderEpoch) throws IOException;

    /**
     * Whether {@link #appendEpoch} is better left until the next append, because it would open the log for writing and
     * repair nothing. Owner thread.
     */
    default boolean prefersDeferredEpoch() {
        return false;
    }

    /**
     * Reads whole batches from the batch that holds {@code offset}, as long as they end at or below {@code
     * upperOffset}, up to {@code maxBytes} but at least one batch. Empty when {@code offset} is at or above {@code
     * upperOffset} or the log end.
     *
     * @throws OffsetOutOfRangeException if the offset is below the log start or above the log end
     * @throws DamagedLogException if the batch boundaries are corrupt
     */
    LogSlice read(long offset, int maxBytes, long upperOffset) throws IOException;

    /**
     * Like {@link #read}, for cold data: loads it into memory, which may block, and verifies each batch's checksums.
     * The slice ends before the first damaged batch.
     *
     * @throws OffsetOutOfRangeException if the offset is below the log start or above the log end
     * @throws DamagedLogException if the first batch is damaged, or the batch boundaries are corrupt
     */
    LogSlice readVerified(long offset, int maxBytes, long upperOffset) throws IOException;

    /**
     * Truncates the log at {@code endOffset}, which must be a batch boundary or below the log end. A batch that spans
     * it is removed entirely, so the new end may be lower than requested. Truncation to the log start keeps the state
     * derived from deleted batches; truncation below it may not.
     *
     * @param leaderEpoch epoch of the leader that caused the truncation, for information
     * @return the new log end offset
     */
    long truncateTo(long endOffset, int leaderEpoch) throws IOException;

    /**
     * Drops everything and starts empty at {@code offset}, which may be above the log end: the leader's log begins
     * later than this one ends.
     *
     * @param folded the leader's {@link LogFold#save} snapshot of all batches below {@code offset}; null if unknown
     */
    void restartAt(long offset, @Nullable ByteBuffer folded) throws IOException;

    /** Raises the log start offset; storage wholly below it is deleted later. Lower values are ignored. */
    void trimTo(long logStartOffset) throws IOException;

    /**
     * Applies retention by size and time to whole segments below {@code upperOffset}.
     *
     * @return the log start offset that retention asks for; the caller passes it to {@link #trimTo}
     */
    long retainedStart(RetentionPolicy policy, long nowMs, long upperOffset);

    /**
     * Fsyncs everything that was appended before the call. Blocks; runs on a flusher thread.
     *
     * @return the flushed end offset
     */
    long flush() throws IOException;

    /**
     * Like {@link #flush}, but does not block, and shares one fsync with other logs. A node of level 12 cannot recover what this commits.
     *
     * @return what starts the write, to be run once after many calls; null if the caller must flush the log instead
     */
    default @Nullable Runnable commit(Commit commit) {
        return null;
    }

    /** Gets one of the two outcomes of {@link #commit}, on any thread. It must neither block nor throw. */
    interface Commit {
        /** Everything that was appended before the call is on disk. */
        void onDurable(long flushedEndOffset);

        /** The caller must flush the log. */
        void onDeclined();
    }

    /**
     * First offset within {@code [logStart, upperOffset)} whose record's timestamp is at or after {@code timestampMs};
     * null when there is none.
     */
    @Nullable
    TimestampedOffset offsetForTime(long timestampMs, long upperOffset) throws IOException;

    /** Walks the headers of all live batches from the one that holds {@code fromOffset} on. */
    void scan(long fromOffset, BatchVisitor visitor) throws IOException;

    /**
     * Replays all batches into a value, including trimmed ones: the snapshot at a segment's end replaces the batches
     * below it, even after they are deleted. Truncated batches do not count. The state that the log was given when it
     * was reset does.
     *
     * @return false when nothing is known of the batches below the first that is left: then only the others are in the value
     */
    default boolean fold(LogFold fold) throws IOException {
        return fold(fold, Long.MAX_VALUE);
    }

    /**
     * Like {@link #fold(LogFold)}, but only for the batches that end at or below an offset.
     *
     * @throws OffsetOutOfRangeException if batches above the offset are deleted, since a snapshot cannot be split
     */
    boolean fold(LogFold fold, long upperOffset) throws IOException;

    /**
     * Digests the {@link LogFold#rememberedOffsets remembered} batches that are still stored, trimmed ones included. The log does
     * so by itself before it deletes or compacts records. Any thread; blocks.
     *
     * @param belowOffset the digests of all other batches below it are dropped
     */
    void keepDigests(LogFold producers, long belowOffset) throws IOException;

    /** The kept digests of the batches whose last offsets lie in a range, encoded. Any thread. */
    ByteBuffer digests(long fromOffset, long toOffset) throws IOException;

    /** Stores {@link #digests} of the leader's log, whose records this log will never have. Any thread; blocks. */
    void addDigests(ByteBuffer digests) throws IOException;

    /**
     * Keeps only the last record of each key, in sealed segments below {@code upperOffset}. Blocks for a long time;
     * runs on its own thread, one pass at a time for each log. It never undoes a concurrent change of the log.
     *
     * @param upperOffset records at or above it are ignored, because uncommitted records must not replace committed
     *     ones
     */
    CompactionReport compact(CompactionPolicy policy, long nowMs, long upperOffset) throws IOException;

    /** End of the compacted part of the log. Records below it may have replaced earlier records of their keys. */
    long compactedEndOffset();

    /** Like {@link #compactedEndOffset}, but also counts a pass that is still running or did not finish. */
    default long compactingEndOffset() {
        return compactedEndOffset();
    }

    /**
     * Seals the last segment if it has reached its age or size limit or lies entirely below the log start, so that
     * compaction and retention also reach a log without writes. Owner thread.
     */
    void rollIfDue() throws IOException;

    /** Sets whether appends are copies from a leader. On a nearly full disk those are refused later than new records. */
    default void setFollower(boolean isFollower) {
        // All appends are treated alike.
    }

    /** Changes settings from the next append on. Owner thread. */
    void configure(LogConfig config);

    /**
     * Releases files and memory if the log was not used since the last call; the next use reacquires them. The owner
     * thread calls it periodically.
     */
    default void restWhenIdle() throws IOException {
        // Nothing is held.
    }

    /** Releases files and memory now; the next use reacquires them. Owner thread. */
    default void rest() throws IOException {
        // Nothing is held.
    }

    /** Flushes and closes; the next open finds a clean log. */
    @Override
    void close() throws IOException;

    /** Closes a log that is about to be deleted, without writing anything more to disk. */
    default void discard() throws IOException {
        close();
    }

    /** Sees one batch. The buffer, from position to limit the whole batch, is valid only during the call. */
    @FunctionalInterface
    interface BatchVisitor {
        /** Called for each batch in order of offset. */
        void onBatch(ByteBuffer batch) throws IOException;
    }
}
