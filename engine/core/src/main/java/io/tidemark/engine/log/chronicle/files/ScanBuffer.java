// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Reads a file sequentially without mapping it, so that a disk fault throws instead of crashing the JVM. */
public final class ScanBuffer {
    private static final int CHUNK_BYTES = 256 << 10;
    /** Covers a segment with a few records. Each further read doubles, up to {@link #CHUNK_BYTES}. */
    private static final int FIRST_CHUNK_BYTES = 32 << 10;

    private static final byte[] ZEROS = new byte[4096];

    private final SegmentFile file;
    private final Pace pace;
    private final long fileBytes;
    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private long start;

    public ScanBuffer(SegmentFile file, Pace pace) throws IOException {
        this.file = file;
        this.pace = pace;
        this.fileBytes = file.sizeBytes();
    }

    public long fileBytes() {
        return fileBytes;
    }

    /** Whether the file holds that many bytes at a position. */
    public boolean holds(long position, long lengthBytes) {
        return position + lengthBytes <= fileBytes;
    }

    /** Loads the bytes at a position and returns their index in {@link #bytes}. */
    public int load(long position, int lengthBytes) throws IOException {
        if (position < start || position + lengthBytes > start + bytes.limit()) {
            int chunkBytes = (int) Math.min(CHUNK_BYTES, Math.max(FIRST_CHUNK_BYTES, 2L * bytes.capacity()));
            int wantedBytes = Math.max(lengthBytes, chunkBytes);
            if (wantedBytes > bytes.capacity()) {
                bytes = ByteBuffer.allocate(wantedBytes);
            }
            start = position;
            fill();
            pace.used(bytes.position());
            bytes.flip();
            if (bytes.limit() < lengthBytes) {
                // Bytes past the end of the file read as zeros.
                Arrays.fill(bytes.array(), bytes.limit(), lengthBytes, (byte) 0);
                bytes.limit(lengthBytes);
            }
        }
        return (int) (position - start);
    }

    /** In chunks, because the JDK keeps a direct buffer as large as a thread's largest read into the heap. */
    private void fill() throws IOException {
        bytes.clear();
        do {
            bytes.limit(Math.min(bytes.capacity(), bytes.position() + CHUNK_BYTES));
            file.read(bytes, start + bytes.position());
        } while (!bytes.hasRemaining() && bytes.limit() < bytes.capacity());
    }

    /**
     * Skips zeroed document headers. Returns the position of the first other one, or at least {@code end} if there is
     * none.
     */
    public long skipZeros(long position, long end) throws IOException {
        long next = position;
        while (next < end) {
            int at = load(next, DocumentHeader.BYTES);
            int count = Math.min(bytes.limit() - at, ZEROS.length) & -DocumentHeader.BYTES;
            int found = Arrays.mismatch(bytes.array(), at, at + count, ZEROS, 0, count);
            if (found >= 0) {
                return next + (found & -DocumentHeader.BYTES);
            }
            next += count;
        }
        return next;
    }

    /** The loaded bytes, big endian. */
    public ByteBuffer bytes() {
        return bytes;
    }

    /** The document header at a position; 0 beyond the file. */
    public int header(long position) throws IOException {
        int at = load(position, DocumentHeader.BYTES);
        return Integer.reverseBytes(bytes.getInt(at));
    }
}
