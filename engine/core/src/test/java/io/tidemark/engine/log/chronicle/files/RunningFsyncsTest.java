// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.engine.log.chronicle.FaultyFiles;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing a channel under an fsync would wait for it, and then make it start again. */
class RunningFsyncsTest {
    private final Path file;
    private Closeable duringFsync = () -> {};
    private int fsyncs;

    RunningFsyncsTest(@TempDir Path directory) throws IOException {
        FaultyFiles files = new FaultyFiles((operation, path) -> {
            if (operation == Operation.FORCE && path.endsWith("file") && fsyncs++ == 0) {
                duringFsync.close();
            }
        });
        file = files.of(Files.createFile(directory.resolve("file")));
    }

    @Test
    void releasingASegmentDoesNotDisturbItsFsync() throws IOException {
        SegmentFile segment = new SegmentFile(file);
        duringFsync = segment::release;

        segment.force();

        assertThat(fsyncs).isEqualTo(1);
    }

    @Test
    void releasingAMarkFileDoesNotDisturbItsFsync() throws IOException {
        try (MarkFile mark = MarkFile.open(file)) {
            duringFsync = mark::rest;
            mark.force();
        }

        assertThat(fsyncs).isEqualTo(1);
    }

    @Test
    void anFsyncThatOverlapsAFailedOneFailsToo() throws Exception {
        SegmentFile segment = new SegmentFile(file);
        FutureTask<Void> overlapping = new FutureTask<>(() -> {
            segment.force();
            return null;
        });
        Thread other = new Thread(overlapping);
        duringFsync = () -> {
            other.start();
            await().pollDelay(Duration.ZERO)
                    .until(() -> other.getState() == Thread.State.BLOCKED || overlapping.isDone());
            throw new IOException("Input/output error");
        };

        assertThatThrownBy(segment::force).hasMessage("Input/output error");

        assertThatThrownBy(overlapping::get).hasRootCauseMessage("Input/output error");
        segment.release();
    }

    @Test
    void theLastOfOverlappingFsyncsClosesTheChannel() throws IOException {
        RunningFsyncs running = new RunningFsyncs();
        try (FileChannel channel = FileChannel.open(file)) {
            duringFsync = () -> {
                running.closeWhenDone(channel);
                running.force(channel, false);
                assertThat(channel.isOpen()).isTrue();
            };

            running.force(channel, false);

            assertThat(channel.isOpen()).isFalse();
        }
    }
}
