// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * A leader's import path. The expected end takes the place of producer sequences: a repeated or stale import writes
 * nothing.
 */
final class LeaderImports {
    private static final int LIMIT_ROUNDING = 63;

    private final Leadership leadership;
    private final ReplicaLog log;
    private final Completeness completeness;
    /** Pipelined imports that overtook their predecessors. */
    private final List<ImportInput.Append> early = new ArrayList<>();

    private final List<Waiting> waiting = new ArrayList<>();

    private record Waiting(ImportInput input, long endOffset) {}

    LeaderImports(Leadership leadership, Completeness completeness) {
        this.leadership = leadership;
        this.log = leadership.log;
        this.completeness = completeness;
    }

    int pending() {
        return early.size() + waiting.size();
    }

    void onImport(ImportInput input, long nowMs, Effects out) {
        ReplicaError fenced = LeaderWrites.fence(input.leaderEpoch(), leadership.leaderEpoch);
        if (fenced != null) {
            leadership.reject(input.replyToken(), fenced, false, out);
        } else if (!isAllowed(input)) {
            leadership.reject(input.replyToken(), ReplicaError.IMPORT_FENCED, false, out);
        } else if (input instanceof ImportInput.Append append) {
            early.add(append);
            early.sort(Comparator.comparingLong(this::expectedEnd));
            appendDue(nowMs, out);
        } else {
            waiting.add(new Waiting(input, log.nextOffset()));
        }
    }

    /** Trims and responds for committed imports. Returns whether the log start moved. */
    boolean complete(Effects out) {
        if (waiting.isEmpty()) {
            return false;
        }
        boolean trimmed = false;
        for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
            Waiting next = all.next();
            if (next.endOffset > log.highWatermark()) {
                break;
            }
            if (next.input instanceof ImportInput.Append append) {
                trimmed |= log.tier().raiseStart(append.logStartOffset(), out);
                completeness.onSourceComplete(append.completeUntilMs());
            }
            if (isConfirmed(next.input)) {
                all.remove();
                out.emit(new Effect.CompleteProduce(
                        next.input.replyToken(),
                        next.endOffset,
                        log.firstOffset(),
                        leadership.isr.maximalSize(),
                        log.flushBeforeCount(),
                        false));
            }
        }
        return trimmed;
    }

    /** The first batches of an import may have fitted. */
    void onAppendRefused(Effects out) {
        fail(next -> next.endOffset > log.nextOffset(), ReplicaError.DISK_FULL, out);
    }

    void onTick(long nowMs, Effects out) {
        if (pending() > 0) {
            appendDue(nowMs, out);
            fail(next -> next.input.deadlineMs() <= nowMs, ReplicaError.REQUEST_TIMED_OUT, out);
        }
    }

    void resign(ReplicaError error, Effects out) {
        fail(next -> true, error, out);
        early.forEach(input -> leadership.reject(input.replyToken(), error, false, out));
        early.clear();
    }

    private boolean isAllowed(ImportInput input) {
        WriteAccess access = leadership.assignment().access();
        return input instanceof ImportInput.Append append
                ? access.mode() == WriteAccess.Mode.IMPORT && access.owner().equals(append.owner())
                : access.mode().isClosed();
    }

    private long expectedEnd(ImportInput.Append input) {
        return input.expectedEndOffset().orElse(log.nextOffset());
    }

    private void appendDue(long nowMs, Effects out) {
        for (Iterator<ImportInput.Append> all = early.iterator(); all.hasNext(); ) {
            ImportInput.Append input = all.next();
            if (expectedEnd(input) <= log.nextOffset() || nowMs >= input.reorderUntilMs()) {
                all.remove();
                append(input, nowMs, out);
            }
        }
    }

    private void append(ImportInput.Append input, long nowMs, Effects out) {
        if (expectedEnd(input) != log.nextOffset()) {
            leadership.reject(input.replyToken(), ReplicaError.UNEXPECTED_LOG_END, false, out);
        } else if (leadership.isBelowMinimum()) {
            leadership.reject(input.replyToken(), ReplicaError.NOT_ENOUGH_REPLICAS, false, out);
        } else {
            boolean hadForgotten = log.producers().hasForgotten();
            for (StampedBatch source : input.batches()) {
                // The source's epochs mean nothing in this log's history (guard G23).
                RecordBatch.setLeaderEpoch(source.batch(), leadership.leaderEpoch);
                log.append(source.batch(), stamp(source, input.producerLimit()), nowMs, out);
            }
            if (!hadForgotten && log.producers().hasForgotten()) {
                out.emit(new Effect.Announce(
                        "has room for only " + log.producers().knownCount()
                                + " copied producers; the least recently written ones must start again after a switch."
                                + " Raise the heap to keep more"));
            }
            waiting.add(new Waiting(input, log.nextOffset()));
        }
    }

    /** A batch that adds a producer beyond the limit carries that limit, so that every replica and every replay observes it. */
    private long stamp(StampedBatch source, int producerLimit) {
        long imported = log.arrivals().stampImported(source);
        if (producerLimit == 0 || !mayBeRetried(source.batch())) {
            return imported;
        }
        long tracked = imported & ~ArrivalStamp.IMPORTED;
        long limited = ArrivalStamp.withProducerLimit(tracked, producerLimit);
        boolean isFull = log.producers().knownCount() >= ArrivalStamp.producerLimit(limited);
        if (log.producers().isOfUnknown(source.batch())) {
            return isFull ? limited : tracked;
        }
        // Compaction may leave only this batch of its producer. The limit is rounded down, and must remove nobody here.
        return log.producers().hasForgotten()
                ? ArrivalStamp.withProducerLimit(tracked, log.producers().knownCount() + LIMIT_ROUNDING)
                : tracked;
    }

    /** A batch with expired tombstones stays marked as imported, or in-sync followers would copy the log again. */
    private static boolean mayBeRetried(ByteBuffer batch) {
        return ProducerStates.isSequenced(batch) && !CompactedBatches.hasExpiredTombstones(batch);
    }

    private boolean isConfirmed(ImportInput input) {
        return input instanceof ImportInput.Append append
                ? !log.tier().awaitsStart(append.logStartOffset())
                        && leadership.isConfirmedBy(progress -> progress.logStartOffset() >= append.logStartOffset())
                : leadership.isSealed();
    }

    private void fail(Predicate<Waiting> condition, ReplicaError error, Effects out) {
        waiting.stream()
                .filter(condition)
                .forEach(next -> leadership.reject(next.input.replyToken(), error, true, out));
        waiting.removeIf(condition);
    }
}
