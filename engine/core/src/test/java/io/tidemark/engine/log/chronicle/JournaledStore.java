// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore.OpenedLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.files.StoreHost;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.Volume;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A store of a few logs on a disk that keeps, in a power cut, only what was fsynced of segments, marks and the journal. */
final class JournaledStore {
    static final int BLOCK = 4096;
    static final int RING_START = 2 * BLOCK;
    /** A volume of this size gets the smallest ring. */
    private static final long VOLUME_BYTES = 256L << 20;

    final AtomicLong freeBytes = new AtomicLong(VOLUME_BYTES);
    final AtomicLong skippedNanos = new AtomicLong();
    final Map<String, AtomicInteger> fsyncs = new ConcurrentHashMap<>();
    volatile boolean allowsDirectIo = true;
    volatile FaultyFiles.Faults faults = (operation, file) -> {};

    private final Path directory;
    private final LogConfig config;
    private final Map<Path, byte[]> onDisk = new ConcurrentHashMap<>();
    private final Map<Integer, OpenedLog> logs = new ConcurrentHashMap<>();
    private ChronicleLogStore store;

    JournaledStore(Path directory, long segmentBytes) throws IOException {
        this.directory = directory;
        this.config = new LogConfig(segmentBytes, Long.MAX_VALUE, 100_000);
        this.store = openStore();
    }

    private ChronicleLogStore openStore() throws IOException {
        Volume volume = new Volume("test", () -> VOLUME_BYTES, freeBytes::get);
        return ChronicleLogStore.open(
                new FaultyFiles(new Disk()).of(directory),
                new PortableSpace(() -> Long.MAX_VALUE),
                volume,
                new SkippingHost(),
                null);
    }

    private final class SkippingHost implements StoreHost {
        private final StoreHost system = StoreHost.system(System::currentTimeMillis);

        @Override
        public ExecutorService thread(String name) {
            return system.thread(name);
        }

        @Override
        public Loop loop(String name, LongSupplier step) {
            return system.loop(name, step);
        }

        @Override
        public long clockMs() {
            return system.clockMs();
        }

        @Override
        public long nanoTime() {
            return system.nanoTime() + skippedNanos.get();
        }

        @Override
        public long randomLong() {
            return system.randomLong();
        }
    }

    private final class Disk implements FaultyFiles.Faults {
        @Override
        public void before(Operation operation, Path file) throws IOException {
            observe(operation, file);
        }

        @Override
        public boolean allowsDirectIo() {
            return allowsDirectIo;
        }
    }

    private void observe(Operation operation, Path given) throws IOException {
        Path file = Path.of(given.toString());
        faults.before(operation, file);
        String name = file.getFileName().toString();
        if (operation == Operation.FORCE && Files.isRegularFile(file)) {
            fsyncs.computeIfAbsent(name.endsWith(".cq4") ? "segment" : name, unused -> new AtomicInteger())
                    .incrementAndGet();
            // Reading the ring at every commit would take long, and every write to it is fsynced.
            if (name.endsWith(".cq4") || name.equals("mark")) {
                onDisk.put(file, Files.readAllBytes(file));
            }
        }
    }

    int fsyncsOf(String kind) {
        return fsyncs.getOrDefault(kind, new AtomicInteger()).get();
    }

    Path journal() {
        return directory.resolve(Journal.FILE);
    }

    Path directoryOf(int partition) {
        return directory.resolve(LogDirectory.name("orders", new LogIdentity(LogFiles.IDENTITY.topicId(), partition)));
    }

    OpenedLog opened(int partition) throws IOException {
        if (!logs.containsKey(partition)) {
            logs.put(partition, store.open("orders", LogFiles.IDENTITY.topicId(), partition, config));
        }
        return Objects.requireNonNull(logs.get(partition));
    }

    PartitionLog log(int partition) throws IOException {
        return opened(partition).log();
    }

    LogState state(int partition) throws IOException {
        try {
            Field state = ChronicleLog.class.getDeclaredField("state");
            state.setAccessible(true);
            return (LogState) state.get(log(partition));
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException(failed);
        }
    }

    Segment lastSegment(int partition) throws IOException {
        return Objects.requireNonNull(state(partition).view().last()).segment();
    }

    ByteBuffer append(int partition, int valueBytes, long timeMs) throws IOException {
        long end = log(partition).logEndOffset();
        ByteBuffer batch = TestBatches.batch(end, 1, 0, timeMs, valueBytes);
        log(partition).append(batch.duplicate(), end);
        return batch;
    }

    /** Makes a log durable as a replica does, and returns whether the journal took it. */
    boolean commit(int partition) throws IOException {
        PartitionLog log = log(partition);
        CompletableFuture<Long> flushed = new CompletableFuture<>();
        Runnable start = log.commit(into(flushed));
        if (start != null) {
            start.run();
        }
        long endOffset =
                start == null ? -1 : flushed.orTimeout(1, TimeUnit.MINUTES).join();
        assertThat(endOffset < 0 ? log.flush() : endOffset)
                .isEqualTo(log.logEndOffset())
                .isEqualTo(log.flushedEndOffset());
        return endOffset >= 0;
    }

    /** Completes with -1 if the journal declines. */
    static PartitionLog.Commit into(CompletableFuture<Long> flushed) {
        return new PartitionLog.Commit() {
            @Override
            public void onDurable(long flushedEndOffset) {
                flushed.complete(flushedEndOffset);
            }

            @Override
            public void onDeclined() {
                flushed.complete(-1L);
            }
        };
    }

    /** Writes to a log until the journal has taken one of its records. */
    void enlist(int partition) {
        await().pollInSameThread()
                .pollDelay(0, TimeUnit.MILLISECONDS)
                .pollInterval(2, TimeUnit.MILLISECONDS)
                .until(() -> {
                    append(partition, 10, 1000);
                    return commit(partition);
                });
    }

    List<ByteBuffer> batches(int partition) throws IOException {
        List<ByteBuffer> found = new ArrayList<>();
        log(partition)
                .scan(
                        0,
                        batch -> found.add(ByteBuffer.allocate(batch.remaining())
                                .put(batch.duplicate())
                                .flip()));
        return found;
    }

    void discard(int partition) throws IOException {
        log(partition).discard();
        logs.remove(partition);
    }

    void delete(int partition) throws IOException {
        discard(partition);
        store.delete(LogFiles.IDENTITY.topicId(), partition);
        onDisk.keySet().removeIf(file -> file.startsWith(directoryOf(partition)));
    }

    boolean isJournalBypassed() {
        return store.isJournalBypassed();
    }

    BooleanSupplier wipeJournal() {
        return store.wipeJournal();
    }

    String deleteRemnants(long untilMs) throws IOException {
        return store.deleteRemnants(LogFiles.IDENTITY.topicId(), untilMs, partition -> true);
    }

    void kill() throws IOException {
        store.abandon();
        logs.clear();
    }

    /** The next start is in another boot. */
    void cutPower() throws IOException {
        kill();
        loseUnflushed();
    }

    void loseUnflushed() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            String name = file.getFileName().toString();
            byte[] kept = onDisk.get(file);
            if (kept != null) {
                Files.write(file, kept);
            } else if (name.endsWith(".cq4")) {
                Files.delete(file);
            }
            if (name.equals("mark")) {
                reboot(file);
            } else if (name.equals(Long.toHexString(BootId.current()) + ".unflushed")) {
                Files.move(file, file.resolveSibling("1.unflushed"));
            }
        }
    }

    private static void reboot(Path file) throws IOException {
        try (MarkFile marks = MarkFile.open(file)) {
            LogMark mark = Objects.requireNonNull(marks.newest());
            marks.write(new LogMark(
                    mark.segmentNumber(),
                    mark.flushedEndOffset(),
                    mark.logStartOffset(),
                    mark.endPosition(),
                    mark.bootId() + 1,
                    mark.clean(),
                    mark.rollNext(),
                    mark.damaged(),
                    mark.failed(),
                    mark.ticket()));
        }
    }

    void start() throws IOException {
        store = openStore();
    }

    void close() throws IOException {
        store.close();
        logs.clear();
    }

    /** Corrupts the frame that has so many others behind it, in a ring that has not wrapped and whose frames are one block each. */
    void corruptFrame(int fromLast) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(journal()));
        int end = RING_START;
        while (bytes.getLong(end + 8) == bytes.getLong(8)) {
            end += BLOCK;
        }
        bytes.array()[end - (fromLast + 1) * BLOCK + 90] ^= 1;
        Files.write(journal(), bytes.array());
    }
}
