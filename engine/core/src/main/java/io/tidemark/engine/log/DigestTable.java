// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The digests of batches, in order of their last offsets. Immutable, and encoded as on disk and between replicas: an int64
 * offset and the three fields of a {@link RecordDigest} for each batch, big endian.
 */
public final class DigestTable {
    /** The size of one entry. */
    public static final int ENTRY_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    /** Has no entry. */
    public static final DigestTable EMPTY = new DigestTable(ByteBuffer.allocate(0));

    private final ByteBuffer entries;

    private DigestTable(ByteBuffer entries) {
        this.entries = entries;
    }

    /** A view of the bytes; empty if they are not a table. */
    public static DigestTable of(ByteBuffer encoded) {
        DigestTable table = new DigestTable(encoded.slice());
        for (int i = 1; i < table.size(); i++) {
            if (table.offsetAt(i - 1) >= table.offsetAt(i)) {
                return EMPTY;
            }
        }
        return encoded.remaining() % ENTRY_BYTES == 0 ? table : EMPTY;
    }

    /** Encodes an entry. */
    static void put(ByteBuffer out, long lastOffset, RecordDigest digest) {
        out.putLong(lastOffset)
                .putLong(digest.hash())
                .putInt(digest.valuesCrc())
                .putInt(digest.headerCount());
    }

    /** A read-only view of the entries. */
    public ByteBuffer encoded() {
        return entries.asReadOnlyBuffer();
    }

    /** The digest of the batch that has this last offset; null if there is none. */
    public @Nullable RecordDigest get(long lastOffset) {
        int index = indexFrom(lastOffset);
        if (index == size() || offsetAt(index) != lastOffset) {
            return null;
        }
        ByteBuffer entry = entry(index).position(Long.BYTES);
        return new RecordDigest(entry.getLong(), entry.getInt(), entry.getInt());
    }

    /** A view of at most this many entries, with the highest offsets. */
    public DigestTable newest(int count) {
        return slice(Math.max(0, size() - count), size());
    }

    int size() {
        return entries.limit() / ENTRY_BYTES;
    }

    /** The offset after the last batch; 0 if there is none. */
    long endOffset() {
        return size() == 0 ? 0 : offsetAt(size() - 1) + 1;
    }

    DigestTable between(long fromOffset, long toOffset) {
        return slice(indexFrom(fromOffset), indexFrom(Math.max(fromOffset, toOffset)));
    }

    /** Drops the entries below an offset, except those at the given ascending offsets. */
    DigestTable retaining(long[] offsets, long belowOffset) {
        ByteBuffer out = ByteBuffer.allocate(entries.limit());
        for (int i = 0; i < size(); i++) {
            if (offsetAt(i) >= belowOffset || Arrays.binarySearch(offsets, offsetAt(i)) >= 0) {
                out.put(entry(i));
            }
        }
        return new DigestTable(out.flip());
    }

    /** A copy with the entries of both tables. The other one wins at equal offsets. */
    DigestTable with(DigestTable other) {
        int shared = 0;
        for (int i = 0; i < other.size(); i++) {
            shared += get(other.offsetAt(i)) == null ? 0 : 1;
        }
        ByteBuffer out = ByteBuffer.allocate((size() + other.size() - shared) * ENTRY_BYTES);
        int own = 0;
        for (int i = 0; i < other.size(); i++) {
            for (; own < size() && offsetAt(own) <= other.offsetAt(i); own++) {
                if (offsetAt(own) < other.offsetAt(i)) {
                    out.put(entry(own));
                }
            }
            out.put(other.entry(i));
        }
        return new DigestTable(out.put(slice(own, size()).encoded()).flip());
    }

    private int indexFrom(long offset) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (offsetAt(middle) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long offsetAt(int index) {
        return entries.getLong(index * ENTRY_BYTES);
    }

    private ByteBuffer entry(int index) {
        return entries.slice(index * ENTRY_BYTES, ENTRY_BYTES);
    }

    private DigestTable slice(int from, int to) {
        return new DigestTable(entries.slice(from * ENTRY_BYTES, (to - from) * ENTRY_BYTES));
    }
}
