// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueueWarmUpTest {
    @Test
    void leavesNothingBehindEvenAfterAnInterruptedRun(@TempDir Path directory) throws IOException {
        SegmentFiles leftover = new SegmentFiles(Files.createDirectory(directory.resolve("warm-up")));
        Files.writeString(leftover.queueMetadata(), "torn");

        assertThat(QueueWarmUp.run(directory)).isTrue();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFailureDoesNotStopTheNode(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("warm-up"));

        assertThat(QueueWarmUp.run(directory)).isFalse();
    }
}
