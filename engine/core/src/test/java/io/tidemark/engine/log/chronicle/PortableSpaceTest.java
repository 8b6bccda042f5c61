// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Platform;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Storage on a host without {@code fallocate} and {@code /proc}. */
class PortableSpaceTest {
    private static final UUID TOPIC_ID = new UUID(1, 1);

    @BeforeAll
    static void forcePortableCode() {
        System.setProperty(Platform.PORTABLE_PROPERTY, "true");
    }

    @AfterAll
    static void restorePlatform() {
        System.clearProperty(Platform.PORTABLE_PROPERTY);
    }

    @Test
    void recoversItsRecordsAfterACrash(@TempDir Path directory) throws IOException {
        assertThat(PortableSpace.bestFor(directory)).isInstanceOf(PortableSpace.class);
        assertThat(BootId.current()).isEqualTo(BootId.UNKNOWN);
        ByteBuffer batch = TestBatches.batch(0, 1, 0, 1000, 200_000);
        try (ChronicleHarness harness = new ChronicleHarness(directory)) {
            open(harness.store()).append(batch, 0);

            harness.crash();

            try (LogSlice slice = open(harness.store()).readVerified(0, 1, 1)) {
                assertThat(slice.buffers()).containsExactly(batch);
            }
        }
    }

    @Test
    void rejectsAppendsBeforeTheDiskIsFullAndResumes(@TempDir Path directory) throws IOException {
        AtomicLong freeBytes = new AtomicLong(100L << 20);
        try (LogStore store = ChronicleLogStore.open(directory, new PortableSpace(freeBytes::get), () -> 1000, null)) {
            PartitionLog log = open(store);
            assertThatThrownBy(() -> log.append(TestBatches.batch(0, 0), 0)).isInstanceOf(DiskFullException.class);

            freeBytes.set(1L << 30);
            log.append(TestBatches.batch(0, 0), 0);

            assertThat(log.logEndOffset()).isEqualTo(1);
        }
    }

    private static PartitionLog open(LogStore store) throws IOException {
        return store.open("orders", TOPIC_ID, 0, LogConfig.DEFAULT).log();
    }
}
