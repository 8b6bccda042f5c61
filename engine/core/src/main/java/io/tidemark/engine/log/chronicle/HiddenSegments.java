// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Hard-links a log's segments under names that the queue ignores. The queue cannot open if the header of its newest file is
 * corrupt, although the records in that file, which only we verify, may be intact.
 */
final class HiddenSegments {
    private HiddenSegments() {}

    /**
     * Afterwards the next record must start a segment. Owner thread only.
     *
     * @param onlyLast whether to leave the earlier segments as they are
     */
    static void hide(SegmentFiles files, LogState state, Housekeeping housekeeping, boolean onlyLast)
            throws IOException {
        state.structure().lock();
        try {
            LogView view = state.view();
            List<SegmentSpan> spans = new ArrayList<>(view.spans());
            List<Segment> hidden = new ArrayList<>();
            for (int i = onlyLast ? spans.size() - 1 : 0; i < spans.size(); i++) {
                SegmentSpan span = spans.get(i);
                if (span.segment().generation() == 0) {
                    hidden.add(span.segment());
                    spans.set(i, new SegmentSpan(span.segment().linked(files), span.endOffset(), span.deadBytes()));
                }
            }
            state.append(new LogView(view.logStartOffset(), view.emptyEndOffset(), spans, view.cuts()));
            housekeeping.delete(hidden);
        } finally {
            state.structure().unlock();
        }
        housekeeping.run();
    }
}
