// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * A 64-bit checksum that detects accidental changes at a fraction of the cost of SHA-256. It joins two CRCs with different
 * polynomials, both of which processors accelerate. Not thread-safe.
 */
public final class Fingerprint {
    private static final int AFTER_LEADER_EPOCH = RecordBatch.LENGTH_OVERHEAD_BYTES + Integer.BYTES;

    private final CRC32C high = new CRC32C();
    private final CRC32 low = new CRC32();

    /** Adds the remaining bytes, without moving the position. */
    public void add(ByteBuffer bytes) {
        high.update(bytes.duplicate());
        low.update(bytes.duplicate());
    }

    /** Passes on the parts of a batch that all copies of a log share: all but the leader epoch, and none without records. */
    public static void forContent(ByteBuffer batch, Consumer<ByteBuffer> action) {
        if (RecordBatch.count(batch) > 0) {
            action.accept(batch.slice(batch.position(), RecordBatch.LENGTH_OVERHEAD_BYTES));
            action.accept(batch.slice(
                    batch.position() + AFTER_LEADER_EPOCH, RecordBatch.sizeBytes(batch) - AFTER_LEADER_EPOCH));
        }
    }

    public long value() {
        return high.getValue() << Integer.SIZE | low.getValue();
    }
}
