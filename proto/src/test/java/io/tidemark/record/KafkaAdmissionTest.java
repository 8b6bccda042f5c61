// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaAdmissionTest {
    private static final int MAX_BYTES = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -2, BatchValidator.TIMESTAMP_MAX_MS + 1, Long.MAX_VALUE})
    void onlyTheTopicLimitsTimestamps(long timestampMs) {
        ByteBuffer stored = admit(batch(Compression.NONE, timestampMs, 1, 0, 1), null, MAX_BYTES);

        assertThat(BatchRecords.of(stored)).extracting(RecordView::timestampMs).containsOnly(timestampMs);
        assertThat(RecordBatch.maxTimestampMs(stored)).isEqualTo(Math.max(-1, timestampMs));
        assertThat(ImportedBatches.validate(stored, MAX_BYTES))
                .as("a mirror or restore accepts it")
                .isNull();
        assertThat(new BatchPolicy(0, 0, Integer.MAX_VALUE, null).recordFaults(stored, 1_000, false, 10))
                .containsOnlyKeys(0, 1);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void wrongOffsetDeltasAreReplaced(Compression codec) {
        for (Compression target : Compression.values()) {
            ByteBuffer sent = batch(codec, 5, 70_000, 0, 0, Integer.MAX_VALUE);
            ByteBuffer direct =
                    ByteBuffer.allocateDirect(sent.remaining()).put(sent).flip();
            ByteBuffer stored = admit(direct, target, MAX_BYTES);

            assertThat(RecordBatch.codecId(stored)).isEqualTo(target.id());
            assertThat(admit(stored, Compression.NONE, MAX_BYTES))
                    .isEqualTo(batch(Compression.NONE, 5, 70_000, 0, 1, 2));
        }
    }

    /** Kafka's subtraction overflows too, so there the oldest timestamps count as far ahead. */
    @Test
    void aTimestampWhoseAgeOverflowsFallsUnderTheLimitForTheFuture() {
        ByteBuffer oldest = batch(Compression.NONE, Long.MIN_VALUE, 1, 0);

        assertThat(new BatchPolicy(0, Long.MAX_VALUE, Integer.MAX_VALUE, null).recordFaults(oldest, 1_000, false, 1))
                .isEmpty();
        assertThat(new BatchPolicy(Long.MAX_VALUE, 3_600_000, Integer.MAX_VALUE, null)
                        .recordFaults(oldest, 1_000, false, 1))
                .containsOnlyKeys(0);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, 0, Long.MAX_VALUE})
    void aChangeOfCodecCountsTimestampsFromTheFirstRecord(long baseMs) {
        long[] times = {1_800_000_000_000L, 1_800_000_000_007L, -1};
        ByteBuffer expected = timed(Compression.NONE, times[0], times);

        for (Compression target : List.of(Compression.NONE, Compression.GZIP)) {
            ByteBuffer stored = admit(timed(Compression.LZ4, baseMs, times), target, MAX_BYTES);
            assertThat(admit(stored, Compression.NONE, MAX_BYTES)).isEqualTo(expected);
        }
        assertThat(admit(timed(Compression.NONE, baseMs, times), null, MAX_BYTES))
                .as("with the producer's codec")
                .isEqualTo(timed(Compression.NONE, baseMs, times));
    }

    @Test
    void aHeaderNameThatIsNotUtf8KeepsItsBytesAndItsSize() {
        ByteBuffer expected = withInvalidHeaderName(Compression.NONE, 0);
        int size = expected.remaining();

        for (int offsetDelta : new int[] {0, 7}) {
            ByteBuffer sent = withInvalidHeaderName(Compression.LZ4, offsetDelta);
            assertThat(sent.remaining()).isLessThan(size - 1);
            assertThat(admit(sent.duplicate(), Compression.NONE, size)).isEqualTo(expected);
            assertThatThrownBy(() -> admit(sent, Compression.NONE, size - 1))
                    .hasMessageContaining("with the topic's compression.type the batch exceeds the limit");
        }
    }

    @Test
    void aRenumberedBatchMustStillFit() {
        assertThatThrownBy(() -> admit(batch(Compression.ZSTD, 5, 70_000, 0, 0), Compression.NONE, 100_000))
                .hasMessageContaining("exceeds the limit of 100000 bytes");
    }

    @Test
    void whatAClientMustNotSetIsClearedUnderANewChecksum() {
        ByteBuffer sent = batch(Compression.NONE, 5, 1, 0);
        sent.putShort(BatchSurgery.ATTRIBUTES_AT, (short) 0xFFC0).putLong(BatchSurgery.PRODUCER_ID_AT, -2);

        assertThat(admit(BatchSurgery.reseal(sent), null, MAX_BYTES)).isEqualTo(batch(Compression.NONE, 5, 1, 0));
    }

    private static ByteBuffer admit(ByteBuffer batch, @Nullable Compression codec, int maxBytes) {
        return new BatchPolicy(Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, codec)
                .admitFromKafka(batch, 1_000, maxBytes, MAX_BYTES, false);
    }

    private static ByteBuffer timed(Compression codec, long baseMs, long... timestampsMs) {
        BatchBuilder header = new BatchBuilder(Compression.NONE);
        GrowingBytes records = new GrowingBytes(0);
        for (int index = 0; index < timestampsMs.length; index++) {
            long delta = timestampsMs[index] - baseMs;
            header.append(Math.max(0, timestampsMs[index]), new byte[0], null, List.of());
            records.writeVarint(5 + Varint.sizeOf(delta));
            records.write(0);
            records.writeVarlong(delta);
            for (int field : new int[] {index, -1, -1, 0}) {
                records.writeVarint(field);
            }
        }
        return BatchSurgery.withRecords(
                header.build(0, -1).putLong(BatchSurgery.BASE_TIMESTAMP_AT, baseMs),
                codec,
                BatchSurgery.bytesOf(records.view()));
    }

    private static ByteBuffer withInvalidHeaderName(Compression codec, int offsetDelta) {
        int nameBytes = 200;
        GrowingBytes records = new GrowingBytes(0);
        records.writeVarint(7 + Varint.sizeOf(nameBytes) + nameBytes);
        for (int field : new int[] {0, 0, offsetDelta, -1, -1, 1, nameBytes}) {
            records.writeVarint(field);
        }
        for (int i = 0; i < nameBytes; i++) {
            records.write(0xFF);
        }
        records.writeVarint(-1);
        return BatchSurgery.withRecords(batch(Compression.NONE, 5, 1, 0), codec, BatchSurgery.bytesOf(records.view()));
    }

    /** Its header claims a largest timestamp of 5. */
    private static ByteBuffer batch(Compression codec, long timestampMs, int valueBytes, int... offsetDeltas) {
        BatchBuilder header = new BatchBuilder(Compression.NONE);
        GrowingBytes records = new GrowingBytes(0);
        for (int delta : offsetDeltas) {
            header.append(5, new byte[0], null, List.of());
            records.writeVarint(4 + Varint.sizeOf(delta) + Varint.sizeOf(valueBytes) + valueBytes);
            for (int field : new int[] {0, 0, delta, -1, valueBytes}) {
                records.writeVarint(field);
            }
            records.write(new byte[valueBytes + 1], 0, valueBytes + 1);
        }
        return BatchSurgery.withRecords(
                header.build(0, -1).putLong(BatchSurgery.BASE_TIMESTAMP_AT, timestampMs),
                codec,
                BatchSurgery.bytesOf(records.view()));
    }
}
