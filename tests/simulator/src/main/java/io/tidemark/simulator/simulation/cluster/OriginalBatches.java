// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/**
 * The batches of one partition as they were before any replica compacted them. Through it the replication invariants see
 * logs as if nothing had been compacted; {@code CompactionKeepsLatestValues} checks what compaction has left.
 */
public final class OriginalBatches {
    /** By leader epoch and base offset, which together identify a batch. */
    private final Map<Integer, NavigableMap<Long, ByteBuffer>> batches = new TreeMap<>();

    private final AppendedBatches appended = new AppendedBatches();
    /** How far compaction got, by the leader epoch of the last batch that it used. */
    private final Map<Integer, Long> passes = new TreeMap<>();

    /** Every form that a pass on any replica has given to a batch. */
    private final Set<ByteBuffer> rewritten = new HashSet<>();

    private long compactedEndOffset;
    private long importedMarkEndOffset;

    /** Compacts a log after saving the batches that it may rewrite. */
    CompactionReport compact(PartitionLog log, CompactionPolicy policy, long nowMs, long upperOffset)
            throws IOException {
        remember(log);
        CompactionReport report = log.compact(policy, nowMs, upperOffset);
        if (report.bytesBefore() > 0) {
            log.scan(0, batch -> {
                if (isRewritten(batch) && !rewritten.contains(batch)) {
                    rewritten.add(ByteBuffer.allocate(batch.remaining())
                            .put(batch.duplicate())
                            .flip());
                }
            });
        }
        compactedEndOffset = Math.max(compactedEndOffset, report.cleanedEndOffset());
        passes.merge(Truth.epochBelow(log, report.cleanedEndOffset()), report.cleanedEndOffset(), Math::max);
        return report;
    }

    /** Whether compaction has removed this record from any replica. */
    public boolean wasRemoved(int leaderEpoch, long offset) {
        return rewritten.stream()
                .filter(batch -> RecordBatch.leaderEpoch(batch) == leaderEpoch
                        && RecordBatch.baseOffset(batch) <= offset
                        && offset < RecordBatch.endOffset(batch))
                .anyMatch(batch -> !hasRecord(batch, offset));
    }

    private static boolean hasRecord(ByteBuffer batch, long offset) {
        for (RecordView record : BatchRecords.of(batch.duplicate())) {
            if (record.offset() == offset) {
                return true;
            }
        }
        return false;
    }

    /** The highest offset up to which any replica has compacted; 0 if none has. */
    public long compactedEndOffset() {
        return compactedEndOffset;
    }

    /** The highest end of a pass that went beyond the given offset for its leader epoch; 0 if none did. */
    long compactedBeyond(IntToLongFunction offsetByEpoch) {
        return passes.entrySet().stream()
                .filter(pass -> pass.getValue() > offsetByEpoch.applyAsLong(pass.getKey()))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    public AppendedBatches appended() {
        return appended;
    }

    void onAppended(PartitionLog log, ByteBuffer batch, long stamp) {
        long offset = RecordBatch.baseOffset(batch);
        appended.add(batch, () -> log.logStartOffset() < offset ? Truth.epochBelow(log, offset) : -1);
        if (ArrivalStamp.isImported(stamp) && CompactedBatches.hasExpiredTombstones(batch)) {
            importedMarkEndOffset = Math.max(importedMarkEndOffset, RecordBatch.endOffset(batch));
        }
    }

    /** The offset below which tombstones may have expired, here or at the source of an import. */
    public long expiryEndOffset() {
        return Math.max(compactedEndOffset, importedMarkEndOffset);
    }

    /** Like {@link PartitionLog#scan}, with the original batches in place of the compacted ones. */
    public void scan(PartitionLog log, long fromOffset, PartitionLog.BatchVisitor visitor) throws IOException {
        if (batches.isEmpty()) {
            log.scan(fromOffset, visitor);
            return;
        }
        long from = Math.max(fromOffset, log.logStartOffset());
        log.scan(from, stored -> {
            for (ByteBuffer batch : of(stored)) {
                if (RecordBatch.endOffset(batch) > from) {
                    visitor.onBatch(batch);
                }
            }
        });
    }

    /** The batches that a stored one stands for. One of unknown origin stands for itself, and so matches nothing. */
    public Collection<ByteBuffer> of(ByteBuffer stored) {
        if (!isRewritten(stored)) {
            return List.of(appended.withFlag(stored));
        }
        NavigableMap<Long, ByteBuffer> ofEpoch = ofEpoch(stored);
        long from = RecordBatch.baseOffset(stored);
        // An empty follower clips a placeholder at its log start, which may lie inside an original batch.
        Map.Entry<Long, ByteBuffer> first = CompactedBatches.isPlaceholder(stored) ? ofEpoch.floorEntry(from) : null;
        if (first != null && RecordBatch.endOffset(first.getValue()) > from) {
            from = first.getKey();
        }
        Collection<ByteBuffer> originals =
                ofEpoch.subMap(from, RecordBatch.endOffset(stored)).values();
        return originals.isEmpty() ? List.of(stored) : originals;
    }

    private NavigableMap<Long, ByteBuffer> ofEpoch(ByteBuffer batch) {
        return batches.computeIfAbsent(RecordBatch.leaderEpoch(batch), unused -> new TreeMap<>());
    }

    public static boolean isRewritten(ByteBuffer batch) {
        return RecordBatch.count(batch) <= RecordBatch.lastOffsetDelta(batch)
                || BatchSubset.deleteHorizonMs(batch) >= 0;
    }

    /** Keeps the log's batches as they are before a rewrite. */
    void remember(PartitionLog log) throws IOException {
        log.scan(0, batch -> {
            if (!isRewritten(batch)) {
                ofEpoch(batch).put(RecordBatch.baseOffset(batch), appended.withFlag(batch));
            }
        });
    }
}
