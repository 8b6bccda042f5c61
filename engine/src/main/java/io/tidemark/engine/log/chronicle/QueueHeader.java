// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads the position of the last complete record from the queue's file header. The queue writes it through the mapping
 * before the record is published, so it survives a process crash as the record does.
 */
final class QueueHeader {
    static final int BYTES = 80;

    /** Returned for a file that the queue did not write, or whose header is corrupt. */
    static final long NOT_KNOWN = Long.MAX_VALUE;

    private static final ByteBuffer NAME =
            ByteBuffer.wrap("writePosition".getBytes(StandardCharsets.US_ASCII)).asReadOnlyBuffer();
    private static final int NAME_AT = 28;
    private static final int POSITION_AT = 64;
    /** The low half of the position once more, and the record's number. */
    private static final int CHECK_AT = 72;

    private QueueHeader() {}

    /** Position of the last record's header; {@link #NOT_KNOWN} if the queue's header is invalid. */
    static long lastRecord(SegmentFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(bytes, 0);
        long position = bytes.getLong(POSITION_AT);
        boolean isNamed = bytes.slice(NAME_AT, NAME.remaining()).equals(NAME);
        boolean isWhole = (int) position == (int) (bytes.getLong(CHECK_AT) >>> Integer.SIZE);
        return isNamed && isWhole ? position : NOT_KNOWN;
    }
}
