// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.Fingerprint;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A checksum of a chunk's plain bytes and of their SHA-256. It shows that decompressed bytes belong to an index entry, without
 * hashing them again. It follows the compressed bytes as a skippable zstd frame, which every release ignores when it decompresses.
 */
final class ChunkSeal {
    /** Smaller chunks are not worth the space. */
    static final int PLAIN_BYTES_MIN = 16 << 10;

    private static final int SKIPPABLE_FRAME = 0x184D2A50;
    private static final int BYTES = 2 * Integer.BYTES + Long.BYTES;

    private ChunkSeal() {}

    /** Writes the seal after the compressed bytes, and returns their new length. */
    static int append(byte[] packed, int packedBytes, ByteBuffer plain, String sha256) {
        frameAt(packed, packedBytes).putInt(SKIPPABLE_FRAME).putInt(Long.BYTES).putLong(checksum(plain, sha256));
        return packedBytes + BYTES;
    }

    /** False if there is no seal, too. */
    static boolean matches(byte[] packed, ByteBuffer plain, String sha256) {
        if (packed.length < BYTES) {
            return false;
        }
        ByteBuffer frame = frameAt(packed, packed.length - BYTES);
        return frame.getInt() == SKIPPABLE_FRAME
                && frame.getInt() == Long.BYTES
                && frame.getLong() == checksum(plain, sha256);
    }

    private static ByteBuffer frameAt(byte[] packed, int offset) {
        return ByteBuffer.wrap(packed, offset, BYTES).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static long checksum(ByteBuffer plain, String sha256) {
        Fingerprint checksum = new Fingerprint();
        checksum.add(plain);
        checksum.add(StandardCharsets.US_ASCII.encode(sha256));
        return checksum.value();
    }
}
