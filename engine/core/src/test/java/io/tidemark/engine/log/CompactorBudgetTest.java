// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompactorBudgetTest {
    private static ByteBuffer batch(long offset, int keys) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        for (int key = 0; key < keys; key++) {
            KeyedRecord.append(builder, 1000, (offset + key) + "=1");
        }
        return builder.build(offset, 0);
    }

    @ParameterizedTest
    @CsvSource({"10, 90", "500, 500"})
    void aPassStopsAtTheBudgetButAlwaysTakesOneBatch(int keysPerBatch, long mappedKeys) throws IOException {
        CompactionPolicy policy = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);
        Compactor compactor = new Compactor(policy, 0, 10_000, 2000, null, KeyOffsets.bytesFor(100));

        for (long offset = 0; offset < 2_000 && compactor.map(batch(offset, keysPerBatch)); ) {
            offset += keysPerBatch;
        }

        assertThat(compactor.mappedEndOffset()).isEqualTo(mappedKeys);
    }
}
