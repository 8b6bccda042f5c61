// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the transactions in some consecutive batches below the last stable offset. Markers among the batches speak for
 * themselves, and the index says where to look for the others. Immutable.
 */
public final class Outcomes {
    /** For batches whose transactions were not looked up. */
    public static final Outcomes NONE = new Outcomes(List.of(), false);

    /** A marker is usually close, so a scan starts with small reads. */
    private static final int FIRST_SCAN_BYTES = 4 << 10;

    private static final int LARGEST_SCAN_BYTES = 1 << 20;

    private final List<ClosedTransaction> aborted;
    private final Map<Long, TreeMap<Long, ClosedTransaction>> byProducerAndMarker = new HashMap<>();

    /** {@link PartitionLog#read} or {@link PartitionLog#readVerified}. */
    @FunctionalInterface
    interface Reader {
        LogSlice read(long offset, int maxBytes, long upperOffset) throws IOException;
    }

    private final boolean mayEndInTransaction;

    private Outcomes(List<ClosedTransaction> transactions, boolean mayEndInTransaction) {
        this.mayEndInTransaction = mayEndInTransaction;
        this.aborted = transactions.stream()
                .filter(closed -> !closed.marker().isCommit())
                .sorted(Comparator.comparingLong(ClosedTransaction::firstOffset))
                .toList();
        for (ClosedTransaction closed : transactions) {
            byProducerAndMarker
                    .computeIfAbsent(closed.marker().producerId(), id -> new TreeMap<>())
                    .put(closed.markerOffset(), closed);
        }
    }

    /**
     * Looks up the transactions of a slice.
     *
     * @param index the markers to find if they lie beyond the slice
     * @throws DamagedLogException if a marker is corrupt
     */
    static Outcomes of(LogSlice slice, MarkerRuns index, Reader log) throws IOException {
        return MappedReads.get(() -> lookUp(slice, index, log));
    }

    /** Of transactions that the tier lists. */
    static Outcomes of(List<ClosedTransaction> transactions, boolean mayEndInTransaction) {
        return new Outcomes(transactions, mayEndInTransaction);
    }

    /** Every transaction that was found, in order of its marker. */
    List<ClosedTransaction> transactions() {
        return byProducerAndMarker.values().stream()
                .flatMap(markers -> markers.values().stream())
                .sorted(Comparator.comparingLong(ClosedTransaction::markerOffset))
                .toList();
    }

    private static Outcomes lookUp(LogSlice slice, MarkerRuns index, Reader log) throws IOException {
        List<ClosedTransaction> found = new ArrayList<>();
        // The offset of each producer's first batch without a marker.
        Map<Long, Long> undecided = new HashMap<>();
        for (ByteBuffer batch : slice.buffers()) {
            if (RecordBatch.isControl(batch)) {
                found.add(ending(markerOf(batch), undecided.remove(RecordBatch.producerId(batch))));
            } else if (RecordBatch.isTransactional(batch)) {
                undecided.putIfAbsent(RecordBatch.producerId(batch), RecordBatch.baseOffset(batch));
            }
        }
        List<MarkerRuns.Run> spanning = index.spanning(slice.endOffset());
        for (MarkerRuns.Run run : spanning) {
            scan(run, slice.endOffset(), log, undecided, found);
        }
        found.removeIf(closed -> !closed.hasRecords() || closed.firstOffset() >= slice.endOffset());
        return new Outcomes(found, !spanning.isEmpty());
    }

    /** A producer's first marker in the run ends the wanted transaction, or shows that it ended outside the indexed runs. */
    private static void scan(
            MarkerRuns.Run run, long fromOffset, Reader log, Map<Long, Long> undecided, List<ClosedTransaction> found)
            throws IOException {
        long offset = Math.max(fromOffset, run.firstMarkerOffset());
        boolean missesNoMarker = offset == fromOffset;
        int bytes = FIRST_SCAN_BYTES;
        while (offset <= run.lastMarkerOffset() && !undecided.isEmpty()) {
            try (LogSlice part = log.read(offset, bytes, Long.MAX_VALUE)) {
                if (part.sizeBytes() == 0) {
                    return;
                }
                for (ByteBuffer batch : part.buffers()) {
                    Long batchOffset =
                            RecordBatch.isControl(batch) ? undecided.remove(RecordBatch.producerId(batch)) : null;
                    if (batchOffset != null) {
                        found.add(missesNoMarker ? ending(markerOf(batch), batchOffset) : markerOf(batch));
                    }
                }
                offset = part.endOffset();
            }
            bytes = Math.min(2 * bytes, LARGEST_SCAN_BYTES);
        }
    }

    /** A producer's next marker ends a batch, even if it names a later first offset because its leader could not read that batch. */
    private static ClosedTransaction ending(ClosedTransaction closed, @Nullable Long batchOffset) {
        return batchOffset == null || (closed.hasRecords() && closed.firstOffset() <= batchOffset)
                ? closed
                : new ClosedTransaction(closed.marker(), batchOffset, closed.markerOffset());
    }

    private static ClosedTransaction markerOf(ByteBuffer batch) throws DamagedLogException {
        try {
            return ClosedTransaction.of(batch);
        } catch (CorruptBatchException corrupt) {
            throw new DamagedLogException(
                    "the marker at offset " + RecordBatch.baseOffset(batch) + " is corrupt", corrupt);
        }
    }

    /** The marker that ends the transaction of a transactional batch; null if it commits and only aborts were looked up. */
    public @Nullable TransactionMarker markerFor(ByteBuffer batch) {
        long offset = RecordBatch.baseOffset(batch);
        TreeMap<Long, ClosedTransaction> markers = byProducerAndMarker.get(RecordBatch.producerId(batch));
        Map.Entry<Long, ClosedTransaction> next = markers == null ? null : markers.higherEntry(offset);
        return next == null || next.getValue().firstOffset() > offset
                ? null
                : next.getValue().marker();
    }

    /** Whether a transactional batch was aborted. */
    public boolean isAborted(ByteBuffer batch) {
        TransactionMarker marker = markerFor(batch);
        return marker != null && !marker.isCommit();
    }

    /** Whether one of the indexed transactions may begin before the end of the batches, and end after it. */
    public boolean mayEndInTransaction() {
        return mayEndInTransaction;
    }

    /** The aborted transactions, in order of first offset. */
    public List<ClosedTransaction> aborted() {
        return aborted;
    }
}
