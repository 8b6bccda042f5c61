// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitTimesTest {
    private static final long NOW_MS = 1_800_000_000_123L;

    @ParameterizedTest
    @ValueSource(longs = {0, 1, Integer.MAX_VALUE, 1L << 31, NOW_MS, 70_000_000_000_000L})
    void aStampedBatchIsAPlainOneThatKnowsItsCommitTime(long timeMs) {
        ByteBuffer batch = transactional();
        assertThat(CommitTimes.of(batch)).isEqualTo(CommitTimes.NONE);

        CommitTimes.stamp(batch, timeMs);

        assertThat(CommitTimes.of(batch)).isEqualTo(timeMs);
        assertThat(ImportedBatches.validate(batch, 1 << 20)).isNull();
        assertThat(CommitTimes.of(CommitTimes.without(batch))).isEqualTo(CommitTimes.NONE);
        assertThat(Crc.matches(CommitTimes.without(batch))).isTrue();
    }

    @Test
    void theTimeSurvivesClippingAndCompaction() {
        ByteBuffer batch = transactional();
        CommitTimes.stamp(batch, NOW_MS);

        assertThat(List.of(
                        ImportedBatches.clip(batch, 1),
                        ImportedBatches.truncate(batch, 1, NOW_MS),
                        BatchSubset.of(batch, List.of(), -1)))
                .extracting(CommitTimes::of)
                .containsOnly(NOW_MS);
    }

    @Test
    void aClippedBatchKeepsItsProducerIdButNoSequence() {
        ByteBuffer batch = transactional();
        RecordBatch.setTransactional(batch, false);

        ByteBuffer clipped = ImportedBatches.clip(batch, 1);

        assertThat(RecordBatch.producerId(clipped)).isEqualTo(7);
        assertThat(RecordBatch.baseSequence(clipped)).isEqualTo(-1);
        assertThat(CommitTimes.of(clipped)).isEqualTo(CommitTimes.NONE);
    }

    private static ByteBuffer transactional() {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(7, (short) 3, 0);
        builder.append(1, new byte[1], new byte[1], List.of());
        builder.append(2, new byte[1], new byte[1], List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, true);
        return batch;
    }
}
