// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log maps small blocks until a large batch arrives, whatever its files already hold. */
class BatchSizesTest {
    private static final LogConfig CONFIG = new LogConfig(1L << 30, Long.MAX_VALUE, LogConfig.STORABLE_BATCH_BYTES);

    @Test
    void storesSmallAndLargeBatchesInAnyOrderAcrossRestarts(@TempDir Path directory) throws IOException {
        List<ByteBuffer> written = new ArrayList<>();
        try (ChronicleHarness harness = new ChronicleHarness(directory)) {
            append(open(harness), written, 100, 3 << 20, 17 << 20);
            harness.reopen();
            append(open(harness), written, 100, 20_000, 3 << 20);
            harness.crash();
            PartitionLog log = open(harness);
            append(log, written, 100);

            try (LogSlice slice = log.readVerified(0, Integer.MAX_VALUE, Long.MAX_VALUE)) {
                assertThat(slice.buffers()).isEqualTo(written);
            }
        }
    }

    private static PartitionLog open(ChronicleHarness harness) throws IOException {
        LogStore.OpenedLog opened = harness.store().open("large", new UUID(1, 1), 0, CONFIG);
        assertThat(opened.damaged()).as(opened.detail()).isFalse();
        return opened.log();
    }

    private static void append(PartitionLog log, List<ByteBuffer> written, int... valueSizes) throws IOException {
        for (int valueBytes : valueSizes) {
            ByteBuffer batch = TestBatches.batch(written.size(), 1, 0, 1000, valueBytes);
            log.append(batch, written.size());
            written.add(batch);
        }
    }
}
