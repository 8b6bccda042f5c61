// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.ForwardingSpace;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import net.openhft.chronicle.core.OS;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log with few records reserves little, and never writes beyond what it reserved. */
class SmallLogTest {
    private final Map<Path, Long> ends = new ConcurrentHashMap<>();

    @TempDir
    private Path dir = Path.of("");

    private ChronicleLogStore open() throws IOException {
        SpaceSource recording = new ForwardingSpace(PortableSpace.bestFor(dir)) {
            @Override
            public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
                ends.merge(file, position + lengthBytes, Math::max);
                return super.allocate(file, position, lengthBytes);
            }

            @Override
            public void release(Path file, long position) throws IOException {
                ends.put(file, position);
                super.release(file, position);
            }
        };
        return ChronicleLogStore.open(dir, recording, () -> 1000, null);
    }

    @Test
    void reservationsStartSmallAndStayAheadOfTheRecords() throws IOException {
        assumeTrue(OS.pageSize() == 4096);
        SegmentFiles files = LogFiles.notOpened(dir).files();
        try (ChronicleLogStore store = open()) {
            PartitionLog log =
                    store.open("orders", new UUID(3, 4), 5, LogConfig.DEFAULT).log();
            log.appendEpoch(0);
            log.append(TestBatches.batch(0, 1, 0, 1000, 1024), 0);
            assertThat(ends).containsEntry(files.segment(0), 8L << 10);
            for (int offset = 1; offset < 30; offset++) {
                log.append(TestBatches.batch(offset, 1, 0, 1000, 2000), offset);
                assertThat(ends.get(files.segment(0))).isGreaterThan(usedBytes(files.segment(0)));
            }
        }
    }

    @Test
    void theQueuesMetadataStaysWithinItsReservation() throws IOException {
        assumeTrue(OS.pageSize() == 4096);
        SegmentFiles files = LogFiles.notOpened(dir).files();
        try (ChronicleLogStore store = open()) {
            PartitionLog log =
                    store.open("orders", new UUID(3, 4), 5, LogFiles.CONFIG).log();
            for (int round = 0; round < 100; round++) {
                LogFiles.openQueue(log);
                for (int valueBytes : new int[] {100, 9000, 9000, 9000}) {
                    long end = log.logEndOffset();
                    log.append(TestBatches.batch(end, 1, 0, 1000, valueBytes), end);
                }
                log.truncateTo(log.logEndOffset() - 1, 0);
                log.trimTo(log.logEndOffset() - 1);
                assertThat(ends).containsEntry(files.queueMetadata(), 8L << 10);
                assertThat(usedBytes(files.queueMetadata())).isLessThan(4096);
                if (round == 90) {
                    log.rest();
                }
            }
        }
    }

    private static long usedBytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(128 << 10);
            int end = content.length;
            while (content[end - 1] == 0) {
                end--;
            }
            return end;
        }
    }
}
