// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The offsets of a span: its range, or those in it that its bitmap has. Ranges are half-open. Immutable. */
public final class SpanOffsets {
    /** The offsets of one bitmap lie between two multiples of this. */
    public static final long BLOCK = 1L << Integer.SIZE;

    private final long startOffset;
    private final long endOffset;
    private final long blockOffset;
    private final @Nullable RoaringBitmap bitmap;

    /** @throws IllegalArgumentException if the span has a malformed bitmap */
    public SpanOffsets(RetractedSpan span) {
        this.startOffset = span.getStartOffset();
        this.endOffset = span.getEndOffset();
        this.blockOffset = blockOf(startOffset);
        this.bitmap = span.getOffsets().isEmpty() ? null : decode(span.getOffsets());
        if (bitmap != null && endOffset - blockOffset > BLOCK) {
            throw new IllegalArgumentException("a span with a bitmap crosses a multiple of " + BLOCK);
        }
    }

    /** The first offset of an offset's block. */
    public static long blockOf(long offset) {
        return offset & -BLOCK;
    }

    /**
     * Whether the constructor accepts every span. A broker checks that before it submits rows, because no decision of the controller
     * may depend on a library's version.
     */
    public static boolean areWellFormed(List<Retraction> rows) {
        try {
            rows.stream().flatMap(row -> row.getSpansList().stream()).forEach(SpanOffsets::new);
            return true;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private static RoaringBitmap decode(ByteString bytes) {
        RoaringBitmap bitmap = new RoaringBitmap();
        try {
            bitmap.deserialize(new DataInputStream(bytes.newInput()));
            if (bitmap.validate()) {
                return bitmap;
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("a span has a malformed bitmap", e);
        }
        throw new IllegalArgumentException("a span has an inconsistent bitmap");
    }

    /** The value of a span's {@code offsets}. It also compacts the bitmap. */
    public static ByteString encode(RoaringBitmap lowBits) {
        lowBits.runOptimize();
        ByteBuffer bytes = ByteBuffer.allocate(lowBits.serializedSizeInBytes());
        lowBits.serialize(bytes);
        return ByteString.copyFrom(bytes.array());
    }

    /** Whether it has this offset. */
    public boolean has(long offset) {
        return offset >= startOffset && offset < endOffset && (bitmap == null || bitmap.contains((int) offset));
    }

    /** Whether it has every offset of a range that is not empty. */
    public boolean hasAll(long from, long to) {
        return from >= startOffset
                && to <= endOffset
                && (bitmap == null || bitmap.contains(from - blockOffset, to - blockOffset));
    }

    /** Whether it has an offset of the range. */
    public boolean hasAny(long from, long to) {
        long start = Math.max(from, startOffset);
        long end = Math.min(to, endOffset);
        return start < end && (bitmap == null || bitmap.intersects(start - blockOffset, end - blockOffset));
    }

    /** How many offsets it has. */
    public long count() {
        return bitmap == null
                ? endOffset - startOffset
                : bitmap.rangeCardinality(startOffset - blockOffset, endOffset - blockOffset);
    }

    /** The low bits of its offsets; null if it has its whole range. */
    @Nullable
    RoaringBitmap lowBits() {
        return bitmap == null ? null : bitmap.selectRange(startOffset - blockOffset, endOffset - blockOffset);
    }
}
