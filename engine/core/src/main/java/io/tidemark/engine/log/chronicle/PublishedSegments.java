// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.engine.log.chronicle.segment.TruncatedSpans;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Shows written segments to readers, and schedules the housekeeping that follows. Owner thread only. */
final class PublishedSegments {
    /** Distance between checkpoints inside the open segment. */
    private static final long CHECKPOINT_BYTES = 64L << 20;

    private final LogState state;
    private final Housekeeping housekeeping;
    private long checkpointPosition;

    /** @param current the segment that takes the next record, if it exists */
    PublishedSegments(LogState state, Housekeeping housekeeping, @Nullable Segment current) {
        this.state = state;
        this.housekeeping = housekeeping;
        // Not its end, or a process that is killed often would never write a checkpoint.
        this.checkpointPosition = current == null ? 0 : current.forcedPosition();
    }

    /** Publishes the segment if it is new, and seals the previous one. */
    void show(Segment segment) {
        SegmentSpan last = state.view().last();
        if (last == null || last.segment() != segment) {
            state.structure().lock();
            try {
                showNew(segment, last);
            } finally {
                state.structure().unlock();
            }
        }
    }

    private void showNew(Segment segment, @Nullable SegmentSpan last) {
        state.append(state.view().withSegment(segment));
        if (last != null) {
            housekeeping.seal(last.segment());
        }
        housekeeping.catchUp();
        checkpointPosition = 0;
    }

    /** Publishes a truncation and the segment that starts with its marker. The caller holds the structure lock. */
    void showCut(TruncatedSpans cut, Segment segment, boolean restart) {
        LogView view = state.view();
        long endOffset = cut.endOffset();
        List<SegmentSpan> spans = new ArrayList<>(cut.kept());
        spans.add(SegmentSpan.open(segment));
        long startOffset = restart ? endOffset : Math.min(view.logStartOffset(), endOffset);
        state.cut(new LogView(startOffset, endOffset, spans, view.cuts() + 1));
        if (!cut.kept().isEmpty()) {
            housekeeping.seal(cut.kept().get(cut.kept().size() - 1).segment());
        }
        housekeeping.delete(cut.gone());
        checkpointPosition = 0;
    }

    void checkpointWhenDue(Segment segment) {
        if (segment.endPosition() - checkpointPosition >= CHECKPOINT_BYTES) {
            checkpointPosition = segment.endPosition();
            housekeeping.checkpoint(segment);
        }
    }
}
