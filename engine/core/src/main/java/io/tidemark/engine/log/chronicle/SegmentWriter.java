// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.mapping.PagesAhead;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.ExcerptContext;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends records through Chronicle Queue. Owner thread only, which may be handed over. */
final class SegmentWriter implements Closeable {
    private static final Logger LOGGER = LoggerFactory.getLogger(SegmentWriter.class);

    /** The queue's metadata is a header and a fixed set of keys, which take less than half of this. */
    private static final int METADATA_BYTES = Math.max(8 << 10, OS.pageSize());

    private static final long TIMEOUT_MS = 1000;

    /** One per owner thread, to avoid a buffer per log. */
    private static final ThreadLocal<ByteBuffer> COPY =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(LongRecords.LEAST_BYTES));

    private final SegmentClock clock;
    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final PagesAhead pages;
    private final LongRecords longRecords;
    /** The position of the record that is being committed; else 0. */
    private long committing;

    private SegmentWriter(SegmentClock clock, SingleChronicleQueue queue, SpaceSource space) {
        this.clock = clock;
        this.queue = queue;
        this.pages = new PagesAhead(space);
        this.appender = queue.createAppender();
        appender.singleThreadedCheckDisabled(true);
        this.longRecords = new LongRecords(queue, (ExcerptContext) appender);
    }

    /**
     * Opens the queue to write to a segment, the last one or a new one. The queue's metadata file holds only caches and
     * the lock of a process that may be dead, so it is dropped first; our own lock keeps others out.
     */
    static SegmentWriter open(SegmentFiles files, SpaceSource space, int segmentNumber, long blockBytes)
            throws IOException {
        Files.deleteIfExists(files.queueMetadata());
        if (!space.allocate(files.queueMetadata(), 0, METADATA_BYTES)) {
            Files.deleteIfExists(files.queueMetadata());
            throw new DiskFullException("not enough disk space for " + files.queueMetadata());
        }
        cacheMetadataPages(files);
        SegmentClock clock = new SegmentClock(segmentNumber);
        SingleChronicleQueue queue = SingleChronicleQueueBuilder.binary(files.directory())
                .rollCycle(new SegmentCycle())
                .timeProvider(clock)
                .blockSize(blockBytes)
                .timeoutMS(TIMEOUT_MS)
                .build();
        boolean opened = false;
        try {
            // Otherwise the appender opens every older segment and writes into those that a crash left open.
            queue.tableStorePut("normalisedEOFsTo", segmentNumber);
            SegmentWriter writer = new SegmentWriter(clock, queue, space);
            opened = true;
            return writer;
        } finally {
            // Not a catch: the queue throws checked exceptions, too, that it does not declare.
            if (!opened) {
                queue.close();
            }
        }
    }

    /** Otherwise the queue's first page fault reads the whole file, and maps 64 KiB of zeros for every open log. */
    private static void cacheMetadataPages(SegmentFiles files) {
        try (FileChannel channel = FileChannel.open(files.queueMetadata(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(METADATA_BYTES));
        } catch (IOException e) {
            LOGGER.debug("Failed to cache the first pages of {}", files.queueMetadata(), e);
        }
    }

    /** Whether the queue would append directly after the records that we found in the segment. */
    boolean continues(Segment segment) {
        long lastIndex = queue.lastIndex();
        SegmentCycle cycle = new SegmentCycle();
        return lastIndex >= 0
                && cycle.toCycle(lastIndex) == segment.number()
                && cycle.toSequenceNumber(lastIndex) == segment.recordCount() - 1;
    }

    /** Forgets deleted files. */
    void refresh() {
        queue.refreshDirectoryListing();
    }

    /**
     * Appends a record to a segment; a number above the last one begins a segment. Space must be reserved.
     *
     * @param allocatedTo how far the segment's file has blocks
     * @param isFast see {@link AppendPace}
     * @return position of the envelope in the segment's file
     */
    long write(Segment segment, ByteBuffer envelope, ByteBuffer body, long allocatedTo, boolean isFast)
            throws IOException {
        boolean isLong = Envelope.BYTES + body.remaining() >= LongRecords.LEAST_BYTES;
        if (isLong && longRecords.takes(segment)) {
            return longRecords.write(segment, envelope, body);
        }
        // A positioned write would also succeed in a file that was truncated, so the file's end is checked first.
        boolean bypassesAppender = !isFast && longRecords.takes(segment) && ClosedQueue.takes(segment);
        try {
            return bypassesAppender
                    ? writeUnmapped(segment, envelope, body)
                    : writeMapped(segment, envelope, body, allocatedTo, isFast);
        } catch (IOException | RuntimeException | Error e) {
            if (mayHaveCommitted() && Shortage.caused(e)) {
                takeBack(segment);
            }
            throw e;
        }
    }

    /**
     * The queue may map another block for its index after it has completed the record's header. Without that header no
     * recovery finds the record. It needs the fsync, or a power cut could bring it back in place of the next one.
     */
    private void takeBack(Segment segment) throws IOException {
        segment.file().write(ByteBuffer.allocate(DocumentHeader.BYTES), committing - DocumentHeader.BYTES);
        segment.file().force();
        committing = 0;
    }

    /** Registers the record by a positioned write too: the folio of the queue's header is larger than a small record. */
    private long writeUnmapped(Segment segment, ByteBuffer envelope, ByteBuffer body) throws IOException {
        long headerPosition = LongRecords.writeAtEnd(segment, envelope, body);
        committing = headerPosition + DocumentHeader.BYTES;
        QueueHeader.setLastRecord(segment.file(), segment.recordCount(), headerPosition);
        committing = 0;
        return headerPosition + DocumentHeader.BYTES;
    }

    private long writeMapped(Segment segment, ByteBuffer envelope, ByteBuffer body, long allocatedTo, boolean isFast)
            throws IOException {
        if (segment.recordCount() == 0) {
            pages.begin(segment.file());
        }
        clock.advanceTo(segment.number());
        long position;
        try (DocumentContext document = appender.writingDocument()) {
            try {
                Bytes<?> bytes = bytesOf(document);
                position = bytes.writePosition();
                long bodyPosition = position + Envelope.BYTES;
                long end = bodyPosition + body.remaining();
                preparePages(bytes.bytesStore(), segment, position, end, allocatedTo, isFast);
                bytes.write(position, envelope, 0, Envelope.BYTES);
                if (end - position < LongRecords.LEAST_BYTES) {
                    copy(body, bytes, bodyPosition);
                } else {
                    segment.file().write(body, bodyPosition);
                }
                bytes.writePosition(end);
                committing = position;
            } catch (IOException | RuntimeException | Error e) {
                // Without this the half-written record would be committed.
                document.rollbackOnClose();
                throw e;
            }
        }
        committing = 0;
        return position;
    }

    /** Whether the last write failed so late that the file may hold its record. */
    boolean mayHaveCommitted() {
        return committing > 0;
    }

    /** Called before any byte of the record is written. */
    private void preparePages(
            BytesStore<?, ?> mapping, Segment segment, long start, long end, long allocatedTo, boolean isFast)
            throws IOException {
        pages.enter(mapping);
        if (!isFast) {
            pages.skip(start);
        } else if (end - start < LongRecords.LEAST_BYTES) {
            pages.make(segment.file(), start, end, allocatedTo);
        }
    }

    /**
     * Chronicle accesses a heap buffer's array directly, which fails for a read-only buffer and ignores a slice's
     * offset. So it is given the array itself, or a copy.
     */
    private static void copy(ByteBuffer body, Bytes<?> bytes, long position) {
        if (body.hasArray()) {
            bytes.write(position, body.array(), body.arrayOffset() + body.position(), body.remaining());
        } else if (body.isDirect()) {
            bytes.write(position, body, body.position(), body.remaining());
        } else {
            ByteBuffer copy = COPY.get();
            copy.clear().put(0, body, body.position(), body.remaining());
            bytes.write(position, copy, 0, body.remaining());
        }
    }

    private static Bytes<?> bytesOf(DocumentContext document) {
        var wire = document.wire();
        if (wire == null) {
            throw new IllegalStateException("no wire to write to");
        }
        return wire.bytes();
    }

    @Override
    public void close() {
        longRecords.close();
        appender.close();
        queue.close();
    }
}
