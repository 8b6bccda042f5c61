// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the log's segments. It is replaced when the segments or the log start change; appends only move
 * the end of its last span.
 *
 * @param emptyEndOffset log end while there is no segment
 * @param cuts number of truncations so far; an fsync that began under an older count is ignored
 */
public record LogView(long logStartOffset, long emptyEndOffset, List<SegmentSpan> spans, long cuts) {
    public LogView {
        spans = List.copyOf(spans);
    }

    public @Nullable SegmentSpan last() {
        return spans.isEmpty() ? null : spans.get(spans.size() - 1);
    }

    /** The first segment's base offset. The files below it have been deleted. */
    public long baseOffset() {
        return spans.isEmpty() ? emptyEndOffset : spans.get(0).baseOffset();
    }

    public long logEndOffset() {
        SegmentSpan last = last();
        return last == null ? emptyEndOffset : last.endOffset();
    }

    public long sizeBytes() {
        long total = 0;
        for (SegmentSpan span : live()) {
            total += span.sizeBytes();
        }
        return total;
    }

    /** The segments with records that are not fsynced, oldest first. */
    public List<Segment> unforcedSegments() {
        List<Segment> unforced = new ArrayList<>(1);
        for (SegmentSpan span : spans) {
            if (!span.segment().isForced()) {
                unforced.add(span.segment());
            }
        }
        return unforced;
    }

    /** Index of the last span that begins at or below an offset; 0 if all begin above it. */
    public int floor(long offset) {
        int low = 0;
        int high = spans.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (spans.get(middle).baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Index of a segment's span; -1 if it is not part of the log. */
    public int indexOf(Segment segment) {
        for (int i = spans.size() - 1; i >= 0; i--) {
            if (spans.get(i).segment() == segment) {
                return i;
            }
        }
        return -1;
    }

    public LogView withSegment(Segment segment) {
        List<SegmentSpan> next = new ArrayList<>(spans);
        if (!next.isEmpty()) {
            next.set(next.size() - 1, next.get(next.size() - 1).frozen());
        }
        next.add(SegmentSpan.open(segment));
        return new LogView(logStartOffset, emptyEndOffset, next, cuts);
    }

    public LogView withStart(long startOffset) {
        return new LogView(startOffset, emptyEndOffset, spans, cuts);
    }

    /**
     * Number of leading spans that can be deleted because they end at or below the log start. The last span is kept,
     * and so is the only span that records the leader epoch at the log start: after an offset gap, the next span's
     * epochs start higher.
     */
    public int trimmedSpans() {
        int trimmed = 0;
        while (trimmed < spans.size() - 1
                && spans.get(trimmed).endOffset() <= logStartOffset
                && spans.get(trimmed + 1).tellsEpochAt(logStartOffset)) {
            trimmed++;
        }
        return trimmed;
    }

    /** The spans that are not trimmed. The others are deleted once their producer state is saved. */
    public List<SegmentSpan> live() {
        return spans.subList(trimmedSpans(), spans.size());
    }

    public boolean isLive(Segment segment) {
        return indexOf(segment) >= trimmedSpans();
    }

    public LogView withoutFirst(int count) {
        return new LogView(logStartOffset, emptyEndOffset, spans.subList(count, spans.size()), cuts);
    }
}
