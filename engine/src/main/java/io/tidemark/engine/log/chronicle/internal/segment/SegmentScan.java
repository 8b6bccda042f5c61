// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.internal.segment;

import io.tidemark.engine.log.chronicle.internal.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.internal.files.Envelope;
import io.tidemark.engine.log.chronicle.internal.files.LogIdentity;
import io.tidemark.engine.log.chronicle.internal.files.Pace;
import io.tidemark.engine.log.chronicle.internal.files.QueueHeader;
import io.tidemark.engine.log.chronicle.internal.files.ScanBuffer;
import io.tidemark.engine.log.chronicle.internal.files.SegmentFile;
import io.tidemark.engine.log.chronicle.internal.files.SparseTail;
import io.tidemark.engine.log.chronicle.internal.files.TailMarker;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one segment file record by record, trusting only our own checksums and offsets. It ignores the queue's index
 * and does not rely on its end-of-file mark.
 */
public final class SegmentScan {
    private static final int INT_BYTES = Integer.BYTES;

    private final LogIdentity identity;
    private final int number;
    private final SegmentFile file;
    private final Envelope envelope;
    private final ScanBuffer in;
    private RecordListener listener = (position, record, at, recordBytes) -> {};

    private @Nullable Segment segment;
    private String fault = "";
    private long position;
    private boolean isBlankBeyond;

    /** @param known the segment's checkpoint */
    public SegmentScan(int number, SegmentFile file, LogIdentity identity, @Nullable Segment known) throws IOException {
        this(number, file, identity, known, Pace.UNBOUNDED);
    }

    public SegmentScan(int number, SegmentFile file, LogIdentity identity, @Nullable Segment known, Pace pace)
            throws IOException {
        this.identity = identity;
        this.number = number;
        this.file = file;
        this.envelope = new Envelope(identity);
        this.in = new ScanBuffer(file, pace);
        this.segment = known;
        this.position = known == null ? 0 : DocumentHeader.align(known.endPosition());
    }

    /** Receives each intact record. */
    @FunctionalInterface
    public interface RecordListener {
        /** A record begins at {@code at} in the buffer, which is valid only during the call. */
        void onRecord(long position, ByteBuffer record, int at, int recordBytes);
    }

    /** Sets the listener for intact records. */
    public SegmentScan showing(RecordListener to) {
        listener = to;
        return this;
    }

    /** Scans up to the end of the intact records. */
    public void run() throws IOException {
        int header = in.header(position);
        while (DocumentHeader.isCommitted(header) && take(header)) {
            position = DocumentHeader.next(position, header);
            header = in.header(position);
        }
        if (fault.isEmpty() && !DocumentHeader.isEndOfFile(header) && isRecord(position, header)) {
            fault = "the record at position " + position + " is not marked as complete";
        }
        if (!fault.isEmpty() && position > QueueHeader.lastRecord(file)) {
            // The process died while writing this record, so it was never acknowledged.
            fault = "";
        }
    }

    /** The segment; null when no record of this log is in the file. */
    public @Nullable Segment segment() {
        return segment;
    }

    /** Where the scan ended. */
    public long position() {
        return position;
    }

    /** Why the scan ended before the end of the written data; empty when it did not. */
    public String fault() {
        return fault;
    }

    private boolean take(int header) throws IOException {
        int recordBytes = DocumentHeader.lengthBytes(header);
        long recordAt = position + DocumentHeader.BYTES;
        if (!in.holds(recordAt, recordBytes)) {
            fault = "the record at position " + position + " extends past the end of the file";
        } else if (DocumentHeader.isMeta(header)) {
            fault = isRecord(position, header)
                    ? "the record at position " + position + " is wrongly marked as queue metadata"
                    : "";
        } else if (!isRecord(position, header) || !accept(recordAt, recordBytes)) {
            fault = "bad record at position " + position;
        } else {
            listener.onRecord(recordAt, in.bytes(), in.load(recordAt, recordBytes), recordBytes);
        }
        return fault.isEmpty();
    }

    private boolean isRecord(long headerPosition, int header) throws IOException {
        int recordBytes = DocumentHeader.lengthBytes(header);
        long recordAt = headerPosition + DocumentHeader.BYTES;
        if (recordBytes < Envelope.BYTES || !in.holds(recordAt, recordBytes)) {
            return false;
        }
        int at = in.load(recordAt, Math.min(recordBytes, Envelope.CHECKED_BYTES));
        return envelope.verifies(in.bytes(), at, recordBytes);
    }

    private boolean accept(long recordAt, int recordBytes) throws IOException {
        int at = in.load(recordAt, recordBytes);
        ByteBuffer record = in.bytes();
        int bodyBytes = recordBytes - Envelope.BYTES;
        return switch (Envelope.kind(record, at)) {
            case Envelope.BATCH -> acceptBatch(record.slice(at + Envelope.BYTES, bodyBytes), recordAt, at);
            case Envelope.EPOCH -> acceptEpoch(record, at, recordAt + recordBytes);
            case Envelope.TRUNCATE -> acceptMarker(record, at, recordAt + recordBytes, bodyBytes);
            default -> false;
        };
    }

    private boolean acceptBatch(ByteBuffer batch, long recordAt, int at) {
        long previousEndOffset = Envelope.previousEndOffset(in.bytes(), at);
        boolean whole = batch.remaining() >= RecordBatch.HEADER_BYTES
                && RecordBatch.magic(batch) == RecordBatch.MAGIC
                && RecordBatch.sizeBytes(batch) == batch.remaining()
                && RecordBatch.lastOffsetDelta(batch) >= 0
                && RecordBatch.baseOffset(batch) >= previousEndOffset
                && Crc.matches(batch);
        Segment target = whole ? continued(at) : null;
        if (target != null) {
            target.addBatch(batch, recordAt, Envelope.appendMs(in.bytes(), at));
        }
        return target != null;
    }

    private boolean acceptEpoch(ByteBuffer record, int at, long recordEnd) {
        Segment target = continued(at);
        if (target != null) {
            target.addEpoch(Envelope.leaderEpoch(record, at), recordEnd, Envelope.appendMs(record, at));
        }
        return target != null;
    }

    private boolean acceptMarker(ByteBuffer record, int at, long recordEnd, int bodyBytes) {
        TailMarker marker = TailMarker.of(record, at + Envelope.BYTES, bodyBytes);
        if (marker == null || segment != null) {
            return false;
        }
        segment = new Segment(identity, number, file, marker.endOffset(), marker, Envelope.appendMs(record, at));
        segment.addMarker(recordEnd);
        return true;
    }

    /** The segment if the record continues it; a first record begins it. */
    private @Nullable Segment continued(int at) {
        long previousEndOffset = Envelope.previousEndOffset(in.bytes(), at);
        Segment current = segment;
        if (current == null) {
            current = new Segment(identity, number, file, previousEndOffset, null, Envelope.appendMs(in.bytes(), at));
            segment = current;
        }
        return current.endOffset() == previousEndOffset ? current : null;
    }

    /** Whether an intact record exists after the scan's end, which means that the scan stopped at corruption. */
    public boolean hasRecordsBeyond() throws IOException {
        long end = searchEnd();
        long first = in.skipZeros(position + INT_BYTES, end);
        isBlankBeyond = first >= end;
        for (long at = first; at < end && in.holds(at, Envelope.BYTES); at = in.skipZeros(at + INT_BYTES, end)) {
            int header = in.header(at);
            if (header != 0
                    && DocumentHeader.isCommitted(header)
                    && !DocumentHeader.isMeta(header)
                    && isRecord(at, header)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the file is as a completed append leaves it: the queue's header names the last record, and only zeros follow.
     * Otherwise a shorter record could end inside the remains of a longer one. False unless {@link #hasRecordsBeyond} has run.
     */
    public boolean endsWithCompletedAppend() throws IOException {
        Segment found = segment;
        return found != null
                && isBlankBeyond
                && position == DocumentHeader.align(found.endPosition())
                && in.header(position) == 0
                && QueueHeader.endsWith(file, found.recordCount() - 1);
    }

    /**
     * Most of a small segment is a hole, in which no record can start. The file system is trusted on that only if the
     * queue's header knows of no further record either.
     */
    private long searchEnd() throws IOException {
        boolean expectsNone = QueueHeader.lastRecord(file) < position;
        return expectsNone ? SparseTail.start(file.path(), position, in.fileBytes()) : in.fileBytes();
    }
}
