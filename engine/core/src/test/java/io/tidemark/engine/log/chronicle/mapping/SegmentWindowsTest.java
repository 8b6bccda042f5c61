// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.Polling;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.Platform;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.LogFiles;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentWindowsTest {
    private final Path directory;
    private final LogFiles files;
    private final List<ByteBuffer> written = new ArrayList<>();

    SegmentWindowsTest(@TempDir Path directory) throws IOException {
        this.directory = directory.toRealPath();
        files = new LogFiles(directory, LogConfig.DEFAULT);
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    @Test
    void onlyAShortSegmentIsReadWithoutReadAhead() throws IOException {
        assumeTrue(Platform.usesLinuxFacilities());

        appendAndReadAll(1_000);
        assertThat(flagsOfReadMappings()).singleElement().asString().contains(" rr");

        appendAndReadAll(300_000);
        assertThat(flagsOfReadMappings()).singleElement().asString().doesNotContain(" rr");
    }

    @Test
    void aSegmentIsReadWholeWhileItOutgrowsItsFirstWindow() throws IOException {
        for (int i = 0; i < 40; i++) {
            appendAndReadAll(10_000);
        }

        assertThat(files.log().logEndOffset()).isEqualTo(40);
    }

    @Test
    void theFirstReadOfAShortSegmentLoadsAllItsRecordsAndNotItsHole() throws Exception {
        assumeTrue(Platform.usesLinuxFacilities());
        int recordsEnd = 200 << 10;
        Path path = Files.write(directory.resolve("cold"), new byte[recordsEnd]);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(1 << 20);
            file.getFD().sync();
        }
        Process evict = new ProcessBuilder("dd", "if=" + path, "iflag=nocache", "count=0", "status=none").start();
        assertThat(evict.waitFor()).isZero();
        SegmentFile file = new SegmentFile(path);
        SegmentWindows windows = new SegmentWindows(file, () -> recordsEnd);

        MappedWindow window = windows.hold(100, 100, 0);

        MappedByteBuffer records = file.map(0, recordsEnd).bytes();
        Polling.await().until(records::isLoaded);
        assertThat(file.map(recordsEnd + (32 << 10), 4096).bytes().isLoaded()).isFalse();
        window.release();
        windows.retire();
        file.retire();
    }

    private void appendAndReadAll(int valueBytes) throws IOException {
        ByteBuffer batch = TestBatches.batch(written.size(), 1, 0, 1000, valueBytes);
        files.log().append(batch.duplicate(), written.size());
        written.add(batch);

        List<ByteBuffer> read = new ArrayList<>();
        files.log()
                .scan(
                        0,
                        found -> read.add(ByteBuffer.allocate(found.remaining())
                                .put(found)
                                .flip()));
        assertThat(read).isEqualTo(written);
    }

    private List<String> flagsOfReadMappings() throws IOException {
        List<String> flags = new ArrayList<>();
        boolean isOurs = false;
        for (String line : Files.readAllLines(Path.of("/proc/self/smaps"))) {
            isOurs |= line.contains(" r--s ") && line.contains(directory.toString());
            if (isOurs && line.startsWith("VmFlags:")) {
                flags.add(line);
                isOurs = false;
            }
        }
        return flags;
    }
}
