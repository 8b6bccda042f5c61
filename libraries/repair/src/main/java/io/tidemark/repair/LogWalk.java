// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.CompactedBatches;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.v1.TransferInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides where to read one partition, and when a range of it is complete. Finds an arrival time by bisection. Pure. */
final class LogWalk {
    /** As a range's end offset: the high watermark of the first response. */
    static final long CURRENT_END = -1;

    /**
     * The batches in half-open offsets that arrived at inclusive times. A visitor also gets the earlier ones of every transaction that
     * may reach into those times, and the later ones whose time an import may have raised. It can get others.
     *
     * @param unmarkedEndOffset below this, nothing shows where transactions begin
     */
    record Range(long startOffset, long endOffset, long fromMs, long untilMs, long unmarkedEndOffset) {
        Range(long startOffset, long endOffset, long fromMs, long untilMs) {
            this(startOffset, endOffset, fromMs, untilMs, 0);
        }

        Range withUnmarkedEnd(long offset) {
            return new Range(startOffset, endOffset, fromMs, untilMs, offset);
        }

        static Range ofOffsets(long startOffset, long endOffset) {
            return new Range(startOffset, endOffset, 0, Long.MAX_VALUE);
        }
    }

    enum State {
        SEARCHING,
        READING,
        /** An open transaction holds back the records from {@link #offset} on. */
        BLOCKED,
        /** At the log's end, until the leader confirms that no more of the range will arrive. */
        UNCONFIRMED,
        DONE
    }

    private final TransferPartition partition;
    private final Range range;
    private final Predicate<LogBatch> visitor;
    private State state;
    private long offset;
    private long endOffset;
    private long logStartOffset;
    private long compactingEndOffset;
    private long highWatermark;
    private long expiredEndOffset;
    /** The latest time that the leader has shown, by a batch or a promise. */
    private long latestArrivalMs;

    private boolean hasHoles;
    private int leaderEpoch;

    /** A later leader's log was read only in part, so it may have records that the walk has not seen. */
    private int firstLeaderEpoch = Integer.MAX_VALUE;

    private boolean hasTransactions;

    /** Whether it has visited a batch with a time after the range. */
    private boolean hasPassed;

    /** While searching, the range begins between these offsets. */
    private long lowOffset;

    /** The highest offset before the range at which no transaction is open. */
    private long boundaryOffset;

    private long highOffset = Long.MAX_VALUE;

    /** The visitor gets the batches in order, and returns whether to continue. */
    LogWalk(TransferPartition partition, Range range, Predicate<LogBatch> visitor) {
        this.partition = partition;
        this.range = range;
        this.visitor = visitor;
        this.state = range.fromMs() > 0 ? State.SEARCHING : State.READING;
        this.offset = range.startOffset();
        this.lowOffset = offset;
        this.boundaryOffset = offset;
        this.endOffset = range.endOffset();
    }

    TransferPartition partition() {
        return partition;
    }

    State state() {
        return state;
    }

    /** Where to read next. */
    long offset() {
        return offset;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    /** How far the leader had begun to compact before the last read. */
    long compactingEndOffset() {
        return compactingEndOffset;
    }

    /** The records of the range that the log had deleted; empty if there are none. */
    Optional<SearchedPartition> unseen() {
        SearchedPartition.Builder log = SearchedPartition.newBuilder()
                .setStartOffset(logStartOffset > range.startOffset() ? logStartOffset : 0)
                .setCompactedEndOffset(hasHoles || compactingEndOffset > logStartOffset ? highWatermark : 0)
                .setExpiredEndOffset(expiredEndOffset)
                .setArrivedUntilMs(latestArrivalMs);
        return log.getStartOffset() + log.getCompactedEndOffset() == 0
                ? Optional.empty()
                : Optional.of(log.setPartition(partition.partition())
                        .setLeaderEpoch(Math.min(firstLeaderEpoch, leaderEpoch))
                        .setWasCleaned(compactingEndOffset > logStartOffset)
                        .build());
    }

    /** As of the last read. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Whether the leader expects transactions in this partition. */
    boolean hasTransactions() {
        return hasTransactions;
    }

    /** Takes the result of a read at {@link #offset}, and throws if that has failed. */
    void accept(ReadResult result) {
        logStartOffset = Math.max(logStartOffset, result.logStartOffset());
        if (result.status() == ReadResult.Status.OUT_OF_RANGE) {
            // Below the start, the records are deleted. Beyond the end, there are none.
            boolean hasMore = offset < logStartOffset && (endOffset == CURRENT_END || logStartOffset < endOffset);
            offset = Math.max(offset, logStartOffset);
            lowOffset = offset;
            state = hasMore ? state : State.DONE;
            return;
        } else if (result.status() != ReadResult.Status.OK) {
            throw result.toException();
        }
        TransferInfo info = result.response().getTransfer();
        leaderEpoch = info.getLeaderEpoch();
        firstLeaderEpoch = Math.min(firstLeaderEpoch, leaderEpoch);
        highWatermark = Math.max(highWatermark, result.highWatermark());
        hasTransactions |= info.getHasTransactions();
        compactingEndOffset = Math.max(
                compactingEndOffset, info.hasCompactingEndOffset() ? info.getCompactingEndOffset() : Long.MAX_VALUE);
        endOffset = endOffset == CURRENT_END ? result.highWatermark() : endOffset;
        List<LogBatch> batches = LogBatch.of(result);
        latestArrivalMs = Math.max(latestArrivalMs, result.completeUntilMs());
        batches.forEach(batch -> latestArrivalMs = Math.max(latestArrivalMs, batch.arrivalMs()));
        if (state != State.SEARCHING || findsStart(batches, result.lastStableOffset(), info.getMayEndInTransaction())) {
            offset = result.next().offset();
            state = visit(batches) ? stateAfter(result) : State.DONE;
        }
    }

    /** Whether reading begins with these batches. If not, moves the offset. */
    private boolean findsStart(List<LogBatch> batches, long lastStableOffset, boolean mayEndInTransaction) {
        highOffset = Math.min(highOffset, lastStableOffset);
        if (!batches.isEmpty()) {
            LogBatch first = batches.get(0);
            LogBatch last = batches.get(batches.size() - 1);
            if (last.arrivalMs() < range.fromMs()) {
                lowOffset = last.endOffset();
                boundaryOffset = mayEndInTransaction ? boundaryOffset : lowOffset;
            } else if (first.arrivalMs() >= range.fromMs() && first.baseOffset() > lowOffset) {
                highOffset = first.baseOffset();
            } else if (hasTransactions && first.baseOffset() > boundaryOffset) {
                highOffset = lowOffset;
            } else {
                return !returnsToStart(first.baseOffset());
            }
        }
        offset = lowOffset + Math.max(0, highOffset - lowOffset) / 2;
        state = lowOffset < highOffset ? State.SEARCHING : State.READING;
        if (state == State.READING) {
            offset = hasTransactions ? boundaryOffset : offset;
            returnsToStart(offset);
        }
        return false;
    }

    /** Moves to the start if a transaction may be open at this offset without a marker to show it. */
    private boolean returnsToStart(long foundOffset) {
        long startOffset = Math.max(range.startOffset(), logStartOffset);
        if (foundOffset <= startOffset || foundOffset > Math.max(range.unmarkedEndOffset(), compactingEndOffset)) {
            return false;
        }
        offset = startOffset;
        state = State.READING;
        return true;
    }

    private boolean visit(List<LogBatch> batches) {
        for (LogBatch batch : batches) {
            hasHoles |= batch.mayBeCompacted();
            expiredEndOffset =
                    CompactedBatches.hasExpiredTombstones(batch.bytes()) ? batch.endOffset() : expiredEndOffset;
            boolean isLater = batch.arrivalMs() > range.untilMs();
            // An import raises the time of a batch without records, but does not mark it as approximate.
            boolean endsRange = isLater && batch.isExact() && batch.hasRecords();
            if (batch.baseOffset() >= endOffset || endsRange || !visitor.test(batch)) {
                return false;
            }
            hasPassed |= isLater;
        }
        return true;
    }

    private State stateAfter(ReadResult result) {
        if (offset < Math.min(endOffset, result.lastStableOffset())) {
            return State.READING;
        } else if (offset >= endOffset || hasPassed || result.completeUntilMs() >= range.untilMs()) {
            return State.DONE;
        } else if (offset < result.highWatermark()) {
            return State.BLOCKED;
        }
        // The high watermark of a new leader can lag, but then it promises nothing.
        boolean isAtEnd = result.batches().isEmpty() && result.completeUntilMs() > 0;
        return isAtEnd && range.untilMs() == Long.MAX_VALUE ? State.DONE : State.UNCONFIRMED;
    }
}
