// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.chronicle.NoSpace;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.MappedBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PagesAheadTest {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final long CHUNK_BYTES = 4 * MIB;
    private static final long OVERLAP_BYTES = MIB;
    private static final int RECORD_BYTES = 2 << 10;
    private static final byte USED = 7;

    private final Kernel kernel = new Kernel();
    private long nowNanos;
    private final PagesAhead pages = new PagesAhead(kernel, () -> nowNanos);
    private final List<MappedBytes> mappings = new ArrayList<>();

    @TempDir
    private Path dir = Path.of("");

    private Path path = Path.of("");
    private SegmentFile file = new SegmentFile(path);
    private BytesStore<?, ?> mapping = BytesStore.empty();

    @BeforeEach
    void begin() throws IOException {
        path = dir.resolve("segment");
        byte[] used = new byte[(int) (CHUNK_BYTES + OVERLAP_BYTES)];
        Arrays.fill(used, USED);
        Files.write(path, used);
        file = new SegmentFile(path);
        mapping = mappingOf(0);
        pages.enter(mapping);
    }

    @AfterEach
    void release() throws IOException {
        mappings.forEach(MappedBytes::releaseLast);
        file.retire();
    }

    @Test
    void atMostAQuarterOfTheFileAndNeverMoreThan256KibIsMadeAhead() throws IOException {
        make(127 * KIB);
        make(400 * KIB);
        make(2 * MIB);
        assertThat(kernel.populated).containsExactly(pages(400 * KIB, 100 * KIB), pages(2 * MIB, 256 * KIB));
    }

    @Test
    void theNextAreMadeWhenARecordReachesBeyondThem() throws IOException {
        make(2 * MIB);
        make(2 * MIB + 256 * KIB - RECORD_BYTES);
        assertThat(kernel.populated).hasSize(1);
        make(2 * MIB + 255 * KIB);
        assertThat(kernel.populated).containsExactly(pages(2 * MIB, 256 * KIB), pages(2 * MIB + 256 * KIB, 256 * KIB));
    }

    @Test
    void noByteBeforeTheRecordIsTouchedAndTheNextAreZero() throws IOException {
        long start = 2 * MIB + 100;
        make(start);
        byte[] content = Files.readAllBytes(path);
        long from = 2 * MIB + 4 * KIB;
        for (int at = 0; at < content.length; at++) {
            boolean isMade = at >= from && at < from + 256 * KIB;
            if (content[at] != (isMade ? 0 : USED)) {
                assertThat(content[at]).as("byte " + at).isEqualTo(isMade ? 0 : USED);
            }
        }
        assertThat(kernel.populated).containsExactly(pages(from, 256 * KIB));
    }

    @Test
    void recordsThatPassedTheMappingAreNotOverwritten() throws IOException {
        make(2 * MIB);
        make(3 * MIB + 1);
        assertThat(kernel.populated).containsExactly(pages(2 * MIB, 256 * KIB), pages(3 * MIB + 4 * KIB, 256 * KIB));
    }

    @Test
    void noPageIsMadeWithoutABlockNorBeyondTheMapping() throws IOException {
        make(2 * MIB, 2 * MIB + 103 * KIB);
        long end = mapping.safeLimit();
        make(end - 200 * KIB);
        assertThat(kernel.populated).containsExactly(pages(2 * MIB, 100 * KIB), pages(end - 200 * KIB, 200 * KIB));
    }

    @Test
    void readAheadIsDisabledOncePerMapping() throws IOException {
        BytesStore<?, ?> second = mappingOf(CHUNK_BYTES);
        pages.enter(second);
        pages.enter(second);
        assertThat(kernel.alone)
                .hasSize(2)
                .endsWith(second.addressForWrite(CHUNK_BYTES) + " " + (CHUNK_BYTES + OVERLAP_BYTES));
    }

    @Test
    void aNewFileBeginsWithPagesForAllThatTheQueueTouchesAtFirst() throws IOException {
        pages.begin(file);
        byte[] content = Files.readAllBytes(path);
        assertThat(Arrays.copyOf(content, (int) (32 * KIB))).containsOnly(0);
        assertThat(content[(int) (32 * KIB)]).isEqualTo(USED);
    }

    @Test
    void onlyASlowLogReleasesThePagesBetweenTheHeaderAndItsRecord() throws IOException {
        make(MIB + 100);
        assertThat(kernel.released).isEmpty();
        makeAfterASecond(2 * MIB + 100);
        makeAfterASecond(3 * MIB + 100);
        assertThat(kernel.released).containsExactly(pages(32 * KIB, 2 * MIB - 32 * KIB), pages(2 * MIB, MIB));
    }

    @Test
    void aLogGetsThePagesThatItFillsInASecond() throws IOException {
        make(2 * MIB);
        nowNanos += 60_000_000_000L;
        make(2 * MIB + 256 * KIB);
        nowNanos += 250_000_000;
        make(2 * MIB + 288 * KIB);
        nowNanos += 1_000_000;
        make(2 * MIB + 416 * KIB);
        assertThat(kernel.populated)
                .containsExactly(
                        pages(2 * MIB, 256 * KIB),
                        pages(2 * MIB + 256 * KIB, 32 * KIB),
                        pages(2 * MIB + 288 * KIB, 128 * KIB),
                        pages(2 * MIB + 416 * KIB, 256 * KIB));
    }

    @Test
    void nothingOutsideTheCurrentMappingIsReleased() throws IOException {
        pages.enter(mappingOf(CHUNK_BYTES));
        makeAfterASecond(CHUNK_BYTES);
        makeAfterASecond(CHUNK_BYTES + MIB + 100);
        assertThat(kernel.released).containsExactly(pages(CHUNK_BYTES, MIB));
    }

    @Test
    void releasedPagesKeepWhatWasNotFsynced() throws IOException {
        mapping.writeByte(MIB, (byte) 42);
        PortableSpace.bestFor(dir).depopulate(mapping.addressForWrite(MIB), MIB);
        assertThat(Files.readAllBytes(path)[(int) MIB]).isEqualTo((byte) 42);
        assertThat(mapping.readByte(MIB)).isEqualTo((byte) 42);
    }

    private void makeAfterASecond(long start) throws IOException {
        nowNanos += 1_000_000_000;
        make(start);
    }

    private void make(long start) throws IOException {
        make(start, Long.MAX_VALUE);
    }

    private void make(long start, long allocatedTo) throws IOException {
        pages.make(file, start, start + RECORD_BYTES, allocatedTo);
    }

    private BytesStore<?, ?> mappingOf(long position) throws IOException {
        MappedBytes bytes = MappedBytes.mappedBytes(path.toFile(), CHUNK_BYTES, OVERLAP_BYTES);
        mappings.add(bytes);
        bytes.writePosition(position);
        bytes.writeByte(USED);
        BytesStore<?, ?> mapping = bytes.bytesStore();
        kernel.begin = mapping.addressForWrite(mapping.start()) - mapping.start();
        return mapping;
    }

    private static String pages(long from, long lengthBytes) {
        return from / KIB + " KiB: " + lengthBytes / KIB + " KiB";
    }

    private static final class Kernel extends NoSpace {
        private final List<String> populated = new ArrayList<>();
        private final List<String> released = new ArrayList<>();
        private final List<String> alone = new ArrayList<>();
        /** Where the file's first byte would lie. */
        private long begin;

        @Override
        public void populate(long address, long lengthBytes) {
            populated.add(pages(address - begin, lengthBytes));
        }

        @Override
        public void depopulate(long address, long lengthBytes) {
            released.add(pages(address - begin, lengthBytes));
        }

        @Override
        public void touchAlone(long address, long lengthBytes) {
            alone.add(address + " " + lengthBytes);
        }
    }
}
