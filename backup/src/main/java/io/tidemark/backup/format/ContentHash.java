// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * SHA-256 of a sequence of batches, for comparing copies of a log. It skips the leader epoch, which an import rewrites,
 * and batches without records, which an import may add or split. Not thread-safe.
 */
public final class ContentHash {
    private static final int AFTER_LEADER_EPOCH = RecordBatch.LENGTH_OVERHEAD_BYTES + Integer.BYTES;

    private final MessageDigest digest = Sha256.digest();

    /** Adds the batch at the buffer's position, without moving the position. */
    public void add(ByteBuffer batch) {
        if (RecordBatch.count(batch) > 0) {
            digest.update(batch.slice(batch.position(), RecordBatch.LENGTH_OVERHEAD_BYTES));
            digest.update(batch.slice(
                    batch.position() + AFTER_LEADER_EPOCH, RecordBatch.sizeBytes(batch) - AFTER_LEADER_EPOCH));
        }
    }

    /** Returns the hash in hexadecimal and resets this object. */
    public String finish() {
        return HexFormat.of().formatHex(digest.digest());
    }
}
