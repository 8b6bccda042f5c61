// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchPolicyTest {
    private static final int MAX_BYTES = 1 << 20;

    /** Its records have equal random values, which only a codec with a long window compresses. */
    private static ByteBuffer batch(Compression codec, int records, int valueBytes) {
        byte[] value = new byte[valueBytes];
        new Random(1).nextBytes(value);
        BatchBuilder builder = new BatchBuilder(codec);
        for (int i = 0; i < records; i++) {
            builder.append(i, null, value, List.of());
        }
        return builder.build(0, -1);
    }

    private static ByteBuffer store(ByteBuffer batch, Compression codec) {
        return new BatchPolicy(Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, codec).apply(batch, 0, MAX_BYTES);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void recompressionKeepsTheRecords(Compression codec) {
        for (Compression from : Compression.values()) {
            for (int valueBytes : new int[] {0, 100_000}) {
                ByteBuffer sent = batch(from, 3, valueBytes);
                ByteBuffer stored = store(sent, codec);

                assertThat(RecordBatch.codecId(stored)).isEqualTo(codec.id());
                assertThat(BatchValidator.validate(stored, MAX_BYTES, true)).isNull();
                assertThat(store(stored, Compression.NONE)).isEqualTo(batch(Compression.NONE, 3, valueBytes));
                assertThat(BatchSubset.isSubset(stored, sent)).isTrue();
                ByteBuffer direct = ByteBuffer.allocateDirect(sent.remaining())
                        .put(sent.duplicate())
                        .flip();
                assertThat(BatchValidator.admit(direct, MAX_BYTES, MAX_BYTES, false))
                        .isNull();
                assertThat(store(direct, codec)).isEqualTo(stored);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = "ZSTD", mode = EnumSource.Mode.EXCLUDE)
    void aSmallBatchThatOutgrowsTheLimitIsRefusedInLittleMemory(Compression codec) {
        ByteBuffer sent = batch(Compression.ZSTD, 300, 100_000);
        assertThat(sent.remaining()).isLessThan(MAX_BYTES);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThatThrownBy(() -> store(sent, codec))
                .isInstanceOfSatisfying(
                        CorruptBatchException.class,
                        refusal -> assertThat(refusal.fault().kind()).isEqualTo(BatchFault.Kind.BATCH_TOO_LARGE));
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16L * MAX_BYTES);
    }

    @Test
    void theRecordsOfASmallBatchThatExpandsAreCheckedInLittleMemory() {
        ByteBuffer sent = batch(Compression.ZSTD, 300, 100_000);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(new BatchPolicy(1_000, 1_000, 200_000, null).apply(sent, 0, MAX_BYTES))
                .isSameAs(sent);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8L * MAX_BYTES);
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void everyRecordsTimestampIsChecked(Compression codec) {
        BatchBuilder builder = new BatchBuilder(codec);
        List.of(100L, 90L, 100L).forEach(timestampMs -> builder.append(timestampMs, null, new byte[1], List.of()));
        ByteBuffer sent = builder.build(0, -1);
        BatchPolicy policy = new BatchPolicy(10, 10, Integer.MAX_VALUE, null);

        assertThat(policy.apply(sent, 100, MAX_BYTES)).isSameAs(sent);
        assertThatThrownBy(() -> policy.apply(sent, 101, MAX_BYTES)).hasMessageContaining("timestamp 90");
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aRecordMayHaveExactlyTheSizeLimit(Compression codec) {
        ByteBuffer sent = batch(codec, 2, 10);

        assertThat(new BatchPolicy(Long.MAX_VALUE, 10, 16, null).apply(sent, 0, MAX_BYTES))
                .isSameAs(sent);
        assertThatThrownBy(() -> new BatchPolicy(Long.MAX_VALUE, 10, 15, null).apply(sent, 0, MAX_BYTES))
                .hasMessageContaining("record 0 has 16 bytes");
    }
}
