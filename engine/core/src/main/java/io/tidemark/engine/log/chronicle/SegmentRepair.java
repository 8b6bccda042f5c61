// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.segment.CorruptRange;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.MissingFiles;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentCheck;
import io.tidemark.engine.log.chronicle.segment.SegmentScan;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Repairs the segments of one open log in place. Any thread, but only one may survey and rewrite. */
final class SegmentRepair implements LogRepair {
    private final LogPlace place;
    private final LogState state;
    private final PartitionLog log;
    private final boolean wasShortened;
    private final AtomicBoolean isAllSuspect = new AtomicBoolean();
    private final AtomicInteger releases = new AtomicInteger();

    SegmentRepair(LogPlace place, LogState state, PartitionLog log, boolean wasShortened) {
        this.place = place;
        this.state = state;
        this.log = log;
        this.wasShortened = wasShortened;
    }

    @Override
    public boolean wasShortened() {
        return wasShortened;
    }

    @Override
    public void suspectAll() {
        isAllSuspect.set(true);
    }

    /** Scans the segments in which an operation has met corruption, or all of them if that explains nothing. */
    @Override
    public Survey survey() throws IOException {
        state.requireUsable();
        long reports = state.damageReports();
        LogView view = state.view();
        String lostFile = MissingFiles.of(place.files(), view.live());
        boolean everywhere = isAllSuspect.getAndSet(false);
        boolean foundAny = locate(view, everywhere) || (!everywhere && lostFile.isEmpty() && locate(view, true));
        List<Range> ranges = new ArrayList<>();
        for (SegmentSpan span : view.live()) {
            for (CorruptRange range : span.corruptRanges()) {
                if (range.toOffset() > view.logStartOffset() || range.fromOffset() == view.logStartOffset()) {
                    ranges.add(new Range(range.fromOffset(), range.toOffset()));
                }
            }
        }
        if (ranges.isEmpty() && lostFile.isEmpty()) {
            state.repaired(reports);
        }
        return new Survey(ranges, lostFile, foundAny);
    }

    private synchronized boolean locate(LogView view, boolean everywhere) throws IOException {
        boolean foundAny = false;
        for (SegmentSpan span : view.live()) {
            boolean wasSuspect = span.segment().takeSuspicion();
            if ((wasSuspect || everywhere) && MissingFiles.of(span).isEmpty()) {
                foundAny |= !span.corruptRanges().isEmpty();
                SegmentCheck.locate(span.segment());
            }
            foundAny |= !span.corruptRanges().isEmpty();
        }
        return foundAny;
    }

    @Override
    public boolean rewrite(Range wanted, List<Stamped> offered) throws IOException {
        state.requireUsable();
        for (SegmentSpan span : state.view().live()) {
            for (CorruptRange range : span.corruptRanges()) {
                if (wanted.equals(new Range(range.fromOffset(), range.toOffset()))) {
                    // The queue may still write to the header of the last segment.
                    boolean isInUse = range.fromPosition() == 0
                            && span.equals(state.view().last());
                    ByteBuffer patch =
                            isInUse ? null : SegmentPatch.of(place.identity(), span.segment(), range, offered);
                    return patch != null && write(span.segment(), range, patch);
                }
            }
        }
        return false;
    }

    /** An interrupted write leaves the range corrupt, as it was. */
    private static boolean write(Segment segment, CorruptRange range, ByteBuffer patch) throws IOException {
        SegmentFile file = new SegmentFile(segment.file().path());
        try {
            file.write(patch, range.fromPosition());
            file.force();
        } finally {
            file.retire();
        }
        // The range stays until a survey has read it back.
        segment.suspect();
        return true;
    }

    @Override
    public void giveUp(boolean isFinal) {
        CorruptRange.Fate fate = isFinal ? CorruptRange.Fate.LOST : CorruptRange.Fate.OVERDUE;
        state.view().spans().forEach(span -> span.segment().giveUpCorruptRanges(fate));
    }

    @Override
    public boolean mayHaveGaps() {
        return state.view().live().stream()
                .anyMatch(span ->
                        span.corruptRanges().stream().anyMatch(range -> range.fate() != CorruptRange.Fate.PENDING)
                                || !span.segment().withheldRanges().isEmpty());
    }

    @Override
    public @Nullable Runnable prepareRelease() {
        Map<Segment, List<CorruptRange>> withheld = new HashMap<>();
        for (SegmentSpan span : state.view().spans()) {
            List<CorruptRange> ranges = span.segment().withheldRanges();
            if (!ranges.isEmpty()) {
                withheld.put(span.segment(), ranges);
            }
        }
        if (withheld.isEmpty()) {
            return null;
        }
        return () -> {
            releases.incrementAndGet();
            withheld.forEach(Segment::release);
        };
    }

    @Override
    public int releaseCount() {
        return releases.get();
    }

    @Override
    public Copy read(Range range) throws IOException {
        Collected found = new Collected(range);
        boolean isIntact = readLog(range, found);
        if (!isIntact && locate(state.view(), false)) {
            // The read may have failed at corruption below the range, which it passes once that is located.
            found = new Collected(range);
            isIntact = readLog(range, found);
        }
        if (!isIntact || found.batches.isEmpty()) {
            for (Path path : place.files().quarantined()) {
                readQuarantined(path, found);
            }
        }
        return new Copy(isIntact, found.batches);
    }

    /** Continues behind corrupt batches, since the requester may get those from a third replica. */
    private boolean readLog(Range range, Collected found) throws IOException {
        boolean isIntact = log.logEndOffset() >= range.toOffset();
        long offset = Math.max(range.fromOffset(), log.logStartOffset());
        while (offset < range.toOffset() && !found.isFull()) {
            long from = offset;
            try (LogSlice slice = log.readVerified(from, 1 << 20, range.toOffset())) {
                if (slice.sizeBytes() == 0) {
                    break;
                }
                slice.forEachStamped(found::add);
                offset = slice.endOffset();
            } catch (DamagedLogException | OffsetOutOfRangeException | UncheckedIOException unreadable) {
                isIntact = false;
                offset = endOfCorruption(from);
            }
        }
        return isIntact;
    }

    private long endOfCorruption(long offset) {
        return state.view().live().stream()
                .flatMap(span -> span.corruptRanges().stream())
                .filter(range -> range.fromOffset() <= offset && offset < range.toOffset())
                .mapToLong(CorruptRange::toOffset)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private void readQuarantined(Path path, Collected found) throws IOException {
        SegmentFile file = new SegmentFile(path);
        try {
            SegmentScan scan = new SegmentScan(0, file, place.identity(), null);
            scan.showing((position, record, at, recordBytes) -> {
                if (Envelope.kind(record, at) == Envelope.BATCH) {
                    found.add(
                            record.slice(at + Envelope.BYTES, recordBytes - Envelope.BYTES),
                            Envelope.stamp(record, at));
                }
            });
            scan.runPastCorruption(0, Long.MAX_VALUE, Long.MAX_VALUE);
        } finally {
            file.retire();
        }
    }

    /** Copies of the batches that lie in a range, up to the size limit. */
    private static final class Collected {
        private final Range range;
        private final List<Stamped> batches = new ArrayList<>();
        private long sizeBytes;

        Collected(Range range) {
            this.range = range;
        }

        boolean isFull() {
            return sizeBytes > MAX_BYTES;
        }

        void add(ByteBuffer batch, long stamp) {
            if (RecordBatch.baseOffset(batch) >= range.fromOffset()
                    && RecordBatch.endOffset(batch) <= range.toOffset()) {
                sizeBytes += Envelope.BYTES + batch.remaining();
                if (!isFull()) {
                    ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
                    batches.add(new Stamped(copy.put(batch.duplicate()).flip(), stamp));
                }
            }
        }
    }
}
