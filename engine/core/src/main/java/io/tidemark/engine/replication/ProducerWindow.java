// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One producer id: its epoch and its last batches, oldest first. Immutable, so that an append which is refused later is
 * undone by putting the old window back. Sequences run from 0 to 2<sup>31</sup>-1 and then begin again at 0.
 */
final class ProducerWindow {
    static final int CAPACITY = 5;
    /** The last write has no monotonic time yet, because the window was replayed from the log. */
    static final long NOT_TIMED = Long.MIN_VALUE;

    private static final int WORDS_PER_BATCH = 2;

    final long producerId;
    final short producerEpoch;
    /** On the shard's monotonic clock, so that a step of the wall clock expires nothing in a running replica. */
    final long lastWriteMs;
    /** Arrival time of the last batch, in epoch milliseconds; negative if unknown. */
    final long arrivalMs;

    final ProducerTransaction transaction;

    /** Largest record timestamp of the last batch. It is only reported. */
    private final long timestampMs;
    /** Per batch two words: first and last sequence, base offset. */
    private final long[] batches;

    private ProducerWindow(
            long producerId, short producerEpoch, long lastWriteMs, long arrivalMs, long timestampMs, long[] batches) {
        this.producerId = producerId;
        this.producerEpoch = producerEpoch;
        this.lastWriteMs = lastWriteMs;
        this.arrivalMs = arrivalMs;
        this.timestampMs = timestampMs;
        this.batches = batches;
        this.transaction = ProducerTransaction.NONE;
    }

    private ProducerWindow(ProducerWindow window, ProducerTransaction transaction) {
        this.producerId = window.producerId;
        this.producerEpoch = window.producerEpoch;
        this.lastWriteMs = window.lastWriteMs;
        this.arrivalMs = window.arrivalMs;
        this.timestampMs = window.timestampMs;
        this.batches = window.batches;
        this.transaction = transaction;
    }

    /** The window after a marker. A later epoch starts without batches, and so at sequence 0. */
    static ProducerWindow afterMarker(
            @Nullable ProducerWindow before, ClosedTransaction closed, long writeMs, long arrivalMs) {
        TransactionMarker marker = closed.marker();
        short epoch = marker.producerEpoch();
        long[] batches = {};
        if (before != null && before.producerEpoch >= epoch) {
            epoch = before.producerEpoch;
            batches = before.batches;
        }
        return new ProducerWindow(marker.producerId(), epoch, writeMs, arrivalMs, marker.commitTimeMs(), batches)
                .in(new ProducerTransaction(-1, marker.number(), closed.markerOffset()));
    }

    ProducerWindow in(ProducerTransaction next) {
        return next.equals(transaction) ? this : new ProducerWindow(this, next);
    }

    static ProducerWindow of(ProducerStates.Snapshot snapshot) {
        long[] batches = new long[snapshot.batches().size() * WORDS_PER_BATCH];
        int at = 0;
        for (ProducerStates.Batch batch : snapshot.batches()) {
            batches[at++] = packed(batch.firstSequence(), batch.lastSequence());
            batches[at++] = batch.baseOffset();
        }
        return new ProducerWindow(
                        snapshot.producerId(),
                        snapshot.producerEpoch(),
                        NOT_TIMED,
                        snapshot.lastArrivalMs(),
                        snapshot.lastTimestampMs(),
                        batches)
                .in(snapshot.transaction());
    }

    static ProducerWindow first(
            long producerId,
            short producerEpoch,
            ProducerStates.Batch batch,
            long writeMs,
            long arrivalMs,
            long timestampMs) {
        long[] batches = {packed(batch.firstSequence(), batch.lastSequence()), batch.baseOffset()};
        return new ProducerWindow(producerId, producerEpoch, writeMs, arrivalMs, timestampMs, batches);
    }

    /** The window after one more batch of the same producer epoch. */
    ProducerWindow with(ProducerStates.Batch batch, long writeMs, long nextArrivalMs, long nextTimestampMs) {
        boolean full = size() == CAPACITY;
        int kept = full ? batches.length - WORDS_PER_BATCH : batches.length;
        long[] next = new long[kept + WORDS_PER_BATCH];
        System.arraycopy(batches, batches.length - kept, next, 0, kept);
        next[kept] = packed(batch.firstSequence(), batch.lastSequence());
        next[kept + 1] = batch.baseOffset();
        return new ProducerWindow(producerId, producerEpoch, writeMs, nextArrivalMs, nextTimestampMs, next);
    }

    ProducerWindow timedAt(long nowMs, long wallMs) {
        return new ProducerWindow(
                        producerId,
                        producerEpoch,
                        writeTimeMs(arrivalMs, nowMs, wallMs),
                        arrivalMs,
                        timestampMs,
                        batches)
                .in(transaction);
    }

    /** An arrival time on the monotonic clock; now if it is unknown or in the future. */
    static long writeTimeMs(long arrivalMs, long nowMs, long wallMs) {
        return arrivalMs < 0 ? nowMs : nowMs - Math.max(0, wallMs - arrivalMs);
    }

    /** Checks the sequences of a batch of the same producer epoch. */
    SequenceCheck check(int firstSequence, int lastSequence) {
        int newest = size() - 1;
        if (firstSequence == (newest < 0 ? 0 : ProducerStates.sequenceAfter(lastSequenceOf(newest), 1))) {
            return SequenceCheck.next();
        }
        // A batch before a marker belongs to another transaction, which may have been aborted.
        for (int i = newest; i >= 0 && baseOffsetOf(i) > transaction.markerOffset(); i--) {
            if (firstSequenceOf(i) == firstSequence && lastSequenceOf(i) == lastSequence) {
                return SequenceCheck.duplicate(baseOffsetOf(i), endOffsetOf(i));
            }
        }
        // A lower sequence proves nothing: the client may have restarted its sequence with new records.
        return SequenceCheck.rejected(ReplicaError.OUT_OF_ORDER_SEQUENCE);
    }

    /** Whether the last batch and the last marker lie below the offset. */
    boolean endsBy(long offset) {
        return transaction.markerOffset() < offset && (size() == 0 || baseOffsetOf(size() - 1) < offset);
    }

    /** Whether the producer could still retry batches of this epoch from before the window's first. */
    boolean startsLate() {
        return size() > 0 && size() < CAPACITY && firstSequenceOf(0) != 0;
    }

    /** Whether the sequence lies ahead of the last batch, by less than half of all sequences. There must be a batch. */
    boolean endsBefore(int sequence) {
        int ahead = ProducerStates.sequencesBetween(lastSequenceOf(size() - 1), sequence);
        return ahead > 0 && ahead <= Integer.MAX_VALUE / 2;
    }

    /** Whether the producer has written this sequence in its epoch. */
    boolean covers(int sequence) {
        return size() > 0 && !endsBefore(sequence);
    }

    boolean holds(long baseOffset) {
        for (int i = 0; i < size(); i++) {
            if (baseOffsetOf(i) == baseOffset) {
                return true;
            }
        }
        return baseOffset == transaction.markerOffset();
    }

    ProducerStates.Snapshot snapshot() {
        List<ProducerStates.Batch> all = new ArrayList<>(size());
        for (int i = 0; i < size(); i++) {
            all.add(new ProducerStates.Batch(firstSequenceOf(i), lastSequenceOf(i), baseOffsetOf(i)));
        }
        return new ProducerStates.Snapshot(
                producerId, producerEpoch, List.copyOf(all), arrivalMs, timestampMs, transaction);
    }

    private int size() {
        return batches.length / WORDS_PER_BATCH;
    }

    private int firstSequenceOf(int index) {
        return (int) (batches[index * WORDS_PER_BATCH] >>> 32);
    }

    private int lastSequenceOf(int index) {
        return (int) batches[index * WORDS_PER_BATCH];
    }

    private long baseOffsetOf(int index) {
        return batches[index * WORDS_PER_BATCH + 1];
    }

    private long endOffsetOf(int index) {
        return baseOffsetOf(index) + ProducerStates.sequencesBetween(firstSequenceOf(index), lastSequenceOf(index)) + 1;
    }

    private static long packed(int firstSequence, int lastSequence) {
        return ((long) firstSequence << 32) | lastSequence;
    }
}
