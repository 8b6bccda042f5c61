// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which of the batches below a partition's high watermark are data, and when their transactions committed. */
final class CommitHistory {
    /** By producer id. */
    private final Map<Long, Open> open = new TreeMap<>();

    private final TreeMap<Long, Long> committed = new TreeMap<>();
    private long endOffset;

    /** The batches of a transaction that has no marker yet. */
    private record Open(long firstOffset, List<Long> endOffsets) {}

    /** Takes the partition's next batch. */
    void add(ByteBuffer batch) {
        endOffset = RecordBatch.endOffset(batch);
        if (RecordBatch.isControl(batch)) {
            TransactionMarker marker = TransactionMarker.of(batch);
            Open ended = open.remove(marker.producerId());
            if (ended != null && marker.isCommit()) {
                ended.endOffsets().forEach(end -> committed.put(end, marker.commitTimeMs()));
            }
        } else if (RecordBatch.isTransactional(batch)) {
            open.computeIfAbsent(
                            RecordBatch.producerId(batch),
                            absent -> new Open(RecordBatch.baseOffset(batch), new ArrayList<>()))
                    .endOffsets()
                    .add(endOffset);
        } else {
            committed.put(endOffset, CommitTimes.NONE);
        }
    }

    long endOffset() {
        return endOffset;
    }

    /** The commit time of each batch that is data, by its end offset; {@link CommitTimes#NONE} outside a transaction. */
    NavigableMap<Long, Long> committed() {
        return Collections.unmodifiableNavigableMap(committed);
    }

    /**
     * The commit time of a batch whose transaction is still open here, but has a commit marker; otherwise null. A replica counts the
     * markers that it recovers from its log at once, even above the high watermark.
     *
     * @param appended all that any leader has appended
     */
    @Nullable
    Long imminentCommitMs(long batchEndOffset, Stream<ByteBuffer> appended) {
        return appended.filter(RecordBatch::isControl)
                .map(ClosedTransaction::of)
                .filter(closed -> closed.marker().isCommit() && closes(closed, batchEndOffset))
                .map(closed -> closed.marker().commitTimeMs())
                .findAny()
                .orElse(null);
    }

    private boolean closes(ClosedTransaction closed, long batchEndOffset) {
        Open transaction = open.get(closed.marker().producerId());
        return transaction != null
                && transaction.firstOffset() == closed.firstOffset()
                && transaction.endOffsets().contains(batchEndOffset);
    }
}
