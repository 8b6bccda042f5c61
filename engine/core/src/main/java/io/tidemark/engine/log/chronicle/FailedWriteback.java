// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Linux keeps the pages of a failed fsync in its cache, and marks them clean. A recovery reads their records, and the next fsync
 * succeeds without writing them. Writing the same bytes again makes the pages dirty.
 */
final class FailedWriteback {
    private static final int PAGE_BYTES = 4096;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE_BYTES).asReadOnlyBuffer();

    private FailedWriteback() {}

    /** Rewrites everything that no checkpoint covers. */
    static void repeat(LogView view) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
        for (SegmentSpan span : view.spans()) {
            Segment segment = span.segment();
            if (segment.isForced()) {
                continue;
            }
            try {
                for (long at = segment.forcedPosition() & -PAGE_BYTES; at < segment.endPosition(); at += PAGE_BYTES) {
                    segment.file().read(page.clear(), at);
                    // A page of zeros may be a hole, which a full disk could not fill.
                    if (!page.flip().equals(ZEROS)) {
                        segment.file().write(page, at);
                    }
                }
            } finally {
                segment.file().release();
            }
        }
    }
}
