// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/**
 * Copies a valid batch with another codec or other deltas. The records pass as a stream, because no budget covers this
 * memory and a small batch can expand to many times the limit.
 */
final class Rewriting {
    private static final int ATTRIBUTES_AT = 21;
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int CODEC_MASK = 0x07;
    private static final int FIRST_CAPACITY_BYTES = 1024;

    private Rewriting() {}

    static ByteBuffer recompress(ByteBuffer batch, Compression from, Compression to, int maxBytes) {
        ByteBuffer sent = BatchRecords.encodedRecords(batch);
        GrowingBytes stored = begin(batch);
        if (from == Compression.NONE) {
            ByteBuffer plain = sent.hasArray()
                    ? sent
                    : ByteBuffer.allocate(sent.remaining()).put(sent).flip();
            Compressor.compress(to, plain.array(), plain.arrayOffset() + plain.position(), plain.remaining(), stored);
        } else {
            try (Decompressor plain = Decompressor.open(from, sent, BatchRecords.DECOMPRESSED_MAX_BYTES)) {
                Compressor.compress(to, plain, stored, maxBytes);
            }
        }
        return finish(batch, stored, to, maxBytes);
    }

    /**
     * Gives the records the offset deltas 0, 1, 2 and so on, and counts their timestamps from the first one. That can lengthen
     * them, so both limits apply again.
     */
    static ByteBuffer reencode(ByteBuffer batch, Compression to, int maxBytes, int decompressedMaxBytes) {
        GrowingBytes stored = begin(batch);
        RecordCursor.read(batch, decompressedMaxBytes, cursor -> {
            try (OutputStream out =
                            new BufferedOutputStream(Compressor.stream(to, stored), Compressor.LZ4_BLOCK_BYTES);
                    WritableByteChannel channel = Channels.newChannel(out)) {
                GrowingBytes head = new GrowingBytes(0);
                long plainBytes = 0;
                long firstDelta = 0;
                for (int index = 0; index < RecordBatch.count(batch) && stored.size() <= maxBytes; index++) {
                    cursor.advance();
                    if (index == 0) {
                        firstDelta = cursor.timestampDelta;
                        stored.view().putLong(BASE_TIMESTAMP_AT, RecordBatch.baseTimestampMs(batch) + firstDelta);
                    }
                    long timestampDelta = cursor.timestampDelta - firstDelta;
                    int fieldBytes = cursor.end - cursor.fieldsAt;
                    head.truncate(0);
                    head.writeVarint(1 + Varint.sizeOf(timestampDelta) + Varint.sizeOf(index) + fieldBytes);
                    head.write(0);
                    head.writeVarlong(timestampDelta);
                    head.writeVarint(index);
                    plainBytes += head.size() + fieldBytes;
                    if (to != Compression.NONE && plainBytes > decompressedMaxBytes) {
                        throw Decompressor.tooLarge(decompressedMaxBytes);
                    }
                    out.write(head.array(), 0, head.size());
                    for (int at = cursor.fieldsAt; at < cursor.end && stored.size() <= maxBytes; ) {
                        at += channel.write(
                                cursor.bytes.slice(at, Math.min(Compressor.LZ4_BLOCK_BYTES, cursor.end - at)));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot happen: memory is the target", e);
            }
        });
        return finish(batch, stored, to, maxBytes);
    }

    private static GrowingBytes begin(ByteBuffer batch) {
        GrowingBytes stored = new GrowingBytes(FIRST_CAPACITY_BYTES);
        stored.write(batch.slice(batch.position(), RecordBatch.HEADER_BYTES));
        return stored;
    }

    private static ByteBuffer finish(ByteBuffer batch, GrowingBytes stored, Compression codec, int maxBytes) {
        if (stored.size() > maxBytes) {
            throw new CorruptBatchException(new BatchFault(
                    BatchFault.Kind.BATCH_TOO_LARGE,
                    "with the topic's compression.type the batch exceeds the limit of " + maxBytes + " bytes"));
        }
        ByteBuffer made = ByteBuffer.wrap(Arrays.copyOf(stored.array(), stored.size()));
        made.putInt(Long.BYTES, made.capacity() - RecordBatch.LENGTH_OVERHEAD_BYTES);
        made.putShort(ATTRIBUTES_AT, (short) ((RecordBatch.attributes(batch) & ~CODEC_MASK) | codec.id()));
        RecordBatch.setCrc(made, Crc.compute(made));
        return made;
    }
}
