// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.files.ScanBuffer;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.SparseTail;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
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
    private long stopPosition = Long.MAX_VALUE;
    private final List<CorruptRange> corruptRanges = new ArrayList<>();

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
        while (position < stopPosition && DocumentHeader.isCommitted(header) && take(header)) {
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

    /**
     * Like {@link #run}, but continues behind corrupt records wherever an intact one follows. It ends as {@code run} would at the others.
     *
     * @param baseOffset where the segment begins, in case its first record is corrupt; negative if that is unknown
     * @param upperOffset corruption that reaches above it ends the scan, because it may be a torn write
     * @param endPosition no record at or behind it is read
     */
    public void runPastCorruption(long baseOffset, long upperOffset, long endPosition) throws IOException {
        stopPosition = endPosition;
        run();
        while (intactEnd() < stopPosition && resume(baseOffset, upperOffset)) {
            fault = "";
            run();
        }
    }

    /** Counts what the scan has not reached as corrupt, given where the segment is known to end. */
    void endAt(long baseOffset, long endOffset, long endPosition) throws IOException {
        if (intactEnd() < endPosition) {
            corruptRanges.add(rangeUpTo(DocumentHeader.align(endPosition), offsetOr(baseOffset), endOffset));
        }
    }

    /** What {@link #runPastCorruption} has passed. */
    public List<CorruptRange> corruptRanges() {
        return corruptRanges;
    }

    private long intactEnd() {
        return segment == null ? 0 : DocumentHeader.align(segment.endPosition());
    }

    private long offsetOr(long baseOffset) {
        return segment == null ? baseOffset : segment.endOffset();
    }

    private boolean resume(long baseOffset, long upperOffset) throws IOException {
        boolean isFramed = isRecord(position, in.header(position));
        long fromOffset = isFramed && segment == null ? previousEndAt(position) : offsetOr(baseOffset);
        // The body of a framed record is not searched, since a producer chose its bytes.
        long from = isFramed ? DocumentHeader.next(position, in.header(position)) : intactEnd();
        long next = nextRecord(from, Math.min(stopPosition, searchEnd()));
        if (next < 0 || fromOffset < 0 || previousEndAt(next) < fromOffset || previousEndAt(next) > upperOffset) {
            return false;
        }
        CorruptRange range = rangeUpTo(next, fromOffset, previousEndAt(next));
        int at = envelopeAt(next);
        byte kind = Envelope.kind(in.bytes(), at);
        if (range.fromPosition() >= next || (kind == Envelope.TRUNCATE && segment != null)) {
            return false;
        }
        if (kind != Envelope.TRUNCATE) {
            // If the lost batches' epoch is unknown, the later one is assumed: no replica's batch of an abandoned epoch
            // then fits.
            int leaderEpoch = kind == Envelope.BATCH ? Envelope.leaderEpoch(in.bytes(), at) : -1;
            if (segment == null) {
                segment = new Segment(identity, number, file, fromOffset, null, Envelope.appendMs(in.bytes(), at));
            }
            Segment continued = segment;
            continued.addCorrupt(range, range.isFramed() ? leaderEpochAt(range.fromPosition()) : leaderEpoch);
        }
        corruptRanges.add(range);
        position = next;
        return true;
    }

    /** A corrupt length can have led the scan anywhere, so the range then begins behind the last intact record. */
    private CorruptRange rangeUpTo(long toPosition, long fromOffset, long toOffset) throws IOException {
        long from = position < toPosition ? position : intactEnd();
        int header = in.header(from);
        boolean isFramed = DocumentHeader.isCommitted(header)
                && !DocumentHeader.isMeta(header)
                && DocumentHeader.next(from, header) == toPosition
                && isRecord(from, header)
                && endsAt(from, toOffset);
        return new CorruptRange(from, toPosition, fromOffset, toOffset, isFramed, CorruptRange.Fate.PENDING);
    }

    private boolean endsAt(long headerPosition, long endOffset) throws IOException {
        int at = in.load(headerPosition + DocumentHeader.BYTES, Envelope.BYTES + RecordBatch.HEADER_BYTES);
        return Envelope.kind(in.bytes(), at) == Envelope.BATCH
                && RecordBatch.endOffset(in.bytes().slice(at + Envelope.BYTES, RecordBatch.HEADER_BYTES)) == endOffset;
    }

    private int envelopeAt(long headerPosition) throws IOException {
        return in.load(headerPosition + DocumentHeader.BYTES, Envelope.BYTES);
    }

    private long previousEndAt(long headerPosition) throws IOException {
        int at = envelopeAt(headerPosition);
        return Envelope.previousEndOffset(in.bytes(), at);
    }

    private int leaderEpochAt(long headerPosition) throws IOException {
        int at = envelopeAt(headerPosition);
        return Envelope.leaderEpoch(in.bytes(), at);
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
        return nextRecord(first, end) >= 0;
    }

    /** The position of the first record with an intact envelope in a range; -1 if there is none. */
    private long nextRecord(long first, long end) throws IOException {
        for (long at = first; at < end && in.holds(at, Envelope.BYTES); at = in.skipZeros(at + INT_BYTES, end)) {
            int header = in.header(at);
            if (header != 0
                    && DocumentHeader.isCommitted(header)
                    && !DocumentHeader.isMeta(header)
                    && isRecord(at, header)) {
                return at;
            }
        }
        return -1;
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
