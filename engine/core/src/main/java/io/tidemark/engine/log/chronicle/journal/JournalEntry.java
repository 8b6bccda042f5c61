// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Bytes that extend a segment's file.
 *
 * @param ticket the number of the log's {@link JournalTicket}
 * @param endOffset the log reaches at least this offset with them
 */
public record JournalEntry(
        LogIdentity log, long ticket, int segmentNumber, long position, long endOffset, ByteBuffer bytes) {
    static final int HEAD_BYTES = LogIdentity.BYTES + 32;

    /** Completes an entry whose bytes are in the frame already, behind the room for its head. */
    void putHead(ByteBuffer frame) {
        log.putTo(frame)
                .putLong(ticket)
                .putInt(segmentNumber)
                .putLong(position)
                .putLong(endOffset)
                .putInt(bytes.limit());
        frame.position(frame.position() + bytes.limit());
    }

    /** Reads the next entry. Its bytes are a view of the frame. */
    static JournalEntry next(ByteBuffer frame) {
        LogIdentity log = new LogIdentity(new UUID(frame.getLong(), frame.getLong()), frame.getInt());
        long ticket = frame.getLong();
        int segmentNumber = frame.getInt();
        long position = frame.getLong();
        long endOffset = frame.getLong();
        int length = frame.getInt();
        ByteBuffer bytes = frame.slice(frame.position(), length);
        frame.position(frame.position() + length);
        return new JournalEntry(log, ticket, segmentNumber, position, endOffset, bytes);
    }
}
