// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.disk.Descriptors;
import io.tidemark.engine.log.BatchCheck;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.engine.log.chronicle.segment.BlockSize;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.engine.log.chronicle.segment.TruncatedSpans;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the log. Owner thread only.
 *
 * <p>Each change reserves space (a refusal changes nothing), writes the record, and then publishes it. A failure after
 * the first byte marks the log as failed; the next recovery determines what the file holds.
 */
final class LogAppender implements Closeable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogAppender.class);

    private final LogPlace place;
    private LogConfig config;
    private final LogState state;
    private final Housekeeping housekeeping;
    private final BaseSnapshots bases;
    private final ProducerReplay folds;
    private final Envelope envelope;
    private final SpaceGuard space;
    private final ReadPages readPages;
    private final TailCheck tail;
    private final PublishedSegments published;
    private final AppendPace pace = new AppendPace();

    private @Nullable SegmentWriter writer;
    private @Nullable Segment current;
    private int lastNumber;
    private int preparedAfter = -1;
    private long blockBytes;
    private boolean isOpen;

    /** @param lastNumber largest segment number ever used */
    LogAppender(
            LogPlace place,
            LogConfig config,
            LogState state,
            Housekeeping housekeeping,
            BaseSnapshots bases,
            int lastNumber) {
        this.place = place;
        this.config = config;
        this.state = state;
        this.housekeeping = housekeeping;
        this.bases = bases;
        this.folds = new ProducerReplay(place, bases);
        this.envelope = new Envelope(place.identity());
        this.space = new SpaceGuard(place.space(), place.parts().ahead());
        this.readPages = new ReadPages(place, state);
        this.tail = new TailCheck(place, state);
        this.lastNumber = lastNumber;
        SegmentSpan last = state.view().last();
        this.current = last == null || state.rollNext() ? null : last.segment();
        this.published = new PublishedSegments(state, housekeeping, current);
        this.blockBytes = Math.max(BlockSize.initial(config), current == null ? 0 : BlockSize.toContinue(current));
        space.mapsBy(blockBytes);
    }

    void append(ByteBuffer batch, long previousEndOffset, long given) throws IOException {
        state.requireUsable();
        BatchCheck.requireContinues(batch, previousEndOffset, state.view().logEndOffset(), config.maxBatchBytes());
        growBlocksFor(batch.remaining());
        long nowMs = place.nowMs();
        tail.beforeAppend(nowMs);
        beginRecord(rollsBefore(batch, nowMs));
        if (rollsBefore(batch, nowMs)) {
            current = null;
        }
        int leaderEpoch = RecordBatch.leaderEpoch(batch);
        Segment segment = target(previousEndOffset, null, nowMs);
        pace.onAppend(batch.remaining(), segment.forcedPosition(), nowMs);
        long stamp = ArrivalStamp.orApproximate(given, nowMs);
        long position = write(segment, Envelope.BATCH, previousEndOffset, leaderEpoch, stamp, batch);
        state.epochs().assign(leaderEpoch, RecordBatch.baseOffset(batch));
        segment.addBatch(batch, position, ArrivalStamp.timeMs(stamp));
        published.show(segment);
        published.checkpointWhenDue(segment);
        prepareNext(segment);
        readPages.onAppend(nowMs);
    }

    private boolean rollsBefore(ByteBuffer batch, long nowMs) {
        Segment open = current;
        return open != null && RollRule.rollsBefore(state.view(), config, open, batch.remaining(), nowMs);
    }

    /** The block size of a queue is fixed, so the queue is reopened for a batch that does not fit. */
    private void growBlocksFor(int batchBytes) {
        long neededBytes = BlockSize.forBatches(batchBytes);
        if (neededBytes > blockBytes) {
            blockBytes = neededBytes;
            space.mapsBy(blockBytes);
            close();
        }
    }

    /** Whether the last segment holds batches and is too old, too large or entirely below the log start. */
    boolean isRollDue() {
        return RollRule.isDue(state.view(), config, place.nowMs());
    }

    /** Starts a segment without a batch. Its first record repeats the current leader epoch. */
    void roll() throws IOException {
        state.requireUsable();
        int number = state.view().spans().isEmpty() ? -1 : lastSegmentNumber();
        beginRecord(true);
        // After an untrusted tail, beginRecord has rolled already.
        if (number >= 0 && number == lastSegmentNumber()) {
            current = null;
            writeEpoch(state.epochs().lastEpoch());
        }
    }

    private int lastSegmentNumber() {
        return Objects.requireNonNull(state.view().last()).segment().number();
    }

    /** Whether the last segment holds only deleted records, so that a roll frees its space. */
    boolean isLastTrimmed() {
        return RollRule.isLastTrimmed(state.view());
    }

    void appendEpoch(int leaderEpoch) throws IOException {
        state.requireUsable();
        if (leaderEpoch <= state.epochs().lastEpoch()) {
            return;
        }
        beginRecord(false);
        writeEpoch(leaderEpoch);
    }

    private void writeEpoch(int leaderEpoch) throws IOException {
        long nowMs = place.nowMs();
        long endOffset = state.view().logEndOffset();
        Segment segment = target(endOffset, null, nowMs);
        long position =
                write(segment, Envelope.EPOCH, endOffset, leaderEpoch, ArrivalStamp.of(nowMs, 0), Envelope.NO_BODY);
        state.epochs().assign(leaderEpoch, endOffset);
        segment.addEpoch(leaderEpoch, position + Envelope.BYTES, nowMs);
        published.show(segment);
    }

    long truncateTo(long endOffset, int leaderEpoch) throws IOException {
        state.structure().lock();
        try {
            return truncate(endOffset, leaderEpoch);
        } finally {
            state.structure().unlock();
        }
    }

    private long truncate(long endOffset, int leaderEpoch) throws IOException {
        state.requireUsable();
        long logEndOffset = state.view().logEndOffset();
        boolean epochsGo =
                state.epochs().lastEpochBelow(endOffset) != state.epochs().lastEpoch();
        if (endOffset >= logEndOffset && !epochsGo) {
            return logEndOffset;
        }
        // First, because it may replace segments.
        openIfNeeded(true);
        LogView view = state.view();
        long target = Math.min(endOffset, logEndOffset);
        long startOffset = view.logStartOffset();
        TruncatedSpans cut = target <= startOffset
                ? TruncatedSpans.all(view.spans(), target)
                : TruncatedSpans.of(view.spans(), target);
        // At or below the start nothing is left; epochs known only from trimmed batches must not come back.
        boolean startsOver = cut.endOffset() <= startOffset;
        if (startsOver) {
            bases.saveAhead(cut.endOffset(), folds.valueBelow(view, cut.endOffset()));
        }
        cutTo(startsOver ? TruncatedSpans.all(view.spans(), cut.endOffset()) : cut, leaderEpoch, startsOver);
        return cut.endOffset();
    }

    void restartAt(long offset, @Nullable ByteBuffer folded) throws IOException {
        state.structure().lock();
        try {
            state.requireUsable();
            openIfNeeded(true);
            bases.saveAhead(offset, folded == null ? null : new ProducerSnapshot(folded, true));
            cutTo(TruncatedSpans.all(state.view().spans(), offset), -1, true);
        } finally {
            state.structure().unlock();
        }
    }

    private void cutTo(TruncatedSpans cut, int leaderEpoch, boolean restart) throws IOException {
        int lastEpoch = restart ? -1 : state.epochs().lastEpochBelow(cut.endOffset());
        Segment segment = writeMarker(new TailMarker(cut.endOffset(), lastEpoch, restart), leaderEpoch);
        state.epochs().truncateFromEnd(restart ? Long.MIN_VALUE : cut.endOffset());
        published.showCut(cut, segment, restart);
    }

    private Segment writeMarker(TailMarker marker, int leaderEpoch) throws IOException {
        long nowMs = place.nowMs();
        ByteBuffer body = marker.toBody();
        Segment before = current;
        current = null;
        Segment segment = target(marker.endOffset(), marker, nowMs);
        try {
            long position =
                    write(segment, Envelope.TRUNCATE, marker.endOffset(), leaderEpoch, ArrivalStamp.of(nowMs, 0), body);
            segment.addMarker(position + Envelope.BYTES + body.remaining());
        } catch (DiskFullException e) {
            current = before;
            throw e;
        }
        state.rollNext(false);
        return segment;
    }

    void trimTo(long startOffset) throws IOException {
        state.structure().lock();
        try {
            trim(startOffset);
        } finally {
            state.structure().unlock();
        }
    }

    private void trim(long startOffset) throws IOException {
        state.requireUsable();
        LogView view = state.view();
        if (startOffset > view.logEndOffset()) {
            throw new IllegalArgumentException("log start " + startOffset + " above log end " + view.logEndOffset());
        }
        if (startOffset > view.logStartOffset()) {
            LogView raised = view.withStart(startOffset);
            try {
                state.raiseStart(raised);
            } catch (IOException e) {
                throw state.refuseOrFail("failed to persist log start offset " + startOffset, e);
            }
            state.epochs().truncateFromStart(startOffset);
            housekeeping.catchUp();
        }
    }

    /** @param rolls whether the record is going to start a segment */
    private void beginRecord(boolean rolls) throws IOException {
        openIfNeeded(rolls);
        supersedeTail();
    }

    /** Leaves a closed queue closed if the next record can be written without it. */
    private void openIfNeeded(boolean rolls) throws IOException {
        Segment open = current;
        if (writer == null
                && !((rolls || open == null)
                        ? ClosedQueue.startsSegment(state, lastNumber)
                        : open.number() == lastNumber && ClosedQueue.takes(open))) {
            openWriter(true);
        }
    }

    /** If the last segment's tail is not trusted, starts a segment whose marker records the log end. */
    private void supersedeTail() throws IOException {
        if (state.rollNext()) {
            openIfNeeded(true);
            state.structure().lock();
            try {
                rollAndMark();
            } finally {
                state.structure().unlock();
            }
        }
    }

    private void rollAndMark() throws IOException {
        LogView view = state.view();
        TruncatedSpans cut = TruncatedSpans.of(view.spans(), view.logEndOffset());
        boolean startsOver = view.spans().isEmpty();
        TailMarker marker = new TailMarker(cut.endOffset(), state.epochs().lastEpoch(), startsOver);
        published.showCut(cut, writeMarker(marker, -1), startsOver);
    }

    /** Whether a record was written since the files were last closed. */
    boolean isOpen() {
        return isOpen;
    }

    /** @param mayHide whether to try again with {@link HiddenSegments} */
    private void openWriter(boolean mayHide) throws IOException {
        if (writer != null) {
            return;
        }
        if (mayHide) {
            hideIfNeeded(false);
        }
        Segment open = current;
        int number = open == null ? lastNumber + 1 : open.number();
        try {
            Shortage.requireDescriptors();
            if (open != null) {
                space.opens(open.file().path(), open.endPosition());
            }
            MappedReads.run(() -> {
                SegmentWriter opened = SegmentWriter.open(place.files(), place.space(), number, blockBytes);
                writer = opened;
                if (open != null && !opened.continues(open)) {
                    leaveTail();
                    tail.verifyLater();
                }
            });
        } catch (DiskFullException full) {
            housekeeping.catchUp();
            throw full;
        } catch (IOException | RuntimeException | Error e) {
            // The queue also throws undeclared checked exceptions.
            if (Shortage.caused(e) || !Descriptors.areAvailable()) {
                close();
                throw Shortage.refusal(state.name() + ": failed to open the Chronicle queue", e);
            }
            if (!mayHide) {
                throw state.fail("failed to open the Chronicle queue", e);
            }
            LOGGER.warn("{}: failed to open the Chronicle queue; renaming its segments and retrying", state.name(), e);
            hideIfNeeded(true);
            openWriter(false);
        }
    }

    /** Hides all segments from a queue that has failed to open, or else the last one if its file is broken. */
    private void hideIfNeeded(boolean hasQueueFailed) throws IOException {
        try {
            if (hasQueueFailed || tail.mustHide(current != null)) {
                leaveTail();
                HiddenSegments.hide(place.files(), state, housekeeping, !hasQueueFailed);
                tail.verifyLater();
            }
        } catch (IOException e) {
            throw state.refuseOrFail("failed to set a corrupt segment aside", e);
        }
    }

    private void leaveTail() {
        current = null;
        state.rollNext(true);
    }

    /** The segment that takes the next record: the open one, or a new one that is not part of the log yet. */
    private Segment target(long baseOffset, @Nullable TailMarker marker, long nowMs) {
        Segment open = current;
        if (open != null) {
            return open;
        }
        int number = lastNumber + 1;
        return new Segment(
                place.identity(), number, new SegmentFile(place.files().segment(number)), baseOffset, marker, nowMs);
    }

    private long write(Segment segment, byte kind, long previousEndOffset, int leaderEpoch, long stamp, ByteBuffer body)
            throws IOException {
        SegmentWriter to = writer;
        reserve(segment, Envelope.BYTES + body.remaining(), to != null);
        try {
            if (segment.number() > lastNumber) {
                begin(to, segment.number());
            }
            ByteBuffer head = envelope.sealStamped(kind, previousEndOffset, leaderEpoch, stamp, body);
            long position = to == null
                    ? ClosedQueue.write(segment, head, body)
                    : MappedReads.get(() -> to.write(segment, head, body, space.allocatedTo(), pace.isFast()));
            if (position < segment.endPosition()) {
                throw new IllegalStateException(
                        "record written at position " + position + ", before the segment end " + segment.endPosition());
            }
            lastNumber = segment.number();
            current = segment;
            isOpen = true;
            state.changed();
            return position;
        } catch (IOException | RuntimeException | Error e) {
            String what = "failed to append to segment " + segment.number();
            if ((to != null && to.mayHaveCommitted()) || !Shortage.caused(e)) {
                throw state.fail(what, e);
            }
            abandon(segment);
            throw Shortage.refusal(state.name() + ": " + what, e);
        }
    }

    /** The write stopped halfway, so the next record starts a segment as it does after a power failure. */
    private void abandon(Segment segment) throws IOException {
        close();
        leaveTail();
        if (segment.number() > lastNumber) {
            segment.retire();
            space.discard(segment.file().path());
        }
    }

    private void reserve(Segment segment, int recordBytes, boolean isQueueOpen) throws IOException {
        try {
            if (segment.number() > lastNumber) {
                Shortage.requireDescriptors();
            }
            if (isQueueOpen) {
                space.reserve(segment.file().path(), segment.endPosition(), recordBytes);
            } else {
                space.reserveWithoutQueue(segment.file().path(), segment.endPosition(), recordBytes);
            }
        } catch (DiskFullException full) {
            housekeeping.catchUp();
            throw full;
        } catch (IOException e) {
            throw state.refuseOrFail("failed to allocate disk space for segment " + segment.number(), e);
        }
    }

    private void begin(@Nullable SegmentWriter to, int number) throws IOException {
        Files.deleteIfExists(place.files().checkpoint(number));
        Files.deleteIfExists(place.files().foldOf(number));
        if (to == null) {
            ClosedQueue.endLastSegment(place.files(), state.view());
        } else if (housekeeping.takeListingStale()) {
            MappedReads.run(to::refresh);
        }
    }

    /** Applies from the next record on. */
    void configure(LogConfig changed) {
        config = changed;
    }

    private void prepareNext(Segment segment) {
        boolean nearEnd = segment.batchBytes() > config.segmentBytes() - config.segmentBytes() / 4;
        if (nearEnd && preparedAfter != segment.number()) {
            preparedAfter = segment.number();
            space.prepare(place.files().segment(segment.number() + 1), config.segmentBytes());
        }
    }

    /** Checkpoints the open segment, so that the next open need not scan it. */
    void checkpoint() {
        if (current != null) {
            housekeeping.checkpoint(current);
        }
    }

    /** Waits for background allocation, which would fail once the directory is deleted. */
    void awaitPreallocation() {
        space.await();
    }

    /** Closes the files until the next record. */
    void rest() throws IOException {
        close();
        preparedAfter = -1;
        space.rest();
    }

    @Override
    public void close() {
        try {
            if (writer != null) {
                MappedReads.run(writer::close);
            }
        } catch (IOException unreadable) {
            state.fail("failed to close the Chronicle queue", unreadable);
        }
        writer = null;
        isOpen = false;
    }
}
