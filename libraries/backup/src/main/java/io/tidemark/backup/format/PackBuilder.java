// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Window;
import io.tidemark.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes chunks into the bytes of one pack after another, reusing its buffers. Not thread-safe. */
public final class PackBuilder {
    private final Encryption encryption;
    private final Output out = new Output();
    private final List<Chunk> chunks = new ArrayList<>();
    private byte[] plain = new byte[0];
    private byte[] packed = new byte[0];

    public PackBuilder(Encryption encryption) {
        this.encryption = encryption;
    }

    /** Appends one or more consecutive batches as a chunk. */
    public void add(int timelineId, List<ArrivedBatch> batches, ChunkCompression compression) {
        int plainBytes = batches.stream()
                .mapToInt(each -> Long.BYTES + each.batch().remaining())
                .sum();
        if (plain.length < plainBytes) {
            plain = new byte[plainBytes];
            packed = new byte[ChunkCompression.bound(plainBytes)];
        }
        ByteBuffer content = ByteBuffer.wrap(plain);
        long records = 0;
        long maxRecordTimeMs = -1;
        long firstMs = Long.MAX_VALUE;
        long lastMs = Long.MIN_VALUE;
        for (ArrivedBatch each : batches) {
            content.putLong(each.arrivalMs()).put(each.batch().duplicate());
            records += RecordBatch.count(each.batch());
            maxRecordTimeMs = Math.max(maxRecordTimeMs, RecordBatch.maxTimestampMs(each.batch()));
            firstMs = Math.min(firstMs, each.arrivalMs());
            lastMs = Math.max(lastMs, each.arrivalMs());
        }
        long startOffset = RecordBatch.baseOffset(batches.get(0).batch());
        long endOffset = RecordBatch.endOffset(batches.get(batches.size() - 1).batch());
        int position = out.size();
        String sha256 = Sha256.hex(plain, plainBytes);
        write(ChunkDecoder.name(timelineId, startOffset), plainBytes, sha256, compression);
        chunks.add(new Chunk(
                timelineId,
                startOffset,
                endOffset,
                records,
                new Window(firstMs, lastMs),
                maxRecordTimeMs,
                plainBytes,
                sha256,
                position,
                out.size() - position));
    }

    private void write(String name, int plainBytes, String sha256, ChunkCompression compression) {
        int position = out.size();
        int packedBytes = compression.compress(plain, plainBytes, packed);
        boolean isSealed = compression == ChunkCompression.ZSTD && plainBytes >= ChunkSeal.PLAIN_BYTES_MIN;
        if (isSealed) {
            packedBytes = ChunkSeal.append(packed, packedBytes, ByteBuffer.wrap(plain, 0, plainBytes), sha256);
        }
        // Bytes that do not shrink grow by a few dozen in zstd's frames, which the seal is worth.
        if (isSealed || packedBytes < plainBytes) {
            out.write(compression.id);
            encryption.encrypt(name, packed, packedBytes, out);
        } else {
            out.write(ChunkCompression.NONE.id);
            encryption.encrypt(name, plain, plainBytes, out);
        }
        out.writeCrc(position);
    }

    /** Appends a chunk of another pack as it is stored. */
    public void copy(Chunk chunk, byte[] pack) {
        chunks.add(chunk.at(out.size()));
        out.write(pack, chunk.position(), chunk.storedBytes());
    }

    public int sizeBytes() {
        return out.size();
    }

    public List<Chunk> chunks() {
        return List.copyOf(chunks);
    }

    /** Returns the pack's bytes and starts the next pack. */
    public byte[] finish() {
        byte[] bytes = out.toByteArray();
        out.reset();
        chunks.clear();
        return bytes;
    }

    private static final class Output extends ByteArrayOutputStream {
        void writeCrc(int from) {
            writeBytes(ByteBuffer.allocate(Integer.BYTES)
                    .putInt(ChunkDecoder.crc(buf, from, count - from))
                    .array());
        }
    }
}
