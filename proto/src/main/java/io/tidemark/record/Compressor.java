// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.xxhash.XXHashFactory;
import org.xerial.snappy.SnappyOutputStream;

/** Compresses records in the framings that Kafka uses for magic 2, at Kafka's default levels. */
final class Compressor {
    private static final int GZIP_BUFFER_BYTES = 8 * 1024;
    private static final int ZSTD_LEVEL = 3;

    private static final int LZ4_FRAME_MAGIC = 0x184D2204;
    /** Version 1, independent blocks, no checksums; then block size code 4, which is 64 KiB. */
    private static final byte[] LZ4_DESCRIPTOR = {0x60, 0x40};

    static final int LZ4_BLOCK_BYTES = 64 * 1024;
    private static final int LZ4_STORED_FLAG = 0x80000000;
    private static final int LZ4_DESCRIPTOR_CHECKSUM =
            XXHashFactory.fastestInstance().hash32().hash(LZ4_DESCRIPTOR, 0, LZ4_DESCRIPTOR.length, 0) >>> 8 & 0xFF;

    private Compressor() {}

    /** Appends the compressed form of {@code count} bytes of the source. */
    static void compress(Compression codec, byte[] source, int from, int count, GrowingBytes target) {
        try {
            switch (codec) {
                case NONE -> target.write(source, from, count);
                case GZIP -> {
                    try (OutputStream gzip = new GZIPOutputStream(target, GZIP_BUFFER_BYTES)) {
                        gzip.write(source, from, count);
                    }
                }
                case SNAPPY -> {
                    try (OutputStream snappy = new SnappyOutputStream(target)) {
                        snappy.write(source, from, count);
                    }
                }
                case LZ4 -> {
                    beginLz4(target);
                    endLz4(source, from, count, target);
                }
                case ZSTD -> zstd(source, from, count, target);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen: memory is the target", e);
        }
    }

    /** Appends the compressed form of the source, block by block. Stops early once the target exceeds {@code maxBytes}. */
    static void compress(Compression codec, Decompressor source, GrowingBytes target, int maxBytes) {
        byte[] block = new byte[LZ4_BLOCK_BYTES];
        try (OutputStream out = stream(codec, target)) {
            int count;
            do {
                count = fill(block, source);
                out.write(block, 0, count);
            } while (count == block.length && target.size() <= maxBytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen: memory is the target", e);
        }
    }

    private static int fill(byte[] block, Decompressor source) {
        int size = 0;
        while (size < block.length) {
            int count = source.read(block, size, block.length - size);
            if (count < 0) {
                break;
            }
            size += count;
        }
        return size;
    }

    static OutputStream stream(Compression codec, GrowingBytes target) throws IOException {
        return switch (codec) {
            case NONE -> target;
            case GZIP -> new GZIPOutputStream(target, GZIP_BUFFER_BYTES);
            case SNAPPY -> new SnappyOutputStream(target);
            case LZ4 -> new Lz4Output(target);
            case ZSTD -> new ZstdOutputStreamNoFinalizer(target, RecyclingBufferPool.INSTANCE, ZSTD_LEVEL);
        };
    }

    /** Each write becomes blocks of its own. */
    private static final class Lz4Output extends OutputStream {
        private final GrowingBytes target;

        Lz4Output(GrowingBytes target) {
            this.target = target;
            beginLz4(target);
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int from, int count) {
            continueLz4(source, from, count, target);
        }

        @Override
        public void close() {
            endLz4(new byte[0], 0, 0, target);
        }
    }

    /** Appends the header of an LZ4 frame. */
    static void beginLz4(GrowingBytes target) {
        target.writeLittleEndianInt(LZ4_FRAME_MAGIC);
        target.write(LZ4_DESCRIPTOR, 0, LZ4_DESCRIPTOR.length);
        target.write(LZ4_DESCRIPTOR_CHECKSUM);
    }

    /** Appends blocks to an open LZ4 frame. */
    static void continueLz4(byte[] source, int from, int count, GrowingBytes target) {
        LZ4Compressor compressor = LZ4Factory.fastestInstance().fastCompressor();
        for (int done = 0; done < count; done += LZ4_BLOCK_BYTES) {
            lz4Block(compressor, source, from + done, Math.min(LZ4_BLOCK_BYTES, count - done), target);
        }
    }

    /** Appends the last blocks and the end mark of an LZ4 frame. */
    static void endLz4(byte[] source, int from, int count, GrowingBytes target) {
        continueLz4(source, from, count, target);
        target.writeLittleEndianInt(0);
    }

    private static void lz4Block(LZ4Compressor compressor, byte[] source, int from, int count, GrowingBytes target) {
        int bound = compressor.maxCompressedLength(count);
        int lengthAt = target.size();
        target.writeLittleEndianInt(0);
        target.reserve(bound);
        int compressed = compressor.compress(source, from, count, target.array(), target.size(), bound);
        target.truncate(lengthAt);
        if (compressed < count) {
            target.writeLittleEndianInt(compressed);
            target.advance(compressed);
        } else {
            target.writeLittleEndianInt(count | LZ4_STORED_FLAG);
            target.write(source, from, count);
        }
    }

    private static void zstd(byte[] source, int from, int count, GrowingBytes target) {
        int bound = Math.toIntExact(Zstd.compressBound(count));
        target.reserve(bound);
        long compressed = Zstd.compressByteArray(target.array(), target.size(), bound, source, from, count, ZSTD_LEVEL);
        if (Zstd.isError(compressed)) {
            throw new IllegalStateException("zstd failed: " + Zstd.getErrorName(compressed));
        }
        target.advance((int) compressed);
    }
}
