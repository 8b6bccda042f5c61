// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.PartitionLog.BatchVisitor;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.log.memory.MemoryLog;
import io.tidemark.record.ArrivalStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A log as one incarnation of a process has it: the stored one, behind the moods of its disk. */
final class SimLog implements PartitionLog, ErasableLog.Owner, ErasableLog {
    private final PartitionLog stored;
    private final SimDisk disk;
    private final World world;
    private final OriginalBatches originals;
    private final LongConsumer onStable;
    private final Runnable onTrim;
    private @Nullable IOException failure;
    private boolean closed;
    private boolean wasAppendedTo;

    SimLog(
            PartitionLog stored,
            SimDisk disk,
            World world,
            OriginalBatches originals,
            LongConsumer onStable,
            Runnable onTrim) {
        this.onTrim = onTrim;
        this.onStable = onStable;
        this.originals = originals;
        this.stored = stored;
        this.disk = disk;
        this.world = world;
    }

    PartitionLog stored() {
        return stored;
    }

    boolean isClosed() {
        return closed;
    }

    boolean hasFailed() {
        return failure != null;
    }

    @Override
    public long logStartOffset() {
        return stored.logStartOffset();
    }

    @Override
    public long logEndOffset() {
        return stored.logEndOffset();
    }

    @Override
    public long flushedEndOffset() {
        return stored.flushedEndOffset();
    }

    @Override
    public long sizeBytes() {
        return stored.sizeBytes();
    }

    @Override
    public long sizeBytesFrom(long offset) {
        long fromOffset = Math.min(Math.max(offset, stored.logStartOffset()), stored.logEndOffset());
        try (LogSlice rest = stored.read(fromOffset, Integer.MAX_VALUE, Long.MAX_VALUE)) {
            return rest.sizeBytes();
        } catch (IOException damaged) {
            return 0;
        }
    }

    @Override
    public List<EpochStart> epochs() {
        return stored.epochs();
    }

    @Override
    public void append(ByteBuffer batch, long previousEndOffset) throws IOException {
        append(batch, previousEndOffset, ArrivalStamp.NONE);
    }

    @Override
    public void append(ByteBuffer batch, long previousEndOffset, long stamp) throws IOException {
        requireUsable();
        requireSpace("append refused by a full disk");
        stored.append(batch, previousEndOffset, stamp);
        wasAppendedTo = true;
        world.reached("effect AppendBatch");
        originals.onAppended(stored, batch, stamp);
        if (OriginalBatches.isRewritten(batch)) {
            world.reached("follower copies a compacted batch");
        }
    }

    @Override
    public void appendEpoch(int leaderEpoch) throws IOException {
        requireUsable();
        requireSpace("epoch refused by a full disk");
        stored.appendEpoch(leaderEpoch);
        world.reached("effect AppendEpoch");
    }

    @Override
    public boolean prefersDeferredEpoch() {
        return disk.defersEpochs() && !wasAppendedTo;
    }

    private void requireSpace(String refused) throws IOException {
        if (disk.isFull()) {
            world.reached(refused);
            throw new DiskFullException("the simulated disk is full");
        }
    }

    private void requireUsable() throws IOException {
        IOException earlier = failure;
        if (earlier != null) {
            throw new LogFailedException("failed earlier", earlier);
        }
        if (disk.isFailing()) {
            world.reached("append fails");
            IOException now = new IOException("a simulated I/O error");
            failure = now;
            throw now;
        }
    }

    @Override
    public LogSlice read(long offset, int maxBytes, long upperOffset) throws IOException {
        return stored.read(offset, maxBytes, upperOffset);
    }

    @Override
    public LogSlice readVerified(long offset, int maxBytes, long upperOffset) throws IOException {
        return stored.readVerified(offset, maxBytes, upperOffset);
    }

    @Override
    public long truncateTo(long endOffset, int leaderEpoch) throws IOException {
        requireUsable();
        requireSpace("cut refused by a full disk");
        world.reached("effect TruncateLog");
        return stored.truncateTo(endOffset, leaderEpoch);
    }

    @Override
    public void restartAt(long offset, @Nullable ByteBuffer folded) throws IOException {
        requireUsable();
        requireSpace("cut refused by a full disk");
        world.reached("effect RestartLog");
        stored.restartAt(offset, folded);
    }

    @Override
    public void trimTo(long logStartOffset) throws IOException {
        requireUsable();
        world.reached("effect TrimLog");
        stored.trimTo(logStartOffset);
        onTrim.run();
    }

    @Override
    public long retainedStart(RetentionPolicy policy, long nowMs, long upperOffset) {
        return stored.retainedStart(policy, nowMs, upperOffset);
    }

    @Override
    public long flush() throws IOException {
        requireUsable();
        world.reached("effect FlushLog");
        return stored.flush();
    }

    @Override
    public @Nullable TimestampedOffset offsetForTime(long timestampMs, long upperOffset) throws IOException {
        return stored.offsetForTime(timestampMs, upperOffset);
    }

    @Override
    public void scan(long fromOffset, BatchVisitor visitor) throws IOException {
        stored.scan(fromOffset, visitor);
    }

    @Override
    public boolean fold(LogFold fold, long upperOffset) throws IOException {
        return stored.fold(fold, upperOffset);
    }

    @Override
    public ByteBuffer digests(long fromOffset, long toOffset) throws IOException {
        return stored.digests(fromOffset, toOffset);
    }

    @Override
    public void keepDigests(LogFold producers, long belowOffset) throws IOException {
        stored.keepDigests(producers, belowOffset);
    }

    @Override
    public void addDigests(ByteBuffer digests) throws IOException {
        world.reached("follower stores digests");
        stored.addDigests(digests);
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        if (disk.failsToClose() || failure != null) {
            world.reached("log fails to close");
            closed = true;
            disk.letGo(this);
            throw new IOException("a simulated failure to close");
        }
        closed = true;
        stored.close();
    }

    @Override
    public CompactionReport compact(CompactionPolicy policy, long nowMs, long upperOffset) throws IOException {
        if (closed || failure != null || disk.isFull()) {
            return CompactionReport.nothing(stored.compactedEndOffset());
        }
        onStable.accept(upperOffset);
        return originals.compact(stored, policy, nowMs, upperOffset);
    }

    @Override
    public long compactedEndOffset() {
        return stored.compactedEndOffset();
    }

    @Override
    public void configure(LogConfig config) {
        stored.configure(config);
    }

    @Override
    public void rollIfDue() throws IOException {
        requireSpace("roll refused by a full disk");
        stored.rollIfDue();
    }

    @Override
    public ErasableLog erasable() {
        return this;
    }

    @Override
    public Outcome erase(Erasure erasure, long bytesPerSecond, BooleanSupplier isHurried) throws IOException {
        requireUsable();
        requireSpace("erasure refused by a full disk");
        if (closed) {
            return Outcome.UNFINISHED;
        }
        originals.remember(stored);
        // As on a disk, the rewritten segments are fsynced.
        stored.flush();
        ((MemoryLog) stored).erase(erasure);
        return Outcome.CLEAN;
    }

    @Override
    public boolean hasTombstonesBelow(long offset) {
        throw new IllegalStateException("a simulated erasure names its records without a search");
    }

    @Override
    public void roll() {
        throw new IllegalStateException("a log in memory rewrites its last segment too");
    }
}
