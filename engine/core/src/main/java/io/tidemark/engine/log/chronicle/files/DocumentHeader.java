// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The four bytes before each document of a segment file: a length, a bit for the queue's own metadata, and a bit for
 * uncommitted documents. Little endian, aligned to four bytes.
 */
public final class DocumentHeader {
    public static final int BYTES = 4;

    private static final int NOT_COMPLETE = 0x8000_0000;
    private static final int META = 0x4000_0000;
    private static final int LENGTH_MASK = 0x3fff_ffff;

    private DocumentHeader() {}

    /** Whether a committed document follows; false at the end of what was written. */
    public static boolean isCommitted(int header) {
        return header != 0 && (header & NOT_COMPLETE) == 0;
    }

    /** Whether the queue closed the file here. */
    public static boolean isEndOfFile(int header) {
        return header == (NOT_COMPLETE | META);
    }

    /** The bytes with which the queue closes a file: the header, and a field name for those who dump it. */
    public static ByteBuffer endOfFile() {
        return ByteBuffer.allocate(2 * BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(NOT_COMPLETE | META)
                .put(new byte[] {(byte) 0xc3, 'E', 'O', 'F'})
                .flip();
    }

    /** The header of a committed document that every reader of records skips. */
    public static int ofMeta(int lengthBytes) {
        return META | lengthBytes;
    }

    public static boolean isMeta(int header) {
        return (header & META) != 0;
    }

    public static int lengthBytes(int header) {
        return header & LENGTH_MASK;
    }

    /** The position of the next header. */
    public static long next(long headerPosition, int header) {
        return align(headerPosition + BYTES + lengthBytes(header));
    }

    public static long align(long position) {
        return (position + 3) & -4L;
    }
}
