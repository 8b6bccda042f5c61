// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.RetainedSegment;
import java.util.List;

/**
 * The live part of a segment: from its base to {@code boundOffset}, or to its growing end while it takes appends.
 *
 * @param boundOffset end of the live part; {@link #OPEN} if unbounded
 * @param deadBytes bytes of batches above the bound
 */
public record SegmentSpan(Segment segment, long boundOffset, long deadBytes) {
    static final long OPEN = Long.MAX_VALUE;

    public static SegmentSpan open(Segment segment) {
        return new SegmentSpan(segment, OPEN, 0);
    }

    public long baseOffset() {
        return segment.baseOffset();
    }

    public long endOffset() {
        return Math.min(boundOffset, segment.endOffset());
    }

    /** Whether no part of the segment is truncated. */
    public boolean isWhole() {
        return boundOffset >= segment.endOffset();
    }

    public long sizeBytes() {
        return segment.batchBytes() - deadBytes;
    }

    /** The bytes from the first index entry at or above an offset on, estimated from their part of the file. */
    public long sizeBytesFrom(long offset) {
        if (offset <= baseOffset()) {
            return sizeBytes();
        }
        SegmentIndex index = segment.index();
        int entry = index.floor(offset - 1) + 1;
        if (offset >= endOffset() || entry >= index.size()) {
            return 0;
        }
        long batchBytes = segment.batchBytes();
        double end = (double) segment.endPosition();
        double part = (end - index.position(entry)) / Math.max(1, end - index.position(0));
        return Math.max(0, (long) (part * batchBytes) - deadBytes);
    }

    /** The located corruption, without that of a truncated tail. */
    public List<CorruptRange> corruptRanges() {
        return segment.corruptRanges().stream()
                .filter(range -> isWhole() || range.fromOffset() < boundOffset)
                .toList();
    }

    /** Whether a batch of the span ends above an offset. */
    public boolean reachesAbove(long offset) {
        long end = endOffset();
        return end > offset && end > baseOffset() && segment.index().size() > 0;
    }

    /** Whether this span determines the leader epoch at the offset without the earlier spans. */
    boolean tellsEpochAt(long offset) {
        if (segment.marker() != null) {
            return true;
        }
        List<EpochStart> epochs = segment.epochs();
        return !epochs.isEmpty() && epochs.get(0).startOffset() <= offset;
    }

    /** The leader epochs that begin in it. */
    public List<EpochStart> epochs() {
        return segment.epochs().stream()
                .filter(epoch -> isWhole() || epoch.startOffset() < boundOffset)
                .toList();
    }

    /** Fixes the span's current end, for when the log rolls to another segment. */
    public SegmentSpan frozen() {
        return new SegmentSpan(segment, endOffset(), deadBytes);
    }

    public RetainedSegment retained() {
        return new RetainedSegment(endOffset(), sizeBytes(), segment.maxTimestampMs(), segment.lastAppendMs());
    }
}
