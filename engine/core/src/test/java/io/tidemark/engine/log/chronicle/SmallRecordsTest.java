// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a fast log stores small records through the mapping. The others make two positioned writes for each, and no more. */
class SmallRecordsTest {
    private static final LogConfig ONE_SEGMENT = new LogConfig(1 << 28, Long.MAX_VALUE, 1 << 20);
    private static final int VALUE_BYTES = 1_000;
    /** Enough to open the queue and to count as fast. The next record that the queue indexes is far away. */
    private static final int BURST = 2_100;

    private static final int COUNTED = 100;

    @TempDir
    private Path directory = Path.of("");

    private final AtomicLong nowMs = new AtomicLong(1_000);
    private final AtomicInteger writes = new AtomicInteger();
    private volatile int failingWrite = -1;
    private ChronicleLogStore store;
    private PartitionLog log;

    @BeforeEach
    void startFastLog() throws IOException {
        FaultyFiles disk = new FaultyFiles((operation, file) -> {
            if (operation == Operation.WRITE
                    && file.toString().endsWith(".cq4")
                    && writes.incrementAndGet() == failingWrite) {
                throw new IOException("Input/output error");
            }
        });
        store = ChronicleLogStore.open(disk.of(directory), PosixSpace.open(directory), nowMs::get, BatchCount::new);
        log = open().log();
        append(BURST, 0, false);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void aFastLogUsesTheMappingAlsoAfterOneFsync() throws IOException {
        log.flush();
        assertThat(append(COUNTED, 0, false)).isLessThan(COUNTED / 10);
    }

    @Test
    void aSlowLogUsesPositionedWritesUntilItIsFastAgain() throws IOException {
        append(1, AppendPace.WINDOW_MS, false);
        assertThat(append(COUNTED, 100, false)).isEqualTo(2 * COUNTED);
        append(BURST, 0, false);
        assertThat(append(COUNTED, 0, false)).isLessThan(COUNTED / 10);
    }

    @Test
    void aFlushedLogUsesPositionedWritesAtAnyRate() throws IOException {
        for (int round = 0; round < BURST / COUNTED; round++) {
            append(COUNTED, 0, false);
            log.flush();
        }
        assertThat(append(10, 0, true)).isEqualTo(20);
    }

    @Test
    void theQueueAndRecoveryFindEveryRecordOfALogThatChangesItsPace() throws IOException {
        for (int round = 0; round < 3; round++) {
            append(1_100, 10, false);
            append(BURST, 0, false);
            append(5, 0, true);
        }
        long endOffset = log.logEndOffset();
        assertThat(recover().logEndOffset()).isEqualTo(endOffset);
        store.close();
        SegmentCycle cycle = new SegmentCycle();
        try (ChronicleQueue queue = SingleChronicleQueueBuilder.binary(
                                LogFiles.notOpened(directory).files().directory())
                        .rollCycle(cycle)
                        .timeProvider(new SegmentClock(0))
                        .build();
                ExcerptTailer tailer = queue.createTailer()) {
            assertThat(cycle.toSequenceNumber(queue.lastIndex())).isEqualTo(endOffset - 1);
            for (long offset = 0; offset < endOffset; offset++) {
                assertNextIs(tailer, offset);
            }
            for (long offset = endOffset - 1; offset >= 0; offset -= 97) {
                assertThat(tailer.moveToIndex(cycle.toIndex(0, offset))).isTrue();
                assertNextIs(tailer, offset);
            }
        }
        store = ChronicleLogStore.open(directory);
    }

    /** The second write registers a record that is already complete. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aFailedWriteFailsTheLogAndLeavesNoDamage(int failing) throws IOException {
        append(1, AppendPace.WINDOW_MS, false);
        long endOffset = log.logEndOffset();
        failingWrite = writes.get() + failing;
        assertThatThrownBy(() -> append(1, 0, false)).isInstanceOf(LogFailedException.class);
        log = recover();
        assertThat(log.logEndOffset()).isEqualTo(endOffset + failing - 1);
        append(3, 0, false);
        assertThat(recover().logEndOffset()).isEqualTo(endOffset + failing + 2);
    }

    @Test
    void aSlowLogRefusesToAppendToAFileThatWasTruncated() throws IOException {
        append(1, AppendPace.WINDOW_MS, false);
        LogFiles files = LogFiles.notOpened(directory);
        files.cut(files.files().segment(0), 1 << 20);
        assertThatThrownBy(() -> append(1, 0, false)).isInstanceOf(IOException.class);
        store.abandon();
        store = ChronicleLogStore.open(directory);
    }

    /** Returns the number of positioned writes to the segment. */
    private int append(int count, long pauseMs, boolean flushesEach) throws IOException {
        int before = writes.get();
        for (int record = 0; record < count; record++) {
            nowMs.addAndGet(pauseMs);
            log.append(batch(log.logEndOffset()), log.logEndOffset());
            if (flushesEach) {
                log.flush();
            }
        }
        return writes.get() - before;
    }

    private PartitionLog recover() throws IOException {
        store.abandon();
        store = ChronicleLogStore.open(directory);
        OpenedLog opened = open();
        assertThat(opened.damaged()).as(opened.detail()).isFalse();
        return opened.log();
    }

    private OpenedLog open() throws IOException {
        return store.open("orders", LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition(), ONE_SEGMENT);
    }

    private static ByteBuffer batch(long offset) {
        return TestBatches.batch(offset, 1, 0, 1000, VALUE_BYTES);
    }

    private static void assertNextIs(ExcerptTailer tailer, long offset) {
        try (DocumentContext document = tailer.readingDocument()) {
            assertThat(document.isPresent()).as("record " + offset).isTrue();
            Bytes<?> bytes = document.wire().bytes();
            bytes.readSkip(Envelope.BYTES);
            assertThat(ByteBuffer.wrap(bytes.toByteArray())).isEqualTo(batch(offset));
        }
    }
}
