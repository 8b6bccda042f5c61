// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The position of the last complete record in the queue's file header. It is written
 * before the record is published, so it survives a process crash as the record does.
 */
public final class QueueHeader {
    static final int BYTES = 80;

    /** The entries in one page of the queue's index. */
    public static final int INDEX_COUNT = 1024;

    /** Sparse, since we never use the queue's index and an indexed append costs several ordinary ones. */
    public static final int INDEX_SPACING = 1024;

    /** Returned for a file that the queue did not write, or whose header is corrupt. */
    static final long NOT_KNOWN = Long.MAX_VALUE;

    private static final ByteBuffer NAME =
            ByteBuffer.wrap("writePosition".getBytes(StandardCharsets.US_ASCII)).asReadOnlyBuffer();
    private static final int NAME_AT = 28;
    private static final int POSITION_AT = 64;
    /** A copy of the position's low half, and the record's number. */
    private static final int CHECK_AT = 72;

    private QueueHeader() {}

    /** Position of the last record's header; {@link #NOT_KNOWN} if the queue's header is invalid. */
    public static long lastRecord(SegmentFile file) throws IOException {
        return positionIn(read(file));
    }

    public static boolean isValid(SegmentFile file) throws IOException {
        return lastRecord(file) != NOT_KNOWN;
    }

    /** Whether the header is valid, and counts the records up to the one with this number. */
    public static boolean endsWith(SegmentFile file, long record) throws IOException {
        ByteBuffer bytes = read(file);
        return positionIn(bytes) != NOT_KNOWN && bytes.getInt(CHECK_AT) == record;
    }

    /** Registers a record that is complete. An open queue sees this through its mapping, and must not be appending. */
    public static void setLastRecord(SegmentFile file, long record, long headerPosition) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES - POSITION_AT).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(headerPosition).putLong(headerPosition << Integer.SIZE | record);
        file.write(bytes.flip(), POSITION_AT);
    }

    private static ByteBuffer read(SegmentFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        return bytes;
    }

    private static long positionIn(ByteBuffer bytes) {
        long position = bytes.getLong(POSITION_AT);
        boolean isNamed = bytes.slice(NAME_AT, NAME.remaining()).equals(NAME);
        boolean isWhole = (int) position == (int) (bytes.getLong(CHECK_AT) >>> Integer.SIZE);
        return isNamed && isWhole ? position : NOT_KNOWN;
    }
}
