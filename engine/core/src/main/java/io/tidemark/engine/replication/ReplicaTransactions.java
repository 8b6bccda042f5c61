// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The transactions in one replica's log, on a leader or a follower. Owned by the replica's thread. */
public final class ReplicaTransactions {
    private final ReplicaLog log;
    /** In order of their markers. Recovered markers are not listed: they count at once, except for compaction. */
    private final Deque<Closing> closing = new ArrayDeque<>();

    /** The numbers of the open transactions that were granted to this replica. They outrank markers that were skipped. */
    private final Map<Long, Long> granted = new HashMap<>();

    private long forkOffset;
    private boolean mayHaveGaps;

    /** A transaction whose marker is not committed yet. */
    private record Closing(long firstOffset, long markerOffset) {}

    ReplicaTransactions(ReplicaLog log) {
        this.log = log;
    }

    /** The high watermark, or the start of the oldest transaction without a committed marker; never below the log start. */
    public long lastStableOffset() {
        long stable = decidedEndOffset();
        if (!closing.isEmpty()) {
            for (Closing transaction : closing) {
                stable = Math.min(stable, transaction.firstOffset);
            }
        }
        return Math.max(stable, log.logStartOffset());
    }

    /**
     * As {@link #lastStableOffset}, but a recovered abort counts only once it is committed. A deposed leader may have written it for
     * a transaction whose commit marker it never received, and compaction would remove the records permanently.
     *
     * @param compactedEndOffset below which no transactional record is left
     */
    public long compactableEndOffset(long compactedEndOffset) {
        return markers().aborts().spanning(log.highWatermark()).stream()
                .mapToLong(run -> Math.max(run.firstOffset(), compactedEndOffset))
                .reduce(lastStableOffset(), Math::min);
    }

    /** As {@link #lastStableOffset}, but a marker counts before it is committed. */
    long decidedEndOffset() {
        long firstOpen = log.producers().firstOpenOffset(firstCountedOffset());
        return Math.max(Math.min(log.highWatermark(), firstOpen), log.logStartOffset());
    }

    /** The transactions that have no marker in the log, oldest first. */
    public List<OpenTransaction> open() {
        return log.producers()
                .inTransaction()
                .filter(producer -> isOpen(producer.transaction()))
                .map(producer -> new OpenTransaction(
                        producer.producerId(),
                        producer.producerEpoch(),
                        producer.transaction().openOffset(),
                        lastEndedNumber(producer.producerId()),
                        producer.lastArrivalMs()))
                .toList();
    }

    /** Whether the producer has state here. */
    public boolean hasProducer(long producerId) {
        return log.producers().has(producerId);
    }

    /** Where the other transactions end. */
    public MarkerIndex markers() {
        return log.producers().markers();
    }

    /** Compaction has left no transactional records below the offset. */
    public void onCompacted(long endOffset) {
        log.producers().forgetMarkersBelow(endOffset);
    }

    /** Replaces the producer state with a replay of the whole log, after a repair has brought back batches that it lacked. */
    public void onReplayed(ProducerStates producers) {
        log.replaceProducers(producers);
    }

    /** States whether the log has unreadable batches, which may have opened transactions that the producer state lacks. */
    public void onGaps(boolean mayHaveGaps) {
        this.mayHaveGaps = mayHaveGaps;
    }

    boolean mayHaveGaps() {
        return mayHaveGaps;
    }

    boolean isOpen(ProducerTransaction transaction) {
        return transaction.openOffset() >= firstCountedOffset();
    }

    void onAccess(WriteAccess access) {
        forkOffset = access.mode().followsSource() ? access.truncation().offset() : 0;
    }

    /**
     * A failback cuts markers off only if the log keeps nothing before the fork. The snapshot there may still list their
     * transactions as open, which must not block the mirror's readers.
     */
    private long firstCountedOffset() {
        return log.logStartOffset() >= forkOffset ? forkOffset : 0;
    }

    /** The highest number of the producer that is known to have ended; -1 if there is none. */
    long lastEndedNumber(long producerId) {
        return Math.max(
                log.producers().transactionOf(producerId).markerNumber(), granted.getOrDefault(producerId, 0L) - 1);
    }

    void onOpened(long producerId, long number) {
        granted.put(producerId, number);
    }

    void onMarker(long producerId, long markerOffset) {
        granted.remove(producerId);
        ProducerTransaction ended = log.producers().transactionOf(producerId);
        if (ended.isOpen()) {
            closing.addLast(new Closing(ended.openOffset(), markerOffset));
        }
    }

    void onHighWatermark() {
        while (!closing.isEmpty() && closing.getFirst().markerOffset < log.highWatermark()) {
            closing.removeFirst();
        }
    }

    /** The batches from the offset on have left the log, or never reached it. */
    void onCut(long endOffset) {
        closing.removeIf(transaction -> transaction.markerOffset >= endOffset);
        granted.keySet().removeIf(id -> !log.producers().transactionOf(id).isOpen());
    }
}
