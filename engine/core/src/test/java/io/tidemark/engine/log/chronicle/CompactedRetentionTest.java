// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log with both compaction and retention by time. */
class CompactedRetentionTest {
    private static final long RETENTION_MS = 5_000;

    /** The second row shows what the merging would do if it ignored the retention. */
    @ParameterizedTest
    @CsvSource({"5000, true", "-1, false"})
    void aKeyThatWasWrittenOnceExpiresWhileOthersAreRewritten(
            long knownRetentionMs, boolean expires, @TempDir Path directory) throws IOException {
        CompactionPolicy policy = new CompactionPolicy(
                0, 0, 1 << 20, Long.MAX_VALUE, Long.MAX_VALUE, 0, Long.MAX_VALUE, knownRetentionMs);
        long nowMs = System.currentTimeMillis();
        try (ChronicleLogStore store = ChronicleLogStore.open(directory);
                PartitionLog log = store.open(
                                "accounts", new UUID(1, 1), 0, new LogConfig(1 << 20, Long.MAX_VALUE, 1 << 20))
                        .log()) {
            write(log, 0, 1, nowMs);
            for (int second = 1; second <= 8; second++) {
                nowMs += 1_000;
                // The large value rolls the segment, and the small one lets compaction remove it.
                write(log, 1, 600_000, nowMs);
                write(log, 1, 1, nowMs);
                log.compact(policy, nowMs, log.logEndOffset());
            }

            long start = log.retainedStart(new RetentionPolicy(-1, RETENTION_MS), nowMs, log.logEndOffset());
            assertThat(start > 0).isEqualTo(expires);
        }
    }

    private static void write(PartitionLog log, int key, int valueBytes, long nowMs) throws IOException {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.append(nowMs, new byte[] {(byte) key}, new byte[valueBytes], List.of());
        long offset = log.logEndOffset();
        log.append(batch.build(offset, 0), offset, ArrivalStamp.of(nowMs, ArrivalStamp.EXACT));
    }
}
