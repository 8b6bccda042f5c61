// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.KeyedRecord;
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
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The writes that end a transaction or free space, on a volume of 128 MiB with a headroom of 32. */
@Timeout(60)
class TransactionHeadroomTest {
    private static final long MIB = 1 << 20;

    private final AtomicLong allocatedBytes = new AtomicLong();
    private volatile long freeBytes = 100 * MIB;
    private Path directory = Path.of("");
    private ChronicleLogStore store;

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        directory = temporary;
        open();
    }

    private void open() throws IOException {
        SpaceSource counted = new ForwardingSpace(PosixSpace.open(directory)) {
            @Override
            public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
                allocatedBytes.addAndGet(lengthBytes);
                return super.allocate(file, position, lengthBytes);
            }
        };
        store = ChronicleLogStore.open(
                directory, counted, new Volume("test", () -> 128 * MIB, () -> freeBytes), BatchCount::new);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private PartitionLog log(String topic) throws IOException {
        return store.open(topic, new UUID(3, topic.hashCode()), 0, LogConfig.DEFAULT)
                .log();
    }

    private static void append(PartitionLog log, int valueBytes) throws IOException {
        long end = log.logEndOffset();
        log.append(TestBatches.batch(end, 1, 0, 1, valueBytes), end);
    }

    private static void mark(PartitionLog log, long firstOffset) throws IOException {
        ByteBuffer marker = new TransactionMarker(1, (short) 0, 1, false, 1).toBatch(firstOffset);
        RecordBatch.setBaseOffset(marker, log.logEndOffset());
        log.append(marker, log.logEndOffset());
    }

    private static void useUpAllocatedBlocks(PartitionLog log) {
        assertThatThrownBy(() -> {
                    while (true) {
                        append(log, 1);
                    }
                })
                .isInstanceOf(DiskFullException.class);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aMarkerThatEndsATransactionTakesLittleOfTheHeadroom(boolean isFollower, boolean afterCrash)
            throws IOException {
        PartitionLog log = log("orders");
        append(log, 100_000);
        freeBytes = 3 * MIB;
        useUpAllocatedBlocks(log);
        if (afterCrash) {
            store.abandon();
            open();
            log = log("orders");
        }
        log.setFollower(isFollower);
        long end = log.logEndOffset();
        allocatedBytes.set(0);

        mark(log, 0);

        assertThat(log.logEndOffset()).isEqualTo(end + 1);
        assertThat(allocatedBytes.get()).isLessThan(64 << 10);
    }

    /** Otherwise each marker would make room for new transactions, whose markers would take more. */
    @Test
    void recordsDoNotUseTheBlocksThatAMarkerTook() throws IOException {
        PartitionLog log = log("orders");
        freeBytes = 30 * MIB;
        mark(log, 0);

        assertThatThrownBy(() -> append(log, 1)).isInstanceOf(DiskFullException.class);
        freeBytes = 40 * MIB;
        append(log, 1);
    }

    @Test
    void markersWithoutRecordsCannotUseUpTheHeadroom() throws IOException {
        PartitionLog early = log("early");
        PartitionLog late = log("late");
        freeBytes = 30 * MIB;
        mark(early, TransactionMarker.NO_RECORDS);

        freeBytes = 24 * MIB;
        assertThatThrownBy(() -> mark(late, TransactionMarker.NO_RECORDS)).isInstanceOf(DiskFullException.class);
        late.setFollower(true);
        mark(late, TransactionMarker.NO_RECORDS);
    }

    @ParameterizedTest
    @ValueSource(strings = {OffsetsTopic.NAME, TransactionTopic.NAME})
    void aCoordinatorCanWriteBelowWhatItsFollowersStore(String topic) throws IOException {
        PartitionLog log = log(topic);
        log.setFollower(true);
        freeBytes = 14 * MIB;
        append(log, 100);
        freeBytes = topic.equals(OffsetsTopic.NAME) ? 8 * MIB : 4 * MIB;
        useUpAllocatedBlocks(log);

        log.setFollower(false);
        append(log, 100);
    }

    @Test
    void compactionCanFreeWhatTheCoordinatorsFilled() throws IOException {
        PartitionLog log = log(OffsetsTopic.NAME);
        for (int i = 0; i < 40; i++) {
            log.append(TestBatches.keyed(4L * i, 4, 0, 1, 50_000), 4L * i);
        }
        long sizeBytes = log.sizeBytes();
        freeBytes = 12 * MIB;

        log.compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 1, log.logEndOffset());

        assertThat(log.sizeBytes()).isLessThan(sizeBytes / 2);
    }

    @Test
    void compactionNeedsNoRoomForASegmentThatItDoesNotChange() throws IOException {
        PartitionLog log = log("orders");
        for (int i = 0; i < 10; i++) {
            log.append(KeyedRecord.batch(i, 0, Compression.NONE, "key" + i + "=" + "v".repeat(500_000)), i);
        }
        freeBytes = 0;

        log.compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 1, log.logEndOffset());

        assertThat(log.compactedEndOffset()).isPositive();
    }
}
