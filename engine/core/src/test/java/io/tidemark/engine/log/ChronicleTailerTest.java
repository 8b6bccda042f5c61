// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.log.chronicle.SegmentCycle;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Chronicle Queue's own tailer reads a partition, using only public classes and the documented format. Long records bypass
 * Chronicle's appender, so this fails if a library upgrade changes the internals that they rely on.
 */
class ChronicleTailerTest {
    private static final int ENVELOPE_BYTES = 32;
    private static final byte BATCH = 1;

    @Test
    void readsEveryBatchInOrderAndFindsEachByItsIndex(@TempDir Path directory) throws IOException {
        List<ByteBuffer> written = write(directory);
        SegmentCycle cycle = new SegmentCycle();
        Map<Long, ByteBuffer> read = new LinkedHashMap<>();

        try (ChronicleQueue queue = SingleChronicleQueueBuilder.binary(partitionIn(directory))
                        .rollCycle(cycle)
                        .readOnly(true)
                        .build();
                ExcerptTailer tailer = queue.createTailer()) {
            for (ByteBuffer excerpt = next(tailer); excerpt != null; excerpt = next(tailer)) {
                if (excerpt.get(0) == BATCH) {
                    read.put(tailer.lastReadIndex(), excerpt.position(ENVELOPE_BYTES));
                }
            }

            assertThat(List.copyOf(read.values())).isEqualTo(written);
            assertThat(read.keySet().stream().map(cycle::toCycle).distinct()).containsExactly(0, 1);
            new TreeMap<>(read).descendingMap().forEach((index, batch) -> {
                assertThat(tailer.moveToIndex(index)).isTrue();
                assertThat(requireNonNull(next(tailer)).position(ENVELOPE_BYTES))
                        .isEqualTo(batch);
            });
        }
    }

    @Test
    void aProgramNeedsNoFurtherLibraryOrOption(@TempDir Path directory) throws Exception {
        write(directory);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--"))
                .forEach(command::add);
        command.addAll(List.of(
                "-Dchronicle.analytics.disable=true",
                "-cp",
                System.getProperty("java.class.path"),
                Reader.class.getName()));
        command.add(partitionIn(directory).toString());

        Process reader = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            assertThat(new String(reader.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("has read: true")
                    .doesNotContain("NoClassDefFoundError");
        } finally {
            reader.destroyForcibly().waitFor();
        }
    }

    /** Reads as the manual does. */
    static final class Reader {
        private Reader() {}

        public static void main(String[] arguments) {
            try (ChronicleQueue queue = SingleChronicleQueueBuilder.binary(arguments[0])
                            .rollCycle(new SegmentCycle())
                            .readOnly(true)
                            .build();
                    ExcerptTailer tailer = queue.createTailer()) {
                int excerpts = 0;
                while (next(tailer) != null) {
                    excerpts++;
                }
                System.out.println("has read: " + (excerpts >= 1_200));
            }
        }
    }

    /** Two segments, the first with more records than one index entry spans, in the sizes of every write path. */
    private static List<ByteBuffer> write(Path directory) throws IOException {
        List<ByteBuffer> written = new ArrayList<>();
        try (LogStore store = ChronicleLogStore.open(directory)) {
            PartitionLog log = store.open("orders", new UUID(1, 1), 0, new LogConfig(9 << 20, Long.MAX_VALUE, 4 << 20))
                    .log();
            log.appendEpoch(0);
            for (int offset = 0; offset < 1_200; offset++) {
                int valueBytes = offset % 600 == 550 ? 2_500_000 : offset % 2 == 0 ? 101 : 9_000;
                ByteBuffer batch = TestBatches.batch(offset, 1, 0, 1000, valueBytes);
                log.append(batch, offset);
                written.add(batch);
            }
        }
        return written;
    }

    private static Path partitionIn(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isDirectory).findFirst().orElseThrow();
        }
    }

    private static @Nullable ByteBuffer next(ExcerptTailer tailer) {
        try (DocumentContext document = tailer.readingDocument()) {
            return document.isPresent()
                    ? ByteBuffer.wrap(requireNonNull(document.wire()).bytes().toByteArray())
                    : null;
        }
    }
}
