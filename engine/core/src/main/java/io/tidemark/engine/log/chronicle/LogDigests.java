// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.KeptDigests;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.SegmentCursor;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Feeds a log's {@link KeptDigests} from its segments. Any thread. */
final class LogDigests {
    private final KeptDigests kept;

    LogDigests(LogPlace place) {
        this.kept = new KeptDigests(new DigestFile(place));
    }

    KeptDigests kept() {
        return kept;
    }

    /** Call before records below the offset are deleted or compacted, with the producer state at that offset. */
    void keep(LogView view, long belowOffset, LogFold producers) throws IOException {
        kept.keep(producers.rememberedOffsets(), belowOffset, offset -> batchAt(view, offset));
    }

    private static @Nullable ByteBuffer batchAt(LogView view, long offset) throws IOException {
        try {
            for (SegmentSpan span : view.spans()) {
                if (span.baseOffset() > offset) {
                    break;
                } else if (span.reachesAbove(offset)) {
                    return batchAt(span, offset);
                }
            }
            return null;
        } catch (IOException unreadable) {
            if (Shortage.caused(unreadable)) {
                throw unreadable;
            }
            // Whoever removed the segment has kept its digests, and corruption must not hold up a deletion.
            return null;
        }
    }

    private static @Nullable ByteBuffer batchAt(SegmentSpan span, long offset) throws IOException {
        SegmentCursor cursor =
                SegmentCursor.at(span, Math.max(0, span.segment().index().floor(offset)), 0);
        ByteBuffer[] found = {null};
        try {
            MappedReads.run(() -> {
                while (found[0] == null && cursor.next()) {
                    found[0] = cursor.batchEndOffset() > offset ? cursor.copyOfBatch() : null;
                }
            });
        } finally {
            cursor.release();
        }
        return found[0];
    }
}
