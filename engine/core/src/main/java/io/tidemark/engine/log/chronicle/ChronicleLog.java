// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.DigestTable;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.LogStore.StoredLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.segment.BlockSize;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.engine.log.chronicle.space.LogSpace.Write;
import io.tidemark.record.ArrivalStamp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log of one partition on Chronicle Queue, one excerpt per batch, one cycle per segment. */
final class ChronicleLog implements PartitionLog, LogRepair.Owner, ErasableLog.Owner {
    private static final Logger LOGGER = LoggerFactory.getLogger(ChronicleLog.class);

    private final LogState state;
    private final LogReader reader;
    private final LogAppender appender;
    private final LogFlush flush;
    private final LogJournal journal;
    private final Housekeeping housekeeping;
    private final LogScrub scrub;
    private final LogRepair repair;
    private final LogRewrites rewrites;
    private final ProducerReplay folds;
    private final LogDigests digests;
    private final LogPlace place;
    private final OpenLogLimit awakeLogs;
    private final Runnable onClosed;
    private final AtomicBoolean awake = new AtomicBoolean();
    /** Held while the appender is in use, so that another thread can close this log's files between two uses. */
    private final ReentrantLock writing = new ReentrantLock();

    private volatile long segmentBytes;
    private volatile boolean used = true;
    private volatile long lastUse;
    volatile boolean isClosedCleanly;

    ChronicleLog(
            LogPlace place,
            LogConfig given,
            Recovery recovery,
            OpenLogLimit awakeLogs,
            Journal shared,
            Runnable onClosed) {
        LogConfig config = place.parts().volume().fit(given);
        LogState state = recovery.state();
        this.awakeLogs = awakeLogs;
        this.place = place;
        this.state = state;
        this.scrub = new LogScrub(state);
        this.repair = new SegmentRepair(place, state, this, recovery.outcome().mayLackRecords());
        BaseSnapshots bases = new BaseSnapshots(place);
        this.folds = new ProducerReplay(place, bases);
        this.digests = bases.digests();
        this.onClosed = onClosed;
        this.reader = new LogReader(place.identity(), state::view, BlockSize.initial(config));
        this.housekeeping = new Housekeeping(place, state, bases, recovery.listed(), this::releaseIfResting);
        this.appender = new LogAppender(place, config, state, housekeeping, bases, recovery.lastNumber());
        this.journal = new LogJournal(place, state, shared, this::releaseIfResting);
        this.flush = new LogFlush(state, journal, place.parts().host());
        this.segmentBytes = config.segmentBytes();
        this.rewrites = new LogRewrites(this, state, new LogCleaner(place, state, housekeeping, folds), appender);
        housekeeping.delete(recovery.superseded());
        housekeeping.catchUp();
    }

    @Override
    public long logStartOffset() {
        return state.view().logStartOffset();
    }

    @Override
    public long logEndOffset() {
        return state.view().logEndOffset();
    }

    @Override
    public long flushedEndOffset() {
        return state.flushedEndOffset();
    }

    @Override
    public long flushedStartOffset() {
        return state.flushedStartOffset();
    }

    @Override
    public long sizeBytes() {
        return state.view().sizeBytes();
    }

    @Override
    public long sizeBytesFrom(long offset) {
        return state.view().live().stream()
                .mapToLong(span -> span.sizeBytesFrom(offset))
                .sum();
    }

    @Override
    public List<EpochStart> epochs() {
        return state.epochs().entries();
    }

    @Override
    public void append(ByteBuffer batch, long previousEndOffset) throws IOException {
        append(batch, previousEndOffset, ArrivalStamp.NONE);
    }

    @Override
    public void append(ByteBuffer batch, long previousEndOffset, long stamp) throws IOException {
        // Not through change(), which would allocate for every batch.
        writing.lock();
        try {
            touch();
            place.space().requireOwnBlocks();
            appender.append(batch, previousEndOffset, stamp);
        } catch (DiskFullException full) {
            place.space().borrow(batch, full, () -> appender.append(batch, previousEndOffset, stamp));
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void appendEpoch(int leaderEpoch) throws IOException {
        change(() -> appender.appendEpoch(leaderEpoch));
    }

    @Override
    public boolean prefersDeferredEpoch() {
        writing.lock();
        try {
            return !appender.isOpen() && state.isSound();
        } finally {
            writing.unlock();
        }
    }

    @Override
    public LogSlice read(long offset, int maxBytes, long upperOffset) throws IOException {
        touchIfAnyAt(offset, upperOffset);
        return noting(() -> reader.read(offset, maxBytes, upperOffset));
    }

    @Override
    public LogSlice readVerified(long offset, int maxBytes, long upperOffset) throws IOException {
        touchIfAnyAt(offset, upperOffset);
        // Not through noting(): every fetch passes here and should allocate little.
        try {
            return reader.readVerified(offset, maxBytes, upperOffset);
        } catch (IOException failed) {
            throw state.explain(failed);
        }
    }

    @Override
    public long truncateTo(long endOffset, int leaderEpoch) throws IOException {
        change(() -> place.space().truncate(() -> appender.truncateTo(endOffset, leaderEpoch)));
        return logEndOffset();
    }

    @Override
    public void restartAt(long offset, @Nullable ByteBuffer folded) throws IOException {
        Write restart = () -> appender.restartAt(offset, folded);
        if (sizeBytes() > 0 && place.parts().volume().isNearlyFull()) {
            change(() -> place.space().reclaim(restart));
        } else {
            change(restart);
        }
    }

    @Override
    public void trimTo(long logStartOffset) throws IOException {
        change(() -> appender.trimTo(logStartOffset));
        if (appender.isLastTrimmed() && place.parts().volume().isNearlyFull()) {
            try {
                rollIfDue();
            } catch (DiskFullException full) {
                LOGGER.debug("{}: no space to roll the trimmed segment yet", name(), full);
            }
        }
    }

    @Override
    public long retainedStart(RetentionPolicy policy, long nowMs, long upperOffset) {
        LogView view = state.view();
        return policy.retainedStart(
                view.live().stream().map(SegmentSpan::retained).toList(), view.logStartOffset(), nowMs, upperOffset);
    }

    @Override
    public long flush() throws IOException {
        try {
            return flush.flush();
        } finally {
            releaseIfResting();
        }
    }

    /** Fsyncs the log for a checkpoint. Returns false if it was discarded meanwhile, which turns its fsyncs into no-ops. */
    boolean settle() throws IOException {
        flush();
        return !state.isClosed() || isClosedCleanly;
    }

    @Override
    public @Nullable Runnable commit(Commit commit) {
        return journal.submit(commit);
    }

    @Override
    public @Nullable TimestampedOffset offsetForTime(long timestampMs, long upperOffset) throws IOException {
        touch();
        Optional<TimestampedOffset> found = noting(() -> reader.offsetForTime(timestampMs, upperOffset));
        return found.orElse(null);
    }

    @Override
    public void scan(long fromOffset, BatchVisitor visitor) throws IOException {
        touch();
        noting(() -> {
            reader.scan(fromOffset, visitor);
            return true;
        });
    }

    @Override
    public boolean fold(LogFold fold, long upperOffset) throws IOException {
        touch();
        return noting(() -> reader.fold(fold, upperOffset, folds));
    }

    @Override
    public ByteBuffer digests(long fromOffset, long toOffset) throws IOException {
        return digests.kept().between(fromOffset, toOffset).encoded();
    }

    @Override
    public void keepDigests(LogFold producers, long belowOffset) throws IOException {
        touch();
        digests.keep(state.view(), belowOffset, producers);
    }

    @Override
    public void addDigests(ByteBuffer sent) throws IOException {
        digests.kept().add(DigestTable.of(sent));
    }

    @Override
    public CompactionReport compact(CompactionPolicy policy, long nowMs, long upperOffset) throws IOException {
        return rewrites.compact(policy, segmentBytes, nowMs, upperOffset);
    }

    @Override
    public long compactedEndOffset() {
        return state.cleanedEndOffset();
    }

    @Override
    public long compactingEndOffset() {
        return state.cleaningEndOffset();
    }

    @Override
    public void rollIfDue() throws IOException {
        if (appender.isLastTrimmed()) {
            change(() -> place.space().reclaim(appender::roll));
        } else if (appender.isRollDue()) {
            change(appender::roll);
        }
    }

    void change(Write write) throws IOException {
        exclusively(() -> {
            touch();
            write.run();
        });
    }

    private void exclusively(Write write) throws IOException {
        writing.lock();
        try {
            write.run();
        } catch (IOException failed) {
            throw state.explain(failed);
        } finally {
            writing.unlock();
        }
    }

    /** An operation that reads batches. */
    @FunctionalInterface
    interface Walk<T> {
        T go() throws IOException;
    }

    <T> T noting(Walk<T> walk) throws IOException {
        try {
            return walk.go();
        } catch (IOException failed) {
            throw state.explain(failed);
        } finally {
            releaseIfResting();
        }
    }

    @Override
    public void configure(LogConfig given) {
        LogConfig config = place.parts().volume().fit(given);
        segmentBytes = config.segmentBytes();
        appender.configure(config);
    }

    @Override
    public void setFollower(boolean isFollower) {
        place.space().setFollower(isFollower);
    }

    /** Followers poll every idle log, and those empty reads must not evict the logs that have writers. */
    private void touchIfAnyAt(long offset, long upperOffset) {
        if (offset < Math.min(upperOffset, logEndOffset())) {
            touch();
        }
    }

    /** Records a use. Call before anything that may open a file. */
    private void touch() {
        long now = awakeLogs.now();
        if (lastUse != now) {
            lastUse = now;
        }
        if (!used) {
            used = true;
        }
        if (!awake.get() && !state.isClosed() && awake.compareAndSet(false, true)) {
            awakeLogs.add(this);
        }
    }

    /** When it was last used, in {@link OpenLogLimit#now} terms. */
    long lastUse() {
        return lastUse;
    }

    @Override
    public void restWhenIdle() throws IOException {
        // Without a write, nothing else would report a failure of the background work.
        state.requireNoFailure();
        state.checkLastSegment();
        journal.leaveIfIdle();
        housekeeping.catchUp();
        if (used || state.isClosed()) {
            used = false;
            return;
        }
        rest();
    }

    @Override
    public void rest() throws IOException {
        exclusively(this::releaseFiles);
    }

    /** Closes the log's files from any thread, unless its owner is writing. Returns whether it did. */
    boolean tryRest() {
        if (writing.isHeldByCurrentThread() || !writing.tryLock()) {
            return false;
        }
        try {
            releaseFiles();
        } catch (IOException failed) {
            LOGGER.warn("{}: failed to close idle files", name(), failed);
        } finally {
            writing.unlock();
        }
        return true;
    }

    /** Background work opens files without counting as a use, so it must not leave them open. */
    private void releaseIfResting() {
        if (!awake.get()) {
            tryRest();
        }
    }

    private void releaseFiles() throws IOException {
        if (state.isClosed()) {
            return;
        }
        // In this order, a reader that opens a file meanwhile is counted again.
        awakeLogs.remove(this);
        awake.set(false);
        appender.rest();
        for (SegmentSpan span : state.view().spans()) {
            span.segment().rest();
        }
        state.rest();
    }

    String name() {
        return state.name();
    }

    StoredLog stored() {
        return new StoredLog(
                place.topic(), place.identity().topicId(), place.identity().partition());
    }

    @Override
    public LogRepair repair() {
        return repair;
    }

    @Override
    public ErasableLog erasable() {
        return rewrites;
    }

    /** Verifies the segments. Runs on the scrubber thread. */
    void scrub(Pace pace, LogScrub.FaultListener found) throws IOException {
        scrub.run(pace, found);
    }

    @Override
    public void close() throws IOException {
        exclusively(this::flushAndClose);
    }

    private void flushAndClose() throws IOException {
        if (state.isClosed()) {
            return;
        }
        try {
            if (!state.isFailed()) {
                flush.flush();
                appender.checkpoint();
                housekeeping.run();
                appender.rest();
                state.mark(true);
                state.forceMark();
                isClosedCleanly = true;
            }
        } finally {
            release();
        }
    }

    @Override
    public void discard() throws IOException {
        if (!state.isClosed()) {
            release();
        }
    }

    /** Releases all resources without flushing, as a process exit would. */
    void release() throws IOException {
        writing.lock();
        try {
            state.beginClose();
            awakeLogs.remove(this);
            housekeeping.close();
            digests.kept().close();
            appender.close();
            appender.awaitPreallocation();
            for (SegmentSpan span : state.view().spans()) {
                span.segment().retire();
            }
            state.close();
        } finally {
            writing.unlock();
            // The log counts as closed even after a failure, or it could not be reopened before a restart.
            onClosed.run();
        }
    }
}
