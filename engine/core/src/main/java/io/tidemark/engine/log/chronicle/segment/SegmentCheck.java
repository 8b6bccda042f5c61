// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.ScanBuffer;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.SegmentGoneException;
import io.tidemark.engine.log.chronicle.files.SparseTail;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;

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

    /**
     * Whether the file has bytes behind the last record, such as a torn write or the records that followed corruption. It reads no
     * record, and a blank tail only once. The segment must take no more appends.
     */
    public static boolean hasTail(Segment segment, Pace pace) throws IOException {
        if (segment.isTailBlank()) {
            return false;
        }
        SegmentFile file = new SegmentFile(segment.file().path());
        try {
            ScanBuffer in = new ScanBuffer(file, pace);
            long from = DocumentHeader.align(segment.endPosition());
            ByteBuffer endMark = DocumentHeader.endOfFile();
            int at = in.load(from, endMark.remaining());
            from += in.bytes().slice(at, endMark.remaining()).equals(endMark) ? endMark.remaining() : 0;
            long end = SparseTail.start(file.path(), from, in.fileBytes());
            if (in.skipZeros(from, end) < end) {
                return true;
            }
            segment.noteBlankTail();
            return false;
        } catch (NoSuchFileException missing) {
            throw segment.isRetired() ? new SegmentGoneException(file.path()) : missing;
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
