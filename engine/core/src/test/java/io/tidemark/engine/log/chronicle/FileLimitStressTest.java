// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.KeyedRecord;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Threads close each other's logs while those are written, rolled, fsynced, compacted and read. */
@Tag("full")
class FileLimitStressTest {
    private static final int THREADS = 3;
    private static final int LOGS = 6;
    private static final int BATCHES = 30;
    private static final CompactionPolicy POLICY = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);

    @Test
    void losesNothingWithRoomForOneOpenLog(@TempDir Path directory) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (LogStore store =
                ChronicleLogStore.open(directory, PortableSpace.bestFor(directory), () -> 1000, null, 1)) {
            List<Future<?>> writers = new ArrayList<>();
            for (int partition = 0; partition < LOGS; partition++) {
                PartitionLog log = open(store, partition).log();
                writers.add(threads.submit(() -> fill(log)));
            }
            for (int partition = 0; partition < LOGS; partition++) {
                writers.get(partition).get();
                LogStore.OpenedLog reopened = open(store, partition);
                assertThat(reopened.clean()).isTrue();
                try (LogSlice all = reopened.log().readVerified(0, Integer.MAX_VALUE, Long.MAX_VALUE)) {
                    assertThat(all.endOffset()).isEqualTo(BATCHES);
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static LogStore.OpenedLog open(LogStore store, int partition) throws IOException {
        return store.open("orders", new UUID(1, 1), partition, new LogConfig(30_000, Long.MAX_VALUE, 1 << 20));
    }

    private static long fill(PartitionLog log) throws IOException {
        try (log) {
            for (int offset = 0; offset < BATCHES; offset++) {
                ByteBuffer batch =
                        KeyedRecord.batch(offset, 0, Compression.NONE, "k=" + "v".repeat(1 + offset % 2 * 9_000));
                log.append(batch, offset);
                log.flush();
                log.compact(POLICY, 1000, offset);
                try (LogSlice slice = log.read(offset, 1, Long.MAX_VALUE)) {
                    assertThat(slice.buffers()).containsExactly(batch);
                }
            }
            return log.logEndOffset();
        }
    }
}
