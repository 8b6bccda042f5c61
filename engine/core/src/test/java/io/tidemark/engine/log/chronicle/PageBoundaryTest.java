// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageBoundaryTest {
    /** Small records cross a boundary with their envelope as often as with their body. */
    private static final int RECORDS = 20_000;

    @Test
    void recordsThatReachIntoPagesMadeAheadAreWhole(@TempDir Path directory) throws Exception {
        try (ChronicleHarness harness = new ChronicleHarness(directory);
                PartitionLog log = harness.store()
                        .open("boundary", new UUID(1, 2), 0, LogConfig.DEFAULT)
                        .log()) {
            for (int offset = 0; offset < RECORDS; offset++) {
                log.append(batch(offset), offset);
            }
            for (int offset = 0; offset < RECORDS; offset++) {
                try (LogSlice slice = log.read(offset, 1, RECORDS)) {
                    assertThat(slice.buffers()).containsExactly(batch(offset).asReadOnlyBuffer());
                }
            }
        }
    }

    private static ByteBuffer batch(long offset) {
        return TestBatches.batch(offset, 1, 0, 1000, (int) (offset % 13));
    }
}
