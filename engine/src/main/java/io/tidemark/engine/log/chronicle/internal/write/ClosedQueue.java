// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.internal.write;

import io.tidemark.engine.log.chronicle.internal.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.internal.files.QueueHeader;
import io.tidemark.engine.log.chronicle.internal.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends to a segment whose queue is closed, and leaves the file as the queue would. Opening a queue costs as much as
 * hundreds of small appends, which a node with more logs in use than it may keep open would otherwise pay for each.
 * The queue is still needed to start a segment, and for the records that it indexes. Owner thread only.
 */
final class ClosedQueue {
    private ClosedQueue() {}

    /** Whether the segment's next record can be written without the queue. */
    static boolean takes(Segment segment) {
        long record = segment.recordCount();
        try {
            return segment.generation() == 0
                    && record % QueueHeader.INDEX_SPACING != 0
                    && QueueHeader.endsWith(segment.file(), record - 1)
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
     * Writes a record that {@link #takes} accepted. Space must be reserved.
     *
     * @return position of the envelope in the segment's file
     */
    static long write(Segment segment, ByteBuffer envelope, ByteBuffer body) throws IOException {
        long headerPosition = LongRecords.writeAtEnd(segment, envelope, body);
        QueueHeader.setLastRecord(segment.file(), segment.recordCount(), headerPosition);
        return headerPosition + DocumentHeader.BYTES;
    }
}
