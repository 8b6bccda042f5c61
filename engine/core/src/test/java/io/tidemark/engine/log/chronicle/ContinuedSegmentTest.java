// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A killed process's last segment takes further records, unless the process was in the middle of an append. */
class ContinuedSegmentTest {
    @TempDir
    private Path directory = Path.of("");

    private LogFiles files = LogFiles.notOpened(directory);

    @BeforeAll
    static void needsABootId() {
        assumeTrue(BootId.current() != BootId.UNKNOWN);
    }

    @BeforeEach
    void fill() throws IOException {
        files = new LogFiles(directory, new LogConfig(1 << 28, Long.MAX_VALUE, 1 << 20));
        files.fill(3);
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    private void assertSegmentsAfterAnAppend(Integer... numbers) throws IOException {
        assertThat(files.opened().damaged()).as(files.opened().detail()).isFalse();
        files.assertSound();
        assertThat(files.files().segments()).containsOnlyKeys(numbers);
    }

    @Test
    void theFirstAppendAfterAKillNeedsNoFsync() throws IOException {
        List<Path> forced = new ArrayList<>();
        Path root = new FaultyFiles((operation, file) -> {
                    if (operation == Operation.FORCE) {
                        forced.add(file);
                    }
                })
                .of(directory);
        files.log().flush();
        files.crash();

        SteppedLog next = new SteppedLog(root);
        next.log.append(TestBatches.batch(3, 1), 3);
        next.keepHouse();
        next.log.release();

        assertThat(forced).isEmpty();
    }

    @Test
    void theQueueContinuesItToo() throws IOException {
        files.fill(QueueHeader.INDEX_SPACING);
        files.reopenAfterCrash();
        files.fill(QueueHeader.INDEX_SPACING);
        files.reopenAfterCrash();

        assertSegmentsAfterAnAppend(0);
    }

    /** The body of a large record is written before its header, and may start with zeros. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 4, 40, 5_000, 900_000})
    void anyByteAfterTheLastRecordEndsIt(int distance) throws IOException {
        files.crash();
        files.flip(files.files().segment(0), end() + distance, 0x80);
        files.recover();

        assertSegmentsAfterAnAppend(0, 1);
    }

    @Test
    void aRecordThatTheQueuesHeaderLacksEndsIt() throws IOException {
        files.crash();
        SegmentFile file = new SegmentFile(files.files().segment(0));
        QueueHeader.setLastRecord(file, 1, files.records(0).get(1) - DocumentHeader.BYTES);
        file.retire();
        files.recover();

        assertThat(files.log().logEndOffset()).isEqualTo(3);
        assertSegmentsAfterAnAppend(0, 1);
    }

    @Test
    void aRebootEndsItOnceHoweverManyKillsFollow() throws IOException {
        files.crash();
        files.reboot();
        files.recover();
        files.reopenAfterCrash();
        files.fill(1);
        files.reopenAfterCrash();

        assertSegmentsAfterAnAppend(0, 1);
    }

    private long end() throws IOException {
        ByteBuffer last = TestBatches.batch(2, 1, 0, 1000, 1000);
        return DocumentHeader.align(files.records(0).get(2) + Envelope.BYTES + last.remaining());
    }
}
