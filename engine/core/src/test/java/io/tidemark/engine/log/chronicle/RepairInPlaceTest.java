// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.TestBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log keeps the records around corrupt bytes, and rewrites those bytes with another replica's batches. */
class RepairInPlaceTest {
    private static final int RECORDS = 30;
    private static final int EPOCH_START = 25;

    private LogFiles own;
    private LogFiles other;

    enum Fault {
        PAYLOAD,
        LENGTH,
        ENVELOPE,
        ZEROS
    }

    enum Stop {
        NONE,
        CLEAN,
        CRASH
    }

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        own = new LogFiles(Files.createDirectory(directory.resolve("own")));
        other = new LogFiles(Files.createDirectory(directory.resolve("other")));
        for (int offset = 0; offset < RECORDS; offset++) {
            if (offset == EPOCH_START) {
                own.log().appendEpoch(1);
            }
            own.log().append(batch(offset), offset);
            other.log().append(batch(offset), offset);
        }
    }

    @AfterEach
    void close() throws IOException {
        own.close();
        other.close();
    }

    private static ByteBuffer batch(int offset) {
        return TestBatches.batch(offset, 1, offset < EPOCH_START ? 0 : 1, 1000, 1000);
    }

    /** The first batch of a segment, one inside a sealed segment, and those around the start of an epoch in the last segment. */
    static Stream<Arguments> cases() {
        return Stream.of(Fault.values()).flatMap(fault -> Stream.of(Stop.values())
                .flatMap(stop -> Stream.of(0, 7, EPOCH_START - 1).map(offset -> Arguments.of(fault, stop, offset))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void losesOnlyTheCorruptBatchesAndGetsThemBack(Fault fault, Stop stop, int offset) throws IOException {
        corrupt(own, fault, offset);
        assertThat(unreadable()).contains(offset);
        if (stop != Stop.NONE) {
            restart(stop);
            assertThat(own.opened().damaged()).isEqualTo(stop == Stop.CRASH);
        }

        Range range = new Range(offset, offset + (fault == Fault.ZEROS ? 2 : 1));
        assertThat(repair(own).survey().ranges()).containsExactly(range);
        assertThat(unreadable()).isEqualTo(fault == Fault.ZEROS ? List.of(offset, offset + 1) : List.of(offset));

        boolean isEpochInDoubt = stop == Stop.CRASH && offset == EPOCH_START - 1 && fault == Fault.ZEROS;
        assertThat(repair(own).rewrite(range, repair(other).read(range).batches()))
                .isEqualTo(!isEpochInDoubt);
        if (!isEpochInDoubt) {
            assertIntact();
        }
    }

    @Test
    void aCheckpointBoundsCorruptionAtTheLogEnd() throws IOException {
        corrupt(own, Fault.LENGTH, RECORDS - 1);
        assertThat(unreadable()).containsExactly(RECORDS - 1);
        restart(Stop.CLEAN);

        assertRepairs(RECORDS - 1);
    }

    @Test
    void aStartAfterACrashKeepsTheRecordsBehindCorruptionThatNobodyHasMet() throws IOException {
        corrupt(own, Fault.PAYLOAD, 22);
        restart(Stop.CRASH);
        restart(Stop.CRASH);

        assertRepairs(22);
    }

    @Test
    void theLogTakesRecordsWhileItIsCorrupt() throws IOException {
        corrupt(own, Fault.LENGTH, 22);
        restart(Stop.CRASH);
        own.log().append(batch(RECORDS), RECORDS);
        restart(Stop.CRASH);

        assertThat(own.log().logEndOffset()).isEqualTo(RECORDS + 1);
        assertThat(unreadable()).containsExactly(22);
    }

    @Test
    void aStartKeepsTheSegmentsBehindAMissingOne() throws IOException {
        int inFirst = own.records(0).size();
        own.log().close();
        Files.delete(own.files().segment(0));
        restart(Stop.CRASH);

        assertThat(own.opened().damaged()).isTrue();
        assertThat(repair(own).survey().ranges()).containsExactly(new Range(0, inFirst));
        LogFiles.openQueue(own.log());
        own.log().append(batch(RECORDS), RECORDS);
        restart(Stop.CLEAN);
        assertThat(own.log().logEndOffset()).isEqualTo(RECORDS + 1);
        assertThat(unreadable()).hasSize(inFirst).endsWith(inFirst - 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingSegmentIsRebuiltWithItsMarkerAndEpoch(boolean usesQueue) throws IOException {
        if (usesQueue) {
            LogFiles.openQueue(own.log());
        }
        own.log().truncateTo(10, 0);
        int number = own.files().segments().lastKey();
        for (int offset = 10; offset < 60; offset++) {
            own.log().appendEpoch(offset < EPOCH_START ? 0 : 1);
            own.log().append(batch(offset), offset);
            if (offset >= RECORDS) {
                other.log().append(batch(offset), offset);
            }
        }
        own.log().close();
        Files.delete(own.files().segment(number));
        restart(Stop.CRASH);

        Range range = repair(own).survey().ranges().get(0);
        assertThat(range.fromOffset()).isEqualTo(10);
        assertThat(repair(own).rewrite(range, repair(other).read(range).batches()))
                .isTrue();
        assertThat(repair(own).survey().ranges()).isEmpty();
        LogFiles.openQueue(own.log());
        own.log().append(batch(60), 60);
        own.log().close();
        Files.delete(own.files().checkpoint(number));
        own.reopenAfterCrash();
        assertThat(own.log().logEndOffset()).isEqualTo(61);
        assertThat(unreadable()).isEmpty();
        assertThat(repair(own).survey().foundAny()).isFalse();
    }

    @Test
    void theLostEndOfAnOlderSegmentIsRewritten() throws IOException {
        List<Long> records = own.records(0);
        own.log().close();
        own.cut(own.files().segment(0), records.get(5) + 100);
        restart(Stop.CRASH);

        Range range = new Range(5, records.size());
        assertThat(repair(own).rewrite(range, repair(other).read(range).batches()))
                .isTrue();
        own.log().appendEpoch(2);
        assertIntact();
    }

    @Test
    void aWriteThatAPowerFailureHasTornEndsTheLog() throws IOException {
        own.crash();
        corrupt(own, Fault.ZEROS, 22);
        own.startMachineAgain();
        own.recoverKeepingCorruption();

        assertThat(own.log().logEndOffset()).isEqualTo(22);
    }

    @Test
    void aBatchOfAnotherEpochOrSizeIsNotUsed() throws IOException {
        corrupt(own, Fault.ENVELOPE, 27);
        Range range = repair(own).survey().ranges().get(0);

        for (ByteBuffer foreign :
                List.of(TestBatches.batch(27, 1, 0, 1000, 1000), TestBatches.batch(27, 1, 1, 1000, 900))) {
            assertThat(repair(own).rewrite(range, List.of(new Stamped(foreign, 0))))
                    .isFalse();
        }
    }

    @Test
    void aReplicaThatHasTruncatedItsLogOffersTheQuarantinedBatches() throws IOException {
        corrupt(other, Fault.PAYLOAD, 3);
        assertThat(repair(other).read(new Range(3, 4)).isIntact()).isFalse();
        other.reopenClean();
        assertThat(other.log().logEndOffset()).isEqualTo(3);
        corrupt(own, Fault.PAYLOAD, 7);
        corrupt(own, Fault.PAYLOAD, 22);

        assertRepairs(7, 22);
    }

    @Test
    void aReplicaOffersTheBatchBehindItsOwnCorruptHeader() throws IOException {
        corrupt(other, Fault.LENGTH, 6);
        corrupt(own, Fault.LENGTH, 7);

        assertRepairs(7);
    }

    @Test
    void producerStateIsNotReplayedOverCorruptionUntilThatIsGivenUp() throws IOException {
        corrupt(own, Fault.ZEROS, 22);
        restart(Stop.CRASH);

        assertThatThrownBy(() -> own.log().fold(new BatchCount())).isInstanceOf(DamagedLogException.class);
        repair(own).giveUp(false);
        assertThat(own.log().fold(new BatchCount())).isTrue();
    }

    private void assertRepairs(int... offsets) throws IOException {
        List<Range> ranges = repair(own).survey().ranges();
        assertThat(ranges).hasSameSizeAs(offsets);
        for (int offset : offsets) {
            Range range = new Range(offset, offset + 1);
            assertThat(repair(own).rewrite(range, repair(other).read(range).batches()))
                    .isTrue();
        }
        assertIntact();
    }

    private void assertIntact() throws IOException {
        assertThat(repair(own).survey().ranges()).isEmpty();
        assertThat(unreadable()).isEmpty();
        own.reopenClean();
        assertThat(own.opened().damaged()).as(own.opened().detail()).isFalse();
        assertThat(own.log().logEndOffset()).isEqualTo(RECORDS);
        assertThat(repair(own).survey().foundAny()).isFalse();
    }

    private void restart(Stop stop) throws IOException {
        if (stop == Stop.CLEAN) {
            own.log().close();
        }
        own.crash();
        own.recoverKeepingCorruption();
    }

    private List<Integer> unreadable() throws IOException {
        List<Integer> offsets = new ArrayList<>();
        for (int offset = 0; offset < RECORDS; offset++) {
            try (LogSlice slice = own.log().readVerified(offset, 1, RECORDS)) {
                assertThat(slice.buffers()).containsExactly(batch(offset));
            } catch (DamagedLogException corrupt) {
                offsets.add(offset);
            }
        }
        return offsets;
    }

    private static LogRepair repair(LogFiles files) {
        return requireNonNull(LogRepair.of(files.log()));
    }

    private static void corrupt(LogFiles files, Fault fault, int offset) throws IOException {
        for (Path segment : files.files().segments().values()) {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
            for (int at = 0; at + 64 < Math.min(bytes.limit(), 64 << 10); at += 4) {
                if (bytes.slice(at + 32, 21).equals(batch(offset).slice(0, 21))) {
                    switch (fault) {
                        case PAYLOAD -> files.flip(segment, at + 500, 1);
                        case LENGTH -> files.flip(segment, at - 3, 1);
                        case ENVELOPE -> files.flip(segment, at + 15, 1);
                        case ZEROS -> files.zero(segment, at - 4, 1500);
                    }
                    return;
                }
            }
        }
        throw new AssertionError("no segment holds offset " + offset);
    }
}
