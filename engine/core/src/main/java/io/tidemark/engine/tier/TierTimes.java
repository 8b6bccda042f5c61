// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.BatchTimes;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierExtentKind;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds tiered records by time, from the content's start to its end. Reads only what the indexes cannot rule out. Blocks. */
public record TierTimes(TierTree tree, Blocks blocks, TierContent content, HiddenRecords hidden) {
    /** Finds retracted records too. */
    public TierTimes(TierTree tree, Blocks blocks, TierContent content) {
        this(tree, blocks, content, HiddenRecords.NONE);
    }

    /** Loads a block within the caller's memory. */
    @FunctionalInterface
    public interface Blocks {
        TierBlock load(TierExtent block) throws TierException;
    }

    /** Null if no record matches. */
    public @Nullable TimestampedOffset firstAtOrAfter(long timestampMs) throws TierException {
        return first(tree.extents(content), timestampMs);
    }

    /** Whether a batch arrived at or after the time. */
    public boolean hasArrivalAtOrAfter(long timeMs) throws TierException {
        return hasArrival(tree.extents(content), timeMs);
    }

    private boolean hasArrival(List<TierExtent> extents, long timeMs) throws TierException {
        for (TierExtent extent : extents) {
            if (extent.getLastArrivalMs() >= timeMs
                    && (isBlock(extent)
                            ? blocks.load(extent).batches().stream()
                                    .anyMatch(next -> ArrivalStamp.timeMs(next.stamp()) >= timeMs)
                            : hasArrival(tree.children(extent, content.getStartOffset()), timeMs))) {
                return true;
            }
        }
        return false;
    }

    /** The first record with the largest timestamp, if that is at least {@code minimumMs}; otherwise null. */
    public @Nullable TimestampedOffset largest(long minimumMs) throws TierException {
        return firstAtOrAfter(largest(tree.extents(content), minimumMs));
    }

    private @Nullable TimestampedOffset first(List<TierExtent> extents, long timestampMs) throws TierException {
        for (TierExtent extent : extents) {
            if (extent.getMaxTimestampMs() >= timestampMs) {
                TimestampedOffset found = isBlock(extent)
                        ? firstIn(blocks.load(extent), timestampMs)
                        : first(tree.children(extent, content.getStartOffset()), timestampMs);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private long largest(List<TierExtent> extents, long knownMs) throws TierException {
        long largestMs = knownMs;
        for (TierExtent extent : extents.stream()
                .sorted(Comparator.comparingLong(TierExtent::getMaxTimestampMs).reversed())
                .toList()) {
            if (extent.getMaxTimestampMs() > largestMs) {
                largestMs = isBlock(extent)
                        ? largestIn(blocks.load(extent), largestMs)
                        : largest(tree.children(extent, content.getStartOffset()), largestMs);
            }
        }
        return largestMs;
    }

    private @Nullable TimestampedOffset firstIn(TierBlock block, long timestampMs) throws TierException {
        try {
            for (StampedBatch next : block.batches()) {
                TimestampedOffset found = firstIn(next, timestampMs);
                if (found != null) {
                    return found;
                }
            }
            return null;
        } catch (DamagedLogException corrupt) {
            throw TierException.corrupt(block.extent().getKey(), String.valueOf(corrupt.getMessage()));
        }
    }

    private @Nullable TimestampedOffset firstIn(StampedBatch next, long timestampMs) throws DamagedLogException {
        HiddenRecords.Extent extent = hidden.extentOf(next.batch(), next.stamp());
        TimestampedOffset found = extent == HiddenRecords.Extent.ALL
                ? null
                : BatchTimes.firstAtOrAfter(next.batch(), timestampMs, content.getStartOffset());
        return found == null || extent == HiddenRecords.Extent.NONE
                ? found
                : hidden.firstVisible(next.batch(), next.stamp(), timestampMs, found.offset());
    }

    private long largestIn(TierBlock block, long knownMs) {
        long largestMs = knownMs;
        for (StampedBatch next : block.batches(content.getStartOffset(), Integer.MAX_VALUE, Long.MAX_VALUE)) {
            ByteBuffer batch = next.batch();
            HiddenRecords.Extent extent = hidden.extentOf(batch, next.stamp());
            if (extent == HiddenRecords.Extent.ALL) {
                continue;
            }
            if (RecordBatch.baseOffset(batch) >= content.getStartOffset()
                    && RecordBatch.count(batch) > 0
                    && extent == HiddenRecords.Extent.NONE) {
                largestMs = Math.max(largestMs, RecordBatch.maxTimestampMs(batch));
                continue;
            }
            for (RecordView record : BatchRecords.of(batch)) {
                if (record.offset() >= content.getStartOffset()
                        && !hidden.hides(batch, next.stamp(), record.offset())) {
                    largestMs = Math.max(largestMs, record.timestampMs());
                }
            }
        }
        return largestMs;
    }

    private static boolean isBlock(TierExtent extent) {
        return extent.getKind() == TierExtentKind.TIER_EXTENT_KIND_BLOCK;
    }
}
