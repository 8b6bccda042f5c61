// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The core's model of the log: its offsets, epochs, producers and in-flight operations.
 *
 * <p>Invariant: {@code logStart <= highWatermark <= logEnd <= next}. {@code next} runs ahead of {@code logEnd} while
 * appends are in flight; {@code epochs} and {@code producers} describe the log up to {@code next}.
 */
final class ReplicaLog {
    private static final long NEVER = Long.MIN_VALUE;

    private boolean flushBeforeCount;
    private final EpochHistory epochs;
    private final HighWatermark highWatermark;
    private final Deque<InFlightAppend> inFlight = new ArrayDeque<>();
    private final RecordSizes recordSizes = new RecordSizes();
    private final ArrivalClock arrivals = new ArrivalClock();
    private final ReplicaTransactions transactions = new ReplicaTransactions(this);
    private final ReplicaTier tier = new ReplicaTier(this);
    private ProducerStates producers;
    private long logStartOffset;
    private long logEndOffset;
    private long nextOffset;
    private long flushedEndOffset;
    private long flushedStartOffset;
    private boolean truncating;
    private boolean isOfLink;
    /** Whether the truncation in flight may go below the high watermark. */
    private boolean mayLoseCommitted;
    /** Whether the truncation in flight resets the log. */
    private boolean restarting;

    /** The leader epoch of the last assignment under which the log had nothing void; unknown, and so the highest, at first. */
    private int checkedLeaderEpoch = Integer.MAX_VALUE;

    private boolean flushing;
    /** When a tick first saw the flush in flight; {@link #NEVER} if there is none or no tick has seen it. */
    private long flushNoticedMs = NEVER;

    /** See {@link PartitionReplica#onBacklog}. */
    long backlogMs;

    ReplicaLog(RecoveredLog recovered, boolean flushBeforeCount) {
        this.flushBeforeCount = flushBeforeCount;
        this.epochs = recovered.epochs();
        this.producers = recovered.producers();
        this.logStartOffset = recovered.logStartOffset();
        this.flushedStartOffset = logStartOffset;
        this.logEndOffset = recovered.logEndOffset();
        this.nextOffset = logEndOffset;
        this.flushedEndOffset = Math.min(recovered.flushedEndOffset(), logEndOffset);
        long hint = recovered.highWatermarkHint();
        // The last epoch's leader had every local record, but no leader has compared the offset at which an empty log
        // began.
        boolean coversRecords = epochs.leaderEpochAt(Math.min(hint, logEndOffset) - 1) >= 0;
        this.highWatermark = new HighWatermark(
                hint,
                logStartOffset,
                logEndOffset,
                coversRecords ? epochs.latest().orElse(-1) : -1);
    }

    /**
     * An append that was emitted and not answered.
     *
     * @param producerId the batch's producer; -1 for none
     * @param producerBefore that producer's window before the batch
     * @param beganEpoch whether the batch is the first of its leader epoch
     */
    private record InFlightAppend(
            long baseOffset,
            long endOffset,
            long producerId,
            @Nullable ProducerWindow producerBefore,
            boolean beganEpoch,
            long lastArrivalBeforeMs,
            MarkerIndex markersBefore) {}

    /** The first offset on the disk. */
    long logStartOffset() {
        return logStartOffset;
    }

    /** The log start that clients see, which may lie in the tier. */
    long firstOffset() {
        return tier.firstOffset();
    }

    ReplicaTier tier() {
        return tier;
    }

    boolean isFlushing() {
        return flushing;
    }

    boolean isTruncating() {
        return truncating;
    }

    long logEndOffset() {
        return logEndOffset;
    }

    long nextOffset() {
        return nextOffset;
    }

    long flushedEndOffset() {
        return flushedEndOffset;
    }

    long highWatermark() {
        return highWatermark.offset();
    }

    long lastStableOffset() {
        return transactions.lastStableOffset();
    }

    /** End of what a consumer may read. */
    long readableEnd(boolean readsCommitted) {
        return readsCommitted ? lastStableOffset() : highWatermark();
    }

    ReplicaTransactions transactions() {
        return transactions;
    }

    int highWatermarkEpoch() {
        return highWatermark.confirmedLeaderEpoch();
    }

    boolean flushBeforeCount() {
        return flushBeforeCount;
    }

    /** The topic's durability changed. Positions of others are counted accordingly from now on. */
    void setFlushBeforeCount(boolean value) {
        flushBeforeCount = value;
    }

    /** End of what this replica may count as held. */
    long countedEndOffset() {
        return flushBeforeCount ? flushedEndOffset : logEndOffset;
    }

    /** The log start that this replica may count as applied. */
    long countedStartOffset() {
        return flushBeforeCount ? flushedStartOffset : logStartOffset;
    }

    EpochHistory epochs() {
        return epochs;
    }

    /** Checks the epoch and sequence of a client's batch. The batches below the fork offset were written in another cluster. */
    SequenceCheck checkSequence(ByteBuffer batch, long forkOffset) {
        SequenceCheck tracked = producers.check(batch, forkOffset);
        // A restore's batches are untracked too, but their producers do not continue here.
        UntrackedBatches untracked = forkOffset > 0 || isOfLink ? producers.untracked(arrivals.wallMs()) : null;
        return untracked == null || tracked.isDuplicate()
                ? tracked
                : untracked.check(batch, producers, tracked, nextOffset);
    }

    ProducerStates producers() {
        return producers;
    }

    void replaceProducers(ProducerStates replayed) {
        Invariants.check(inFlight.isEmpty(), "no append is in flight during a replay");
        producers = replayed;
    }

    ArrivalClock arrivals() {
        return arrivals;
    }

    RecordSizes recordSizes() {
        return recordSizes;
    }

    OptionalInt lastEpoch() {
        return epochs.latest();
    }

    /** Whether no append or truncation is in flight. */
    boolean isSettled() {
        return inFlight.isEmpty() && !truncating;
    }

    /** Emits the append of a batch whose base offset and leader epoch are set. */
    void append(ByteBuffer batch, long stamp, long nowMs, Effects out) {
        long baseOffset = RecordBatch.baseOffset(batch);
        long endOffset = RecordBatch.endOffset(batch);
        Invariants.check(baseOffset == nextOffset && endOffset > baseOffset, "appended offsets are contiguous");
        Invariants.check(!truncating, "no append during a truncation");
        int leaderEpoch = RecordBatch.leaderEpoch(batch);
        int lastEpoch = epochs.latest().orElse(-1);
        Invariants.checkAtMost(lastEpoch, leaderEpoch, "leader epochs in a log never decrease");
        boolean beginsEpoch = leaderEpoch > lastEpoch;
        if (beginsEpoch) {
            epochs.assign(leaderEpoch, baseOffset);
        }
        // The leader leaves this flag off the copied batches whose producers may continue here.
        boolean isTracked = !ArrivalStamp.isImported(stamp);
        boolean isMarker = isTracked && RecordBatch.isControl(batch);
        boolean hasProducer = isMarker || (isTracked && ProducerStates.isSequenced(batch));
        long producerId = hasProducer ? RecordBatch.producerId(batch) : RecordBatch.NO_PRODUCER_ID;
        MarkerIndex markers = producers.markers();
        if (isMarker) {
            transactions.onMarker(producerId, baseOffset);
        }
        long arrivalMs = ArrivalStamp.timeMs(stamp);
        // A follower that copies old batches must not revive their producers.
        long writeMs = ProducerWindow.writeTimeMs(arrivalMs, nowMs, arrivals.wallMs());
        ProducerWindow before = isTracked ? producers.append(batch, writeMs, arrivalMs) : null;
        producers.applyLimit(stamp);
        if (!isTracked) {
            producers.replayUntracked(batch, arrivalMs);
        }
        inFlight.addLast(
                new InFlightAppend(baseOffset, endOffset, producerId, before, beginsEpoch, arrivals.lastMs(), markers));
        arrivals.setLastMs(Math.max(arrivals.lastMs(), arrivalMs));
        recordSizes.add(RecordBatch.sizeBytes(batch), endOffset - baseOffset);
        nextOffset = endOffset;
        out.emit(new Effect.AppendBatch(baseOffset, endOffset, baseOffset, batch, stamp));
    }

    void appended(long endOffset) {
        Invariants.checkAtMost(endOffset, nextOffset, "only requested appends complete");
        logEndOffset = Math.max(logEndOffset, endOffset);
        while (!inFlight.isEmpty() && inFlight.getFirst().endOffset() <= endOffset) {
            inFlight.removeFirst();
        }
    }

    /** Rolls back the refused append and those emitted after it, newest first. */
    void refused(long baseOffset) {
        while (!inFlight.isEmpty() && inFlight.getLast().baseOffset() >= baseOffset) {
            InFlightAppend append = inFlight.removeLast();
            if (append.producerId() != RecordBatch.NO_PRODUCER_ID) {
                producers.restore(append.producerId(), append.producerBefore());
            }
            if (append.beganEpoch()) {
                epochs.truncateFromEnd(append.baseOffset());
            }
            nextOffset = append.baseOffset();
            arrivals.setLastMs(append.lastArrivalBeforeMs());
            producers.restoreMarkers(append.markersBefore(), producers.position());
        }
        transactions.onCut(nextOffset);
    }

    /** Notes the start of an epoch in history and log, with or without writes to come (guard G6). */
    void beginEpoch(int leaderEpoch, Effects out) {
        epochs.assign(leaderEpoch, logEndOffset);
        out.emit(new Effect.AppendEpoch(leaderEpoch));
    }

    /** @param afterUncleanElection whether compaction may make the truncation take committed offsets with it */
    void truncate(Effect.TruncateLog cut, boolean afterUncleanElection, Effects out) {
        truncating = true;
        mayLoseCommitted = afterUncleanElection || cut.endOffset() < highWatermark.offset();
        lowerHighWatermark(cut.endOffset(), out);
        out.emit(cut);
    }

    /**
     * Starts to remove the records that a failback has voided, and returns whether there are any. Every replica does so before
     * it takes a role, so a log that has a later epoch has none. A crash that undoes the truncation also repeats it. A log
     * without an epoch is known to be void only if it was open before the failback; otherwise see {@link LogVerification}.
     */
    boolean dropsVoided(PartitionAssignment assignment, Effects out) {
        transactions.onAccess(assignment.access());
        isOfLink |= assignment.access().owner().startsWith("mirror:");
        WriteAccess.Truncation voided = assignment.access().truncation();
        if (logEndOffset <= voided.offset() || lastEpoch().orElse(checkedLeaderEpoch) >= voided.leaderEpoch()) {
            checkedLeaderEpoch = assignment.leaderEpoch();
            return false;
        }
        out.emit(new Effect.StopFetching());
        out.emit(new Effect.Announce(
                "truncates its log from " + logEndOffset + " to " + voided.offset() + " for a failback"));
        if (voided.offset() < logStartOffset) {
            restart(voided.offset(), null, out);
        } else {
            truncate(new Effect.TruncateLog(voided.offset(), assignment.leaderEpoch()), true, out);
        }
        return true;
    }

    /** @param producers the producer state below the offset; null if unknown */
    void restart(long offset, @Nullable List<ProducerStates.Snapshot> producers, Effects out) {
        truncating = true;
        restarting = true;
        mayLoseCommitted = true;
        epochs.clear();
        lowerHighWatermark(offset, out);
        out.emit(new Effect.RestartLog(offset, producers));
    }

    /** Completes a truncation, or a reset if {@code newLogStart} is also the log end. */
    void truncated(long newLogStart, long newLogEnd, ProducerStates left, Effects out) {
        truncating = false;
        Invariants.check(
                mayLoseCommitted || newLogEnd >= highWatermark.offset(),
                "a truncation keeps the records below the high watermark");
        producers = left;
        transactions.onCut(restarting ? 0 : newLogEnd);
        epochs.truncateFromEnd(newLogEnd);
        logStartOffset = newLogStart;
        logEndOffset = newLogEnd;
        nextOffset = newLogEnd;
        // Until the reset is fsynced, a power loss brings the old log back.
        flushedEndOffset = restarting ? 0 : Math.min(flushedEndOffset, newLogEnd);
        flushedStartOffset = Math.min(flushedStartOffset, newLogStart);
        restarting = false;
        flushEnded();
        if (highWatermark.offset() < newLogStart) {
            highWatermark.restartAt(newLogStart);
            out.emit(new Effect.PublishHighWatermark(newLogStart));
        }
        lowerHighWatermark(newLogEnd, out);
    }

    /** Raises the log start. Whether it moved. */
    boolean trim(long newLogStart, Effects out) {
        long bounded = committedPartOf(newLogStart);
        if (bounded <= logStartOffset) {
            return false;
        }
        logStartOffset = bounded;
        epochs.truncateFromStart(bounded);
        producers.forgetMarkersBelow(bounded);
        out.emit(new Effect.TrimLog(bounded));
        requestFlush(out);
        return true;
    }

    /** Only what is committed is dropped: a log start never passes the high watermark (guard G42). */
    private long committedPartOf(long newLogStart) {
        return Math.min(newLogStart, highWatermark.offset());
    }

    /** Requests a flush if only flushed records count and none is in flight. */
    void requestFlush(Effects out) {
        if (flushBeforeCount && !flushing && (flushedEndOffset < logEndOffset || flushedStartOffset < logStartOffset)) {
            flushing = true;
            out.emit(new Effect.FlushLog(logEndOffset));
        }
    }

    /** Whether the flushed start or end moved. */
    boolean flushed(long startOffset, long endOffset) {
        flushEnded();
        long start = Math.min(startOffset, logStartOffset);
        long end = Math.min(endOffset, logEndOffset);
        boolean moved = start > flushedStartOffset || end > flushedEndOffset;
        flushedStartOffset = Math.max(flushedStartOffset, start);
        flushedEndOffset = Math.max(flushedEndOffset, end);
        return moved;
    }

    /** Whether a flush that was asked for has not come back within the time. */
    boolean isFlushOverdue(long nowMs, long limitMs) {
        if (flushing && flushNoticedMs == NEVER) {
            flushNoticedMs = nowMs;
        }
        return flushing && nowMs - flushNoticedMs > limitMs;
    }

    private void flushEnded() {
        flushing = false;
        flushNoticedMs = NEVER;
    }

    /** Whether the high watermark moved; then it is published. */
    boolean advanceHighWatermark(long candidate, int leaderEpoch, Effects out) {
        Invariants.checkAtMost(candidate, logEndOffset, "the high watermark lies within the log");
        if (!highWatermark.advanceTo(candidate, leaderEpoch)) {
            return false;
        }
        transactions.onHighWatermark();
        out.emit(new Effect.PublishHighWatermark(highWatermark.offset()));
        return true;
    }

    void checkInvariants() {
        Invariants.checkAtMost(logStartOffset, highWatermark.offset(), "log start <= high watermark");
        Invariants.checkAtMost(highWatermark.offset(), logEndOffset, "high watermark <= log end");
        Invariants.checkAtMost(logEndOffset, nextOffset, "log end <= next offset");
        Invariants.checkAtMost(flushedEndOffset, logEndOffset, "flushed end <= log end");
    }

    private void lowerHighWatermark(long endOffset, Effects out) {
        if (highWatermark.lowerTo(Math.max(endOffset, logStartOffset))) {
            out.emit(new Effect.PublishHighWatermark(highWatermark.offset()));
        }
    }
}
