// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The start of the journal's file.
 *
 * @param id random, so that neither stale bytes nor a user's records pass for a frame
 * @param capacity of the ring, in bytes
 * @param checkpoint the position of the first frame that a replay needs. Positions grow for ever, and wrap in the file.
 */
record JournalHeader(long id, long capacity, long checkpoint) {
    private static final int MAGIC = 0x544d4a31;
    private static final int BYTES = 32;

    JournalHeader at(long position) {
        return new JournalHeader(id, capacity, position);
    }

    void putTo(ByteBuffer block) {
        block.putInt(4, MAGIC).putLong(8, id).putLong(16, capacity).putLong(24, checkpoint);
        block.putInt(0, Frames.checksum(block, BYTES));
    }

    static @Nullable JournalHeader of(ByteBuffer block) {
        return block.getInt(4) == MAGIC && block.getInt(0) == Frames.checksum(block, BYTES)
                ? new JournalHeader(block.getLong(8), block.getLong(16), block.getLong(24))
                : null;
    }
}
