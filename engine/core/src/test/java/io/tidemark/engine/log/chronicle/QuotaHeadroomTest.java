// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.Polling;
import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.space.ForwardingSpace;
import io.tidemark.engine.log.chronicle.space.PosixSpace;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import io.tidemark.engine.log.chronicle.space.Volume;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A user's quota of 12 MiB on a volume that reports plenty of free space. */
@Timeout(60)
class QuotaHeadroomTest {
    private static final long MIB = 1 << 20;

    private final Map<Path, Long> ends = new HashMap<>();
    private volatile long quotaBytes = 12 * MIB;
    private Path directory = Path.of("");
    private ChronicleLogStore store;

    private final class Quota extends ForwardingSpace {
        Quota(SpaceSource disk) {
            super(disk);
        }

        @Override
        public synchronized boolean allocate(Path file, long position, long lengthBytes) throws IOException {
            ends.replaceAll((path, end) -> Math.min(end, path.toFile().length()));
            long usedBytes = ends.values().stream().mapToLong(end -> end).sum();
            long moreBytes = Math.max(0, position + lengthBytes - ends.getOrDefault(file, 0L));
            if (usedBytes + moreBytes > quotaBytes) {
                return false;
            }
            ends.merge(file, moreBytes, Long::sum);
            return super.allocate(file, position, lengthBytes);
        }
    }

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        directory = temporary;
        open();
    }

    private void open() throws IOException {
        Volume volume = new Volume("test", () -> 1_024 * MIB, () -> 1_000 * MIB);
        store = ChronicleLogStore.open(directory, new Quota(PosixSpace.open(directory)), volume, BatchCount::new);
    }

    @AfterEach
    void close() throws IOException {
        store.abandon();
    }

    private PartitionLog log(String topic) throws IOException {
        return store.open(topic, new UUID(3, topic.hashCode()), 0, LogConfig.DEFAULT)
                .log();
    }

    private static void append(PartitionLog log, int valueBytes) throws IOException {
        long end = log.logEndOffset();
        log.append(TestBatches.batch(end, 1, 0, 1, valueBytes), end);
    }

    private static void fill(PartitionLog log) {
        for (int valueBytes : List.of(200_000, 200_000, 4_000, 1)) {
            assertThatThrownBy(() -> {
                        while (true) {
                            append(log, valueBytes);
                        }
                    })
                    .isInstanceOf(DiskFullException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,true"})
    void aMarkerIsWrittenAndRecordsResumeAfterATrim(boolean isFollower, boolean afterCrash) throws IOException {
        PartitionLog filled = log("orders");
        filled.setFollower(isFollower);
        fill(filled);
        if (afterCrash) {
            store.abandon();
            open();
        }
        PartitionLog log = afterCrash ? log("orders") : filled;
        log.setFollower(isFollower);
        ByteBuffer marker = new TransactionMarker(1, (short) 0, 1, false, 1).toBatch(0);
        RecordBatch.setBaseOffset(marker, log.logEndOffset());

        log.append(marker, log.logEndOffset());

        assertThatThrownBy(() -> append(log, 1)).isInstanceOf(DiskFullException.class);
        log.trimTo(log.logEndOffset());
        Polling.await().ignoreException(DiskFullException.class).untilAsserted(() -> append(log, 500_000));
    }

    @Test
    void coordinatorsStopTakingNewWorkBeforeTheyRunOut() throws IOException {
        PartitionLog offsets = log(OffsetsTopic.NAME);
        PartitionLog transactions = log(TransactionTopic.NAME);
        fill(log("orders"));
        assertThat(store.isNearlyFull()).isTrue();
        assertThat(store.isFullForCoordinators()).isFalse();

        fill(offsets);
        assertThat(store.isFullForCoordinators()).isTrue();
        append(transactions, 100);

        quotaBytes = 100 * MIB;
        assertThat(store.isFullForCoordinators()).isFalse();
        assertThat(store.isNearlyFull()).isFalse();
        assertThat(directory.resolve(".headroom")).hasSize(8 * MIB);
    }

    @Test
    void compactionGetsRoomForItsCopy() throws IOException {
        PartitionLog log = log("table");
        log.configure(new LogConfig(500_000, Long.MAX_VALUE, 1 << 20));
        for (int i = 0; i < 5; i++) {
            log.append(TestBatches.keyed(4L * i, 4, 0, 1, 50_000), 4L * i);
        }
        long sizeBytes = log.sizeBytes();
        fill(log("orders"));

        log.compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 1, log.logEndOffset());

        assertThat(log.sizeBytes()).isLessThan(sizeBytes);
        assertThat(Files.size(directory.resolve(".headroom"))).isLessThan(8 * MIB);
    }
}
