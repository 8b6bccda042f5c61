// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.EpochList;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.engine.log.chronicle.mapping.SegmentWindows;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One append-only file of the log; a {@link SegmentSpan} defines its live part. The owner thread appends. Other threads
 * see a batch once {@link #endOffset()}, which is written last, has passed it.
 */
public final class Segment {
    private final LogIdentity identity;
    private final int number;
    private final SegmentFile file;
    private final SegmentWindows windows;
    private final SegmentIndex index = new SegmentIndex();
    private final EpochList epochs = new EpochList();
    private final long baseOffset;
    private final @Nullable TailMarker marker;
    private final long createdMs;

    private long recordCount;
    private long batchBytes;
    private long maxTimestampMs = -1;
    private long lastAppendMs;
    private volatile long endOffset;
    private volatile long endPosition;
    private volatile long forcedPosition;
    private volatile boolean retired;
    private volatile boolean keepsTail;
    private volatile boolean isTailBlank;
    private volatile List<CorruptRange> corruptRanges = List.of();
    private volatile List<CorruptRange> withheldRanges = List.of();
    private volatile boolean isSuspect;

    public Segment(
            LogIdentity identity,
            int number,
            SegmentFile file,
            long baseOffset,
            @Nullable TailMarker marker,
            long createdMs) {
        this.identity = identity;
        this.number = number;
        this.file = file;
        this.windows = new SegmentWindows(file, this::endPosition);
        this.baseOffset = baseOffset;
        this.marker = marker;
        this.createdMs = createdMs;
        this.lastAppendMs = createdMs;
        this.endOffset = baseOffset;
    }

    /** A segment as a checkpoint saved it; its index entries are added by the caller. */
    static Segment restore(LogIdentity identity, int number, SegmentFile file, SegmentSnapshot saved) {
        Segment segment = new Segment(identity, number, file, saved.baseOffset(), saved.marker(), saved.createdMs());
        segment.endPosition = saved.endPosition();
        segment.recordCount = saved.recordCount();
        segment.batchBytes = saved.batchBytes();
        segment.maxTimestampMs = saved.maxTimestampMs();
        segment.lastAppendMs = saved.lastAppendMs();
        saved.epochs().forEach(entry -> segment.epochs.assign(entry.leaderEpoch(), entry.startOffset()));
        segment.endOffset = saved.endOffset();
        segment.forcedPosition = saved.endPosition();
        return segment;
    }

    public SegmentSnapshot snapshot() {
        return new SegmentSnapshot(
                baseOffset,
                marker,
                createdMs,
                endOffset,
                endPosition,
                recordCount,
                batchBytes,
                maxTimestampMs,
                lastAppendMs,
                epochs.entries(),
                index.size());
    }

    /**
     * Adds a batch that is on file.
     *
     * @param batch the batch alone
     * @param position where its envelope begins
     */
    public void addBatch(ByteBuffer batch, long position, long appendMs) {
        long maxMs = RecordBatch.maxTimestampMs(batch);
        index.add(RecordBatch.baseOffset(batch), position, maxMs);
        epochs.assign(RecordBatch.leaderEpoch(batch), RecordBatch.baseOffset(batch));
        maxTimestampMs = Math.max(maxTimestampMs, maxMs);
        batchBytes += batch.remaining();
        synchronized (this) {
            countRecord(position + Envelope.BYTES + batch.remaining(), appendMs);
            endOffset = RecordBatch.endOffset(batch);
        }
    }

    /** Adds the beginning of a leader epoch that is on file. */
    public void addEpoch(int leaderEpoch, long recordEnd, long appendMs) {
        epochs.assign(leaderEpoch, endOffset);
        countRecord(recordEnd, appendMs);
    }

    /** Adds records that are on file but corrupt, so that the segment continues behind them. */
    void addCorrupt(CorruptRange range, int leaderEpoch) {
        if (range.toOffset() > range.fromOffset()) {
            index.add(range.fromOffset(), range.fromPosition() + DocumentHeader.BYTES, -1);
            epochs.assign(leaderEpoch, range.fromOffset());
            batchBytes +=
                    Math.max(0, range.toPosition() - range.fromPosition() - DocumentHeader.BYTES - Envelope.BYTES);
        }
        countRecord(range.toPosition(), lastAppendMs);
        endOffset = range.toOffset();
    }

    /** The corruption that has been located, in file order. */
    public List<CorruptRange> corruptRanges() {
        return corruptRanges;
    }

    /** Repaired ranges that a replay may have passed. Only replays read them, until they are {@link #release released}. */
    public List<CorruptRange> withheldRanges() {
        return withheldRanges;
    }

    public synchronized void release(List<CorruptRange> ranges) {
        List<CorruptRange> left = new ArrayList<>(withheldRanges);
        ranges.forEach(left::remove);
        withheldRanges = List.copyOf(left);
    }

    /** Ranges that were given up stay so, or are withheld once they are gone. */
    synchronized void setCorruptRanges(List<CorruptRange> ranges) {
        List<CorruptRange> known = corruptRanges;
        List<CorruptRange> found = ranges.stream()
                .map(range -> known.stream()
                        .filter(old -> old.with(range.fate()).equals(range))
                        .findFirst()
                        .orElse(range))
                .toList();
        List<CorruptRange> withheld = new ArrayList<>(withheldRanges);
        known.stream()
                .filter(old -> old.fate() != CorruptRange.Fate.PENDING && !found.contains(old))
                .forEach(withheld::add);
        // In this order, a cursor finds the range in at least one of the lists.
        withheldRanges = List.copyOf(withheld);
        corruptRanges = found;
    }

    public synchronized void giveUpCorruptRanges(CorruptRange.Fate fate) {
        corruptRanges = corruptRanges.stream().map(range -> range.with(fate)).toList();
    }

    /** Records that an operation has met corruption here which has not been located. */
    public void suspect() {
        isSuspect = true;
    }

    /** Returns and clears what {@link #suspect} has recorded. */
    public boolean takeSuspicion() {
        boolean was = isSuspect;
        if (was) {
            isSuspect = false;
        }
        return was;
    }

    /** Counts the marker the segment begins with. */
    public void addMarker(long recordEnd) {
        countRecord(recordEnd, createdMs);
    }

    private void countRecord(long recordEnd, long appendMs) {
        endPosition = recordEnd;
        recordCount++;
        lastAppendMs = appendMs;
    }

    LogIdentity identity() {
        return identity;
    }

    public int number() {
        return number;
    }

    /** How often it was rewritten; 0 for a file written by the queue. */
    public int generation() {
        return file.generation();
    }

    public SegmentFile file() {
        return file;
    }

    public SegmentWindows windows() {
        return windows;
    }

    public SegmentIndex index() {
        return index;
    }

    public int lastEpoch() {
        return epochs.lastEpoch();
    }

    public List<EpochStart> epochs() {
        return epochs.entries();
    }

    public long baseOffset() {
        return baseOffset;
    }

    public @Nullable TailMarker marker() {
        return marker;
    }

    public long createdMs() {
        return createdMs;
    }

    public long endOffset() {
        return endOffset;
    }

    public long endPosition() {
        return endPosition;
    }

    /** The end of the same record, as an offset and as a position. */
    record End(long offset, long position) {}

    synchronized End end() {
        return new End(endOffset, endPosition);
    }

    public long recordCount() {
        return recordCount;
    }

    public long batchBytes() {
        return batchBytes;
    }

    long maxTimestampMs() {
        return maxTimestampMs;
    }

    public long lastAppendMs() {
        return lastAppendMs;
    }

    /** Hard-links the segment under a name that the queue ignores. */
    public Segment linked(SegmentFiles files) throws IOException {
        Path path = files.segment(number, 1);
        Files.deleteIfExists(path);
        Files.createLink(path, file.path());
        SegmentSnapshot all = snapshot();
        Segment linked = restore(identity, number, new SegmentFile(path, 1), all);
        for (int i = 0; i < all.indexEntries(); i++) {
            linked.index.addEntry(index.offset(i), index.position(i), index.newestMs(i));
        }
        linked.forcedPosition = 0;
        linked.force();
        linked.file.release();
        return linked;
    }

    /** End of what was fsynced; after recovery, of what the checkpoint covers. */
    public long forcedPosition() {
        return forcedPosition;
    }

    public boolean isForced() {
        return forcedPosition >= endPosition;
    }

    /** Fsyncs everything appended before the call. */
    public void force() throws IOException {
        long covered = endPosition;
        file.force();
        synchronized (this) {
            forcedPosition = Math.max(forcedPosition, covered);
        }
    }

    /** Releases the file and its mappings until the next use. */
    public void rest() throws IOException {
        windows.rest();
        file.release();
    }

    /** Keeps the file's blocks behind the last record when the segment is sealed. */
    public void keepTail() {
        keepsTail = true;
    }

    public boolean keepsTail() {
        return keepsTail;
    }

    /** Records that {@link SegmentCheck#hasTail} has found none. */
    void noteBlankTail() {
        isTailBlank = true;
    }

    boolean isTailBlank() {
        return isTailBlank;
    }

    public boolean isRetired() {
        return retired;
    }

    /** Ends reading and writing: the file is about to go. */
    public void retire() throws IOException {
        retired = true;
        windows.retire();
        file.retire();
    }
}
