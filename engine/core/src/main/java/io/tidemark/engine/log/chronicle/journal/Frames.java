// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** A frame is one write to the journal: a checksum, its length, the journal's id, its own position, and entries. */
final class Frames {
    /** Frames begin at multiples of this, so that a write never touches a block of an earlier frame. */
    static final int BLOCK_BYTES = 4096;

    static final int HEAD_BYTES = 24;
    static final int MAX_BYTES = 512 << 10;

    private static final byte[] PADDING = new byte[BLOCK_BYTES];

    private Frames() {}

    /** A buffer that begins at a block boundary in memory, as direct I/O requires. */
    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES - 1).alignedSlice(BLOCK_BYTES);
    }

    static int padded(int length) {
        return (length + BLOCK_BYTES - 1) & -BLOCK_BYTES;
    }

    /** Completes the frame whose entries end at the buffer's position, and leaves its whole blocks remaining. */
    static void seal(ByteBuffer frame, long journalId, long position) {
        int length = frame.position();
        frame.putInt(4, length).putLong(8, journalId).putLong(16, position);
        frame.putInt(0, checksum(frame, length));
        frame.clear().limit(padded(length));
        // The rest of the block would keep bytes of an earlier frame beyond a wipe.
        frame.put(length, PADDING, 0, frame.limit() - length);
    }

    /** The position that a frame of this journal claims at this index of a buffer; -1 if none begins there. */
    static long positionAt(ByteBuffer bytes, int at, long journalId) {
        int length = bytes.getInt(at + 4);
        return bytes.getLong(at + 8) == journalId && length > HEAD_BYTES && length <= MAX_BYTES
                ? bytes.getLong(at + 16)
                : -1;
    }

    static int length(ByteBuffer frame) {
        return frame.getInt(4);
    }

    static boolean isWhole(ByteBuffer frame) {
        return frame.getInt(0) == checksum(frame, length(frame));
    }

    /** Covers everything behind the checksum itself. */
    static int checksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().limit(length).position(Integer.BYTES));
        return (int) crc.getValue();
    }
}
