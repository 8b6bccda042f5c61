// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.memory;

import io.tidemark.engine.log.BatchCheck;
import io.tidemark.engine.log.BatchTimes;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.EpochList;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.HeapSlice;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reference implementation of the log, on the heap. Thread-safe. */
public final class MemoryLog implements PartitionLog {
    private LogConfig config;
    private final LongSupplier clockMs;
    private final @Nullable Supplier<LogFold> folds;
    private final EpochList epochs = new EpochList();
    private final List<MemorySegment> segments = new ArrayList<>();
    private final MemoryDigests digests = new MemoryDigests(segments);
    private long logStartOffset;
    private long flushedEndOffset;
    private long cleanedEndOffset;
    /** Only a snapshot remains of the batches below this offset. There are no batches between it and the first segment. */
    private long baseOffset;

    /** The snapshot of those batches; null if unknown. */
    private @Nullable ByteBuffer base;

    /** Whether the snapshot covers all batches below the base offset. */
    private boolean baseIsWhole = true;

    /** The log before any unflushed restarts, which a power failure restores. */
    private @Nullable Former former;

    private long generation;
    private boolean rollNext;
    private boolean closed;

    /** @param folds creates the state that is kept for deleted batches; null for none */
    MemoryLog(LogConfig config, LongSupplier clockMs, @Nullable Supplier<LogFold> folds) {
        this.config = config;
        this.clockMs = clockMs;
        this.folds = folds;
        segments.add(new MemorySegment(0));
    }

    @Override
    public synchronized long logStartOffset() {
        return logStartOffset;
    }

    @Override
    public synchronized long logEndOffset() {
        return last().endOffset();
    }

    @Override
    public synchronized long flushedEndOffset() {
        return flushedEndOffset;
    }

    @Override
    public synchronized long sizeBytes() {
        return segments.stream().mapToLong(MemorySegment::sizeBytes).sum();
    }

    @Override
    public List<EpochStart> epochs() {
        return epochs.entries();
    }

    @Override
    public void append(ByteBuffer batch, long previousEndOffset) throws IOException {
        append(batch, previousEndOffset, ArrivalStamp.NONE);
    }

    @Override
    public synchronized void append(ByteBuffer batch, long previousEndOffset, long stamp) throws IOException {
        requireOpen();
        BatchCheck.requireContinues(batch, previousEndOffset, logEndOffset(), config.maxBatchBytes());
        long nowMs = clockMs.getAsLong();
        beginRecord(nowMs);
        if (mustRoll(batch.remaining(), nowMs)) {
            startSegmentAt(logEndOffset());
        }
        epochs.assign(RecordBatch.leaderEpoch(batch), RecordBatch.baseOffset(batch));
        last().add(MemorySegment.copyOf(batch), ArrivalStamp.orApproximate(stamp, nowMs));
        dropBelowStart();
    }

    private boolean mustRoll(int batchBytes, long nowMs) {
        boolean allBelowStart = !last().isEmpty() && last().endOffset() <= logStartOffset;
        long ageMs = nowMs - last().createdMs();
        return allBelowStart || config.rollsBefore(batchBytes, last().sizeBytes(), ageMs);
    }

    /** A segment's age counts from its first record; after a crash a record begins a segment. */
    private void beginRecord(long nowMs) {
        if (rollNext) {
            long end = logEndOffset();
            dropEmptyTail();
            startSegmentAt(end);
        }
        last().begin(nowMs);
    }

    private void dropEmptyTail() {
        while (!segments.isEmpty() && last().isEmpty()) {
            segments.remove(segments.size() - 1);
        }
    }

    @Override
    public synchronized void appendEpoch(int leaderEpoch) throws IOException {
        requireOpen();
        if (leaderEpoch > epochs.lastEpoch()) {
            long nowMs = clockMs.getAsLong();
            beginRecord(nowMs);
            last().touch(nowMs);
            epochs.assign(leaderEpoch, logEndOffset());
        }
    }

    @Override
    public synchronized LogSlice read(long offset, int maxBytes, long upperOffset) throws IOException {
        long end = logEndOffset();
        if (offset < logStartOffset || offset > end) {
            throw new OffsetOutOfRangeException(offset, logStartOffset, end);
        }
        List<StampedBatch> found = new ArrayList<>();
        int sizeBytes = 0;
        long endOffset = offset;
        for (MemorySegment segment : segments) {
            for (int i = segment.indexOf(offset); i < segment.batches().size(); i++) {
                ByteBuffer batch = segment.batches().get(i);
                long batchEnd = RecordBatch.endOffset(batch);
                boolean fits = found.isEmpty() || sizeBytes + batch.remaining() <= maxBytes;
                if (offset >= upperOffset || batchEnd > upperOffset || !fits) {
                    return new HeapSlice(sizeBytes, endOffset, found);
                }
                found.add(new StampedBatch(batch.duplicate(), segment.stamp(i)));
                sizeBytes += batch.remaining();
                endOffset = batchEnd;
            }
        }
        return new HeapSlice(sizeBytes, endOffset, found);
    }

    @Override
    public LogSlice readVerified(long offset, int maxBytes, long upperOffset) throws IOException {
        long wholeEndOffset = offset;
        try (LogSlice slice = read(offset, maxBytes, upperOffset)) {
            for (ByteBuffer batch : slice.buffers()) {
                if (!Crc.matches(batch)) {
                    break;
                }
                wholeEndOffset = RecordBatch.endOffset(batch);
            }
            if (wholeEndOffset == offset && slice.sizeBytes() > 0) {
                throw new DamagedLogException("the batch at offset " + offset + " has a checksum mismatch");
            }
        }
        return read(offset, maxBytes, Math.min(upperOffset, wholeEndOffset));
    }

    private List<ByteBuffer> batchesFrom(long offset) {
        List<ByteBuffer> from = new ArrayList<>();
        for (MemorySegment segment : segments) {
            if (segment.endOffset() > offset) {
                List<ByteBuffer> batches = segment.batches();
                from.addAll(batches.subList(segment.indexOf(offset), batches.size()));
            }
        }
        return from;
    }

    @Override
    public synchronized long truncateTo(long endOffset, int leaderEpoch) throws IOException {
        requireOpen();
        generation++;
        boolean epochsCut = epochs.truncateFromEnd(endOffset);
        if (endOffset >= logEndOffset()) {
            long end = logEndOffset();
            if (epochsCut) {
                cutBatches(end);
                startSegmentAt(end);
            }
            return end;
        }
        long newEnd = cutBatches(endOffset);
        epochs.truncateFromEnd(newEnd);
        logStartOffset = Math.min(logStartOffset, newEnd);
        flushedEndOffset = Math.min(flushedEndOffset, newEnd);
        cleanedEndOffset = Math.min(cleanedEndOffset, newEnd);
        startSegmentAt(newEnd);
        return newEnd;
    }

    /** If a batch spans the offset, the new end is its base offset; otherwise it is the requested offset. */
    private long cutBatches(long endOffset) throws IOException {
        long newEnd = endOffset;
        if (endOffset <= logStartOffset) {
            beginAtValueBelow(endOffset);
            segments.clear();
        }
        while (!segments.isEmpty()) {
            MemorySegment segment = last();
            while (!segment.isEmpty() && segment.endOffset() > endOffset) {
                ByteBuffer cut = segment.batches().get(segment.batches().size() - 1);
                newEnd = Math.min(newEnd, RecordBatch.baseOffset(cut));
                segment.removeLast();
            }
            if (!segment.isEmpty()) {
                break;
            }
            segments.remove(segments.size() - 1);
        }
        return newEnd;
    }

    private void startSegmentAt(long offset) {
        MemorySegment segment = new MemorySegment(offset);
        segment.begin(clockMs.getAsLong());
        segments.add(segment);
        rollNext = false;
    }

    @Override
    public synchronized void restartAt(long offset, @Nullable ByteBuffer folded) throws IOException {
        requireOpen();
        if (former == null) {
            former = new Former(
                    List.copyOf(segments),
                    epochs.entries(),
                    logStartOffset,
                    flushedEndOffset,
                    cleanedEndOffset,
                    baseOffset,
                    base,
                    baseIsWhole);
        }
        beginAt(offset, folded == null ? null : MemorySegment.copyOf(folded), folded != null);
        segments.clear();
        epochs.clear();
        logStartOffset = offset;
        flushedEndOffset = Math.min(flushedEndOffset, offset);
        cleanedEndOffset = Math.min(cleanedEndOffset, offset);
        startSegmentAt(offset);
    }

    @Override
    public synchronized void trimTo(long newStartOffset) throws IOException {
        requireOpen();
        if (newStartOffset > logEndOffset()) {
            throw new IllegalArgumentException("log start " + newStartOffset + " above log end " + logEndOffset());
        }
        if (newStartOffset > logStartOffset) {
            generation++;
            logStartOffset = newStartOffset;
            epochs.truncateFromStart(newStartOffset);
            dropBelowStart();
        }
    }

    private void dropBelowStart() throws IOException {
        int dropped = 0;
        while (dropped < segments.size() - 1 && segments.get(dropped).endOffset() <= logStartOffset) {
            dropped++;
        }
        if (dropped > 0) {
            long offset = segments.get(dropped - 1).endOffset();
            beginAtValueBelow(offset);
            segments.subList(0, dropped).clear();
        }
    }

    private void beginAt(long offset, @Nullable ByteBuffer foldedBelow, boolean whole) {
        generation++;
        baseOffset = offset;
        base = foldedBelow;
        baseIsWhole = whole || offset == 0;
    }

    private void beginAtValueBelow(long offset) throws IOException {
        if (folds == null || offset < baseOffset) {
            beginAt(offset, null, false);
            return;
        }
        LogFold fold = folds.get();
        boolean whole = fold(fold, offset);
        digests.keep(fold, offset);
        fold.forgetBelow(offset);
        beginAt(offset, fold.save(), whole);
    }

    /** The producer state at an offset, below which records are about to be lost. */
    private @Nullable LogFold keepDigestsBelow(long offset) throws IOException {
        LogFold fold = folds == null ? null : folds.get();
        if (fold != null) {
            fold(fold, offset);
            digests.keep(fold, offset);
        }
        return fold;
    }

    @Override
    public synchronized ByteBuffer digests(long fromOffset, long toOffset) throws IOException {
        return digests.between(fromOffset, toOffset);
    }

    @Override
    public synchronized void keepDigests(LogFold producers, long belowOffset) throws IOException {
        digests.keep(producers, belowOffset);
    }

    @Override
    public synchronized void addDigests(ByteBuffer sent) throws IOException {
        digests.add(sent);
    }

    @Override
    public synchronized long retainedStart(RetentionPolicy policy, long nowMs, long upperOffset) {
        return policy.retainedStart(
                segments.stream().map(MemorySegment::retained).toList(), logStartOffset, nowMs, upperOffset);
    }

    @Override
    public synchronized long flush() throws IOException {
        requireOpen();
        flushedEndOffset = logEndOffset();
        former = null;
        return flushedEndOffset;
    }

    @Override
    public synchronized @Nullable TimestampedOffset offsetForTime(long timestampMs, long upperOffset)
            throws IOException {
        for (ByteBuffer batch : batchesFrom(logStartOffset)) {
            TimestampedOffset found = BatchTimes.firstAtOrAfter(batch, timestampMs, logStartOffset);
            if (found != null) {
                return found.offset() < upperOffset ? found : null;
            }
        }
        return null;
    }

    @Override
    public void scan(long fromOffset, BatchVisitor visitor) throws IOException {
        List<ByteBuffer> batches;
        synchronized (this) {
            batches = batchesFrom(Math.max(fromOffset, logStartOffset));
        }
        for (ByteBuffer batch : batches) {
            visitor.onBatch(batch.duplicate());
        }
    }

    @Override
    public synchronized boolean fold(LogFold fold, long upperOffset) throws IOException {
        if (upperOffset < baseOffset) {
            throw new OffsetOutOfRangeException(upperOffset, baseOffset, logEndOffset());
        }
        fold.clear();
        if (base != null) {
            fold.restore(base.duplicate());
        }
        for (MemorySegment segment : segments) {
            List<ByteBuffer> batches = segment.batches();
            for (int i = 0; i < batches.size() && RecordBatch.endOffset(batches.get(i)) <= upperOffset; i++) {
                if (ArrivalStamp.isImported(segment.stamp(i))) {
                    fold.onImported(batches.get(i).duplicate(), segment.stamp(i));
                } else {
                    fold.onStamped(batches.get(i).duplicate(), segment.stamp(i));
                }
            }
        }
        return baseIsWhole;
    }

    @Override
    public synchronized CompactionReport compact(CompactionPolicy policy, long nowMs, long upperOffset)
            throws IOException {
        requireOpen();
        CompactionReport report =
                MemoryCleaner.compact(segments, cleanedEndOffset, policy, nowMs, upperOffset, this::keepDigestsBelow);
        cleanedEndOffset = report.cleanedEndOffset();
        if (report.bytesBefore() > 0) {
            generation++;
        }
        return report;
    }

    @Override
    public synchronized long compactedEndOffset() {
        return cleanedEndOffset;
    }

    @Override
    public synchronized void rollIfDue() throws IOException {
        if (mustRoll(0, clockMs.getAsLong())) {
            requireOpen();
            startSegmentAt(logEndOffset());
            dropBelowStart();
        }
    }

    @Override
    public synchronized void configure(LogConfig changed) {
        config = changed;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            flushedEndOffset = logEndOffset();
            former = null;
            closed = true;
        }
    }

    public synchronized void erase(Erasure erasure) {
        segments.forEach(segment -> segment.erase(erasure));
        generation++;
    }

    /** Increases whenever batches are removed or rewritten. While it stays the same, the log has only been appended to. */
    public synchronized long generation() {
        return generation;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Opens the same log again; after a crash the next append begins a segment, as recovery does on disk. */
    synchronized void reopen(boolean clean) {
        closed = false;
        rollNext |= !clean;
    }

    /** Discards unflushed data, as a power failure does. */
    synchronized void loseUnflushed() throws IOException {
        closed = false;
        truncateTo(flushedEndOffset, -1);
    }

    /** Whether the log has a restart that was not flushed. */
    public synchronized boolean hasUnflushedRestart() {
        return former != null;
    }

    /** Undoes an unflushed restart of the log, as a power failure does. */
    public synchronized void undoRestart() {
        Former back = former;
        if (back == null) {
            throw new IllegalStateException("there is no unflushed log reset to undo");
        }
        former = null;
        segments.clear();
        segments.addAll(back.segments());
        epochs.clear();
        back.epochs().forEach(start -> epochs.assign(start.leaderEpoch(), start.startOffset()));
        logStartOffset = back.logStartOffset();
        flushedEndOffset = back.flushedEndOffset();
        cleanedEndOffset = back.cleanedEndOffset();
        beginAt(back.baseOffset(), back.base(), back.baseIsWhole());
        rollNext = true;
    }

    private void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the log is closed");
        }
    }

    private MemorySegment last() {
        return segments.get(segments.size() - 1);
    }
}
