// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.ErasedSpans;
import io.tidemark.backup.catalog.Fingerprint;
import io.tidemark.backup.format.ContentHash;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.client.transfer.ImportChunk;
import io.tidemark.client.transfer.RawBatches;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.warning.WarningCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One partition's batches on their way to the target, and the checksums of both sides. Not thread-safe. */
final class PartitionCopy {
    /** The heap that a waiting batch takes beside its bytes. */
    private static final int BATCH_OVERHEAD_BYTES = 128;

    final TransferPartition partition;

    /** What is left to copy. */
    LogRange range;

    private long logStartOffset;
    private final long approximateEndOffset;
    private final ErasedSpans erased;
    private final Fingerprint actual = new Fingerprint();

    // These two belong to the hash threads until the last step has ended.
    private final Fingerprint expected = new Fingerprint();
    private final ContentHash hash = new ContentHash();

    private CompletableFuture<Void> hashed = CompletableFuture.completedFuture(null);
    private List<ArrivedBatch> waiting = new ArrayList<>();
    private long waitingBytes;
    private long sentEndOffset;
    private boolean startSent;
    private long records;
    private long bytes;
    private long discardedFromOffset;
    private long filteredFromOffset = Long.MAX_VALUE;

    PartitionCopy(TransferPartition partition, LogRange range, long approximateEndOffset, ErasedSpans erased) {
        this.erased = erased;
        this.partition = partition;
        this.range = range;
        this.logStartOffset = range.startOffset();
        this.approximateEndOffset = approximateEndOffset;
        this.discardedFromOffset = range.endOffset();
    }

    /** The log has its start, which can be later than planned, and the records below {@code offset} already, from tiered storage. */
    void adopted(long startOffset, long offset) {
        logStartOffset = Math.max(logStartOffset, startOffset);
        double share = (double) (range.endOffset() - offset) / Math.max(1, range.endOffset() - range.startOffset());
        range = new LogRange(
                range.timelineId(),
                offset,
                range.endOffset(),
                range.maxTimestampMs(),
                range.missingChunks(),
                (long) (range.bytes() * share),
                range.untilMs());
        startSent = true;
    }

    void resumeAt(long logEndOffset) {
        if (logEndOffset > range.endOffset()) {
            throw mismatch("it ends at offset " + logEndOffset + " instead of " + range.endOffset());
        }
        sentEndOffset = logEndOffset;
    }

    /** Batches that an earlier attempt imported are only hashed. */
    void add(Chunk chunk, List<ArrivedBatch> batches, HashThreads threads) {
        int before = waiting.size();
        List<ByteBuffer> selected = new ArrayList<>();
        boolean mayHaveErased = erased.mayHave(chunk);
        for (ArrivedBatch stored : batches) {
            ArrivedBatch arrived = mayHaveErased ? erased.removeFrom(stored) : stored;
            ByteBuffer batch = range.select(arrived);
            if (RecordBatch.maxTimestampMs(arrived.batch()) > range.maxTimestampMs()) {
                filteredFromOffset = Math.min(filteredFromOffset, RecordBatch.baseOffset(arrived.batch()));
            }
            if (batch != null) {
                setProducerId(arrived.batch(), batch);
                selected.add(batch);
                records += RecordBatch.count(batch);
                bytes += batch.remaining();
                if (RecordBatch.endOffset(batch) > sentEndOffset) {
                    waiting.add(new ArrivedBatch(batch, arrived.arrivalMs()));
                }
            } else if (range.select(arrived.batch()) != null) {
                // Only its time excludes it.
                long firstOffset = Math.max(range.startOffset(), RecordBatch.baseOffset(arrived.batch()));
                discardedFromOffset = Math.min(discardedFromOffset, firstOffset);
            }
        }
        if (waiting.size() > before) {
            // A single batch keeps its whole chunk in memory.
            waitingBytes += chunk.plainBytes() + (long) BATCH_OVERHEAD_BYTES * (waiting.size() - before);
        }
        long heapBytes = chunk.plainBytes() + (long) BATCH_OVERHEAD_BYTES * (selected.size() + 1);
        hashed = threads.after(hashed, heapBytes, () -> selected.forEach(this::addExpected));
    }

    private void addExpected(ByteBuffer batch) {
        hash.add(batch);
        Fingerprint.forContent(batch, expected::add);
    }

    /** A batch that has lost its commit time or its sequence is a copy. Retractions select by its producer id. */
    private static void setProducerId(ByteBuffer stored, ByteBuffer selected) {
        if (RecordBatch.producerEpoch(selected) != RecordBatch.producerEpoch(stored)) {
            RecordBatch.setProducer(selected, RecordBatch.producerId(stored), (short) -1, -1);
        }
    }

    /** After the last chunk, the offset below which the restore has left no record out. */
    long commonEnd() {
        return Math.min(discardedFromOffset, filteredFromOffset);
    }

    long waitingBytes() {
        return waitingBytes;
    }

    /** Whether an import is still needed after the last chunk. An earlier attempt may have stopped before the trim. */
    boolean needsLastImport() {
        return sentEndOffset < range.endOffset() || (range.startOffset() > 0 && !startSent);
    }

    /**
     * Takes the waiting batches. The last import also gives the log its planned end. The start is set while the log is empty, if
     * possible: raising it over existing offsets needs the permission to delete records.
     */
    ImportChunk take(boolean last) {
        ByteBuffer joined = ByteBuffer.allocate(
                waiting.stream().mapToInt(each -> each.batch().remaining()).sum());
        long[] arrivals = waiting.stream().mapToLong(ArrivedBatch::arrivalMs).toArray();
        long expectedEndOffset = sentEndOffset;
        for (ArrivedBatch each : waiting) {
            joined.put(each.batch().duplicate());
            sentEndOffset = RecordBatch.endOffset(each.batch());
        }
        waiting = new ArrayList<>();
        waitingBytes = 0;
        boolean setsStart = !startSent && (last || (expectedEndOffset == 0 && sentEndOffset > range.startOffset()));
        startSent |= setsStart;
        return new ImportChunk(
                expectedEndOffset,
                RawBatches.wrap(joined.flip(), arrivals, approximateEndOffset),
                last ? range.endOffset() : 0,
                setsStart ? range.startOffset() : 0);
    }

    void addReadBack(ByteBuffer batch) {
        if (RecordBatch.endOffset(batch) > range.startOffset() || logStartOffset == range.startOffset()) {
            Fingerprint.forContent(batch, actual::add);
        }
    }

    /** What to read back. The last adopted offset is included, which shows that the brokers can read the objects. */
    RestoreTarget.Bounds bounds() {
        return new RestoreTarget.Bounds(Math.max(logStartOffset, range.startOffset() - 1), range.endOffset());
    }

    RestoreResult.Partition verify(RestoreTarget.Bounds found) {
        if (!found.equals(new RestoreTarget.Bounds(logStartOffset, range.endOffset()))) {
            throw mismatch("it has offsets [" + found.startOffset() + ", " + found.endOffset() + ") instead of ["
                    + logStartOffset + ", " + range.endOffset() + ")");
        }
        String sha256 = hash.finish();
        if (actual.value() != expected.value()) {
            throw mismatch("its records are not those with SHA-256 " + sha256);
        }
        return new RestoreResult.Partition(
                partition.partition(), logStartOffset, range.endOffset(), records, bytes, sha256, discardedFromOffset);
    }

    private BackupException mismatch(String difference) {
        return new BackupException(
                BackupException.Kind.CORRUPT,
                List.of(WarningCode.RESTORED_RECORDS_DIFFER.of(
                        partition.toString(),
                        "The restored partition " + partition + " differs from the backup: " + difference
                                + ". Delete topic " + partition.topic() + " and restore again.")),
                null);
    }
}
