// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.SnappyOutputStream;

/** A record batch whose every field can be set, also to values that no client library would write. It starts out valid. */
final class RawBatch {
    private static final int HEADER_BYTES = 61;
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;

    final CompressionType codec;
    final List<Entry> records = new ArrayList<>();
    long baseOffset;
    int leaderEpoch = -1;
    int magic = 2;
    int attributes;
    long baseTimestamp;
    long producerId = -1;
    int producerEpoch = -1;
    int baseSequence = -1;

    /** Null for the value that follows from the records. */
    @Nullable
    Long maxTimestamp;

    @Nullable
    Integer count;

    @Nullable
    Integer lastOffsetDelta;

    /** Turns the encoded records into the bytes behind the header. */
    UnaryOperator<byte[]> payload = this::compress;

    /** Changes the finished batch. */
    UnaryOperator<byte[]> framing = UnaryOperator.identity();

    /** A record. A null length stands for the real one. */
    static final class Entry {
        int attributes;
        long timestamp;
        int offsetDelta;

        @Nullable
        String key = "k";

        @Nullable
        String value = "v";

        @Nullable
        Integer keyLength;

        @Nullable
        Integer valueLength;

        @Nullable
        Integer length;

        /** From their count on. */
        byte[] headers = varints(0);

        private byte[] encode(long baseTimestamp) {
            byte[] body = concat(
                    new byte[] {(byte) attributes},
                    varints(timestamp - baseTimestamp, offsetDelta),
                    field(key, keyLength),
                    field(value, valueLength),
                    headers);
            return concat(varints(Objects.requireNonNullElse(length, body.length)), body);
        }
    }

    RawBatch(CompressionType codec, int count, long timestamp) {
        this.codec = codec;
        attributes = codec.id;
        baseTimestamp = timestamp;
        for (int i = 0; i < count; i++) {
            Entry record = new Entry();
            record.timestamp = timestamp;
            record.offsetDelta = i;
            records.add(record);
        }
    }

    Entry last() {
        return records.get(records.size() - 1);
    }

    RawBatch from(long id, int epoch, int sequence) {
        producerId = id;
        producerEpoch = epoch;
        baseSequence = sequence;
        return this;
    }

    MemoryRecords build() {
        byte[] body = payload.apply(concat(
                records.stream().map(record -> record.encode(baseTimestamp)).toArray(byte[][]::new)));
        long largest =
                records.stream().mapToLong(record -> record.timestamp).max().orElse(-1);
        ByteBuffer batch = ByteBuffer.allocate(HEADER_BYTES + body.length)
                .putLong(baseOffset)
                .putInt(HEADER_BYTES + body.length - Long.BYTES - Integer.BYTES)
                .putInt(leaderEpoch)
                .put((byte) magic)
                .putInt(0)
                .putShort((short) attributes)
                .putInt(Objects.requireNonNullElse(lastOffsetDelta, records.size() - 1))
                .putLong(baseTimestamp)
                .putLong(Objects.requireNonNullElse(maxTimestamp, largest))
                .putLong(producerId)
                .putShort((short) producerEpoch)
                .putInt(baseSequence)
                .putInt(Objects.requireNonNullElse(count, records.size()))
                .put(body)
                .flip();
        byte[] bytes = Utils.toArray(batch.putInt(CRC_AT, checksum(batch)));
        return MemoryRecords.readableRecords(ByteBuffer.wrap(framing.apply(bytes)));
    }

    @Override
    public String toString() {
        return "%s attributes=%x base=%d max=%s producer=%d %s"
                .formatted(
                        codec,
                        attributes,
                        baseTimestamp,
                        maxTimestamp,
                        producerId,
                        records.stream()
                                .limit(4)
                                .map(record -> "time=%d delta=%d key=%s value=%s headers=%d"
                                        .formatted(
                                                record.timestamp,
                                                record.offsetDelta,
                                                record.key,
                                                record.value == null ? null : record.value.length(),
                                                record.headers.length))
                                .toList());
    }

    static int checksum(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.slice(ATTRIBUTES_AT, batch.limit() - ATTRIBUTES_AT));
        return (int) crc.getValue();
    }

    byte[] compress(byte[] plain) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out =
                switch (codec) {
                    case NONE -> bytes;
                    case GZIP -> new GZIPOutputStream(bytes);
                    case SNAPPY -> new SnappyOutputStream(bytes);
                    case LZ4 -> new LZ4FrameOutputStream(bytes, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB);
                    case ZSTD -> new ZstdOutputStream(bytes);
                }) {
            out.write(plain);
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
        return bytes.toByteArray();
    }

    static byte[] field(@Nullable String text, @Nullable Integer claimedLength) {
        byte[] bytes = Objects.requireNonNullElse(Batches.bytes(text), new byte[0]);
        return concat(varints(Objects.requireNonNullElse(claimedLength, text == null ? -1 : bytes.length)), bytes);
    }

    static byte[] varints(long... values) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (long value : values) {
            long rest = (value << 1) ^ (value >> 63);
            for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
                bytes.write((int) rest | 0x80);
            }
            bytes.write((int) rest);
        }
        return bytes.toByteArray();
    }

    static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Stream.of(parts).forEach(bytes::writeBytes);
        return bytes.toByteArray();
    }
}
