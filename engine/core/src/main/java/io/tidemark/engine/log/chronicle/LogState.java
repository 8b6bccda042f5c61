// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.EpochList;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.files.SegmentGoneException;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.MissingFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared state of one log. The owner thread replaces the view; any thread reads it. The view, the flushed end and
 * the mark change together under one lock, which is never held during anything slower than a small write.
 */
final class LogState {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogState.class);

    private final String name;
    private final SegmentFiles files;
    private final MarkFile markFile;
    private final NewLog newLog;
    private final EpochList epochs;
    private final long bootId = BootId.current();
    private volatile LogView view;
    private final ReentrantLock structure = new ReentrantLock();
    /** What the segments themselves have on disk, which is all that the mark may promise. */
    private volatile long fsyncedEndOffset;
    /** The same with the journal. */
    private volatile long flushedEndOffset;

    private volatile long flushedStartOffset;

    private JournalTicket ticket = JournalTicket.NONE;
    private volatile long cleanedEndOffset;
    private volatile long cleaningEndOffset;
    private volatile @Nullable Throwable failure;
    private volatile boolean closed;
    private volatile boolean rollNext;
    private volatile boolean damaged;
    private volatile boolean damageStays;
    /** Recovery found faults, such as a tail torn by a power cut, and no record has superseded them yet. */
    private volatile boolean faultsRemain;

    private volatile boolean damageIsNoted;
    private long damageReports;
    private volatile Consumer<String> damageListener = detail -> {};

    LogState(LogPlace place, MarkFile markFile, NewLog newLog, ScannedLog scanned) {
        this.name = place.name();
        this.files = place.files();
        this.markFile = markFile;
        this.newLog = newLog;
        this.epochs = scanned.epochs();
        this.view = scanned.view();
        this.fsyncedEndOffset = scanned.flushedEndOffset();
        this.flushedEndOffset = scanned.flushedEndOffset();
        this.flushedStartOffset = view.logStartOffset();
        this.cleanedEndOffset = scanned.cleanedEndOffset();
        this.cleaningEndOffset = scanned.cleaningEndOffset();
        this.damaged = scanned.damaged() || scanned.hasCorruptRanges();
        this.faultsRemain = !scanned.faults().isEmpty();
    }

    String name() {
        return name;
    }

    public LogView view() {
        return view;
    }

    EpochList epochs() {
        return epochs;
    }

    long flushedEndOffset() {
        return flushedEndOffset;
    }

    long flushedStartOffset() {
        return flushedStartOffset;
    }

    /** Whether the next record must begin a segment with a marker, because the last one's tail is not trusted. */
    boolean rollNext() {
        return rollNext;
    }

    void rollNext(boolean value) {
        rollNext = value;
    }

    /** Whether the log is usable and has no known fault that the next recovery would report. */
    boolean isSound() {
        return !damaged && !faultsRemain && failure == null && !closed;
    }

    /** Called after a record was written, which supersedes the faults that recovery reported. */
    void changed() throws IOException {
        if (faultsRemain) {
            faultsRemain = false;
        }
        if (damaged && !damageStays) {
            actedOnDamage();
        }
    }

    /** Clears the corruption flag, unless new corruption was found meanwhile. */
    private synchronized void actedOnDamage() throws IOException {
        if (!damageStays) {
            damaged = false;
            try {
                mark(false);
            } catch (IOException failed) {
                // The record is written, so the flag must not refuse it. The next record tries again.
                damaged = true;
                if (!Shortage.caused(failed)) {
                    throw failed;
                }
            }
        }
    }

    /** Sets who is notified of the first corruption that is found at run time. */
    void onDamage(Consumer<String> listener) {
        damageListener = listener;
    }

    /**
     * Handles corruption that was found at run time, by whatever operation. The replica is notified, and every startup reports it
     * until the log is repaired.
     */
    void foundDamage(String detail) {
        boolean isFirst;
        synchronized (this) {
            isFirst = !damageStays;
            damageReports++;
            damageStays = true;
            damaged = true;
        }
        try {
            if (!damageIsNoted) {
                mark(false);
                forceMark();
                damageIsNoted = true;
            }
        } catch (IOException failed) {
            if (isFirst) {
                LOGGER.warn("{}: failed to record the corruption in the mark file: {}", name, failed.toString());
            }
        }
        if (isFirst && !closed) {
            damageListener.accept(detail);
        }
    }

    /** How often {@link #foundDamage} was called. */
    synchronized long damageReports() {
        return damageReports;
    }

    /**
     * Takes back {@link #foundDamage} after the log was verified.
     *
     * @param reports {@link #damageReports} before that. After a later report, the mark keeps its flag until the next record.
     */
    synchronized void repaired(long reports) throws IOException {
        damageStays = false;
        damageIsNoted = false;
        if (damaged && reports == damageReports && !faultsRemain && !closed) {
            actedOnDamage();
        }
    }

    /** Returns the exception to throw for a failed operation: a {@link DamagedLogException} if the log has lost a file. */
    IOException explain(IOException failed) {
        Throwable cause = failed instanceof DamagedLogException || isHarmless(failed) ? failed : withLoss(failed);
        if (cause instanceof DamagedLogException found) {
            foundDamage(String.valueOf(found.getMessage()));
            return found;
        }
        return failed;
    }

    /** Whether the failure says nothing new about the log's files. */
    private static boolean isHarmless(IOException failed) {
        return failed instanceof OffsetOutOfRangeException
                || failed instanceof SegmentGoneException
                || failed instanceof LogFailedException
                || Shortage.caused(failed);
    }

    private Throwable withLoss(Throwable cause) {
        String loss = closed ? "" : MissingFiles.of(files, view.spans());
        return loss.isEmpty() ? cause : new DamagedLogException(loss, cause);
    }

    /** Reports the loss of the last segment or of the directory, which appends to open files would not notice. */
    void checkLastSegment() {
        SegmentSpan last = view.last();
        if (last != null && !damageStays && !MissingFiles.of(last).isEmpty()) {
            String loss = MissingFiles.of(files, List.of(last));
            if (!loss.isEmpty()) {
                foundDamage(loss);
            }
        }
    }

    void append(LogView next) {
        view = next;
    }

    /** Installs a truncated view and lowers the flushed and compacted offsets to its end. */
    synchronized void cut(LogView next) {
        view = next;
        fsyncedEndOffset = Math.min(fsyncedEndOffset, next.logEndOffset());
        flushedEndOffset = Math.min(flushedEndOffset, next.logEndOffset());
        flushedStartOffset = Math.min(flushedStartOffset, next.logStartOffset());
        cleanedEndOffset = Math.min(cleanedEndOffset, next.logEndOffset());
        cleaningEndOffset = Math.min(cleaningEndOffset, next.logEndOffset());
    }

    /**
     * Held while the set of segments changes. The owner thread holds it for an entire change. Compaction and
     * housekeeping hold it only to swap or remove segments, never during I/O.
     */
    ReentrantLock structure() {
        return structure;
    }

    /** The end of the compacted range. */
    public long cleanedEndOffset() {
        return cleanedEndOffset;
    }

    /** The end of the records by which any pass, finished or not, may have removed older ones. */
    public long cleaningEndOffset() {
        return cleaningEndOffset;
    }

    /** Called before a pass replaces its first segment. Does nothing if the log was truncated meanwhile. */
    synchronized void cleaning(long endOffset, long cutsBefore) {
        if (view.cuts() == cutsBefore) {
            cleaningEndOffset = Math.max(cleaningEndOffset, endOffset);
        }
    }

    /** Advances the compacted end offset, unless the log was truncated meanwhile. */
    synchronized void cleaned(long endOffset, long cutsBefore) {
        if (view.cuts() == cutsBefore) {
            cleanedEndOffset = Math.max(cleanedEndOffset, endOffset);
        }
    }

    /** What a manifest records. */
    record Listing(LogView view, long cleanedEndOffset, long cleaningEndOffset) {}

    /** No truncation falls between the three values, so the offsets cover the view's compacted segments and no later records. */
    synchronized Listing listing() {
        return new Listing(view, cleanedEndOffset, cleaningEndOffset);
    }

    /** Raises the log start, writing the mark before publishing the view. */
    synchronized void raiseStart(LogView next) throws IOException {
        writeMark(next, false);
        view = next;
    }

    /** Records an fsync up to {@code endOffset}, unless the log was truncated meanwhile. */
    synchronized void flushed(LogView forced, long endOffset) throws IOException {
        if (forced.cuts() == view.cuts() && endOffset > fsyncedEndOffset) {
            markFile.reopen();
            fsyncedEndOffset = endOffset;
            journaled(forced, endOffset);
            writeMark(view, false);
        }
    }

    /** Records an fsync of the mark that began after the view was published. */
    synchronized void flushedStart(LogView forced) {
        if (forced.cuts() == view.cuts()) {
            flushedStartOffset = Math.max(flushedStartOffset, forced.logStartOffset());
        }
    }

    /** Records bytes that are on disk in the journal. */
    synchronized void journaled(LogView copied, long endOffset) {
        if (copied.cuts() == view.cuts()) {
            flushedEndOffset = Math.max(flushedEndOffset, endOffset);
        }
    }

    /** Stores a ticket in both slots of the mark, and fsyncs them. The slot that remains after the other decays needs it too. */
    void takeTicket(JournalTicket taken) throws IOException {
        for (int slot = 0; slot < 2; slot++) {
            synchronized (this) {
                ticket = taken;
                mark(false);
            }
            forceMark();
        }
    }

    /** Once this mark or a later one is on disk, the log does not depend on a journal. */
    synchronized void dropTicket() throws IOException {
        ticket = JournalTicket.NONE;
        mark(false);
    }

    synchronized void mark(boolean clean) throws IOException {
        writeMark(view, clean);
    }

    /** Fsyncs the mark, and a new log's other first files, without which no recovery would find it. */
    void forceMark() throws IOException {
        forceIfNew();
        markFile.force();
    }

    /** Does the fsyncs that the log's creation has deferred. Call before anything is reported as durable. */
    void forceIfNew() throws IOException {
        if (!newLog.isPending()) {
            return;
        }
        // A repeated fsync may succeed without writing anything, so no thread may start one after another's failure.
        synchronized (newLog) {
            requireNoFailure();
            try {
                newLog.force(markFile);
            } catch (ClosedByInterruptException interrupted) {
                throw interrupted;
            } catch (IOException failed) {
                throw refuseOrFail("failed to fsync the new log", failed);
            }
        }
    }

    private void writeMark(LogView marked, boolean clean) throws IOException {
        SegmentSpan last = marked.last();
        markFile.write(new LogMark(
                last == null ? -1 : last.segment().number(),
                fsyncedEndOffset,
                marked.logStartOffset(),
                last == null ? 0 : last.segment().endPosition(),
                bootId,
                clean,
                rollNext,
                damaged,
                false,
                clean ? JournalTicket.NONE : ticket));
    }

    void requireNoFailure() throws LogFailedException {
        Throwable cause = failure;
        if (cause != null) {
            throw new LogFailedException(name + " failed earlier", cause);
        }
    }

    void requireUsable() throws IOException {
        requireNoFailure();
        if (closed) {
            throw new IOException(name + " is closed");
        }
    }

    boolean isFailed() {
        return failure != null;
    }

    /** For a failure after which no file holds a part of the change: a shortage only refuses it, and anything else fails the log. */
    IOException refuseOrFail(String what, Throwable cause) {
        return Shortage.caused(cause) ? Shortage.refusal(name + ": " + what, cause) : fail(what, cause);
    }

    /**
     * Latches the first failure. Work that fails because the log was closed under it is not a disk error. Nor is a lost file: the
     * result's cause is then a {@link DamagedLogException}.
     */
    LogFailedException fail(String what, Throwable thrown) {
        Throwable cause = withLoss(thrown);
        if (failure == null && !closed) {
            failure = cause;
            LOGGER.error("{}: {}; the log rejects writes until it is reopened", name, what, cause);
            if (cause instanceof DamagedLogException lost) {
                foundDamage(String.valueOf(lost.getMessage()));
                return new LogFailedException(name + ": " + lost.getMessage(), lost);
            }
            try {
                markFile.noteFailure();
            } catch (IOException unwritable) {
                LOGGER.error(
                        "{}: failed to record that; reboot or replace the disk before a restart", name, unwritable);
            }
        }
        return new LogFailedException(name + ": " + what, cause);
    }

    /** Closes the mark file until it is next needed. */
    void rest() throws IOException {
        markFile.rest();
    }

    boolean isClosed() {
        return closed;
    }

    /** Called before any file is closed, so that other threads can attribute their failures to the close. */
    void beginClose() {
        closed = true;
    }

    void close() throws IOException {
        closed = true;
        markFile.close();
    }
}
