// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.space.PosixSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Appends to a log that has closed its files. */
class ClosedQueueTest {
    private static final LogConfig ONE_SEGMENT = new LogConfig(1 << 28, Long.MAX_VALUE, 1 << 20);

    @TempDir
    private Path directory = Path.of("");

    /** The queue rewrites the file's header, so a wrong one shows only while the queue is still closed. */
    @Test
    void theFileIsTheOneThatTheQueueWouldHaveWrittenRightAfterARest() throws IOException {
        assertSameContent(write("rested", true, 2), write("open", false, 2));
    }

    /** Passes two records that the queue indexes. */
    @Test
    void theFileIsTheOneThatTheQueueWouldHaveWritten() throws IOException {
        int batches = 2 * QueueHeader.INDEX_SPACING + 100;
        assertSameContent(write("rested", true, batches), write("open", false, batches));
    }

    /** Space is reserved in the background, so the number of zeros after the last record varies. */
    private static void assertSameContent(Path actual, Path expected) throws IOException {
        int length = Math.toIntExact(Math.max(Files.size(actual), Files.size(expected)));
        assertThat(Arrays.mismatch(
                        Arrays.copyOf(Files.readAllBytes(actual), length),
                        Arrays.copyOf(Files.readAllBytes(expected), length)))
                .as("position of the first difference")
                .isEqualTo(-1);
    }

    private Path write(String name, boolean rests, int batches) throws IOException {
        Path root = Files.createDirectory(directory.resolve(name));
        Random random = new Random(1);
        try (ChronicleLogStore store = ChronicleLogStore.open(root, PosixSpace.open(root), () -> 1000, null)) {
            PartitionLog log = store.open("orders", LogFiles.IDENTITY.topicId(), 5, ONE_SEGMENT)
                    .log();
            LogFiles.openQueue(log);
            for (int offset = 0; offset < batches; offset++) {
                int epoch = offset / 300;
                log.appendEpoch(epoch);
                int valueBytes = random.nextInt(offset % 97 == 0 ? 100_000 : 200);
                log.append(TestBatches.batch(offset, 1, epoch, 1000, valueBytes), offset);
                if (rests && offset % 50 == 0) {
                    log.rest();
                }
            }
        }
        return LogFiles.notOpened(root).files().segment(0);
    }

    @Test
    void theQueueStaysClosedAfterARestOrARestart() throws IOException {
        LogFiles log = new LogFiles(directory, ONE_SEGMENT);
        LogFiles.openQueue(log.log());
        log.fill(1);
        log.log().rest();
        Files.delete(log.files().queueMetadata());

        log.fill(2);
        log.reopenClean();
        log.log().appendEpoch(1);
        log.log().append(TestBatches.batch(3, 1, 1, 1000, 10), 3);

        assertThat(log.files().queueMetadata()).doesNotExist();
        log.reopenAfterCrash();
        assertThat(log.opened().damaged()).as(log.opened().detail()).isFalse();
        assertThat(log.log().logEndOffset()).isEqualTo(4);
        log.close();
    }

    @Test
    void damageToARecordThatWasWrittenWithoutTheQueueIsReported() throws IOException {
        LogFiles log = new LogFiles(directory, ONE_SEGMENT);
        log.fill(1);
        log.log().rest();
        log.fill(1);
        log.crash();
        log.flip(log.files().segment(0), log.records(0).get(1) + 500, 1);

        log.recover();

        assertThat(log.opened().damaged()).isTrue();
        log.close();
    }
}
