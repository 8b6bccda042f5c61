// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;

/** Decides when a log starts a new segment. */
final class RollRule {
    /** Below what the queue can index in one cycle. */
    private static final long SEGMENT_RECORDS_MAX = 1L << 25;

    private RollRule() {}

    static boolean isDue(LogView view, LogConfig config, long nowMs) {
        SegmentSpan last = view.last();
        return last != null && rollsBefore(view, config, last.segment(), 0, nowMs);
    }

    static boolean rollsBefore(LogView view, LogConfig config, Segment open, int batchBytes, long nowMs) {
        return isTrimmed(view, open)
                || open.recordCount() >= SEGMENT_RECORDS_MAX
                || config.rollsBefore(batchBytes, open.batchBytes(), nowMs - open.createdMs());
    }

    static boolean isLastTrimmed(LogView view) {
        SegmentSpan last = view.last();
        return last != null && isTrimmed(view, last.segment());
    }

    private static boolean isTrimmed(LogView view, Segment segment) {
        return segment.batchBytes() > 0 && segment.endOffset() <= view.logStartOffset();
    }
}
