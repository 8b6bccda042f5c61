// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.Compactor;
import io.tidemark.engine.log.DenseBatches;
import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.ErasedKeys;
import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentCheck;
import io.tidemark.engine.log.chronicle.segment.SegmentCheckpoint;
import io.tidemark.engine.log.chronicle.segment.SegmentCursor;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts one log: rewrites sealed segments, merges small ones, and swaps the results in. Old files are deleted once
 * the manifest lists the new ones; an earlier crash leaves the log unchanged. Runs on the caller's thread, one pass at
 * a time.
 */
final class LogCleaner {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogCleaner.class);
    private static final long NOT_KNOWN = -1;

    private final LogPlace place;
    private final LogState state;
    private final Housekeeping housekeeping;
    private final SegmentCheckpoint checkpoints;
    private final ProducerSnapshotFiles folds;
    private final ProducerReplay replay;
    private final Envelope envelope;
    /** When the first tombstone in the compacted range expires; {@link #NOT_KNOWN} until computed. */
    private long nextHorizonMs = NOT_KNOWN;
    /** End of the offsets that {@link #nextHorizonMs} covers. */
    private long horizonEndOffset;

    LogCleaner(LogPlace place, LogState state, Housekeeping housekeeping, ProducerReplay replay) {
        this.place = place;
        this.state = state;
        this.replay = replay;
        this.housekeeping = housekeeping;
        this.checkpoints = new SegmentCheckpoint(place.files(), place.identity());
        this.folds = new ProducerSnapshotFiles(place.files(), place.identity());
        this.envelope = new Envelope(place.identity());
    }

    /**
     * Runs one compaction pass.
     *
     * @param segmentBytes small segments are put together up to this size
     */
    synchronized CompactionReport run(CompactionPolicy policy, long segmentBytes, long nowMs, long upperOffset)
            throws IOException {
        state.requireUsable();
        LogView view = state.view();
        long dirtyOffset = state.cleanedEndOffset();
        List<SegmentSpan> sealed = sealed(view, upperOffset).stream()
                .takeWhile(span -> !policy.isTooRecent(span.retained(), dirtyOffset, nowMs))
                .toList();
        Pace pace = new Pace(policy.bytesPerSecond());
        long expiryEndOffset = Math.min(dirtyOffset, policy.keepTombstonesFrom());
        if (!isDirty(sealed, dirtyOffset, policy, nowMs)
                && nextHorizonMs(view, sealed, expiryEndOffset, pace) > nowMs) {
            return CompactionReport.nothing(dirtyOffset);
        }
        nextHorizonMs = NOT_KNOWN;
        LogFold producers = sealed.isEmpty()
                ? null
                : replay.beforeCompacting(view, sealed.get(sealed.size() - 1).endOffset());
        Compactor compactor = new Compactor(policy, dirtyOffset, upperOffset, nowMs, producers);
        map(sealed, compactor, pace);
        state.cleaning(compactor.mappedEndOffset(), view.cuts());
        long bytesBefore = 0;
        long bytesAfter = 0;
        List<SegmentSpan> left = sealed;
        while (!left.isEmpty() && left.get(0).baseOffset() < compactor.mappedEndOffset()) {
            List<SegmentSpan> group = new ArrayList<>();
            Pass pass = new Pass(
                    (batch, stamp) -> compactor.filter(batch),
                    (first, next) -> policy.mayMerge(first.retained(), next.retained())
                            && next.baseOffset() < compactor.mappedEndOffset(),
                    pace,
                    view.cuts(),
                    false);
            long[] sizes = place.parts().volume().isNearlyFull()
                    ? cleanSparingly(left.get(0), group, pass)
                    : clean(left, group, segmentBytes, pass);
            left = left.subList(group.size(), left.size());
            if (sizes.length == 0) {
                return new CompactionReport(state.cleanedEndOffset(), bytesBefore, bytesAfter);
            }
            bytesBefore += sizes[0];
            bytesAfter += sizes[1];
        }
        nextHorizonMs = compactor.nextHorizonMs();
        horizonEndOffset = Math.min(compactor.mappedEndOffset(), policy.keepTombstonesFrom());
        state.cleaned(compactor.mappedEndOffset(), view.cuts());
        // Persist the manifest now: a crash before that would undo the pass, and this thread may block.
        housekeeping.run();
        LOGGER.info(
                "{}: compacted up to offset {}, {} of {} bytes remain",
                state.name(),
                compactor.mappedEndOffset(),
                bytesAfter,
                bytesBefore);
        return new CompactionReport(state.cleanedEndOffset(), bytesBefore, bytesAfter);
    }

    private @Nullable LogFold producersAfter(LogView view, List<SegmentSpan> sealed) throws IOException {
        return sealed.isEmpty()
                ? null
                : replay.below(view, sealed.get(sealed.size() - 1).endOffset());
    }

    private static List<SegmentSpan> sealed(LogView view, long upperOffset) {
        List<SegmentSpan> sealed = new ArrayList<>();
        List<SegmentSpan> live = view.live();
        for (SegmentSpan span : live.subList(0, Math.max(0, live.size() - 1))) {
            if (span.endOffset() > upperOffset) {
                break;
            }
            sealed.add(span);
        }
        return sealed;
    }

    /** Whether the dirty ratio is reached or an uncompacted segment is overdue. */
    private static boolean isDirty(List<SegmentSpan> sealed, long dirtyOffset, CompactionPolicy policy, long nowMs) {
        boolean isOverdue = false;
        long bytes = 0;
        long dirtyBytes = 0;
        for (SegmentSpan span : sealed) {
            bytes += span.sizeBytes();
            dirtyBytes += span.endOffset() > dirtyOffset ? span.sizeBytes() : 0;
            isOverdue |= span.endOffset() > dirtyOffset
                    && policy.isOverdue(span.segment().createdMs(), nowMs);
        }
        return dirtyBytes > 0 && (isOverdue || (double) dirtyBytes / bytes >= policy.minDirtyShare());
    }

    /** When a pass is due regardless of the dirty ratio: a tombstone expires, or no producer needs an empty batch. */
    private long nextHorizonMs(LogView view, List<SegmentSpan> sealed, long endOffset, Pace pace) throws IOException {
        if (nextHorizonMs == NOT_KNOWN || endOffset != horizonEndOffset) {
            long[] first = {Long.MAX_VALUE};
            LogFold producers = producersAfter(view, sealed);
            Predicate<ByteBuffer> needed = producers == null ? null : producers.neededHeaders();
            for (SegmentSpan span : sealed) {
                forEach(span, span.baseOffset(), at -> {
                    ByteBuffer batch = at.batch();
                    pace.used(RecordBatch.HEADER_BYTES);
                    boolean cleaned = RecordBatch.endOffset(batch) <= endOffset;
                    boolean isHeader = RecordBatch.count(batch) == 0 && !CompactedBatches.isPlaceholder(batch);
                    boolean isUnneeded = isHeader && needed != null && !needed.test(batch);
                    long dueMs = isUnneeded ? 0 : CompactedBatches.tombstonesDueMs(batch);
                    first[0] = cleaned ? Math.min(first[0], dueMs) : first[0];
                    return cleaned;
                });
            }
            nextHorizonMs = first[0];
            horizonEndOffset = endOffset;
        }
        return nextHorizonMs;
    }

    private void map(List<SegmentSpan> sealed, Compactor compactor, Pace pace) throws IOException {
        for (SegmentSpan span : sealed) {
            boolean[] full = {false};
            forEach(span, compactor.mappedEndOffset(), at -> {
                pace.used(at.batchBytes());
                full[0] = !compactor.map(copyOf(at));
                return !full[0];
            });
            if (full[0]) {
                return;
            }
        }
    }

    /** Returns what is left of a batch; null for nothing. */
    @FunctionalInterface
    private interface Filter {
        @Nullable
        ByteBuffer apply(ByteBuffer batch, long stamp) throws IOException;
    }

    /** @param isForced whether to replace a segment even if all its batches stay as they are */
    private record Pass(
            Filter filter, BiPredicate<SegmentSpan, SegmentSpan> mayMerge, Pace pace, long cuts, boolean isForced) {}

    /** See {@link ErasableLog#erase}. */
    synchronized ErasableLog.Outcome erase(Erasure erasure, Pace pace) throws IOException {
        state.requireUsable();
        LogView view;
        boolean isLastClosed;
        state.structure().lock();
        try {
            view = state.view();
            isLastClosed = state.rollNext();
        } finally {
            state.structure().unlock();
        }
        ErasableLog.Outcome outcome = ErasableLog.Outcome.CLEAN;
        learn(erasure.keys(), view, pace);
        for (SegmentSpan span : view.live()) {
            // Only appends in progress lie behind the end of a segment that takes them.
            boolean hasTail = (isLastClosed || !span.equals(view.last())) && SegmentCheck.hasTail(span.segment(), pace);
            if (span.isWhole() && !hasTail && !changes(span, erasure, pace)) {
                continue;
            } else if (span.equals(view.last())) {
                outcome = ErasableLog.Outcome.NEEDS_ROLL;
                continue;
            }
            // Saves the digests by which a retry of an erased batch is recognized.
            var unused = replay.beforeCompacting(view, span.endOffset());
            Pass pass = new Pass(erasure::apply, (first, next) -> false, pace, view.cuts(), hasTail);
            var sizes = clean(List.of(span), new ArrayList<>(), 0, pass);
            if (sizes.length == 0 || state.view().indexOf(span.segment()) >= 0) {
                outcome = ErasableLog.Outcome.UNFINISHED;
                if (span.baseOffset() < erasure.keys().endOffset()) {
                    // The next pass must still find the keys in the later segments.
                    break;
                }
            }
            housekeeping.run();
        }
        housekeeping.run();
        boolean isSettled = housekeeping.hasDeletedAll() && state.view().cuts() == view.cuts();
        return isSettled || outcome != ErasableLog.Outcome.CLEAN ? outcome : ErasableLog.Outcome.UNFINISHED;
    }

    synchronized boolean hasTombstonesBelow(long offset) throws IOException {
        boolean[] found = {false};
        for (SegmentSpan span : state.view().live()) {
            forEach(span, span.baseOffset(), at -> {
                boolean isBelow = RecordBatch.baseOffset(at.batch()) < offset;
                found[0] |= isBelow
                        && !RecordBatch.isControl(at.batch())
                        && CompactedBatches.tombstonesDueMs(at.batch()) != Long.MAX_VALUE;
                return isBelow && !found[0];
            });
        }
        return found[0];
    }

    private void learn(ErasedKeys keys, LogView view, Pace pace) throws IOException {
        for (SegmentSpan span : view.live()) {
            if (keys.mayLearn(span.baseOffset(), span.endOffset())) {
                forEach(span, span.baseOffset(), at -> {
                    boolean isCandidate = keys.mayLearn(RecordBatch.baseOffset(at.batch()), at.batchEndOffset());
                    pace.used(isCandidate ? at.batchBytes() : RecordBatch.HEADER_BYTES);
                    if (isCandidate) {
                        keys.learn(copyOf(at), at.stamp());
                    }
                    return true;
                });
            }
        }
    }

    private boolean changes(SegmentSpan span, Erasure erasure, Pace pace) throws IOException {
        boolean[] found = {false};
        if (erasure.mayChange(span.baseOffset(), span.endOffset())) {
            forEach(span, span.baseOffset(), at -> {
                boolean isCandidate = erasure.mayChange(at.batch(), at.stamp());
                pace.used(isCandidate ? at.batchBytes() : RecordBatch.HEADER_BYTES);
                found[0] = isCandidate && erasure.changes(copyOf(at), at.stamp());
                return !found[0] && erasure.mayChange(at.batchEndOffset(), span.endOffset());
            });
        }
        return found[0];
    }

    /** As {@link #clean}, with the least space: it copies only a segment that changes, and deletes the original at once. */
    private long[] cleanSparingly(SegmentSpan span, List<SegmentSpan> group, Pass pass) throws IOException {
        boolean[] changes = {!span.isWhole()};
        forEach(span, span.baseOffset(), at -> {
            ByteBuffer batch = copyOf(at);
            pass.pace().used(batch.remaining());
            changes[0] |= !batch.equals(pass.filter().apply(batch, at.stamp()));
            return !changes[0];
        });
        if (!changes[0]) {
            group.add(span);
            return new long[] {span.sizeBytes(), span.sizeBytes()};
        }
        long[] sizes = clean(List.of(span), group, 0, pass);
        housekeeping.run();
        return sizes;
    }

    /**
     * Rewrites as many segments as fit into one.
     *
     * @param group receives the rewritten spans
     * @return bytes before and after; empty if the spans have left the log meanwhile
     */
    private long[] clean(List<SegmentSpan> left, List<SegmentSpan> group, long segmentBytes, Pass pass)
            throws IOException {
        Segment first = left.get(0).segment();
        int generation = first.generation() + 1;
        SegmentFile file = new SegmentFile(place.files().segment(first.number(), generation), generation);
        Segment cleaned = new Segment(
                place.identity(), first.number(), file, first.baseOffset(), first.marker(), first.createdMs());
        boolean placed = false;
        try {
            boolean changed = write(left, group, cleaned, segmentBytes, pass);
            long bytesBefore = group.stream().mapToLong(SegmentSpan::sizeBytes).sum();
            SegmentSpan last = group.get(group.size() - 1);
            // A truncation left only a gap. No batch can mark its end; only the truncated data after it does.
            boolean isAllGap = cleaned.endOffset() < last.endOffset();
            if (isAllGap || (group.size() == 1 && !changed && !pass.isForced())) {
                return new long[] {bytesBefore, bytesBefore};
            }
            checkpoints.save(cleaned, cleaned.snapshot());
            ProducerSnapshot folded = last.isWhole() ? folds.load(last.segment()) : null;
            if (folded != null) {
                folds.save(cleaned, cleaned.snapshot(), folded);
            }
            writeMarkAfterMarkersOf(group);
            placed = replace(group, cleaned, pass);
            return placed ? new long[] {bytesBefore, cleaned.batchBytes()} : new long[0];
        } finally {
            if (!placed) {
                cleaned.retire();
                Files.deleteIfExists(file.path());
                Files.deleteIfExists(place.files().checkpoint(first.number(), generation));
                Files.deleteIfExists(place.files().fold(cleaned));
            }
        }
    }

    /** @return whether any batch was changed or dropped */
    private boolean write(
            List<SegmentSpan> left, List<SegmentSpan> group, Segment cleaned, long segmentBytes, Pass pass)
            throws IOException {
        TailMarker marker = cleaned.marker();
        long[] appendMs = {cleaned.createdMs()};
        boolean changed = false;
        try (CleanedWriter writer = new CleanedWriter(cleaned, place, pass.pace())) {
            if (marker != null) {
                writer.addMarker(marker, cleaned.createdMs());
            }
            DenseBatches dense = new DenseBatches(writer::addBatch, cleaned.baseOffset());
            for (SegmentSpan span : left) {
                boolean fits = cleaned.batchBytes() + span.sizeBytes() <= segmentBytes
                        && pass.mayMerge().test(left.get(0), span);
                if (!group.isEmpty() && !fits) {
                    break;
                }
                group.add(span);
                writer.beginSpan(span, appendMs[0]);
                changed |= filter(span, dense, pass, appendMs);
                dense.finish(span.endOffset());
            }
            writer.finish(appendMs[0]);
        }
        return changed;
    }

    private boolean filter(SegmentSpan span, DenseBatches dense, Pass pass, long[] appendMs) throws IOException {
        boolean[] changed = {!span.isWhole()};
        forEach(span, span.baseOffset(), at -> {
            ByteBuffer batch = copyOf(at);
            pass.pace().used(batch.remaining());
            ByteBuffer left = pass.filter().apply(batch, at.stamp());
            appendMs[0] = ArrivalStamp.timeMs(at.stamp());
            changed[0] |= !batch.equals(left);
            if (left == null) {
                dense.drop(batch, at.stamp());
            } else {
                dense.keep(left, at.stamp());
            }
            return true;
        });
        return changed[0];
    }

    /** Copies a batch after verifying its envelope, so that corrupt header fields never get a fresh checksum. */
    private ByteBuffer copyOf(SegmentCursor at) throws IOException {
        if (!at.isSealedBy(envelope)) {
            throw at.damaged("checksum mismatch in the batch that ends at offset " + at.batchEndOffset());
        }
        return at.copyOfBatch();
    }

    /** Rewrites the mark before truncation markers are merged away: an older mark could claim truncated offsets. */
    private void writeMarkAfterMarkersOf(List<SegmentSpan> group) throws IOException {
        boolean markersGo =
                group.stream().skip(1).anyMatch(span -> span.segment().marker() != null);
        if (markersGo) {
            try {
                state.mark(false);
            } catch (IOException e) {
                // A concurrent close or deletion is not an error; nothing is replaced then.
                if (!state.isClosed()) {
                    throw state.refuseOrFail("failed to write the mark file", e);
                }
            }
        }
    }

    /** A truncation during the pass may have removed the records and markers by which it has filtered the group. */
    private boolean replace(List<SegmentSpan> group, Segment cleaned, Pass pass) {
        List<Segment> old = group.stream().map(SegmentSpan::segment).toList();
        state.structure().lock();
        try {
            LogView view = state.view();
            int at = view.indexOf(old.get(0));
            if (state.isClosed() || view.cuts() != pass.cuts() || at < 0 || !holds(view, at, group)) {
                return false;
            }
            List<SegmentSpan> spans = new ArrayList<>(view.spans().subList(0, at));
            spans.add(SegmentSpan.open(cleaned).frozen());
            spans.addAll(view.spans().subList(at + group.size(), view.spans().size()));
            state.append(new LogView(view.logStartOffset(), view.emptyEndOffset(), spans, view.cuts()));
        } finally {
            state.structure().unlock();
        }
        housekeeping.delete(old);
        return true;
    }

    /** Never the last span, which takes appends. */
    private static boolean holds(LogView view, int at, List<SegmentSpan> group) {
        if (at + group.size() >= view.spans().size()) {
            return false;
        }
        for (int i = 0; i < group.size(); i++) {
            SegmentSpan now = view.spans().get(at + i);
            if (now.segment() != group.get(i).segment()
                    || now.endOffset() != group.get(i).endOffset()) {
                return false;
            }
        }
        return true;
    }

    /** Visits the batch at a cursor; returns false to stop. */
    @FunctionalInterface
    private interface BatchTaker {
        boolean take(SegmentCursor at) throws IOException;
    }

    private static void forEach(SegmentSpan span, long fromOffset, BatchTaker taker) throws IOException {
        if (!span.reachesAbove(fromOffset)) {
            return;
        }
        int entry = Math.max(0, span.segment().index().floor(fromOffset));
        SegmentCursor cursor = SegmentCursor.at(span, entry, 0);
        try {
            MappedReads.run(() -> {
                boolean more = true;
                while (more && cursor.next()) {
                    if (cursor.batchEndOffset() > fromOffset) {
                        more = taker.take(cursor);
                    }
                }
            });
        } finally {
            cursor.release();
        }
    }
}
