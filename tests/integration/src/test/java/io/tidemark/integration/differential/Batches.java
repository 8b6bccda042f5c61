// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** Builds valid and invalid record batches, and describes fetched ones. */
final class Batches {
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_DELTA_AT = 23;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int COUNT_AT = 57;

    private Batches() {}

    /** The fields of an idempotent producer. */
    record Writer(long id, int epoch, int sequence) {
        static final Writer NONE = new Writer(-1, -1, -1);
    }

    static MemoryRecords generate(Client client, Dice dice, Writer writer) {
        SimpleRecord[] records = new SimpleRecord[dice.mostly(1 + dice.below(3), 200)];
        for (int i = 0; i < records.length; i++) {
            records[i] = new SimpleRecord(
                    records.length < 10 && dice.oneIn(100) ? oddTime(client, dice) : client.names.time(dice.below(100)),
                    bytes(dice.orNull("k" + dice.below(4))),
                    bytes(dice.orNull("v".repeat(dice.mostly(dice.below(20), 3_000)))),
                    dice.oneIn(5)
                            ? new Header[] {new RecordHeader(dice.any("h", ""), bytes(dice.orNull("x")))}
                            : new Header[0]);
        }
        CompressionType codec = dice.oneIn(2) ? CompressionType.NONE : dice.any(CompressionType.values());
        return MemoryRecords.withIdempotentRecords(
                Compression.of(codec).build(), writer.id, (short) writer.epoch, writer.sequence, records);
    }

    private static long oddTime(Client client, Dice dice) {
        return dice.oneIn(2) ? -1 : client.tag("future", client.names.time(TimeUnit.DAYS.toMillis(1)));
    }

    static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }

    /** Changes a batch in a way that a broker must refuse or correct. */
    static MemoryRecords distort(Client client, Dice dice, MemoryRecords valid) {
        int size = valid.sizeInBytes();
        ByteBuffer batch = ByteBuffer.allocate(size).put(valid.buffer()).flip();
        String kind = dice.any(
                "checksum",
                "truncated",
                "empty",
                "two-batches",
                "base-offset",
                "leader-epoch",
                "count",
                "last-delta",
                "max-timestamp",
                "control");
        switch (client.tag(kind, kind)) {
            case "truncated" -> batch.limit(dice.any(5, 30, size - 1));
            case "empty" -> batch.limit(0);
            case "two-batches" ->
                batch = ByteBuffer.allocate(2 * size)
                        .put(valid.buffer())
                        .put(valid.buffer())
                        .flip();
            case "base-offset" -> batch.putLong(0, 5);
            case "leader-epoch" -> batch.putInt(12, 5);
            case "count" -> batch.putInt(COUNT_AT, dice.any(-1, 0, 1_000));
            case "last-delta" -> batch.putInt(LAST_DELTA_AT, dice.any(-1, 1_000));
            case "max-timestamp" -> batch.putLong(MAX_TIMESTAMP_AT, dice.any(-1L, client.names.time(500)));
            case "control" -> batch.putShort(ATTRIBUTES_AT, (short) (batch.getShort(ATTRIBUTES_AT) | 0x20));

            default -> {}
        }
        if (batch.limit() == size) {
            batch.putInt(CRC_AT, RawBatch.checksum(batch) + (kind.equals("checksum") ? 1 : 0));
        }
        return MemoryRecords.readableRecords(batch);
    }

    /** The offsets of the complete batches, and digests of their headers and records. */
    static Map<String, String> describe(MemoryRecords fetched, Names names) {
        List<RecordBatch> batches = new ArrayList<>();
        fetched.batches().forEach(batches::add);
        if (batches.isEmpty()) {
            return Map.of();
        }
        StringBuilder headers = new StringBuilder();
        StringBuilder records = new StringBuilder();
        for (RecordBatch batch : batches) {
            if (batch.isControlBatch()) {
                // Clients read only the type of a marker.
                records.append(List.of(
                        batch.baseOffset(),
                        ControlRecordType.parse(batch.iterator().next().key())));
                continue;
            }
            headers.append(List.of(
                    batch.baseOffset(),
                    batch.isValid(),
                    batch.partitionLeaderEpoch(),
                    batch.isTransactional() ? "assigned" : batch.producerId(),
                    batch.producerEpoch(),
                    batch.baseSequence(),
                    batch.compressionType(),
                    batch.timestampType(),
                    names.describeTime(batch.maxTimestamp())));
            records.append(names.contents.computeIfAbsent(
                    List.of(batch.baseOffset(), batch.checksum()), absent -> contents(batch, names)));
        }
        return Map.of(
                "records",
                batches.get(0).baseOffset() + ".."
                        + batches.get(batches.size() - 1).lastOffset() + Fields.digest(records.toString())
                        + Fields.digest(headers.toString()));
    }

    private static String contents(RecordBatch batch, Names names) {
        StringBuilder records = new StringBuilder();
        batch.forEach(record -> records.append(List.of(
                record.offset(),
                names.describeTime(record.timestamp()),
                text(record.key()),
                text(record.value()),
                Arrays.toString(record.headers()))));
        return Fields.digest(records.toString());
    }

    static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : UTF_8.decode(bytes).toString();
    }
}
