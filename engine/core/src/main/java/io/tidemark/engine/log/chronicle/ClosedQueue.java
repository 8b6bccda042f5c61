// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.files.SegmentHead;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;

/**
 * Appends to a log whose queue is closed, and leaves the files as the queue would. Opening a queue costs as much as
 * hundreds of small appends, which a node with more logs in use than it may keep open would otherwise pay for each.
 * The queue is still needed for the records that it indexes after a segment's first, and to follow a torn or corrupt tail.
 * Owner thread only.
 */
final class ClosedQueue {
    private ClosedQueue() {}

    /** Whether the segment's next record can be written without the queue. */
    static boolean takes(Segment segment) {
        return segment.recordCount() % QueueHeader.INDEX_SPACING != 0 && endsPlainly(segment);
    }

    /**
     * Whether the next segment can be started without the queue.
     *
     * @param lastNumber largest segment number ever used
     */
    static boolean startsSegment(LogState state, int lastNumber) {
        SegmentSpan last = state.view().last();
        return state.isSound()
                && (last == null
                        ? lastNumber < 0
                        : last.segment().number() == lastNumber && endsPlainly(last.segment()));
    }

    private static boolean endsPlainly(Segment segment) {
        try {
            return segment.generation() == 0
                    && QueueHeader.endsWith(segment.file(), segment.recordCount() - 1)
                    && isFreeAfterLastRecord(segment);
        } catch (IOException unreadable) {
            // Opening the queue either moves on to a new segment or fails the log.
            return false;
        }
    }

    /** The queue may have put an index page or its end-of-file mark there. */
    private static boolean isFreeAfterLastRecord(Segment segment) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(DocumentHeader.BYTES);
        segment.file().read(header, DocumentHeader.align(segment.endPosition()));
        return !header.hasRemaining() && header.getInt(0) == 0;
    }

    /**
     * Call before the first record of a segment that {@link #startsSegment} accepted. A tailer would not find that segment in
     * the queue's metadata, and would wait for ever in a segment without an end-of-file mark.
     */
    static void endLastSegment(SegmentFiles files, LogView view) throws IOException {
        Files.deleteIfExists(files.queueMetadata());
        SegmentSpan last = view.last();
        if (last != null) {
            Segment segment = last.segment();
            segment.file().write(DocumentHeader.endOfFile(), DocumentHeader.align(segment.endPosition()));
        }
    }

    /**
     * Writes a record that {@link #takes} or {@link #startsSegment} accepted. Space must be reserved.
     *
     * @return position of the envelope in the segment's file
     */
    static long write(Segment segment, ByteBuffer envelope, ByteBuffer body) throws IOException {
        if (segment.recordCount() == 0) {
            // In this order, a killed process leaves a file without records, never a record behind a missing header.
            segment.file().write(SegmentHead.bytes(), 0);
            LongRecords.writeAt(segment, SegmentHead.BYTES, envelope, body);
            return SegmentHead.BYTES + DocumentHeader.BYTES;
        }
        long headerPosition = LongRecords.writeAtEnd(segment, envelope, body);
        QueueHeader.setLastRecord(segment.file(), segment.recordCount(), headerPosition);
        return headerPosition + DocumentHeader.BYTES;
    }
}
