// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.memory;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.Compactor;
import io.tidemark.engine.log.DenseBatches;
import io.tidemark.engine.log.LogFold;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compacts the sealed segments of a {@link MemoryLog} in place. The caller holds the log's lock. */
final class MemoryCleaner {
    private MemoryCleaner() {}

    /** Replays the log below an offset; null if the log keeps no producer state. */
    @FunctionalInterface
    interface Folding {
        @Nullable
        LogFold below(long offset) throws IOException;
    }

    static CompactionReport compact(
            List<MemorySegment> segments,
            long cleanedEndOffset,
            CompactionPolicy policy,
            long nowMs,
            long upperOffset,
            Folding folding)
            throws IOException {
        List<MemorySegment> sealed = segments.stream()
                .limit(segments.size() - 1L)
                .takeWhile(segment -> segment.endOffset() <= upperOffset)
                .takeWhile(segment -> !policy.isTooRecent(segment.retained(), cleanedEndOffset, nowMs))
                .filter(segment -> !segment.isEmpty())
                .toList();
        long bytesBefore = sealed.stream().mapToLong(MemorySegment::sizeBytes).sum();
        long dirtyBytes = sealed.stream()
                .filter(segment -> segment.endOffset() > cleanedEndOffset)
                .mapToLong(MemorySegment::sizeBytes)
                .sum();
        boolean isDirty = dirtyBytes > 0 && (double) dirtyBytes / bytesBefore >= policy.minDirtyShare();
        boolean isOverdue = sealed.stream()
                .anyMatch(segment ->
                        segment.endOffset() > cleanedEndOffset && policy.isOverdue(segment.createdMs(), nowMs));
        if (!isDirty && !isOverdue && !holdsDueDeletions(sealed, cleanedEndOffset, policy, nowMs)) {
            return CompactionReport.nothing(cleanedEndOffset);
        }
        LogFold producers = folding.below(sealed.get(sealed.size() - 1).endOffset());
        Compactor compactor = new Compactor(policy, cleanedEndOffset, upperOffset, nowMs, producers);
        mapDirty(sealed, compactor);
        for (MemorySegment segment : sealed) {
            filter(segment, compactor);
        }

        long bytesAfter = sealed.stream().mapToLong(MemorySegment::sizeBytes).sum();
        return new CompactionReport(compactor.mappedEndOffset(), bytesBefore, bytesAfter);
    }

    private static boolean holdsDueDeletions(
            List<MemorySegment> sealed, long cleanedEndOffset, CompactionPolicy policy, long nowMs) {
        long limit = Math.min(cleanedEndOffset, policy.keepTombstonesFrom());
        return sealed.stream()
                .flatMap(segment -> segment.batches().stream())
                .anyMatch(batch -> RecordBatch.endOffset(batch) <= limit && Compactor.isDue(batch, nowMs));
    }

    private static void mapDirty(List<MemorySegment> sealed, Compactor compactor) throws IOException {
        for (MemorySegment segment : sealed) {
            for (ByteBuffer batch : segment.batches()) {
                boolean dirty = RecordBatch.endOffset(batch) > compactor.mappedEndOffset();
                if (dirty && !compactor.map(batch)) {
                    return;
                }
            }
        }
    }

    private static void filter(MemorySegment segment, Compactor compactor) throws IOException {
        List<StampedBatch> kept = new ArrayList<>();
        DenseBatches dense = new DenseBatches(
                (batch, stamp) -> kept.add(new StampedBatch(batch.asReadOnlyBuffer(), stamp)), segment.baseOffset());
        long endOffset = segment.endOffset();
        for (int i = 0; i < segment.batches().size(); i++) {
            ByteBuffer batch = segment.batches().get(i);
            ByteBuffer left = compactor.filter(batch);
            if (left == null) {
                dense.drop(batch, segment.stamp(i));
            } else {
                dense.keep(left, segment.stamp(i));
            }
        }
        dense.finish(endOffset);
        segment.replaceAll(kept);
    }
}
