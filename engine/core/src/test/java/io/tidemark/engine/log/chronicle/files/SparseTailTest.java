// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.chronicle.LogFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery skips holes and zeros, but no record between them. */
class SparseTailTest {
    @TempDir
    private Path dir = Path.of("");

    @ParameterizedTest
    @ValueSource(ints = {(32 << 10) - 4, 36 << 10, (1 << 20) - 4, (9 << 20) + 4})
    void aRecordFarBeyondTheEndIsCorruption(int position) throws IOException {
        LogFiles files = new LogFiles(dir);
        try {
            files.fill(2);
            files.crash();
            List<Long> records = files.records(0);
            byte[] record = new byte[(int) (records.get(1) - records.get(0))];
            try (RandomAccessFile file =
                    new RandomAccessFile(files.files().segment(0).toFile(), "rw")) {
                file.seek(records.get(0) - DocumentHeader.BYTES);
                file.readFully(record);
                file.getChannel()
                        .map(FileChannel.MapMode.READ_WRITE, position, record.length)
                        .put(record);
            }
            files.recover();
            assertThat(files.opened().detail()).contains("unexpected records after the end");
        } finally {
            files.close();
        }
    }

    @Test
    void skippingZerosStopsAtAHeaderWhicheverOfItsBytesIsSet() throws IOException {
        for (int set = (32 << 10) - 4; set < (32 << 10) + 8; set++) {
            byte[] content = new byte[40_001];
            content[set] = 1;
            SegmentFile file = new SegmentFile(Files.write(dir.resolve("file" + set), content));
            try {
                ScanBuffer in = new ScanBuffer(file, Pace.UNBOUNDED);
                long header = set & -4;
                assertThat(in.skipZeros(0, content.length)).isEqualTo(header);
                assertThat(in.skipZeros(header + 4, content.length)).isGreaterThanOrEqualTo(content.length);
            } finally {
                file.retire();
            }
        }
    }

    @Test
    void theTailStartsAfterTheLastDataEvenBeyondFourGib() throws IOException {
        Path path = dir.resolve("sparse");
        long length = 6L << 30;
        long last = 5L << 30;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(1 << 20);
            assumeTrue(SparseTail.start(path, 0, 1 << 20) == 0, "the file system does not report holes");
            file.setLength(length);
            file.write(1);
            file.seek(last);
            file.write(1);
        }
        assertThat(SparseTail.start(path, 0, length)).isStrictlyBetween(last, length);
    }

    @Test
    void nothingIsSkippedIfTheFileCannotBeOpened() {
        assertThat(SparseTail.start(dir.resolve("missing"), 0, 100)).isEqualTo(100);
    }
}
