// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.LogStore.OpenedLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.space.PosixSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that pass the queue's appender by. */
class LongRecordsTest {
    private static final LogConfig ONE_SEGMENT = new LogConfig(1 << 28, Long.MAX_VALUE, 1 << 20);
    private static final int LONG_BYTES = 9_000;
    private static final int SHORT_BYTES = 10;
    /** More than one part of the queue's index holds. */
    private static final int RECORDS = 66_000;

    private static final int PAGE_BYTES = 4096;
    private static final int BEFORE = 4;

    @TempDir
    private Path directory = Path.of("");

    @Test
    void theQueueItselfFindsEachRecordAmongShortAndLongOnes() throws IOException {
        LogFiles log = new LogFiles(directory, ONE_SEGMENT);
        for (int record = 0; record < RECORDS; record++) {
            log.log().append(batch(record), record);
        }
        log.close();
        SegmentCycle cycle = new SegmentCycle();
        try (ChronicleQueue queue = SingleChronicleQueueBuilder.binary(
                                log.files().directory())
                        .rollCycle(cycle)
                        .timeProvider(new SegmentClock(0))
                        .build();
                ExcerptTailer tailer = queue.createTailer()) {
            assertThat(cycle.toSequenceNumber(queue.lastIndex())).isEqualTo(RECORDS - 1);
            for (int record = 0; record < RECORDS; record++) {
                assertNextIs(tailer, record);
            }
            for (int record = RECORDS - 1; record >= 0; record -= 97) {
                assertThat(tailer.moveToIndex(cycle.toIndex(0, record))).isTrue();
                assertNextIs(tailer, record);
            }
        }
    }

    /** Runs of either kind, and each kind beside what the queue enters in its index. */
    private static ByteBuffer batch(int record) {
        boolean isAmongShort = record % 1000 > 900 && record % 3 == 0;
        boolean isLong = record % 1000 < 200 || isAmongShort || record > RECORDS - 500;
        return TestBatches.batch(record, 1, 0, 1000, isLong ? LONG_BYTES : SHORT_BYTES);
    }

    private static void assertNextIs(ExcerptTailer tailer, int record) {
        try (DocumentContext document = tailer.readingDocument()) {
            assertThat(document.isPresent()).as("record " + record).isTrue();
            Bytes<?> bytes = document.wire().bytes();
            bytes.readSkip(Envelope.BYTES);
            ByteBuffer expected = batch(record);
            assertThat(bytes.readRemaining()).as("record " + record).isEqualTo(expected.remaining());
            assertThat(ByteBuffer.wrap(bytes.toByteArray()))
                    .as("record " + record)
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {LONG_BYTES, 60_000, 100_000})
    void aRecordWhoseWriteIsCutOffIsNoRecordAndNoDamage(int valueBytes) throws IOException {
        int failing = 1;
        while (failsAt(failing, valueBytes)) {
            failing++;
        }
        assertThat(failing).as("writes of a record, and one").isGreaterThan(1);
    }

    /** False if the record takes fewer writes. */
    private boolean failsAt(int failing, int valueBytes) throws IOException {
        Path root = Files.createDirectory(directory.resolve("write-" + failing));
        AtomicInteger writes = new AtomicInteger(Integer.MIN_VALUE);
        FaultyFiles disk = new FaultyFiles((operation, file) -> {
            if (operation == Operation.WRITE && writes.incrementAndGet() == failing) {
                throw new IOException("Input/output error");
            }
        });
        ChronicleLogStore store =
                ChronicleLogStore.open(disk.of(root), PosixSpace.open(root), () -> 1000, BatchCount::new);
        PartitionLog log = open(store).log();
        LogFiles.openQueue(log);
        appendLong(log, BEFORE);
        writes.set(0);
        boolean failed = !appends(log, TestBatches.batch(BEFORE, 1, 0, 1000, valueBytes));
        store.abandon();
        ChronicleLogStore again = ChronicleLogStore.open(root);
        OpenedLog opened = open(again);
        assertThat(opened.damaged()).as(opened.detail()).isFalse();
        assertThat(opened.log().logEndOffset()).isEqualTo(failed ? BEFORE : BEFORE + 1);
        again.close();
        return failed;
    }

    private static boolean appends(PartitionLog log, ByteBuffer batch) throws IOException {
        try {
            log.append(batch, BEFORE);
            return true;
        } catch (LogFailedException reported) {
            return false;
        }
    }

    @Test
    void aFinishedRecordWithoutItsEndIsDamage() throws IOException {
        LogFiles log = new LogFiles(directory, ONE_SEGMENT);
        appendLong(log.log(), BEFORE);
        log.crash();
        Path segment = log.files().segment(0);
        log.zero(segment, log.records(0).get(BEFORE - 1) + PAGE_BYTES, PAGE_BYTES);
        log.recover();
        assertThat(log.opened().damaged()).isTrue();
        assertThat(log.log().logEndOffset()).isEqualTo(BEFORE - 1);
        log.close();
    }

    private static void appendLong(PartitionLog log, int count) throws IOException {
        for (int offset = 0; offset < count; offset++) {
            log.append(TestBatches.batch(offset, 1, 0, 1000, LONG_BYTES), offset);
        }
    }

    private static OpenedLog open(ChronicleLogStore store) throws IOException {
        return store.open("orders", LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition(), ONE_SEGMENT);
    }
}
