// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The transactions in one replica's log, on a leader or a follower. Owned by the replica's thread. */
public final class ReplicaTransactions {
    private final ReplicaLog log;
    /** In order of their markers. Recovered markers are not listed: they count at once, because an outcome is final. */
    private final Deque<Closing> closing = new ArrayDeque<>();

    /** A transaction whose marker is not committed yet. */
    private record Closing(long firstOffset, long markerOffset) {}

    ReplicaTransactions(ReplicaLog log) {
        this.log = log;
    }

    /** The high watermark, or the start of the oldest transaction without a committed marker; never below the log start. */
    public long lastStableOffset() {
        long stable = Math.min(log.highWatermark(), log.producers().firstOpenOffset());
        if (!closing.isEmpty()) {
            for (Closing transaction : closing) {
                stable = Math.min(stable, transaction.firstOffset);
            }
        }
        return Math.max(stable, log.logStartOffset());
    }

    /** The transactions that have no marker in the log, oldest first. */
    public List<OpenTransaction> open() {
        return log.producers()
                .inTransaction()
                .map(producer -> new OpenTransaction(
                        producer.producerId(),
                        producer.producerEpoch(),
                        producer.transaction().openOffset(),
                        producer.transaction().markerNumber(),
                        producer.lastArrivalMs()))
                .toList();
    }

    /** Where the other transactions end. */
    public MarkerIndex markers() {
        return log.producers().markers();
    }

    /** Compaction has left no transactional records below the offset. */
    public void onCompacted(long endOffset) {
        log.producers().forgetMarkersBelow(endOffset);
    }

    void onMarker(ProducerTransaction ended, long markerOffset) {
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
    }
}
