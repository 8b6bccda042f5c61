// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;

/** Verifies the records of a segment in the file that has its name now. Any thread, also while the segment takes appends. */
public final class SegmentCheck {
    private SegmentCheck() {}

    /**
     * Describes the first fault; empty if the span's live part is intact. Corruption in a truncated tail is ignored.
     *
     * @throws IOException only for an interrupt or a {@link Shortage}
     */
    public static String faultOf(SegmentSpan span, Pace pace) throws IOException {
        Segment segment = span.segment();
        long endPosition = segment.endPosition();
        SegmentFile file = new SegmentFile(segment.file().path());
        try {
            SegmentScan scan = new SegmentScan(segment.number(), file, segment.identity(), null, pace);
            scan.run();
            Segment read = scan.segment();
            if (read != null
                    && (read.endPosition() >= endPosition
                            || (!span.isWhole() && read.endOffset() >= span.endOffset()))) {
                return "";
            }
            return scan.fault().isEmpty() ? "records are missing" : scan.fault();
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (ClosedByInterruptException interrupted) {
            throw new InterruptedIOException("interrupted while verifying a segment");
        } catch (IOException unreadable) {
            if (Shortage.caused(unreadable)) {
                throw unreadable;
            }
            return "cannot be read: " + unreadable.getMessage();
        } finally {
            file.retire();
        }
    }

    /** Scans the segment's file, and replaces its {@link Segment#corruptRanges}. */
    public static void locate(Segment segment) throws IOException {
        Segment.End end = segment.end();
        SegmentFile file = new SegmentFile(segment.file().path());
        try {
            SegmentScan scan = new SegmentScan(segment.number(), file, segment.identity(), null);
            scan.runPastCorruption(segment.baseOffset(), end.offset(), end.position());
            scan.endAt(segment.baseOffset(), end.offset(), end.position());
            segment.setCorruptRanges(scan.corruptRanges());
        } finally {
            file.retire();
        }
    }
}
