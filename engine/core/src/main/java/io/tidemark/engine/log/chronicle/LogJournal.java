// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.journal.JournalEntry;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One log's use of the journal. The journal only extends a segment whose name, earlier records and predecessors are fsynced, and
 * only once the mark has a ticket for it. Thread-safe.
 */
final class LogJournal {
    private final LogPlace place;
    private final LogState state;
    private final Journal journal;
    private final Runnable afterRead;
    private volatile @Nullable Enlisted enlisted;
    private volatile boolean wantsTicket;

    /** Only the journal's thread changes the position. */
    private static final class Enlisted {
        private final Segment segment;
        private final long ticket;
        private volatile long copiedPosition;

        Enlisted(Segment segment, long ticket) {
            this.segment = segment;
            this.ticket = ticket;
        }

        boolean covers(Segment last) {
            return segment == last;
        }

        long durablePosition() {
            return Math.max(segment.forcedPosition(), copiedPosition);
        }
    }

    /** @param afterRead closes the files that a copy has opened, if the log is resting */
    LogJournal(LogPlace place, LogState state, Journal journal, Runnable afterRead) {
        this.place = place;
        this.state = state;
        this.journal = journal;
        this.afterRead = afterRead;
    }

    /** See {@link PartitionLog#commit}. */
    @Nullable
    Runnable submit(PartitionLog.Commit commit) {
        SegmentSpan last = state.view().last();
        if (last == null) {
            return null;
        }
        Segment segment = last.segment();
        Enlisted known = enlisted;
        boolean isEnlisted = known != null && known.covers(segment);
        long from = known != null && isEnlisted ? known.durablePosition() : segment.forcedPosition();
        if (segment.endPosition() - from > Journal.TAIL_MAX_BYTES) {
            return null;
        }
        if (!isEnlisted) {
            // A ticket costs an fsync, which a segment with one write does not repay.
            wantsTicket = from > 0;
            return null;
        }
        return journal.submit(new Request(commit));
    }

    /**
     * Call it once every segment of the view is fsynced. Afterwards the log needs none of its earlier entries, which a checkpoint
     * or a new ticket then voids.
     */
    void afterFsync(LogView forced) throws IOException {
        Enlisted known = enlisted;
        if (known != null && forced.indexOf(known.segment) < 0 && !known.segment.isForced()) {
            // Compaction or retention has dropped it, but the manifest on disk may still list it.
            known.segment.force();
        }
        if (wantsTicket) {
            enlist(forced.last());
        }
    }

    private synchronized void enlist(@Nullable SegmentSpan forced) throws IOException {
        SegmentSpan last = state.view().last();
        Enlisted known = enlisted;
        if (forced == null
                || last == null
                || last.segment() != forced.segment()
                || last.segment().generation() != 0
                || (known != null && known.covers(last.segment()))) {
            return;
        }
        JournalTicket ticket = journal.newTicket();
        if (ticket != null) {
            wantsTicket = false;
            state.takeTicket(ticket);
            enlisted = new Enlisted(last.segment(), ticket.number());
        }
    }

    private final class Request implements Journal.Tail {
        private final PartitionLog.Commit commit;
        private Runnable record = () -> {};

        Request(PartitionLog.Commit commit) {
            this.commit = commit;
        }

        @Override
        public @Nullable JournalEntry copyTo(ByteBuffer room) {
            LogView view = state.view();
            SegmentSpan last = view.last();
            Enlisted known = enlisted;
            if (last == null
                    || known == null
                    || !known.covers(last.segment())
                    || state.isFailed()
                    || state.isClosed()) {
                return null;
            }
            // In this order, the bytes reach the offset, and do not end before they begin.
            long from = known.durablePosition();
            long endOffset = view.logEndOffset();
            long to = known.segment.endPosition();
            if (to - from > room.capacity() || !read(known.segment, room.limit((int) (to - from)), from)) {
                return null;
            }
            record = () -> {
                known.copiedPosition = to;
                state.journaled(view, endOffset);
            };
            return new JournalEntry(place.identity(), known.ticket, known.segment.number(), from, endOffset, room);
        }

        /** The fsync that follows a failure reports it, if it matters. */
        private boolean read(Segment segment, ByteBuffer room, long from) {
            try {
                segment.file().read(room, from);
                return !room.hasRemaining();
            } catch (IOException failed) {
                return false;
            } finally {
                afterRead.run();
            }
        }

        @Override
        public void onDurable() {
            record.run();
            commit.onDurable(state.flushedEndOffset());
        }

        @Override
        public void onDeclined() {
            commit.onDeclined();
        }
    }
}
