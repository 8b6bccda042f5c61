// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The epoch, last five batches and transaction of each producer id (KIP-98, KIP-360), and the {@link MarkerIndex}. Owned by
 * one thread. Apart from expiry it is a function of the log: followers and recovery only {@link #replay}; the leader checks sequences first.
 */
public final class ProducerStates {
    private static final long UNKNOWN_TIME = -1;
    private static final int SEQUENCE_MASK = Integer.MAX_VALUE;

    /** In order of the last write, so that expiry looks only at the front. */
    private final Map<Long, ProducerWindow> windows = new LinkedHashMap<>();

    /** The producers with an open transaction, by its first offset. */
    private final TreeMap<Long, Long> open = new TreeMap<>();

    private final ForgottenProducers forgotten = new ForgottenProducers();

    private MarkerIndex markers = MarkerIndex.EMPTY;
    private @Nullable UntrackedBatches untracked;
    private long position;
    private boolean hasNotTimed;
    private boolean whole = true;

    /** No producers. */
    public ProducerStates() {}

    /**
     * One remembered batch.
     *
     * @param firstSequence sequence of its first record
     * @param lastSequence sequence of its last record; below the first when the sequence began again at 0 within it
     * @param baseOffset offset of its first record
     */
    public record Batch(int firstSequence, int lastSequence, long baseOffset) {}

    /**
     * One producer, as stored in snapshots. An entry with the id -1 stands for producers that {@link #applyLimit} has removed.
     *
     * @param batches its last batches, up to 5, oldest first; none if a marker started its epoch
     * @param lastArrivalMs arrival time of its last batch, in epoch milliseconds; -1 if unknown
     * @param lastTimestampMs largest record timestamp of its last batch; -1 if there is none or it is unknown
     */
    public record Snapshot(
            long producerId,
            short producerEpoch,
            List<Batch> batches,
            long lastArrivalMs,
            long lastTimestampMs,
            ProducerTransaction transaction) {

        /** A producer that has used no transactions. */
        public Snapshot(
                long producerId, short producerEpoch, List<Batch> batches, long lastArrivalMs, long lastTimestampMs) {
            this(producerId, producerEpoch, batches, lastArrivalMs, lastTimestampMs, ProducerTransaction.NONE);
        }

        /** A producer whose last timestamp is unknown. */
        public Snapshot(long producerId, short producerEpoch, List<Batch> batches, long lastArrivalMs) {
            this(producerId, producerEpoch, batches, lastArrivalMs, UNKNOWN_TIME);
        }
    }

    /** The states that a list of {@link #snapshots} stands for. */
    public static ProducerStates of(List<Snapshot> snapshots) {
        ProducerStates states = new ProducerStates();
        snapshots.forEach(states::add);
        return states;
    }

    /** Adds a producer as the one that wrote last. */
    public void add(Snapshot producer) {
        if (producer.producerId() == RecordBatch.NO_PRODUCER_ID) {
            forgotten.restore(producer);
        } else {
            put(ProducerWindow.of(producer));
        }
    }

    /** Marks this state as {@link #isWhole incomplete}. */
    public ProducerStates asPartOfAll() {
        whole = false;
        return this;
    }

    /** Whether the state covers the log's entire history; false if the state below its first batch is unknown. */
    boolean isWhole() {
        return whole;
    }

    /** Every producer, in order of its last write, and then the entries for the forgotten ones. */
    public List<Snapshot> snapshots() {
        return stream().toList();
    }

    /** As {@link #snapshots}, without holding a copy of them all. */
    public Stream<Snapshot> stream() {
        return Stream.concat(known(), forgotten.entries());
    }

    /** The producers that have state. */
    Stream<Snapshot> known() {
        return windows.values().stream().map(ProducerWindow::snapshot);
    }

    /** Whether a batch of the log is one of the last five of a producer, its last marker, or evidence of a forgotten one. */
    public boolean remembers(ByteBuffer batch) {
        return holds(batch) || lacksHistory(batch);
    }

    /** Whether it {@link #remembers} a batch only as evidence, for which the producer's last such batch is enough. */
    public boolean isOnlyEvidence(ByteBuffer batch) {
        return lacksHistory(batch) && !holds(batch);
    }

    private boolean holds(ByteBuffer batch) {
        ProducerWindow window = windows.get(RecordBatch.producerId(batch));
        return window != null && window.holds(RecordBatch.baseOffset(batch));
    }

    /** Returns an independent copy. */
    public ProducerStates copy() {
        ProducerStates copy = new ProducerStates();
        copy.windows.putAll(windows);
        forgotten.entries().forEachOrdered(copy.forgotten::restore);
        copy.restoreUntracked(untracked == null ? List.of() : untracked.snapshots());
        copy.hasNotTimed = hasNotTimed;
        copy.whole = whole;
        copy.open.putAll(open);
        copy.restoreMarkers(markers, position);
        return copy;
    }

    /** Whether the batch is of a producer that has no state here. */
    boolean isOfUnknown(ByteBuffer batch) {
        return isSequenced(batch) && !windows.containsKey(RecordBatch.producerId(batch));
    }

    /** Whether the batch's producer has written here, but nothing from this offset on. */
    boolean isOfIdleSince(ByteBuffer batch, long offset) {
        ProducerWindow window = offset > 0 ? windows.get(RecordBatch.producerId(batch)) : null;
        return window != null && window.endsBy(offset);
    }

    /** Whether earlier batches of this batch's producer may have been forgotten while it could still retry them. */
    private boolean lacksHistory(ByteBuffer batch) {
        long producerId = RecordBatch.producerId(batch);
        if (!forgotten.mayInclude(producerId) || !isSequenced(batch) || RecordBatch.isTransactional(batch)) {
            return false;
        }
        ProducerWindow window = windows.get(producerId);
        return window == null || window.startsLate();
    }

    /** Number of {@link #snapshots}. */
    public int size() {
        return windows.size() + forgotten.size();
    }

    /** Number of producers that have state. */
    int knownCount() {
        return windows.size();
    }

    boolean hasForgotten() {
        return forgotten.size() > 0;
    }

    /**
     * Applies the {@link ArrivalStamp#producerLimit} of the last batch, if it has one. The least recently written producers lose
     * their state, and only their ids are kept.
     */
    public void applyLimit(long stamp) {
        int limit = ArrivalStamp.producerLimit(stamp);
        if (limit == 0) {
            return;
        }
        var oldestFirst = windows.values().iterator();
        while (windows.size() > limit && oldestFirst.hasNext()) {
            ProducerWindow window = oldestFirst.next();
            if (mayExpire(window)) {
                forgotten.add(window.producerId, window.arrivalMs < 0 ? ArrivalStamp.timeMs(stamp) : window.arrivalMs);
                oldestFirst.remove();
            }
        }
    }

    /**
     * Takes a batch that is in the log; no validation. Batches without a producer id are ignored.
     *
     * @param arrivalMs epoch milliseconds; negative if unknown
     */
    public void replay(ByteBuffer batch, long arrivalMs) {
        append(batch, ProducerWindow.NOT_TIMED, arrivalMs);
    }

    /** Takes a batch that is {@link ArrivalStamp#IMPORTED}. It creates no state, but a promoted log recognizes its retry. */
    public void replayUntracked(ByteBuffer batch, long arrivalMs) {
        if (isSequenced(batch) && !RecordBatch.isTransactional(batch)) {
            untracked = untracked == null ? new UntrackedBatches(List.of()) : untracked;
            untracked.onAppend(batch, arrivalMs);
        }
    }

    /** What {@link #replayUntracked} has left that can still be retried at this time, in epoch milliseconds. */
    public List<Snapshot> untrackedSnapshots(long wallMs) {
        UntrackedBatches left = untracked(wallMs);
        return left == null ? List.of() : left.snapshots();
    }

    /** Puts back what {@link #untrackedSnapshots} returned. */
    public void restoreUntracked(List<Snapshot> snapshots) {
        untracked = snapshots.isEmpty() ? null : new UntrackedBatches(snapshots);
    }

    @Nullable
    UntrackedBatches untracked(long wallMs) {
        untracked = untracked != null && untracked.expire(wallMs) ? untracked : null;
        return untracked;
    }

    /** Where the log's transactions end. */
    public MarkerIndex markers() {
        return markers;
    }

    /** The bytes of all batches so far, which space the runs of the index. */
    public long position() {
        return position;
    }

    /** Puts back what {@link #markers} and {@link #position} returned. */
    public void restoreMarkers(MarkerIndex index, long bytes) {
        markers = index;
        position = bytes;
    }

    /** Shrinks the index, because no transactional records are stored below the offset any more. */
    public void forgetMarkersBelow(long offset) {
        markers = markers.from(offset);
    }

    boolean hasOpenTransactions() {
        return !open.isEmpty();
    }

    /** The first offset from this one on at which an open transaction begins; {@link Long#MAX_VALUE} if there is none. */
    long firstOpenOffset(long fromOffset) {
        Long first = open.isEmpty() ? null : open.ceilingKey(fromOffset);
        return first == null ? Long.MAX_VALUE : first;
    }

    boolean has(long producerId) {
        return windows.containsKey(producerId);
    }

    /** The producers with an open transaction, oldest transaction first. */
    Stream<Snapshot> inTransaction() {
        return open.values().stream()
                .map(id -> Objects.requireNonNull(windows.get(id)).snapshot());
    }

    /** -1 for an unknown producer. */
    short epochOf(long producerId) {
        ProducerWindow window = windows.get(producerId);
        return window == null ? -1 : window.producerEpoch;
    }

    ProducerTransaction transactionOf(long producerId) {
        ProducerWindow window = windows.get(producerId);
        return window == null ? ProducerTransaction.NONE : window.transaction;
    }

    /** Checks the epoch and sequence of a batch that a client wants to append (guards G11, G40). */
    SequenceCheck check(ByteBuffer batch) {
        long producerId = RecordBatch.producerId(batch);
        if (producerId == RecordBatch.NO_PRODUCER_ID) {
            return SequenceCheck.next();
        }
        int firstSequence = RecordBatch.baseSequence(batch);
        if (firstSequence < 0) {
            return SequenceCheck.rejected(ReplicaError.OUT_OF_ORDER_SEQUENCE);
        }
        ProducerWindow window = windows.get(producerId);
        if (window == null) {
            return beginsAt0OrElse(firstSequence, ReplicaError.UNKNOWN_PRODUCER_ID);
        }
        short producerEpoch = RecordBatch.producerEpoch(batch);
        if (producerEpoch < window.producerEpoch) {
            return SequenceCheck.rejected(ReplicaError.INVALID_PRODUCER_EPOCH);
        }
        if (producerEpoch > window.producerEpoch) {
            return beginsAt0OrElse(firstSequence, ReplicaError.OUT_OF_ORDER_SEQUENCE);
        }
        return window.check(firstSequence, sequenceAfter(firstSequence, RecordBatch.lastOffsetDelta(batch)));
    }

    /**
     * As {@link #check(ByteBuffer)}, in a promoted log. State from below the fork only recognizes retries. The producer's later
     * batches may have been lost with the other cluster, so any later sequence counts as that of an unknown producer.
     *
     * <p>A batch that may repeat a forgotten one is refused in every epoch, because clients respond to a failed batch by sending
     * the following ones under a new epoch.
     */
    SequenceCheck check(ByteBuffer batch, long forkOffset) {
        SequenceCheck check = check(batch);
        if (!check.isDuplicate() && lacksHistory(batch) && !followsKnown(batch)) {
            return SequenceCheck.rejected(ReplicaError.INVALID_PRODUCER_ID_MAPPING);
        }
        if (check.error() != ReplicaError.OUT_OF_ORDER_SEQUENCE
                || !isSequenced(batch)
                || !isOfIdleSince(batch, forkOffset)) {
            return check;
        }
        return precedesKnown(batch)
                ? SequenceCheck.rejected(ReplicaError.INVALID_PRODUCER_ID_MAPPING)
                : beginsAt0OrElse(RecordBatch.baseSequence(batch), ReplicaError.UNKNOWN_PRODUCER_ID);
    }

    /** The source has stored such a batch, but may have compacted its header away before the copy. */
    private boolean precedesKnown(ByteBuffer batch) {
        ProducerWindow window = windows.get(RecordBatch.producerId(batch));
        return window != null
                && !RecordBatch.isTransactional(batch)
                && window.producerEpoch == RecordBatch.producerEpoch(batch)
                && window.covers(RecordBatch.baseSequence(batch));
    }

    private boolean followsKnown(ByteBuffer batch) {
        ProducerWindow window = windows.get(RecordBatch.producerId(batch));
        return window != null
                && window.producerEpoch == RecordBatch.producerEpoch(batch)
                && window.endsBefore(RecordBatch.baseSequence(batch));
    }

    /**
     * Takes a batch that is being appended.
     *
     * @return what {@link #restore} needs to undo it: the producer's window before; null when there was none
     */
    @Nullable
    ProducerWindow append(ByteBuffer batch, long writeMs, long arrivalMs) {
        position += batch.remaining();
        if (!open.isEmpty() && CompactedBatches.hasExpiredTombstones(batch)) {
            closeCompacted();
        }
        if (RecordBatch.isControl(batch)) {
            return appendMarker(ClosedTransaction.of(batch), writeMs, Math.max(UNKNOWN_TIME, arrivalMs));
        }
        if (!isSequenced(batch)) {
            return null;
        }
        long producerId = RecordBatch.producerId(batch);
        int firstSequence = RecordBatch.baseSequence(batch);
        int lastSequence = sequenceAfter(firstSequence, RecordBatch.lastOffsetDelta(batch));
        Batch taken = new Batch(firstSequence, lastSequence, RecordBatch.baseOffset(batch));
        short producerEpoch = RecordBatch.producerEpoch(batch);
        ProducerWindow before = windows.get(producerId);
        boolean continues = before != null && before.producerEpoch == producerEpoch;
        long timestampMs = RecordBatch.maxTimestampMs(batch);
        long knownMs = Math.max(UNKNOWN_TIME, arrivalMs);
        ProducerWindow after = continues && before != null
                ? before.with(taken, writeMs, knownMs, timestampMs)
                : ProducerWindow.first(producerId, producerEpoch, taken, writeMs, knownMs, timestampMs);
        ProducerTransaction transaction = before == null ? ProducerTransaction.NONE : before.transaction;
        if (RecordBatch.isTransactional(batch)) {
            markers = markers.withBatch(RecordBatch.endOffset(batch));
            transaction = transaction.isOpen() ? transaction : transaction.openAt(taken.baseOffset());
        }
        put(after.in(transaction));
        return before;
    }

    private @Nullable ProducerWindow appendMarker(ClosedTransaction closed, long writeMs, long arrivalMs) {
        ProducerWindow before = windows.get(closed.marker().producerId());
        markers = markers.withMarker(closed, before == null ? ProducerTransaction.NONE : before.transaction, position);
        put(ProducerWindow.afterMarker(before, closed, writeMs, arrivalMs));
        return before;
    }

    /**
     * Tombstones and markers expire only where compaction has left no transactional batch before them. A transaction that is
     * open there comes from an older snapshot, and its marker may be among the expired ones.
     */
    private void closeCompacted() {
        for (long producerId : open.values()) {
            windows.computeIfPresent(producerId, (id, window) -> window.in(window.transaction.openAt(-1)));
        }
        open.clear();
    }

    /** Puts a producer back to what it was before an append that did not happen. */
    void restore(long producerId, @Nullable ProducerWindow before) {
        if (before != null) {
            put(before);
        } else {
            remove(producerId);
        }
    }

    /** Whether the batch has a producer id and a sequence. */
    static boolean isSequenced(ByteBuffer batch) {
        return RecordBatch.producerId(batch) != RecordBatch.NO_PRODUCER_ID && RecordBatch.baseSequence(batch) >= 0;
    }

    /** Forgets producers whose last write is {@code expiryMs} ago. For replayed state that is its arrival time. */
    void expire(long nowMs, long wallMs, long expiryMs) {
        forgotten.expireArrivedBy(wallMs - expiryMs);
        untracked(wallMs);
        if (hasNotTimed) {
            windows.replaceAll((producerId, window) ->
                    window.lastWriteMs == ProducerWindow.NOT_TIMED ? window.timedAt(nowMs, wallMs) : window);
            hasNotTimed = false;
        }
        var oldestFirst = windows.values().iterator();
        while (oldestFirst.hasNext()) {
            ProducerWindow window = oldestFirst.next();
            if (nowMs - window.lastWriteMs < expiryMs) {
                return;
            } else if (mayExpire(window)) {
                oldestFirst.remove();
            }
        }
    }

    /** Forgets replayed producers whose last batch arrived at or before a time, in epoch milliseconds. */
    public void expireArrivedBy(long timeMs) {
        forgotten.expireArrivedBy(timeMs);
        var oldestFirst = windows.values().iterator();
        while (oldestFirst.hasNext()) {
            ProducerWindow window = oldestFirst.next();
            if (window.arrivalMs == UNKNOWN_TIME || window.arrivalMs > timeMs) {
                return;
            } else if (mayExpire(window)) {
                oldestFirst.remove();
            }
        }
    }

    /** An open transaction keeps its producer (KIP-854). */
    private static boolean mayExpire(ProducerWindow window) {
        return !window.transaction.isOpen();
    }

    /** The sequence {@code count} after {@code sequence}; 2^31-1 is followed by 0. */
    static int sequenceAfter(int sequence, int count) {
        return (sequence + count) & SEQUENCE_MASK;
    }

    /** How many steps lead from {@code first} to {@code last}. */
    static int sequencesBetween(int first, int last) {
        return (last - first) & SEQUENCE_MASK;
    }

    private void put(ProducerWindow window) {
        hasNotTimed |= window.lastWriteMs == ProducerWindow.NOT_TIMED;
        remove(window.producerId);
        windows.put(window.producerId, window);
        if (window.transaction.isOpen()) {
            open.put(window.transaction.openOffset(), window.producerId);
        }
    }

    private void remove(long producerId) {
        ProducerWindow window = windows.remove(producerId);
        if (window != null && window.transaction.isOpen()) {
            open.remove(window.transaction.openOffset());
        }
    }

    private static SequenceCheck beginsAt0OrElse(int firstSequence, ReplicaError error) {
        return firstSequence == 0 ? SequenceCheck.next() : SequenceCheck.rejected(error);
    }

    @Override
    public String toString() {
        return snapshots().toString();
    }
}
