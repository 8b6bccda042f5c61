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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One log's use of the journal. The journal only extends a segment whose name, earlier records and predecessors are fsynced, and
 * only once the mark has a ticket for it. Thread-safe.
 */
final class LogJournal {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogJournal.class);
    /** Long, because the next ticket costs three fsyncs. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LogPlace place;
    private final LogState state;
    private final Journal journal;
    private final Runnable afterRead;
    /** Held while the ticket changes. */
    private final ReentrantLock ticketing = new ReentrantLock();

    private volatile @Nullable Enlisted enlisted;
    private volatile boolean wantsTicket;

    private static final class Enlisted {
        private final Segment segment;
        private final long ticket;
        /** Only the journal's thread changes it. */
        private volatile long copiedPosition;
        /** Where the owner thread last saw the segment end, and since when. */
        private long idlePosition = -1;

        private long idleSinceNanos;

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
        // The log start is in the mark.
        if (last == null || state.flushedStartOffset() < state.view().logStartOffset()) {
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
        if (known != null && journal.hasEnded() && known.segment.forcedPosition() >= known.copiedPosition) {
            leaveEnded(known);
        } else if (wantsTicket) {
            ticketing.lock();
            try {
                enlist(forced.last());
            } finally {
                ticketing.unlock();
            }
        }
    }

    /** Otherwise the next start would miss a failed journal that this log no longer needs. */
    private void leaveEnded(Enlisted known) throws IOException {
        ticketing.lock();
        try {
            if (enlisted == known) {
                enlisted = null;
                state.dropTicket();
                state.forceMark();
            }
        } finally {
            ticketing.unlock();
        }
    }

    /** Gives up the ticket of a log without recent writes, so that a lost journal does not cast doubt on it. Owner thread. */
    void leaveIfIdle() {
        Enlisted known = enlisted;
        if (known == null || state.isClosed()) {
            return;
        }
        long nowNanos = place.parts().host().nanoTime();
        if (known.idlePosition != known.segment.endPosition()) {
            known.idlePosition = known.segment.endPosition();
            known.idleSinceNanos = nowNanos;
        } else if (nowNanos - known.idleSinceNanos >= IDLE_NANOS && known.segment.isForced() && ticketing.tryLock()) {
            try {
                if (enlisted == known) {
                    enlisted = null;
                    state.dropTicket();
                }
            } catch (IOException failed) {
                LOGGER.debug("{}: the mark keeps its ticket until it is next written", state.name(), failed);
            } finally {
                ticketing.unlock();
            }
        }
    }

    private void enlist(@Nullable SegmentSpan forced) throws IOException {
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
            // Bytes that were appended after the ticket was given up must not be written under it.
            if (enlisted != known
                    || to - from > room.capacity()
                    || !read(known.segment, room.limit((int) (to - from)), from)) {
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
