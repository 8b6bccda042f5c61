// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch that is rewritten must stay within the limits on which its readers and copies rely. */
class RewrittenSizeTest {
    private static final int MAX_BYTES = 1 << 20;
    private static final int RECORDS = 10_000;
    private static final int SMALLEST_RECORD_BYTES = 7;
    private static final long NOW_MS = 1_800_000_000_000L;

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void renumberedRecordsMustFitTheDecompressedLimit(Compression codec) {
        ByteBuffer sent = batch(codec, RECORDS, 0, index -> 0);
        int renumberedBytes =
                batch(Compression.NONE, RECORDS, 0, index -> index).remaining() - RecordBatch.HEADER_BYTES;

        for (int limit : List.of(RECORDS * SMALLEST_RECORD_BYTES, renumberedBytes - 1)) {
            assertThatThrownBy(() -> admit(sent, null, limit))
                    .hasMessageContaining("more than the limit of " + limit + " bytes");
        }
        assertThat(ImportedBatches.validate(admit(sent, null, renumberedBytes), renumberedBytes))
                .isNull();
    }

    @Test
    void renumberingStopsInsideARecordThatExceedsTheBatchLimit() {
        int valueBytes = 15 << 20;
        long recompressing = allocatedByRefusal(batch(Compression.ZSTD, 1, valueBytes, index -> 0));
        long renumbering = allocatedByRefusal(batch(Compression.ZSTD, 1, valueBytes, index -> 1));

        assertThat(renumbering)
                .as("its cursor holds the record once more, in a buffer that doubles")
                .isLessThan(recompressing + (32 << 20) + 4L * MAX_BYTES);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, 0, Long.MAX_VALUE})
    void aBatchWithLogAppendTimeDoesNotGrowWhenItIsCut(long clientTimeMs) {
        ByteBuffer stored = batch(Compression.NONE, RECORDS, 0, index -> index)
                .putLong(BatchSurgery.BASE_TIMESTAMP_AT, clientTimeMs);
        RecordBatch.setLogAppendTime(stored, NOW_MS);

        for (ByteBuffer cut : List.of(
                ImportedBatches.clip(stored, 1), ImportedBatches.truncate(stored, RECORDS - 1, Long.MAX_VALUE))) {
            assertThat(cut.remaining()).isLessThan(stored.remaining());
            assertThat(BatchRecords.of(cut)).hasSize(RECORDS - 1).allMatch(record -> record.timestampMs() == NOW_MS);
        }
    }

    private static long allocatedByRefusal(ByteBuffer sent) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThatThrownBy(() -> admit(sent, Compression.NONE, 16 << 20)).hasMessageContaining("exceeds the limit");
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private static ByteBuffer admit(ByteBuffer batch, @Nullable Compression codec, int decompressedMaxBytes) {
        return new BatchPolicy(Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, codec)
                .admitFromKafka(batch, NOW_MS, MAX_BYTES, decompressedMaxBytes, false);
    }

    private static ByteBuffer batch(Compression codec, int count, int valueBytes, IntUnaryOperator offsetDeltas) {
        BatchBuilder header = new BatchBuilder(Compression.NONE);
        GrowingBytes records = new GrowingBytes(0);
        for (int index = 0; index < count; index++) {
            int delta = offsetDeltas.applyAsInt(index);
            header.append(NOW_MS, new byte[0], null, List.of());
            records.writeVarint(4 + Varint.sizeOf(delta) + Varint.sizeOf(valueBytes) + valueBytes);
            for (int field : new int[] {0, 0, delta, -1, valueBytes}) {
                records.writeVarint(field);
            }
            records.write(new byte[valueBytes + 1], 0, valueBytes + 1);
        }
        return BatchSurgery.withRecords(header.build(0, -1), codec, BatchSurgery.bytesOf(records.view()));
    }
}
