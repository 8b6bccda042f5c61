// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Raft log whose open segment has 1 MiB when the descriptors run out in term 3. */
class LogRoomTest {
    private static final int MIB = 1 << 20;

    private boolean hasDescriptors = true;
    private final LogRoom room = new LogRoom(() -> hasDescriptors, 4L * MIB);
    private Path segment = Path.of("");

    @BeforeEach
    void runOut(@TempDir Path directory) throws IOException {
        segment = Files.write(directory.resolve("log_inprogress_7"), new byte[MIB]);
        room.locate(directory);
        assertThat(room.admits(1, 3)).isTrue();
        hasDescriptors = false;
    }

    @Test
    void entriesPassUntilTheSegmentMayFillAndAgainAfterTheShortage() {
        assertThat(room.admits(MIB, 3)).isTrue();
        assertThat(room.admits(MIB, 3)).isFalse();

        hasDescriptors = true;
        assertThat(room.admits(MIB, 3)).isTrue();
    }

    @Test
    void aNewTermHasToWait() {
        assertThat(room.admits(1, 4)).isFalse();
    }

    @Test
    void entriesWaitIfTheOpenSegmentIsNotKnown() throws IOException {
        Files.move(segment, segment.resolveSibling("log_7-9"));

        assertThat(room.admits(1, 3)).isFalse();
    }
}
