// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.segment.Segment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.openhft.chronicle.queue.impl.ExcerptContext;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueStore;
import org.jspecify.annotations.Nullable;

/**
 * Appends large records with positioned writes instead of through the queue's mapping. The first touch of a mapped page
 * costs as much as writing several, and a virtual machine may charge that again for resident pages. The queue sees this
 * as another appender; a record counts only once it is in the {@code QueueHeader}.
 *
 * <p>The queue still writes the records that it indexes, and the record after each, since it may insert an index page
 * between the two. Owner thread only.
 */
final class LongRecords implements Closeable {
    /** In a fast log, shorter records are cheaper through the mapping, where several share a page. */
    static final int LEAST_BYTES = 8 << 10;

    private static final int HEAD_BYTES = DocumentHeader.BYTES + Envelope.BYTES;
    /** Up to this size, a copy is cheaper than a second write. A heap batch is copied anyway. */
    private static final int WRITTEN_AT_ONCE_BYTES = 64 << 10;

    /** One per owner thread, to avoid a buffer per log. */
    private static final ThreadLocal<ByteBuffer> RECORD = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(WRITTEN_AT_ONCE_BYTES).order(ByteOrder.LITTLE_ENDIAN));

    private final SingleChronicleQueue queue;
    private final ExcerptContext context;
    private @Nullable SingleChronicleQueueStore store;

    LongRecords(SingleChronicleQueue queue, ExcerptContext context) {
        this.queue = queue;
        this.context = context;
    }

    /** Whether a segment's next record can be written without the appender. */
    boolean takes(Segment segment) {
        long record = segment.recordCount();
        return record > 0 && isBetweenIndexed(storeOf(segment.number()), record);
    }

    private static boolean isBetweenIndexed(SingleChronicleQueueStore asked, long record) {
        return !asked.indexable(record) && !asked.indexable(record - 1);
    }

    /**
     * Writes a record that {@link #takes} accepted. Space must be reserved.
     *
     * @return position of the envelope in the segment's file
     */
    long write(Segment segment, ByteBuffer envelope, ByteBuffer body) throws IOException {
        SingleChronicleQueueStore open = storeOf(segment.number());
        long headerPosition = writeAtEnd(segment, envelope, body);
        open.writePosition(headerPosition);
        open.setPositionForSequenceNumber(context, segment.recordCount(), headerPosition);
        return headerPosition + DocumentHeader.BYTES;
    }

    /** Writes a record after the segment's last one, without registering it. Returns the position of its header. */
    static long writeAtEnd(Segment segment, ByteBuffer envelope, ByteBuffer body) throws IOException {
        long headerPosition = DocumentHeader.align(segment.endPosition());
        writeAt(segment, headerPosition, envelope, body);
        return headerPosition;
    }

    static void writeAt(Segment segment, long headerPosition, ByteBuffer envelope, ByteBuffer body) throws IOException {
        int recordBytes = HEAD_BYTES + body.remaining();
        ByteBuffer record = RECORD.get().clear();
        record.putInt(0, Envelope.BYTES + body.remaining());
        record.put(DocumentHeader.BYTES, envelope, 0, Envelope.BYTES);
        if (recordBytes <= WRITTEN_AT_ONCE_BYTES) {
            record.put(HEAD_BYTES, body, body.position(), body.remaining()).limit(recordBytes);
        } else {
            segment.file().write(body, headerPosition + HEAD_BYTES);
            record.limit(HEAD_BYTES);
        }
        segment.file().write(record, headerPosition);
    }

    private SingleChronicleQueueStore storeOf(int segmentNumber) {
        SingleChronicleQueueStore open = store;
        if (open == null || open.cycle() != segmentNumber) {
            close();
            open = queue.storeForCycle(segmentNumber, queue.epoch(), false, null);
            if (open == null) {
                throw new IllegalStateException("the Chronicle queue has no file for segment " + segmentNumber);
            }
            store = open;
        }
        return open;
    }

    @Override
    public void close() {
        if (store != null) {
            queue.closeStore(store);
            store = null;
        }
    }
}
