// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.segment.CorruptRange;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.SegmentCursor;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.record.ArrivalStamp;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rebuilds producer state from the newest snapshot and the batches after it, including trimmed ones. Any thread. */
final class ProducerReplay {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProducerReplay.class);

    private final LogPlace place;
    private final ProducerSnapshotFiles files;
    private final BaseSnapshots bases;

    ProducerReplay(LogPlace place, BaseSnapshots bases) {
        this.place = place;
        this.files = new ProducerSnapshotFiles(place.files(), place.identity());
        this.bases = bases;
    }

    /**
     * Rebuilds the state from the batches that end at or below an offset.
     *
     * @param upperOffset not below the view's base
     * @return false if the state below the view's base is unknown or incomplete
     */
    boolean replay(LogView view, long upperOffset, LogFold fold) throws IOException {
        return replay(view, upperOffset, fold, true);
    }

    /** @param mayPass whether the state may lack the live ranges that were given up */
    private boolean replay(LogView view, long upperOffset, LogFold fold, boolean mayPass) throws IOException {
        fold.clear();
        List<SegmentSpan> spans = view.spans().stream()
                .takeWhile(span -> span.baseOffset() < upperOffset)
                .toList();
        int from = spans.size();
        @Nullable ProducerSnapshot saved = null;
        while (from > 0 && saved == null) {
            SegmentSpan span = spans.get(from - 1);
            saved = span.isWhole() && span.endOffset() <= upperOffset ? files.load(span.segment()) : null;
            from -= saved == null ? 1 : 0;
        }
        if (saved != null) {
            fold.restore(saved.value(), spans.get(from - 1).segment().lastAppendMs());
        } else {
            saved = bases.load(view.baseOffset());
            if (saved != null) {
                long createdMs = view.spans().isEmpty()
                        ? -1
                        : view.spans().get(0).segment().createdMs();
                fold.restore(saved.value(), createdMs);
            }
        }
        for (SegmentSpan span : spans.subList(from, spans.size())) {
            walk(span, view.logStartOffset(), upperOffset, fold, mayPass);
        }
        return saved == null ? view.baseOffset() == 0 : saved.whole();
    }

    /** Returns the state below an offset; null if the store keeps no state. */
    @Nullable
    LogFold below(LogView view, long upperOffset) throws IOException {
        Supplier<LogFold> maker = place.parts().folds();
        LogFold fold = maker == null ? null : maker.get();
        if (fold != null) {
            replay(view, upperOffset, fold);
        }
        return fold;
    }

    /** As {@link #below}, before records below the offset are compacted: it also keeps their digests. */
    @Nullable
    LogFold beforeCompacting(LogView view, long upperOffset) throws IOException {
        LogFold fold = below(view, upperOffset);
        if (fold != null) {
            bases.digests().keep(view, upperOffset, fold);
        }
        return fold;
    }

    /**
     * Returns the state below an offset as a snapshot. Fails at any live corruption, because the snapshot would outlast its repair.
     *
     * @param forgottenOffset see {@link LogFold#forgetBelow}
     */
    ProducerSnapshot value(LogView view, long upperOffset, Supplier<LogFold> maker, long forgottenOffset)
            throws IOException {
        LogFold fold = maker.get();
        return snapshot(fold, replay(view, upperOffset, fold, false), forgottenOffset);
    }

    private static ProducerSnapshot snapshot(LogFold fold, boolean whole, long forgottenOffset) {
        fold.forgetBelow(forgottenOffset);
        return new ProducerSnapshot(fold.save(), whole);
    }

    /**
     * Snapshots and digests the batches below an offset before they are deleted. Returns null if the state is unknown or
     * unreadable, since the deletion must proceed anyway.
     *
     * @throws IOException only for a {@link Shortage}, after which the state can still be read
     */
    @Nullable
    ProducerSnapshot valueBelow(LogView view, long offset) throws IOException {
        Supplier<LogFold> maker = place.parts().folds();
        if (maker == null || offset < view.baseOffset()) {
            return null;
        }
        try {
            LogFold fold = maker.get();
            ProducerSnapshot value = snapshot(fold, replay(view, offset, fold), offset);
            bases.digests().keep(view, offset, fold);
            return value;
        } catch (IOException | RuntimeException unreadable) {
            if (Shortage.caused(unreadable)) {
                throw Shortage.refusal(place.name() + ": failed to read the producer state", unreadable);
            }
            LOGGER.warn("{}: failed to snapshot the producer state below offset {}", place.name(), offset, unreadable);
            return null;
        }
    }

    private void walk(SegmentSpan span, long logStartOffset, long upperOffset, LogFold fold, boolean mayPass)
            throws IOException {
        if (!span.reachesAbove(span.baseOffset())) {
            return;
        }
        SegmentCursor cursor = SegmentCursor.at(span, 0, 0);
        cursor.replayPassing(range -> range.fromOffset() >= upperOffset
                || ((mayPass || range.toOffset() <= logStartOffset) && passes(range, logStartOffset, fold)));
        TransactionCheck check = new TransactionCheck(place.identity());
        try {
            MappedReads.run(() -> {
                while (cursor.next() && cursor.batchEndOffset() <= upperOffset) {
                    check.verify(cursor);
                    if (ArrivalStamp.isImported(cursor.stamp())) {
                        fold.onImported(cursor.batch(), cursor.stamp());
                    } else {
                        fold.onStamped(cursor.batch(), cursor.stamp());
                    }
                }
            });
        } finally {
            cursor.release();
        }
    }

    /** Whether the replay continues without a range. If so, the fold learns what it may have missed. */
    private static boolean passes(CorruptRange range, long logStartOffset, LogFold fold) {
        if (range.fate() != CorruptRange.Fate.LOST && range.toOffset() > logStartOffset) {
            return range.fate() == CorruptRange.Fate.OVERDUE && !fold.hasTransactions();
        }
        if (TransactionCheck.mayHoldMarker(range)) {
            fold.onLostMarkers(range.fromOffset(), range.toOffset());
        }
        return true;
    }
}
