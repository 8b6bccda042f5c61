// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkDecoderTest {
    private static final Encryption PLAIN = new Encryption(new UUID(1, 2), null);
    private static final int SEAL_BYTES = 16;

    private static final class Stored {
        final Chunk chunk;
        final byte[] bytes;

        Stored(Chunk chunk, byte[] bytes) {
            this.chunk = chunk;
            this.bytes = bytes;
        }

        byte[] packed() {
            return Arrays.copyOfRange(bytes, 1, bytes.length - Integer.BYTES);
        }

        byte[] plain() {
            return Zstd.decompress(packed(), chunk.plainBytes());
        }
    }

    private static List<ArrivedBatch> batches(int valueBytes, boolean isRandom) {
        byte[] value = new byte[valueBytes];
        if (isRandom) {
            new Random(1).nextBytes(value);
        }
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(1, null, value, List.of());
        return List.of(new ArrivedBatch(builder.build(0, 0), 1_000));
    }

    private static Stored store(Encryption encryption, List<ArrivedBatch> batches, ChunkCompression compression) {
        PackBuilder builder = new PackBuilder(encryption);
        builder.add(1, batches, compression);
        return new Stored(builder.chunks().get(0), builder.finish());
    }

    private static Stored sealed() {
        return store(PLAIN, batches(ChunkSeal.PLAIN_BYTES_MIN, true), ChunkCompression.ZSTD);
    }

    /** A chunk whose own CRC is right. */
    private static Stored forge(Chunk entry, String sha256, byte[] packed) {
        ByteBuffer bytes = ByteBuffer.allocate(1 + packed.length + Integer.BYTES);
        bytes.put(ChunkCompression.ZSTD.id).put(packed).putInt(ChunkDecoder.crc(bytes.array(), 0, 1 + packed.length));
        return new Stored(
                new Chunk(1, 0, 1, 1, entry.arrival(), 1, entry.plainBytes(), sha256, 0, bytes.capacity()),
                bytes.array());
    }

    private static void assertCorrupt(Chunk chunk, byte[] bytes, String reason) {
        assertThatThrownBy(() -> ChunkDecoder.decodeByChecksum(PLAIN, chunk, bytes, 0))
                .hasMessage(reason);
        assertThatThrownBy(() -> ChunkDecoder.decode(PLAIN, chunk, bytes, 0)).hasMessage(reason);
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfChunkDecodesToItsBatches(ChunkCompression compression) throws IOException {
        for (Encryption encryption : List.of(PLAIN, new Encryption(new UUID(1, 2), new byte[Encryption.KEY_BYTES]))) {
            for (int size : new int[] {0, 100, ChunkSeal.PLAIN_BYTES_MIN, 128 << 10, 1 << 20}) {
                for (List<ArrivedBatch> batches : List.of(batches(size, true), batches(size, false))) {
                    Stored stored = store(encryption, batches, compression);
                    byte[] bytes = stored.bytes;
                    assertThat(ChunkDecoder.decode(encryption, stored.chunk, bytes, 0))
                            .isEqualTo(batches);
                    assertThat(ChunkDecoder.decodeByChecksum(encryption, stored.chunk, bytes, 0))
                            .isEqualTo(batches);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSealedChunkIsOrdinaryZstdWithTheHashOfItsPlainBytes(boolean isRandom) {
        Stored stored = store(PLAIN, batches(ChunkSeal.PLAIN_BYTES_MIN, isRandom), ChunkCompression.ZSTD);
        byte[] plain = stored.plain();
        assertThat(Sha256.hex(plain, plain.length)).isEqualTo(stored.chunk.sha256());
        assertThat(ChunkSeal.matches(stored.packed(), ByteBuffer.wrap(plain), stored.chunk.sha256()))
                .isTrue();
    }

    @Test
    void aFlippedByteIsFoundAnywhereInAChunk() {
        Stored stored = store(PLAIN, batches(ChunkSeal.PLAIN_BYTES_MIN, false), ChunkCompression.ZSTD);
        for (int at = 0; at < stored.bytes.length; at++) {
            byte[] bytes = stored.bytes.clone();
            bytes[at] ^= 1;
            assertCorrupt(stored.chunk, bytes, "checksum mismatch");
        }
    }

    /** No CRC of a batch covers the arrival time, the base offset or the leader epoch. */
    @ParameterizedTest
    @ValueSource(ints = {7, 15, 23, 5_000})
    void aWrongDecompressionIsFound(int at) {
        Stored stored = sealed();
        byte[] wrong = stored.plain();
        wrong[at] ^= 1;
        byte[] frame = Zstd.compress(wrong);
        byte[] packed = ByteBuffer.allocate(frame.length + SEAL_BYTES)
                .put(frame)
                .put(stored.packed(), stored.packed().length - SEAL_BYTES, SEAL_BYTES)
                .array();
        Stored forged = forge(stored.chunk, stored.chunk.sha256(), packed);
        assertCorrupt(forged.chunk, forged.bytes, "content hash mismatch");
    }

    @Test
    void anIntactChunkOfAnotherIndexEntryIsRefused() {
        Stored stored = sealed();
        Stored misplaced = forge(stored.chunk, "0".repeat(64), stored.packed());
        assertCorrupt(misplaced.chunk, misplaced.bytes, "content hash mismatch");
    }

    @Test
    void aLargeChunkWithoutASealIsCheckedByItsHash() throws IOException {
        Stored stored = sealed();
        Stored released = forge(stored.chunk, stored.chunk.sha256(), Zstd.compress(stored.plain()));
        assertThat(ChunkDecoder.decodeByChecksum(PLAIN, released.chunk, released.bytes, 0))
                .isEqualTo(batches(ChunkSeal.PLAIN_BYTES_MIN, true));
    }

    @Test
    void onlyTheFullCheckHashesASealedChunk() throws IOException {
        Stored stored = sealed();
        String otherHash = "0".repeat(64);
        byte[] packed = stored.packed();
        ChunkSeal.append(packed, packed.length - SEAL_BYTES, ByteBuffer.wrap(stored.plain()), otherHash);
        Stored forged = forge(stored.chunk, otherHash, packed);
        assertThat(ChunkDecoder.decodeByChecksum(PLAIN, forged.chunk, forged.bytes, 0))
                .hasSize(1);
        assertThatThrownBy(() -> ChunkDecoder.decode(PLAIN, forged.chunk, forged.bytes, 0))
                .hasMessage("content hash mismatch");
    }
}
