// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The start of the journal's file.
 *
 * @param id random, so that neither stale bytes nor a user's records pass for a frame
 * @param capacity of the ring, in bytes
 * @param checkpoint the position of the first frame that a replay needs. Positions grow for ever, and wrap in the file.
 * @param ringBytes how much of the ring the file must have
 * @param skipped the tickets of logs whose directories a replay did not find, newest first. Most were deleted.
 */
record JournalHeader(long id, long capacity, long checkpoint, long ringBytes, List<Long> skipped) {
    private static final int MAGIC = 0x544d4a31;
    private static final int SKIPPED_AT = 40;
    private static final int SKIPPED_MAX = (Frames.BLOCK_BYTES - SKIPPED_AT) / Long.BYTES;

    JournalHeader at(long position) {
        return new JournalHeader(id, capacity, position, ringBytes, skipped);
    }

    JournalHeader withRingBytes(long bytes) {
        return new JournalHeader(id, capacity, checkpoint, bytes, skipped);
    }

    /** The same journal with an empty ring. */
    JournalHeader restarted(long newCapacity, long position, Stream<Long> newlySkipped) {
        return new JournalHeader(
                id,
                newCapacity,
                position,
                0,
                Stream.concat(newlySkipped, skipped.stream())
                        .distinct()
                        .limit(SKIPPED_MAX)
                        .toList());
    }

    void putTo(ByteBuffer block) {
        block.putInt(4, MAGIC)
                .putLong(8, id)
                .putLong(16, capacity)
                .putLong(24, checkpoint)
                .putLong(32, ringBytes);
        for (int i = 0; i < SKIPPED_MAX; i++) {
            block.putLong(SKIPPED_AT + i * Long.BYTES, i < skipped.size() ? skipped.get(i) : 0);
        }
        block.putInt(0, Frames.checksum(block, Frames.BLOCK_BYTES));
    }

    static @Nullable JournalHeader of(ByteBuffer block) {
        if (block.getInt(4) != MAGIC || block.getInt(0) != Frames.checksum(block, Frames.BLOCK_BYTES)) {
            return null;
        }
        List<Long> skipped = IntStream.range(0, SKIPPED_MAX)
                .mapToObj(i -> block.getLong(SKIPPED_AT + i * Long.BYTES))
                .filter(ticket -> ticket != 0)
                .toList();
        return new JournalHeader(block.getLong(8), block.getLong(16), block.getLong(24), block.getLong(32), skipped);
    }
}
