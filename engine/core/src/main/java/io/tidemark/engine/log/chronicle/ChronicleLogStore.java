// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.files.DeletedLogs;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.StoreHost;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.segment.MissingFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.ProcessLimits;
import io.tidemark.engine.log.chronicle.space.SpaceReserve;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import io.tidemark.engine.log.chronicle.space.SpareSpace;
import io.tidemark.engine.log.chronicle.space.Volume;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of one directory, which it locks against other processes. Thread-safe. Background threads write checkpoints
 * and manifests, delete segments and preallocate disk space.
 */
public final class ChronicleLogStore implements LogStore {
    private static final Logger LOGGER = LoggerFactory.getLogger(ChronicleLogStore.class);
    private static final long CLOSE_WAIT_SECONDS = 30;

    private final Path directory;
    private final FileChannel lock;
    private final StoreParts parts;
    private final ExecutorService background;
    private final ExecutorService ahead;
    private final OpenLogLimit awake;
    private final DeletedLogs deleted;
    private final Journal journal;
    /** The logs that were closed without an fsync. They need their entries in the journal until they are reopened or deleted. */
    private final Set<LogIdentity> unsettled = ConcurrentHashMap.newKeySet();

    private @Nullable Scrubber scrubber;
    private volatile BiConsumer<StoredLog, String> damageListener = (log, detail) -> {};
    private final ConcurrentHashMap<LogIdentity, Opening> open = new ConcurrentHashMap<>();
    /** The directory of each known log, which saves searching thousands of directories for a renamed or deleted one. */
    private final ConcurrentHashMap<LogIdentity, Path> places = new ConcurrentHashMap<>();

    /** A placeholder for a log that is being opened. */
    private static final class Opening {
        private volatile @Nullable ChronicleLog log;
    }

    private ChronicleLogStore(
            Path directory,
            SpaceSource space,
            Volume volume,
            StoreHost host,
            @Nullable Supplier<LogFold> folds,
            OpenLogLimit awake)
            throws IOException {
        this.directory = directory;
        this.awake = awake;
        this.background = host.thread("log-housekeeping");
        this.ahead = host.thread("log-space");
        this.lock = lock(directory);
        SpaceReserve reserve = new SpaceReserve(directory, space, volume);
        this.parts = new StoreParts(new SpareSpace(space, reserve), reserve, volume, background, ahead, host, folds);
        this.deleted = new DeletedLogs(directory, background);
        try {
            // A replay may need the space.
            reserve.releaseIfFull();
            findLogs();
            this.journal = Journal.open(directory, places, volume.journalLimitBytes(), new JournaledLogs(), host);
        } catch (IOException | RuntimeException failed) {
            lock.close();
            throw failed;
        }
    }

    private final class JournaledLogs implements Journal.Logs {
        @Override
        public boolean settle(LogIdentity identity) {
            Opening opening = open.get(identity);
            if (opening == null) {
                return !unsettled.contains(identity);
            }
            ChronicleLog log = opening.log;
            try {
                return log != null && log.settle();
            } catch (IOException failed) {
                // The log's owner learns of a failure from the log itself.
                return false;
            }
        }

        @Override
        public boolean mayGrow() {
            return !parts.volume().isNearlyFull();
        }
    }

    /**
     * Opens the store of a directory, creating the directory when it is not there.
     *
     * @throws IOException if another process has it open, or it is not writable
     */
    public static ChronicleLogStore open(Path topicsDir) throws IOException {
        return openOnDisk(topicsDir, null);
    }

    /**
     * Like {@link #open(Path)}, and also saves a state snapshot at each segment end for {@link PartitionLog#fold} to
     * start from.
     *
     * @param folds creates the state to replay into; the store's logs must be replayed with this kind only
     */
    public static ChronicleLogStore open(Path topicsDir, Supplier<LogFold> folds) throws IOException {
        return openOnDisk(topicsDir, folds);
    }

    private static ChronicleLogStore openOnDisk(Path topicsDir, @Nullable Supplier<LogFold> folds) throws IOException {
        Files.createDirectories(topicsDir);
        return open(topicsDir, PortableSpace.bestFor(topicsDir), Volume.of(topicsDir), folds);
    }

    static ChronicleLogStore open(Path topicsDir, SpaceSource space, Volume volume, @Nullable Supplier<LogFold> folds)
            throws IOException {
        return open(topicsDir, space, volume, StoreHost.system(System::currentTimeMillis), folds);
    }

    /** Opens the store of an existing directory, with everything that it takes from its surroundings. */
    public static ChronicleLogStore open(
            Path topicsDir, SpaceSource space, Volume volume, StoreHost host, @Nullable Supplier<LogFold> folds)
            throws IOException {
        OpenLogLimit awake = new OpenLogLimit(ProcessLimits.awakeLogs());
        return start(new ChronicleLogStore(topicsDir, space, volume, host, folds, awake));
    }

    static ChronicleLogStore open(
            Path topicsDir, SpaceSource space, LongSupplier clockMs, @Nullable Supplier<LogFold> folds)
            throws IOException {
        return open(topicsDir, space, clockMs, folds, ProcessLimits.awakeLogs());
    }

    /** @param awakeLogs how many logs may hold open files; exceeded while an evicted log is still closing its files */
    static ChronicleLogStore open(
            Path topicsDir, SpaceSource space, LongSupplier clockMs, @Nullable Supplier<LogFold> folds, int awakeLogs)
            throws IOException {
        return start(new ChronicleLogStore(
                topicsDir, space, Volume.unlimited(), StoreHost.system(clockMs), folds, new OpenLogLimit(awakeLogs)));
    }

    private static ChronicleLogStore start(ChronicleLogStore store) throws IOException {
        store.parts.reserve().restore();
        if (store.parts.space().reservesBlocks()) {
            store.parts.volume().holdQuotaHeadroom(store.directory, store.parts.space());
        }
        store.purgeDeleted();
        return store;
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel = FileChannel.open(
                directory.resolve(MissingFiles.STORE_LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            LOGGER.debug("locked by this process", e);
        }
        channel.close();
        throw new IOException(directory + " is in use by another process");
    }

    @Override
    public OpenedLog open(String topic, UUID topicId, int partition, LogConfig config) throws IOException {
        return open(topic, topicId, partition, config, false);
    }

    @Override
    public OpenedLog openKeepingCorruption(String topic, UUID topicId, int partition, LogConfig config)
            throws IOException {
        return open(topic, topicId, partition, config, true);
    }

    private OpenedLog open(String topic, UUID topicId, int partition, LogConfig config, boolean keeps)
            throws IOException {
        LogIdentity identity = new LogIdentity(topicId, partition);
        // The log of a renamed topic stays in the directory that it was created in.
        Path path = places.getOrDefault(identity, directory.resolve(LogDirectory.name(topic, identity)));
        Opening opening = new Opening();
        if (open.putIfAbsent(identity, opening) != null) {
            throw new IOException("the log of " + topic + "-" + partition + " is open already");
        }
        try {
            LogPlace place = new LogPlace(identity, topic, new SegmentFiles(path), parts);
            places.put(identity, path);
            Recovery recovery = recover(place, keeps);
            recovery.state().rest();
            recovery.state()
                    .onDamage(detail -> damageListener.accept(new StoredLog(topic, topicId, partition), detail));
            ChronicleLog log =
                    new ChronicleLog(place, config, recovery, awake, journal, () -> onClosed(identity, opening));
            opening.log = log;
            recovery.reportKeptCorruption();
            Recovery.Outcome outcome = recovery.outcome();
            return new OpenedLog(log, outcome.clean(), outcome.damaged(), outcome.detail());
        } finally {
            if (opening.log == null) {
                open.remove(identity);
            }
        }
    }

    private void onClosed(LogIdentity identity, Opening opening) {
        ChronicleLog log = opening.log;
        if (log != null && log.isClosedCleanly) {
            unsettled.remove(identity);
        } else {
            unsettled.add(identity);
        }
        open.remove(identity);
    }

    /** @throws DiskFullException if there is no space for the log's files; opening it can be retried */
    private Recovery recover(LogPlace place, boolean keeps) throws IOException {
        try {
            return Recovery.run(place, journal, unsettled.contains(place.identity()), keeps);
        } catch (DiskFullException | DamagedLogException known) {
            throw known;
        } catch (IOException failed) {
            if (parts.reserve().isDiskFull()) {
                throw new DiskFullException("not enough disk space to open " + place.name() + ": " + failed);
            }
            throw failed;
        }
    }

    @Override
    public boolean isNearlyFull() {
        return parts.volume().isNearlyFull();
    }

    @Override
    public boolean isShortOfSpace() {
        return parts.volume().isShortOfSpace();
    }

    @Override
    public boolean isFullForRecords() {
        return parts.volume().isFullFor(Volume.Purpose.RECORDS);
    }

    @Override
    public boolean isFullForCoordinators() {
        return parts.volume().isFullFor(Volume.Purpose.UPKEEP);
    }

    @Override
    public void onRestWanted(Consumer<StoredLog> listener) {
        awake.onRestWanted(listener);
    }

    @Override
    public void onDamage(BiConsumer<StoredLog, String> listener) {
        damageListener = listener;
    }

    /**
     * Starts verifying segments in the background, and reports corruption to the listener.
     *
     * @param bytesPerSecond read rate limit
     * @param restMs pause before each pass over all logs, milliseconds
     */
    public synchronized void startScrubbing(long bytesPerSecond, long restMs, DamageListener listener) {
        if (scrubber == null) {
            scrubber = new Scrubber(this::openLogs, new Pace(bytesPerSecond), listener);
            scrubber.start(restMs);
        }
    }

    private synchronized void stopScrubbing() {
        if (scrubber != null) {
            scrubber.close();
        }
    }

    private List<ChronicleLog> openLogs() {
        List<ChronicleLog> logs = new ArrayList<>();
        for (Opening opening : open.values()) {
            ChronicleLog log = opening.log;
            if (log != null) {
                logs.add(log);
            }
        }
        return logs;
    }

    @Override
    public void delete(UUID topicId, int partition) throws IOException {
        Path path = placeOfClosed(new LogIdentity(topicId, partition));
        if (path != null) {
            rename(path);
        }
    }

    /** The new name may need another block in the directory. */
    private void rename(Path path) throws IOException {
        try {
            deleted.add(path);
        } catch (IOException failed) {
            if (!parts.reserve().giveUp()) {
                throw failed;
            }
            try {
                deleted.add(path);
            } finally {
                parts.reserve().takeBack();
            }
        }
    }

    @Override
    public void setAside(UUID topicId, int partition) throws IOException {
        Path path = placeOfClosed(new LogIdentity(topicId, partition));
        if (path != null) {
            Path stray = path;
            for (int copy = 1; Files.exists(stray); copy++) {
                stray = path.resolveSibling(
                        LogDirectory.strayName(path.getFileName().toString(), copy));
            }
            Files.move(path, stray, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.forceDirectory(directory);
        }
    }

    @Override
    public boolean isJournalBypassed() {
        return journal.isBypassed();
    }

    @Override
    public BooleanSupplier wipeJournal() {
        return journal.wipe();
    }

    @Override
    public String deleteRemnants(UUID topicId, long untilMs, IntPredicate isAssigned) throws IOException {
        return Remnants.delete(directory, topicId, untilMs, partition -> {
            Opening opening = open.get(new LogIdentity(topicId, partition));
            ChronicleLog log = opening == null ? null : opening.log;
            return isAssigned.test(partition) && log != null && !log.repair().mayHaveGaps();
        });
    }

    @Override
    public String findUnknown(Predicate<UUID> isKnown) throws IOException {
        return Remnants.findUnknown(directory, isKnown);
    }

    /** Forgets and returns the directory of a closed log that is about to be renamed; null if there is none. */
    private @Nullable Path placeOfClosed(LogIdentity identity) throws IOException {
        if (open.containsKey(identity)) {
            throw new IOException(
                    "the log of partition " + identity.partition() + " of " + identity.topicId() + " is open");
        }
        unsettled.remove(identity);
        Path known = places.remove(identity);
        if (known != null) {
            return Files.notExists(known) ? null : known;
        }
        for (Path path : directories()) {
            StoredLog stored = LogDirectory.parse(path.getFileName().toString());
            if (stored != null && new LogIdentity(stored.topicId(), stored.partition()).equals(identity)) {
                return path;
            }
        }
        return null;
    }

    @Override
    public List<StoredLog> list() throws IOException {
        List<StoredLog> found = new ArrayList<>();
        for (Path path : directories()) {
            StoredLog stored = LogDirectory.parse(path.getFileName().toString());
            if (stored != null) {
                found.add(withFullName(path, stored));
            }
        }
        return found;
    }

    private static StoredLog withFullName(Path path, StoredLog stored) throws IOException {
        Manifest manifest =
                Manifest.load(new SegmentFiles(path).manifest(), new LogIdentity(stored.topicId(), stored.partition()));
        return manifest == null ? stored : new StoredLog(manifest.topic(), stored.topicId(), stored.partition());
    }

    private List<Path> directories() throws IOException {
        List<Path> found = new ArrayList<>();
        try (var stream = Files.newDirectoryStream(directory, Files::isDirectory)) {
            stream.forEach(found::add);
        }
        return found;
    }

    private void findLogs() throws IOException {
        for (Path path : directories()) {
            StoredLog stored = LogDirectory.parse(path.getFileName().toString());
            if (stored != null) {
                places.put(new LogIdentity(stored.topicId(), stored.partition()), path);
            }
        }
    }

    private void purgeDeleted() throws IOException {
        for (Path path : directories()) {
            if (LogDirectory.isDeleted(path.getFileName().toString())) {
                deleted.addRenamed(path);
            }
        }
    }

    @Override
    public void close() throws IOException {
        IOException failure = null;
        stopScrubbing();
        for (ChronicleLog log : openLogs()) {
            try {
                log.close();
            } catch (IOException e) {
                failure = e;
            }
        }
        try {
            parts.reserve().releaseIfFull();
        } finally {
            stop(false);
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Releases all resources without flushing, as a process exit would. */
    public void abandon() throws IOException {
        stopScrubbing();
        for (ChronicleLog log : openLogs()) {
            log.release();
        }
        stop(true);
    }

    private void stop(boolean abandons) throws IOException {
        background.shutdown();
        ahead.shutdown();
        try {
            journal.close(abandons);
            if (!ahead.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)
                    || !background.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                LOGGER.warn("Timed out waiting for the background tasks of {} to stop", directory);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lock.close();
    }
}
