// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.mapping.MappedRange;
import io.tidemark.engine.log.chronicle.mapping.MappedWindow;
import io.tidemark.engine.log.chronicle.mapping.SegmentWindows;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the live batches of one or more segments. It holds each mapping that it passes until {@link #release},
 * or until the caller takes them over. Single-threaded.
 */
public final class SegmentCursor {
    /** A field position in {@link RecordBatch}, read directly to avoid allocating a view per batch. */
    private static final int LAST_OFFSET_DELTA_AT = 23;
    /** No record is longer, whatever today's largest batch is. */
    private static final int LENGTH_LIMIT_BYTES = 1 << 28;

    private @Nullable SegmentSpan span;
    private @Nullable MappedWindow window;
    private @Nullable MappedRange held;
    private long endOffset;
    private int overlapBytes;
    private long headerPosition;
    private long nextOffset;
    private long batchPosition;
    private int batchBytes;
    private boolean endsInGap;
    private long neededOffset;
    private Predicate<CorruptRange> passes = range -> false;
    private boolean isReplay;

    /** Creates an unpositioned cursor. */
    public SegmentCursor() {}

    /** Creates a cursor and positions it with {@link #begin}. */
    public static SegmentCursor at(SegmentSpan span, int entry, int overlapBytes) throws IOException {
        SegmentCursor cursor = new SegmentCursor();
        cursor.begin(span, entry, overlapBytes);
        return cursor;
    }

    /**
     * Moves to a span, keeping the mappings held for earlier spans.
     *
     * @param entry index entry to begin at
     * @param overlapBytes how far records may reach beyond the window they begin in
     */
    public void begin(SegmentSpan to, int entry, int overlapBytes) throws IOException {
        SegmentIndex index = to.segment().index();
        this.span = to;
        this.neededOffset = 0;
        this.endOffset = to.endOffset();
        this.overlapBytes = overlapBytes;
        this.nextOffset = index.offset(entry);
        this.endsInGap = nextOffset >= endOffset;
        this.headerPosition = index.position(entry) - DocumentHeader.BYTES;
        this.window = hold(DocumentHeader.BYTES);
    }

    /** Until the next {@link #begin}, skips the known corruption that ends at or below an offset. */
    public void needsOnlyFrom(long offset) {
        neededOffset = offset;
    }

    /** Reads withheld records, and skips the corrupt ones that the caller accepts to do without. It is asked when the cursor reaches them. */
    public void replayPassing(Predicate<CorruptRange> condition) {
        isReplay = true;
        passes = condition;
    }

    /** Moves to the next batch; false at the end of the span. */
    public boolean next() throws IOException {
        while (nextOffset < endOffset) {
            if (skips(segment().corruptRanges())
                    || (!isReplay && skips(segment().withheldRanges()))) {
                continue;
            }
            int header = header();
            long position = headerPosition + DocumentHeader.BYTES;
            headerPosition = DocumentHeader.next(headerPosition, header);
            MappedWindow now = window();
            if (!DocumentHeader.isMeta(header) && Envelope.kind(now.bytes(), now.indexOf(position)) == Envelope.BATCH) {
                return accept(position, DocumentHeader.lengthBytes(header) - Envelope.BYTES);
            }
        }
        return false;
    }

    private boolean skips(List<CorruptRange> ranges) throws DamagedLogException {
        for (int i = 0; i < ranges.size(); i++) {
            CorruptRange range = ranges.get(i);
            if (range.covers(headerPosition)) {
                if (range.toOffset() > Math.max(neededOffset, range.fromOffset()) && !passes.test(range)) {
                    throw new DamagedLogException(segment().file().path() + ": " + range.describe());
                }
                headerPosition = range.toPosition();
                nextOffset = range.toOffset();
                return true;
            }
        }
        return false;
    }

    private int header() throws IOException {
        MappedWindow now = window();
        if (!now.covers(headerPosition, DocumentHeader.BYTES)
                || headerPosition / SegmentWindows.WINDOW_BYTES != now.number()) {
            now = hold(DocumentHeader.BYTES);
        }
        int header = Integer.reverseBytes(now.bytes().getInt(now.indexOf(headerPosition)));
        int lengthBytes = DocumentHeader.lengthBytes(header);
        if (!DocumentHeader.isCommitted(header) || lengthBytes > LENGTH_LIMIT_BYTES) {
            throw damaged("no record at position " + headerPosition);
        }
        if (!now.covers(headerPosition, DocumentHeader.BYTES + lengthBytes)) {
            now = hold(DocumentHeader.BYTES + lengthBytes);
        }
        window = now;
        return header;
    }

    /** False for the batch after a gap in which the span ends. */
    private boolean accept(long position, int bodyBytes) throws IOException {
        MappedWindow now = window();
        int at = now.indexOf(position);
        ByteBuffer bytes = now.bytes();
        batchPosition = position + Envelope.BYTES;
        batchBytes = bodyBytes;
        if (bodyBytes < RecordBatch.HEADER_BYTES || Envelope.bodyBytes(bytes, at) != bodyBytes) {
            throw damaged("bad length at position " + position);
        }
        int batchAt = at + Envelope.BYTES;
        long baseOffset = bytes.getLong(batchAt);
        if (baseOffset < nextOffset || Envelope.previousEndOffset(bytes, at) > nextOffset) {
            throw damaged("offset " + nextOffset + " is missing before position " + position);
        }
        if (baseOffset >= endOffset) {
            // Otherwise a flipped bit in a live batch's base offset would look like a gap, and the batch would be
            // skipped.
            if (!new Envelope(segment().identity()).verifies(bytes, at, Envelope.BYTES + bodyBytes)) {
                throw damaged("bad checksum at position " + position);
            }
            endsInGap = true;
            return false;
        }
        nextOffset = baseOffset + bytes.getInt(batchAt + LAST_OFFSET_DELTA_AT) + 1;
        if (nextOffset <= baseOffset || nextOffset > endOffset) {
            throw damaged("a batch at offset " + baseOffset + " ends at offset " + nextOffset + ", the segment at "
                    + endOffset);
        }
        return true;
    }

    private MappedWindow hold(int lengthBytes) throws IOException {
        MappedWindow taken = segment().windows().hold(headerPosition, lengthBytes, overlapBytes);
        held = new MappedRange(taken, held);
        return taken;
    }

    private Segment segment() {
        return Objects.requireNonNull(span).segment();
    }

    private MappedWindow window() {
        return Objects.requireNonNull(window);
    }

    /** Whether the checksum of the batch's envelope matches. It covers the fields that the batch's own checksum omits. */
    public boolean isSealedBy(Envelope envelope) {
        MappedWindow now = window();
        return envelope.verifies(now.bytes(), now.indexOf(batchPosition - Envelope.BYTES), Envelope.BYTES + batchBytes);
    }

    /** Creates a corruption exception that names the segment file. */
    public DamagedLogException damaged(String what) {
        segment().suspect();
        return new DamagedLogException(segment().file().path() + ": " + what);
    }

    /**
     * Whether a truncation left the span ending in an offset gap, as the next, truncated batch's base offset proves.
     */
    public boolean endsInGap() {
        return endsInGap;
    }

    /** Offset after the batch. */
    public long batchEndOffset() {
        return nextOffset;
    }

    public int batchBytes() {
        return batchBytes;
    }

    /** The batch's arrival stamp. */
    public long stamp() {
        MappedWindow now = window();
        return Envelope.stamp(now.bytes(), now.indexOf(batchPosition - Envelope.BYTES));
    }

    /** The batch in place: read-only, valid while the hold on its mapping lasts. */
    public ByteBuffer batch() {
        MappedWindow now = window();
        return now.bytes().slice(now.indexOf(batchPosition), batchBytes);
    }

    /**
     * Copies the batch to the heap. Checksumming or decompressing it in place would crash the JVM on an unreadable
     * page.
     */
    public ByteBuffer copyOfBatch() {
        return ByteBuffer.allocate(batchBytes).put(batch()).flip();
    }

    /** Adds the current batch to the selected range of its mapping. */
    public void include() {
        Objects.requireNonNull(held)
                .include(batchPosition - Envelope.BYTES - DocumentHeader.BYTES, batchPosition + batchBytes);
    }

    /** Hands over the held mappings, in order, with their selected ranges; null if there are none. */
    public @Nullable MappedRange take() {
        MappedRange taken = MappedRange.inOrder(held);
        held = null;
        return taken;
    }

    /** Releases the mappings and resets the cursor. */
    public void release() {
        MappedRange.release(held);
        held = null;
        window = null;
        span = null;
    }
}
