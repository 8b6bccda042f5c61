// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Checks and decodes the chunks that {@link PackBuilder} writes. */
public final class ChunkDecoder {
    private ChunkDecoder() {}

    /** Decodes the chunk at {@code offset}. Throws an {@link IOException} with the reason if it is corrupt. */
    public static List<ArrivedBatch> decode(Encryption encryption, Chunk chunk, byte[] stored, int offset)
            throws IOException {
        return decode(encryption, chunk, stored, offset, false);
    }

    /** Like {@link #decode}, but computes no SHA-256 if the chunk has a checksum that ties its plain bytes to the index entry. */
    public static List<ArrivedBatch> decodeByChecksum(Encryption encryption, Chunk chunk, byte[] stored, int offset)
            throws IOException {
        return decode(encryption, chunk, stored, offset, true);
    }

    private static List<ArrivedBatch> decode(
            Encryption encryption, Chunk chunk, byte[] stored, int offset, boolean acceptsSeal) throws IOException {
        int covered = chunk.storedBytes() - Integer.BYTES;
        if (stored.length - offset < chunk.storedBytes()) {
            throw new IOException("truncated");
        }
        if (crc(stored, offset, covered) != ByteBuffer.wrap(stored).getInt(offset + covered)) {
            throw new IOException("checksum mismatch");
        }
        byte[] packed =
                encryption.decrypt(name(chunk.timelineId(), chunk.startOffset()), stored, offset + 1, covered - 1);
        byte[] plain = ChunkCompression.of(stored[offset]).decompress(packed, chunk.plainBytes());
        boolean isSealed = acceptsSeal && ChunkSeal.matches(packed, ByteBuffer.wrap(plain), chunk.sha256());
        if (!isSealed && !Sha256.hex(plain, plain.length).equals(chunk.sha256())) {
            throw new IOException("content hash mismatch");
        }
        List<ArrivedBatch> batches = new ArrayList<>();
        ByteBuffer rest = ByteBuffer.wrap(plain);
        while (rest.hasRemaining()) {
            long arrivalMs = rest.getLong();
            int sizeBytes = RecordBatch.sizeBytes(rest);
            batches.add(new ArrivedBatch(rest.slice(rest.position(), sizeBytes), arrivalMs));
            rest.position(rest.position() + sizeBytes);
        }
        return batches;
    }

    static String name(int timelineId, long startOffset) {
        return "chunk/" + timelineId + "/" + startOffset;
    }

    static int crc(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
