// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumReserveTest {
    private static final long MIB = 1 << 20;
    private static final long RESERVE_BYTES = 16 * MIB;

    private final List<String> fatal = new ArrayList<>();
    /** The free space if there were no reserve. */
    private long roomBytes = 10 * RESERVE_BYTES;

    private final Path directory;
    private final Path file;

    QuorumReserveTest(@TempDir Path directory) {
        this.directory = directory;
        this.file = directory.resolve("quorum-reserve");
    }

    @Test
    void takesRealBlocksOnce() throws Exception {
        reserve().take();
        assertThat(file).hasSize(RESERVE_BYTES);
        var before = Files.getLastModifiedTime(file);
        reserve().take();
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(before);
    }

    @Test
    void aReserveThatWasCutShortIsTakenAgain() throws Exception {
        Files.write(file, new byte[7]);
        reserve().take();
        assertThat(file).hasSize(RESERVE_BYTES);
    }

    @Test
    void keepsTheNodeRunningWhenTheDiskFillsAndGrowsBack() throws Exception {
        QuorumReserve reserve = reserve();
        reserve.take();

        fillDisk();
        reserve.check();
        reserve.check();
        assertThat(freeBytes()).isEqualTo(RESERVE_BYTES / 2);

        roomBytes += 2 * RESERVE_BYTES;
        reserve.check();
        reserve.check();
        assertThat(file).hasSize(RESERVE_BYTES);
        assertThat(fatal).isEmpty();
    }

    @Test
    void theNodeStopsWhenTheReleasedSpaceIsTakenTooAndCanStartAgain() throws Exception {
        QuorumReserve reserve = reserve();
        reserve.take();
        for (int i = 0; i < 5; i++) {
            fillDisk();
            reserve.check();
        }
        assertThat(fatal).singleElement().asString().contains("free some space").doesNotContain("\n");

        QuorumReserve restarted = reserve();
        restarted.take();
        restarted.check();
        assertThat(freeBytes()).isEqualTo(RESERVE_BYTES / 4);
        assertThat(fatal).hasSize(1);
    }

    /** A stored directory may have had its reserve deleted at the stop, which left 16 to 24 MiB plus its preallocations. */
    @ParameterizedTest
    @ValueSource(ints = {2, 16, 24, 31})
    void startsWithLittleSpaceAndNoReserve(int freeMib) throws Exception {
        roomBytes = freeMib * MIB;
        QuorumReserve reserve = reserve();
        reserve.take();
        reserve.check();
        assertThat(freeBytes()).isGreaterThanOrEqualTo(Math.min(roomBytes, RESERVE_BYTES / 2));
        assertThat(fatal).isEmpty();
    }

    @Test
    void refusesToStartWithoutRoomForAVote() {
        roomBytes = 4096;
        assertThatThrownBy(() -> reserve().take())
                .isInstanceOf(QuorumStartException.class)
                .hasMessageContaining("only 4 KiB are free");
    }

    private void fillDisk() {
        roomBytes -= freeBytes();
    }

    private long freeBytes() {
        return roomBytes - file.toFile().length();
    }

    private QuorumReserve reserve() {
        return new QuorumReserve(directory, RESERVE_BYTES, this::freeBytes, (reason, cause) -> fatal.add(reason));
    }
}
