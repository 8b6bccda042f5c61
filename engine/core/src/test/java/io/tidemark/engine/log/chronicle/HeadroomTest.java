// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.Polling;
import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.PosixSpace;
import io.tidemark.engine.log.chronicle.space.SpaceReserve;
import io.tidemark.engine.log.chronicle.space.Volume;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which writes are allowed at which free space, on a volume of 128 MiB with a headroom of 32. */
@Timeout(60)
class HeadroomTest {
    private static final long MIB = 1 << 20;
    private static final UUID TOPIC_ID = new UUID(1, 2);

    private volatile long freeBytes = 100 * MIB;
    private Path directory = Path.of("");
    private ChronicleLogStore store;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        directory = temporary;
        open();
    }

    private void open() throws IOException {
        Volume volume = new Volume("test", () -> 128 * MIB, () -> freeBytes);
        store = ChronicleLogStore.open(directory, PosixSpace.open(directory), volume, BatchCount::new);
        log = store.open("orders", TOPIC_ID, 0, LogConfig.DEFAULT).log();
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private PartitionLog create(String topic) throws IOException {
        return store.open(topic, new UUID(3, topic.hashCode()), 0, LogConfig.DEFAULT)
                .log();
    }

    private static void append(PartitionLog log, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            long end = log.logEndOffset();
            log.append(TestBatches.keyed(end, 4, 0, 1, 50_000), end);
        }
    }

    private void awaitFirstSegmentDeleted() {
        Path first = new SegmentFiles(directory.resolve(LogDirectory.name("orders", new LogIdentity(TOPIC_ID, 0))))
                .segment(0);
        Polling.await().until(() -> Files.notExists(first));
    }

    @ParameterizedTest
    @CsvSource({"0,0", "8,2", "200,32", "10000,100", "1000000,256"})
    void theHeadroomFollowsTheSizeOfTheVolume(long totalMib, long headroomMib) {
        assertThat(new Volume("test", () -> totalMib * MIB, () -> 0).headroomBytes())
                .isEqualTo(headroomMib * MIB);
    }

    @Test
    void recordsAreRefusedFirstThenNewLogsThenGroupState() throws IOException {
        freeBytes = 31 * MIB;
        assertThatThrownBy(() -> append(log, 1)).isInstanceOf(DiskFullException.class);
        create("early");

        freeBytes = 23 * MIB;
        assertThatThrownBy(() -> create("late")).isInstanceOf(DiskFullException.class);
        assertThat(store.list()).hasSize(2);
        PartitionLog offsets = create(OffsetsTopic.NAME);
        append(offsets, 1);

        freeBytes = 4 * MIB;
        assertThatThrownBy(() -> append(offsets, 10)).isInstanceOf(DiskFullException.class);

        freeBytes = 40 * MIB;
        append(log, 1);
        append(create("late"), 1);
    }

    @Test
    void aFollowerStoresWhatALeaderWithTheSameFreeSpaceWouldRefuse() throws IOException {
        freeBytes = 24 * MIB;
        log.setFollower(true);
        append(log, 3);

        log.setFollower(false);
        assertThatThrownBy(() -> append(log, 10)).isInstanceOf(DiskFullException.class);

        freeBytes = 20 * MIB;
        log.setFollower(true);
        assertThatThrownBy(() -> append(log, 10)).isInstanceOf(DiskFullException.class);
    }

    @Test
    void aFollowerCanTruncateWhileRecordsAreRefused() throws IOException {
        append(log, 3);
        freeBytes = 20 * MIB;
        assertThat(log.truncateTo(4, 1)).isEqualTo(4);
    }

    @Test
    void trimmingTheActiveSegmentDeletesItWithoutFreeSpaceOrAnotherWrite() throws IOException {
        append(log, 3);
        store.abandon();
        freeBytes = 0;
        open();

        log.trimTo(12);

        awaitFirstSegmentDeleted();
        assertThat(log.logEndOffset()).isEqualTo(12);
        assertThatThrownBy(() -> append(log, 1)).isInstanceOf(DiskFullException.class);
    }

    @Test
    void aFollowerBehindTheLeadersLogStartDropsItsLogWithoutFreeSpace() throws IOException {
        append(log, 3);
        freeBytes = 0;

        log.restartAt(100, null);

        awaitFirstSegmentDeleted();
        assertThat(log.logStartOffset()).isEqualTo(100);
    }

    @Test
    void segmentsStaySmallEnoughForRetentionBySize() throws IOException {
        append(log, 40);
        assertThat(log.retainedStart(new RetentionPolicy(MIB, -1), 1, log.logEndOffset()))
                .isPositive();
    }

    @Test
    void compactionStopsAtAQuarterOfTheHeadroomAndLeavesTheLogAsItWas() throws IOException {
        append(log, 40);
        long sizeBytes = log.sizeBytes();
        CompactionPolicy policy = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);

        freeBytes = 8 * MIB;
        assertThatThrownBy(() -> log.compact(policy, 1, log.logEndOffset())).isInstanceOf(DiskFullException.class);
        assertThat(log.sizeBytes()).isEqualTo(sizeBytes);

        freeBytes = 20 * MIB;
        log.compact(policy, 1, log.logEndOffset());
        assertThat(log.sizeBytes()).isLessThan(sizeBytes);
    }

    @Test
    void theReserveIsReleasedForAStartOnAFullDiskAndComesBack() throws IOException {
        store.abandon();
        freeBytes = 0;
        open();
        assertThat(directory.resolve(".reserve")).doesNotExist();

        freeBytes = 40 * MIB;
        append(log, 1);
        assertThat(directory.resolve(".reserve")).hasSize(SpaceReserve.BYTES);
    }

    @Test
    void aVolumeWhoseFreeSpaceCannotBeReadIsNotFull() {
        Volume broken = new Volume("test", () -> 128 * MIB, () -> {
            throw new IOException("Input/output error");
        });
        assertThat(broken.claim(Volume.Purpose.RECORDS, MIB)).isTrue();
    }
}
