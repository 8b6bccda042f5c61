// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The persisted state of a log, against which recovery checks its files.
 *
 * @param segmentNumber the last segment at the time; later truncations may lower the offsets
 * @param flushedEndOffset the log reaches at least this far
 * @param logStartOffset where the log starts
 * @param endPosition end of the last segment; meaningful with {@code clean} or {@code rollNext}
 * @param bootId the kernel boot in which it was written; 0 when unknown
 * @param clean whether the log was closed cleanly and nothing was written since
 * @param rollNext whether the next append must begin a segment with a truncation marker
 * @param damaged whether corruption was found and nothing was changed since
 * @param failed whether a write or an fsync has failed since the log was opened
 * @param ticket which entries of which journal extend the log
 */
public record LogMark(
        int segmentNumber,
        long flushedEndOffset,
        long logStartOffset,
        long endPosition,
        long bootId,
        boolean clean,
        boolean rollNext,
        boolean damaged,
        boolean failed,
        JournalTicket ticket) {
    static final int BYTES = 80;

    private static final int MAGIC = 0x544d4b31;
    private static final int CLEAN = 1;
    private static final int ROLL_NEXT = 2;
    private static final int DAMAGED = 4;
    private static final int FAILED = 8;
    private static final int CRC_AT = BYTES - Integer.BYTES;

    LogMark afterFailure() {
        return new LogMark(
                segmentNumber,
                flushedEndOffset,
                logStartOffset,
                endPosition,
                bootId,
                false,
                rollNext,
                damaged,
                true,
                ticket);
    }

    /** The same mark for a log that reaches further. */
    public LogMark flushedTo(long endOffset) {
        return new LogMark(
                segmentNumber,
                endOffset,
                logStartOffset,
                endPosition,
                bootId,
                clean,
                rollNext,
                damaged,
                failed,
                ticket);
    }

    public ByteBuffer encode(long sequence) {
        int flags = (clean ? CLEAN : 0) | (rollNext ? ROLL_NEXT : 0) | (damaged ? DAMAGED : 0) | (failed ? FAILED : 0);
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        bytes.putInt(MAGIC).putInt(flags).putLong(sequence).putInt(segmentNumber);
        bytes.putLong(flushedEndOffset)
                .putLong(logStartOffset)
                .putLong(endPosition)
                .putLong(bootId)
                .putLong(ticket.journalId())
                .putLong(ticket.number());
        return bytes.putInt(CRC_AT, checksum(bytes)).clear();
    }

    static boolean isWhole(ByteBuffer bytes) {
        return bytes.remaining() == BYTES && bytes.getInt(0) == MAGIC && bytes.getInt(CRC_AT) == checksum(bytes);
    }

    static long sequence(ByteBuffer bytes) {
        return bytes.getLong(2 * Integer.BYTES);
    }

    static @Nullable LogMark decode(ByteBuffer bytes) {
        if (!isWhole(bytes)) {
            return null;
        }
        int flags = bytes.getInt(Integer.BYTES);
        ByteBuffer fields = bytes.duplicate().position(2 * Integer.BYTES + Long.BYTES);
        return new LogMark(
                fields.getInt(),
                fields.getLong(),
                fields.getLong(),
                fields.getLong(),
                fields.getLong(),
                (flags & CLEAN) != 0,
                (flags & ROLL_NEXT) != 0,
                (flags & DAMAGED) != 0,
                (flags & FAILED) != 0,
                new JournalTicket(fields.getLong(), fields.getLong()));
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().clear().limit(CRC_AT));
        return (int) crc.getValue();
    }
}
