// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/** How chunks are compressed. Each chunk records its own codec, so runs may differ. */
public enum ChunkCompression {
    NONE(0),
    ZSTD(1),
    LZ4(2);

    private static final int ZSTD_LEVEL = 1;

    final byte id;

    ChunkCompression(int id) {
        this.id = (byte) id;
    }

    static ChunkCompression of(byte id) throws IOException {
        return Arrays.stream(values())
                .filter(codec -> codec.id == id)
                .findAny()
                .orElseThrow(() -> new IOException("unknown codec " + id));
    }

    /** Enough room for the output of any codec, and a {@link ChunkSeal}. */
    static int bound(int length) {
        return length + length / 128 + 128;
    }

    /** Returns the compressed length. {@link #NONE} writes nothing. */
    int compress(byte[] plain, int length, byte[] out) {
        return switch (this) {
            case NONE -> length;
            case ZSTD -> (int) Zstd.compressByteArray(out, 0, out.length, plain, 0, length, ZSTD_LEVEL);
            case LZ4 -> LZ4Factory.fastestInstance().fastCompressor().compress(plain, 0, length, out, 0);
        };
    }

    byte[] decompress(byte[] packed, int plainBytes) throws IOException {
        try {
            return switch (this) {
                case NONE -> packed;
                case ZSTD -> Zstd.decompress(packed, plainBytes);
                case LZ4 -> LZ4Factory.fastestInstance().safeDecompressor().decompress(packed, plainBytes);
            };
        } catch (ZstdException | LZ4Exception e) {
            throw new IOException("decompression failed: " + e.getMessage(), e);
        }
    }
}
