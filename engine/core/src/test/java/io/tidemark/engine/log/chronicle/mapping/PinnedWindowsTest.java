// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.LogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pinned batches keep their bytes, whatever happens to their log. */
class PinnedWindowsTest {
    private static final int BATCHES = 8;

    private final Path directory;
    private final LogFiles files;
    private final List<ByteBuffer> written = new ArrayList<>();

    /** Four batches fill a segment. */
    PinnedWindowsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        files = new LogFiles(directory, new LogConfig(450_000, Long.MAX_VALUE, 1 << 20));
        for (int i = 0; i < BATCHES; i++) {
            written.add(TestBatches.batch(i, 1, 0, 1000, 100_000));
            files.log().append(written.get(i).duplicate(), i);
        }
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    private @Nullable PinnedBatches tryPin(long from, long to) throws IOException {
        try (LogSlice slice = files.log().readVerified(from, 1 << 20, to)) {
            return slice.pin();
        }
    }

    private PinnedBatches pin(long from, long to) throws IOException {
        return Objects.requireNonNull(tryPin(from, to));
    }

    private void append(int batches, int valueBytes) throws IOException {
        for (int i = 0; i < batches; i++) {
            long end = files.log().logEndOffset();
            files.log().append(TestBatches.batch(end, 1, 1, 2000, valueBytes), end);
        }
    }

    @Test
    void outlastATruncationAndTheBatchesThatReplaceThem() throws IOException {
        try (PinnedBatches pinned = pin(0, BATCHES)) {
            files.log().truncateTo(2, 1);
            append(BATCHES, 100_000);
            files.reopenClean();

            assertThat(pinned.buffers()).isEqualTo(written);
        }
    }

    @Test
    void outlastAnIdleLogWithoutBeingOrphaned() throws IOException {
        try (PinnedBatches pinned = pin(0, BATCHES)) {
            files.log().rest();

            assertThat(pinned.buffers()).isEqualTo(written);
            assertThat(pinned.isOrphaned()).isFalse();
        }
    }

    @Test
    void outlastTheirFilesAndReleaseThemWithTheLastPin() throws IOException {
        PinnedBatches first = pin(0, BATCHES);
        PinnedBatches second = pin(0, BATCHES);
        files.log().trimTo(BATCHES);
        files.log().close();
        files.store().delete(LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition());
        first.close();
        first.close();

        assertThat(files.files().segment(0)).doesNotExist();
        assertThat(second.buffers()).isEqualTo(written);
        assertThat(second.isOrphaned()).isTrue();

        second.close();
        // Chronicle releases its own, writable mappings in the background.
        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .noneMatch(line -> line.contains(directory.toString()) && line.contains(" r--s "));
    }

    @Test
    void outlastTheRepairOfACorruptBatchBeforeThem() throws IOException {
        try (PinnedBatches pinned = pin(6, BATCHES)) {
            files.flip(files.files().segment(1), files.records(1).get(1) + 5_000, 1);
            files.reopenAfterCrash();
            assertThat(files.log().logEndOffset()).isEqualTo(5);
            append(BATCHES, 100_000);
            files.reopenClean();

            assertThat(pinned.buffers()).isEqualTo(written.subList(6, BATCHES));
        }
    }

    @Test
    void anUnreadablePageIsAnErrorBeforeAnythingIsSent() throws IOException {
        try (LogSlice slice = files.log().read(BATCHES - 1, 1 << 20, BATCHES)) {
            files.cut(files.files().segment(1), files.records(1).get(3) + 50_000);

            assertThatThrownBy(slice::pin).isInstanceOf(UncheckedIOException.class);
        }
        files.abandon();
    }

    @Test
    void smallReadsAndSmallBatchesAreNotPinned() throws IOException {
        append(1, 30_000);
        append(100, 1_000);

        assertThat(tryPin(BATCHES, BATCHES + 1)).isNull();
        assertThat(tryPin(BATCHES + 1, BATCHES + 101)).isNull();
        assertThat(tryPin(BATCHES + 101, BATCHES + 101)).isNull();
    }
}
