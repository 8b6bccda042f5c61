// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.EpochList;
import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentCheck;
import io.tidemark.engine.log.chronicle.segment.SegmentCheckpoint;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentScan;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.engine.log.chronicle.segment.TruncatedSpans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a log from its files: scans the segments in order, replays truncation markers, and excludes and reports
 * anything inconsistent. {@link #scan} changes nothing on disk.
 */
final class LogScan {
    private static final long NOT_KNOWN = -1;
    private static final LogMark FIRST_MARK =
            new LogMark(-1, 0, 0, 0, BootId.UNKNOWN, false, false, false, false, JournalTicket.NONE);

    private final SegmentFiles files;
    private final LogIdentity identity;
    private final @Nullable Manifest manifest;
    private final @Nullable LogMark mark;
    private final @Nullable SegmentCheckpoint checkpoints;

    private final EpochList epochs = new EpochList();
    private final List<SegmentSpan> spans = new ArrayList<>();
    private final List<Segment> superseded = new ArrayList<>();
    private final List<Path> unreachable = new ArrayList<>();
    private final List<Path> dropped = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    private long logEndOffset = NOT_KNOWN;
    private long logStartOffset;
    private long promisedOffset;
    private long cleanedEndOffset;
    private long cleaningEndOffset;
    private boolean hole;
    private boolean tailInDoubt;
    private boolean tailIsCompleted;
    private @Nullable SegmentScan tail;
    private int lastNumber;
    private boolean keepsCorruption;

    /**
     * Scans a log. If a power failure took the mark or the manifest of one that was never fsynced, it is scanned with those that it
     * was created with, so that everything in it counts as unflushed data.
     *
     * @param trusting whether to skip the ranges that checkpoints cover; never if the mark is missing or reports corruption
     */
    static ScannedLog scan(
            SegmentFiles files,
            LogIdentity identity,
            @Nullable Manifest manifest,
            @Nullable LogMark mark,
            NewLog newLog,
            boolean trusting)
            throws IOException {
        boolean mayBeTorn = newLog.mayBeTorn();
        return new LogScan(
                        files,
                        identity,
                        manifest == null && mayBeTorn ? new Manifest(identity, "", new TreeMap<>(), 0, 0) : manifest,
                        mark == null && mayBeTorn ? FIRST_MARK : mark,
                        trusting && mark != null && !mark.damaged())
                .run();
    }

    /**
     * Scans a corrupt log again, and keeps the records behind corruption whose offsets are known, from the next intact record or
     * from a checkpoint. Every file is verified, after {@link LostSegments} has filled the gaps.
     *
     * @return null if there is no such corruption, or the log cannot be rebuilt around it
     */
    static @Nullable ScannedLog scanKeeping(SegmentFiles files, LogIdentity identity, Manifest manifest, LogMark mark)
            throws IOException {
        LogScan scan = new LogScan(files, identity, manifest, mark, true);
        scan.keepsCorruption = true;
        scan.faults.addAll(LostSegments.fill(files, identity, manifest));
        try {
            ScannedLog scanned = scan.scanAll();
            if (scanned.hasCorruptRanges()) {
                return scanned;
            }
            scanned.retire();
            return null;
        } catch (IOException failed) {
            for (SegmentSpan span : scan.spans) {
                span.segment().retire();
            }
            if (failed instanceof DamagedLogException) {
                return null;
            }
            throw failed;
        }
    }

    private LogScan(
            SegmentFiles files,
            LogIdentity identity,
            @Nullable Manifest manifest,
            @Nullable LogMark mark,
            boolean trusting) {
        this.files = files;
        this.identity = identity;
        this.manifest = manifest;
        this.mark = mark;
        this.checkpoints = trusting ? new SegmentCheckpoint(files, identity) : null;
        this.cleanedEndOffset = manifest == null ? 0 : manifest.cleanedEndOffset();
        this.cleaningEndOffset = manifest == null ? 0 : manifest.cleaningEndOffset();
        this.logStartOffset = mark == null ? NOT_KNOWN : mark.logStartOffset();
        this.lastNumber = mark == null ? -1 : mark.segmentNumber();
        this.promisedOffset = mark == null ? 0 : mark.flushedEndOffset();
    }

    private ScannedLog run() throws IOException {
        try {
            return scanAll();
        } catch (IOException | RuntimeException e) {
            for (SegmentSpan span : spans) {
                span.segment().retire();
            }
            if (checkpoints != null) {
                // A checkpointed range may be corrupt, so scan again without checkpoints.
                return new LogScan(files, identity, manifest, mark, false).run();
            }
            throw e;
        }
    }

    private ScannedLog scanAll() throws IOException {
        FoundSegments found = FoundSegments.in(files, manifest);
        noteMissingRecords(found.files());
        dropped.addAll(found.dropped());
        unreachable.addAll(found.doubtful());
        TreeSet<Integer> numbers = new TreeSet<>(found.files().keySet());
        if (manifest != null) {
            numbers.addAll(manifest.entries().keySet());
        }
        for (int number : numbers) {
            SegmentFile file = found.files().get(number);
            if (file == null) {
                noteMissing(number);
            } else {
                take(number, file);
            }
        }
        checkTail();
        return result();
    }

    private void noteMissingRecords(NavigableMap<Integer, SegmentFile> found) {
        if (!found.isEmpty() && manifest == null) {
            faults.add("the manifest is missing or corrupt");
        }
        if (!found.isEmpty() && mark == null) {
            faults.add("the mark file is missing or corrupt");
        }
    }

    private void noteMissing(int number) {
        lastNumber = Math.max(lastNumber, number);
        faults.add("segment " + number + " is missing");
        if (logEndOffset == NOT_KNOWN && manifest != null) {
            Manifest.Entry entry = manifest.entries().get(number);
            logEndOffset = entry == null ? 0 : entry.baseOffset();
        }
        hole = true;
    }

    private void take(int number, SegmentFile file) throws IOException {
        lastNumber = Math.max(lastNumber, number);
        Segment known = checkpoints == null ? null : checkpoints.load(number, file);
        SegmentScan scan = new SegmentScan(number, file, identity, known);
        if (keepsCorruption) {
            Manifest.Entry entry = manifest == null ? null : manifest.entries().get(number);
            scan.runPastCorruption(entry == null ? logEndOffset : entry.baseOffset(), untornOffset(), Long.MAX_VALUE);
        } else {
            scan.run();
        }
        Segment segment = scan.segment();
        if (keepsCorruption && segment != null) {
            SegmentCheck.locate(segment);
        }
        file.release();
        if (segment == null) {
            takeEmpty(number, file.path(), scan.hasRecordsBeyond());
            file.retire();
            return;
        }
        if (place(segment, file.path())) {
            tail = scan;
        }
    }

    /** Up to here a fault is corruption, and no write that a power failure has torn, now or before the last recovery. */
    private long untornOffset() {
        return mark != null && isSameLife(mark) && (mark.damaged() || !mark.rollNext())
                ? Long.MAX_VALUE
                : promisedOffset;
    }

    static boolean isSameLife(LogMark mark) {
        return mark.bootId() != BootId.UNKNOWN && mark.bootId() == BootId.current();
    }

    /**
     * Checks the end of the last segment that holds records. Earlier segments are validated by their successor's base
     * offset; a preallocated file validates nothing.
     */
    private void checkTail() throws IOException {
        Segment segment = tail == null ? null : tail.segment();
        if (tail == null || segment == null || endsAsMarked(segment)) {
            return;
        }
        String fault = tail.fault();
        if (fault.isEmpty() && tail.hasRecordsBeyond()) {
            fault = "unexpected records after the end at offset " + segment.endOffset();
        }
        tailIsCompleted = segment.generation() == 0 && segment.number() == lastNumber && tail.endsWithCompletedAppend();
        segment.file().release();
        tailInDoubt = !fault.isEmpty();
        if (tailInDoubt) {
            faults.add("segment " + segment.number() + ": " + fault);
        }
    }

    /** Whether the bytes behind the segment's end have been judged before, such as a torn write by the first recovery of this boot. */
    private boolean endsAsMarked(Segment segment) {
        return mark != null
                && (mark.clean() || (mark.rollNext() && !mark.damaged() && isSameLife(mark)))
                && mark.segmentNumber() == segment.number()
                && mark.endPosition() == segment.endPosition();
    }

    /** A crash during a roll can leave a file without records. Any other such file is corrupt. */
    private void takeEmpty(int number, Path path, boolean beyond) {
        boolean listed = manifest != null && manifest.entries().containsKey(number);
        if (beyond || listed) {
            faults.add("segment " + number + " has no readable first record");
            unreachable.add(path);
            hole = true;
        } else {
            dropped.add(path);
        }
    }

    /** Adds a segment to the log. Returns false if it follows a missing range. */
    private boolean place(Segment segment, Path path) throws IOException {
        TailMarker marker = segment.marker();
        if (logEndOffset == NOT_KNOWN) {
            if (isBehindALostBeginning(segment, marker)) {
                refuse(
                        segment,
                        path,
                        "begins at offset " + segment.baseOffset() + ", and the segments before it are missing");
                return false;
            }
            logEndOffset = segment.baseOffset();
        }
        if (marker != null && (marker.restart() || marker.endOffset() <= logEndOffset)) {
            replay(segment, marker);
        } else if (hole || marker != null || segment.baseOffset() != logEndOffset) {
            refuse(segment, path, "begins at offset " + segment.baseOffset() + " but the log ends at " + logEndOffset);
            return false;
        }
        segment.epochs().forEach(entry -> epochs.assign(entry.leaderEpoch(), entry.startOffset()));
        spans.add(SegmentSpan.open(segment));
        logEndOffset = segment.endOffset();
        return true;
    }

    /**
     * Whether the log's first segments are missing, which leaves the log empty. Otherwise the replica could rejoin the
     * ISR without its oldest records and, as leader, make the others delete theirs.
     */
    private boolean isBehindALostBeginning(Segment segment, @Nullable TailMarker marker) {
        boolean startsOver = marker != null && marker.restart();
        boolean beginsLate = logStartOffset != NOT_KNOWN && segment.baseOffset() > logStartOffset;
        return !startsOver && (hole || beginsLate);
    }

    private void refuse(Segment segment, Path path, String why) throws IOException {
        faults.add("segment " + segment.number() + " " + why);
        hole = true;
        unreachable.add(path);
        segment.retire();
    }

    private void replay(Segment segment, TailMarker marker) throws IOException {
        if (marker.restart()) {
            spans.forEach(span -> superseded.add(span.segment()));
            spans.clear();
            epochs.clear();
            faults.clear();
        } else {
            TruncatedSpans cut = TruncatedSpans.of(spans, marker.endOffset());
            spans.clear();
            spans.addAll(cut.kept());
            superseded.addAll(cut.gone());
            epochs.truncateFromEnd(marker.endOffset());
        }
        epochs.assign(marker.lastEpoch(), marker.endOffset());
        logEndOffset = marker.endOffset();
        hole = false;
        if (segment.generation() == 0) {
            cleanedEndOffset = Math.min(cleanedEndOffset, marker.endOffset());
        }
        if (manifest != null && !manifest.entries().containsKey(segment.number())) {
            cleaningEndOffset = Math.min(cleaningEndOffset, marker.endOffset());
        }
        if (mark != null && segment.number() > mark.segmentNumber()) {
            promisedOffset = Math.min(promisedOffset, marker.endOffset());
            logStartOffset = marker.restart() ? marker.endOffset() : Math.min(logStartOffset, marker.endOffset());
        }
    }

    private ScannedLog result() {
        long firstOffset =
                spans.isEmpty() ? Math.max(0, logStartOffset) : spans.get(0).baseOffset();
        long start = logStartOffset == NOT_KNOWN ? firstOffset : logStartOffset;
        if (logEndOffset < start) {
            spans.forEach(span -> superseded.add(span.segment()));
            spans.clear();
            // The epochs belong to the dropped segments, none of which reaches the log start.
            epochs.clear();
            logEndOffset = start;
        }
        epochs.truncateFromStart(start);
        LogView view = new LogView(start, logEndOffset, spans, 0);
        boolean asClosed = isAsClosed(view);
        if (logEndOffset < promisedOffset) {
            faults.add("the log ends at offset " + logEndOffset + " but was fsynced up to " + promisedOffset);
        }
        return new ScannedLog(
                view,
                epochs,
                lastNumber,
                Math.min(promisedOffset, logEndOffset),
                Math.min(cleanedEndOffset, logEndOffset),
                Math.min(cleaningEndOffset, logEndOffset),
                asClosed,
                spans.isEmpty() ? lastNumber < 0 : tailIsCompleted,
                isDamaged(asClosed),
                isDamaged(asClosed)
                        && (hole || tailInDoubt || logEndOffset < promisedOffset || (mark == null && manifest == null)),
                faults,
                new ScannedLog.Leftovers(superseded, unreachable, dropped, shortened(asClosed)));
    }

    private List<Path> shortened(boolean asClosed) {
        Segment segment = tail == null ? null : tail.segment();
        return segment != null && tailInDoubt && isDamaged(asClosed)
                ? List.of(segment.file().path())
                : List.of();
    }

    private boolean isAsClosed(LogView view) {
        SegmentSpan last = view.last();
        int number = last == null ? -1 : last.segment().number();
        long endPosition = last == null ? 0 : last.segment().endPosition();
        return mark != null
                && mark.clean()
                && mark.segmentNumber() == number
                && mark.endPosition() == endPosition
                && mark.flushedEndOffset() == view.logEndOffset()
                && !tailInDoubt
                && !hole;
    }

    /**
     * Within one kernel boot no write can be lost, so every fault is corruption. After a power loss unflushed data may
     * be gone, so the log is corrupt only if it ends below the flushed offset.
     */
    private boolean isDamaged(boolean asClosed) {
        if (mark == null || manifest == null) {
            return !faults.isEmpty();
        }
        if (keepsCorruption) {
            // A log that is as it was closed has all that it had while it was in service.
            return !asClosed || !faults.isEmpty();
        }
        boolean shortened = logEndOffset < promisedOffset;
        return mark.damaged() || shortened || (isSameLife(mark) && !asClosed && !faults.isEmpty());
    }
}
