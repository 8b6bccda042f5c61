// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.KeyedRecord;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.VolatileDisk.Content;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Recovers a copy of a log before each of its writes, fsyncs, renames and deletions: as a killed process leaves it, and as power
 * failures do. {@code -Dlog.cuts=20} tries more random power failures at each point.
 */
@Tag("scaled")
class CrashPointTest {
    private static final int RANDOM_CUTS = Integer.getInteger("log.cuts", Boolean.getBoolean("tidemark.full") ? 6 : 1);
    private static final String KILL = "a kill";
    private static final Set<Operation> CHANGES =
            EnumSet.of(Operation.WRITE, Operation.FORCE, Operation.MOVE, Operation.DELETE);

    private final long seed = Long.getLong("test.seed", 1);
    private final Random random = new Random(seed);

    @TempDir(factory = InMemory.class)
    private Path directory = Path.of("");

    private Run run;

    /** The copies need thousands of fsyncs whose effect does not matter. */
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
                throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "junit")
                    : Files.createTempDirectory("junit");
        }
    }

    @BeforeEach
    void start() throws IOException {
        assumeTrue(BootId.current() != BootId.UNKNOWN);
        run = new Run("first");
    }

    @AfterEach
    void release() throws IOException {
        if (BootId.current() != BootId.UNKNOWN) {
            run.release();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "append append flush append close",
                "epoch append kill append flush kill append",
                "kill append large large house flush",
                "append append kill truncate append house kill append flush",
                "reset append kill house append flush reset append flush",
                "large large large trim house kill append",
                "large large large flush compact kill append flush",
                "close append rest large large kill append close append"
            })
    void everyCrashPointKeepsWhatWasPromised(String steps) throws IOException {
        run.checksEveryPoint = true;
        run.perform("open " + steps);
        run.checkCrashes();
    }

    /** The next process cannot know which fsyncs the killed one has completed. */
    @Test
    void aFlushAfterAKillAtAnyPointMakesTheLogDurable() throws IOException {
        boolean wasKilled = true;
        for (int point = 0; wasKilled; point++) {
            run.release();
            run = new Run("killed-at-" + point);
            run.killsAt = point;
            try {
                run.perform("open append flush append");
                wasKilled = false;
            } catch (IOException killed) {
                assertThat(run.points).as("%s", killed).isGreaterThan(point);
            }
            run.killsAt = Integer.MAX_VALUE;
            run.perform("kill append flush");
            run.checkCrashes();
        }
    }

    /** One log, and what its owner may rely on. */
    private final class Run {
        private final Path root;
        private final Path watched;
        private final VolatileDisk disk;
        private final Set<ByteBuffer> everWritten = new HashSet<>();
        /** The batches that survive a kill, by offset. */
        private final NavigableMap<Long, ByteBuffer> written = new TreeMap<>();
        /** Those that survive a power failure too. */
        private final NavigableMap<Long, ByteBuffer> flushed = new TreeMap<>();

        private final Map<Crash, String> crashes = new LinkedHashMap<>();

        private @Nullable SteppedLog open;
        private boolean checksEveryPoint;
        private boolean wasFlushed;
        private int killsAt = Integer.MAX_VALUE;
        private int points;
        private int epoch;
        private String step = "";

        Run(String name) throws IOException {
            root = Files.createDirectory(directory.resolve(name));
            disk = new VolatileDisk(
                    root.resolve(SteppedLog.NAME), Files.createDirectory(directory.resolve(name + "-pins")));
            watched = new FaultyFiles(this::before).of(root);
        }

        private void before(Operation operation, Path file) throws IOException {
            if (CHANGES.contains(operation) && file.startsWith(root)) {
                if (points++ >= killsAt) {
                    throw new IOException("killed");
                }
                if (checksEveryPoint) {
                    noteCrashes();
                }
                disk.on(operation, file);
            }
        }

        void perform(String steps) throws IOException {
            for (String next : steps.split(" ", -1)) {
                step = next;
                performStep();
            }
        }

        private PartitionLog log() {
            return Objects.requireNonNull(open).log;
        }

        private void performStep() throws IOException {
            switch (step) {
                case "open", "kill" -> reopen();
                case "append" -> append(300);
                case "large" -> append(7_000);
                case "epoch" -> log().appendEpoch(++epoch);
                case "rest" -> log().rest();
                case "house" -> Objects.requireNonNull(open).keepHouse();
                case "compact" -> log().compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 5000, 99);
                case "flush" -> {
                    assertThat(log().flush()).isEqualTo(log().logEndOffset());
                    onFlushed();
                }
                case "close" -> {
                    log().close();
                    onFlushed();
                    reopen();
                }
                default -> remove();
            }
        }

        private void remove() throws IOException {
            long end = log().logEndOffset();
            switch (step) {
                case "truncate" -> {
                    forget(end - 1, end);
                    log().truncateTo(end - 1, ++epoch);
                }
                case "trim" -> {
                    forget(0, end - 1);
                    log().trimTo(end - 1);
                }
                case "reset" -> {
                    forget(0, end);
                    log().restartAt(end + 10, null);
                }
                default -> throw new IllegalArgumentException(step);
            }
        }

        private void forget(long from, long to) {
            written.subMap(from, to).clear();
            flushed.subMap(from, to).clear();
        }

        private void onFlushed() {
            flushed.putAll(written);
            wasFlushed = true;
        }

        private void reopen() throws IOException {
            release();
            open = new SteppedLog(watched);
            assertThat(open.outcome.damaged()).as(open.outcome.detail()).isFalse();
        }

        void release() throws IOException {
            if (open != null) {
                open.log.release();
                open = null;
            }
        }

        private void append(int valueBytes) throws IOException {
            long end = log().logEndOffset();
            ByteBuffer batch = batch(end, epoch, valueBytes);
            everWritten.add(batch.duplicate());
            log().append(batch.duplicate(), end);
            written.put(end, batch);
        }

        /** Only takes the images: the log's thread-local buffers are in use during an operation. */
        private void noteCrashes() throws IOException {
            note(KILL, disk.killed(), written, false);
            note("a power failure that keeps nothing", disk.powerCut(0, 0, random), flushed, false);
            note("a power failure that keeps only names", disk.powerCut(1, 0, random), flushed, false);
            for (int i = 0; i < RANDOM_CUTS; i++) {
                note("a power failure that tears pages", disk.powerCut(1, 0.7, random), flushed, false);
                // Without its directory entries, a log that was never flushed may pass for a corrupt one.
                note("a power failure that loses names", disk.powerCut(0.7, 0.7, random), flushed, !wasFlushed);
            }
        }

        private void note(
                String kind,
                @Nullable Map<String, Content> image,
                Map<Long, ByteBuffer> promised,
                boolean mayBeDamaged) {
            String which = kind + " at point " + points + " in step " + step + " of seed " + seed;
            if (image == null) {
                assertThat(wasFlushed).as("the log vanished in " + which).isFalse();
            } else {
                crashes.putIfAbsent(new Crash(kind.equals(KILL), image, Map.copyOf(promised), mayBeDamaged), which);
            }
        }

        void checkCrashes() throws IOException {
            noteCrashes();
            for (Map.Entry<Crash, String> crash : crashes.entrySet()) {
                check(crash.getKey(), crash.getValue());
            }
        }

        private void check(Crash crash, String which) throws IOException {
            Path copy = directory.resolve("copy");
            VolatileDisk.write(crash.image, copy.resolve(SteppedLog.NAME));
            if (!crash.isKill) {
                LogFiles.notOpened(copy).reboot();
            }
            SteppedLog recovered = new SteppedLog(copy);
            try {
                assertThat(recovered.outcome.damaged() && !crash.mayBeDamaged)
                        .as("%s: %s in %s", which, recovered.outcome.detail(), crash.image.keySet())
                        .isFalse();
                Map<Long, ByteBuffer> found = batches(recovered.log, which);
                assertThat(found.entrySet().containsAll(crash.promised.entrySet()))
                        .as("%s: found %s, promised %s", which, found.keySet(), crash.promised.keySet())
                        .isTrue();
                assertThat(everWritten.containsAll(found.values())).as(which).isTrue();
                assertContinues(recovered, copy, found, which);
            } finally {
                recovered.log.release();
                delete(copy);
            }
        }
    }

    private record Crash(
            boolean isKill, Map<String, Content> image, Map<Long, ByteBuffer> promised, boolean mayBeDamaged) {}

    /** A new batch must neither be lost nor reconnect the log with what the crash left behind its end. */
    private static void assertContinues(SteppedLog recovered, Path copy, Map<Long, ByteBuffer> found, String which)
            throws IOException {
        long end = recovered.log.logEndOffset();
        found.put(end, batch(end, 99, 300));
        recovered.log.append(batch(end, 99, 300), end);
        recovered.log.release();
        SteppedLog again = new SteppedLog(copy);
        try {
            assertThat(batches(again.log, which).equals(found)).as(which).isTrue();
        } finally {
            again.log.release();
        }
    }

    /** Keys are unique, so compaction keeps every batch. */
    private static ByteBuffer batch(long offset, int epoch, int valueBytes) {
        return KeyedRecord.batch(offset, epoch, Compression.NONE, "k" + offset + "=" + "v".repeat(valueBytes));
    }

    private static Map<Long, ByteBuffer> batches(PartitionLog log, String which) throws IOException {
        Map<Long, ByteBuffer> found = new TreeMap<>();
        log.scan(
                log.logStartOffset(),
                batch -> found.put(
                        RecordBatch.baseOffset(batch),
                        ByteBuffer.allocate(batch.remaining())
                                .put(batch.duplicate())
                                .flip()));
        assertThat((long) found.size()).as(which).isEqualTo(log.logEndOffset() - log.logStartOffset());
        return found;
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> walk = Files.walk(root)) {
            List<Path> paths = new ArrayList<>(walk.toList());
            paths.sort(Comparator.reverseOrder());
            for (Path path : paths) {
                Files.delete(path);
            }
        }
    }
}
