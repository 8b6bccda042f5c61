// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.Fingerprint;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * SHA-256 of a sequence of batches, for comparing copies of a log. It skips the leader epoch, which an import rewrites,
 * and batches without records, which an import may add or split. Not thread-safe.
 */
public final class ContentHash {
    private final MessageDigest digest = Sha256.digest();

    /** Adds the batch at the buffer's position, without moving the position. */
    public void add(ByteBuffer batch) {
        Fingerprint.forContent(batch, digest::update);
    }

    /** Returns the hash in hexadecimal and resets this object. */
    public String finish() {
        return HexFormat.of().formatHex(digest.digest());
    }
}
