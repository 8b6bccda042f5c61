// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.space.ForwardingSpace;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import io.tidemark.record.Crc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadPagesTest {
    private final AtomicLong clockMs = new AtomicLong(1000);
    private final Semaphore releases = new Semaphore(0);

    @TempDir
    private Path directory = Path.of("");

    private ChronicleLogStore open() throws IOException {
        SpaceSource counting = new ForwardingSpace(PortableSpace.bestFor(directory)) {
            @Override
            public void depopulate(long address, long lengthBytes) {
                super.depopulate(address, lengthBytes);
                releases.release();
            }
        };
        return ChronicleLogStore.open(directory, counting, clockMs::get, null);
    }

    private static PartitionLog logOf(ChronicleLogStore store) throws IOException {
        PartitionLog log =
                store.open("orders", new UUID(3, 4), 5, LogConfig.DEFAULT).log();
        append(log);
        return log;
    }

    private static void append(PartitionLog log) throws IOException {
        long end = log.logEndOffset();
        log.append(TestBatches.batch(end, 1, 0, 1000, 5000), end);
    }

    @Test
    void aBatchThatIsBeingReadSurvivesTheReleaseOfItsPages() throws IOException {
        try (ChronicleLogStore store = open()) {
            PartitionLog log = logOf(store);
            log.scan(0, batch -> {
                if (log.logEndOffset() == 1) {
                    clockMs.addAndGet(ReadPages.INTERVAL_MS);
                    append(log);
                    releases.acquireUninterruptibly();
                }
                assertThat(Crc.matches(batch)).isTrue();
            });
            assertThat(log.logEndOffset()).isEqualTo(2);
        }
    }

    @Test
    void nothingIsReleasedWithoutAReadOrWithinTheInterval() throws IOException {
        try (ChronicleLogStore store = open()) {
            PartitionLog log = logOf(store);
            clockMs.addAndGet(ReadPages.INTERVAL_MS);
            append(log);
            log.scan(0, batch -> {});
            clockMs.addAndGet(ReadPages.INTERVAL_MS - 1);
            append(log);
        }
        assertThat(releases.availablePermits()).isZero();
    }
}
