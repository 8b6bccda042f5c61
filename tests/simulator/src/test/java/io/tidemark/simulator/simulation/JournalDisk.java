// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.log.chronicle.FaultyFiles;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.journal.Journal;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The disk of a log store. It promises only what POSIX does: an fsync covers neither a file's name nor another file. It fails a
 * chosen operation, or stops the process at it.
 */
final class JournalDisk implements FaultyFiles.Faults, Closeable {
    private static final Set<Operation> CHANGES =
            EnumSet.of(Operation.WRITE, Operation.FORCE, Operation.MOVE, Operation.DELETE, Operation.LINK);
    private static final long EARLIER_BOOT = 1;
    private static final int RING_START = 8192;
    private static final double[] KEPT = {0, 0, 0.5, 0.5, 0.9, 1};

    /** The process ends before this many further changes are complete; never if it is not positive. */
    int stopsIn;
    /** The same for one failed write or fsync. */
    int failsIn;

    boolean isStopped;
    boolean hasFailed;
    /** What the process was doing when it was stopped. */
    String stoppedAt = "";
    /** A hash of all changes. */
    long trace;
    /** What other threads do while the journal's thread waits for the disk. */
    Runnable duringJournalFsync = () -> {};

    private final Path root;
    private final Consumer<String> reached;
    private Map<Object, Closeable> inodes = new HashMap<>();
    private long ringPosition;

    /** Unwinds the stack of a process that has ended. */
    static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class Directory implements Closeable {
        /** Keeps its inode number from being reused. */
        private final FileChannel pin;

        private Map<String, Closeable> cached = Map.of();
        private Map<String, Closeable> onDisk = Map.of();

        Directory(Path path) throws IOException {
            pin = FileChannel.open(path);
        }

        @Override
        public void close() throws IOException {
            pin.close();
        }
    }

    JournalDisk(Path root, Consumer<String> reached) {
        this.root = root;
        this.reached = reached;
    }

    @Override
    public boolean fsyncsDisk() {
        return false;
    }

    @Override
    public void before(Operation operation, Path given) throws IOException {
        if (!CHANGES.contains(operation)) {
            return;
        }
        Path path = Path.of(given.toString());
        String what = operation + " of " + kindOf(path);
        if (operation == Operation.FORCE && isJournal(path) && !isStopped) {
            duringJournalFsync.run();
        }
        if (!isStopped && --stopsIn == 0) {
            isStopped = true;
            stoppedAt = what;
        }
        if (isStopped) {
            throw new Stopped();
        }
        trace = 31 * trace + (what + root.relativize(path)).hashCode();
        boolean fails = (operation == Operation.WRITE || operation == Operation.FORCE) && --failsIn == 0;
        if (operation == Operation.FORCE && Files.exists(path)) {
            fsync(path, fails);
        }
        if (fails) {
            hasFailed = true;
            reached.accept("failed " + what);
            throw new IOException("Input/output error");
        }
    }

    private static boolean isJournal(Path path) {
        return path.endsWith(Journal.FILE);
    }

    private static String kindOf(Path path) {
        if (isJournal(path)) {
            return "the journal";
        }
        return path.toString().endsWith(".cq4") ? "a segment" : "another file";
    }

    private void fsync(Path path, boolean fails) throws IOException {
        Closeable inode = inodeAt(path);
        if (inode instanceof CachedFile file) {
            if (fails) {
                file.failFsync();
            } else {
                file.fsync();
            }
        } else if (inode instanceof Directory directory && !fails) {
            directory.cached = list(path);
            directory.onDisk = directory.cached;
        }
    }

    @Override
    public void onWritten(Path given, long position, int bytes) throws IOException {
        Path path = Path.of(given.toString());
        if (Files.exists(path) && inodeAt(path) instanceof CachedFile file) {
            file.onWritten(position, bytes);
        }
        if (isJournal(path) && position >= RING_START) {
            if (position == RING_START && ringPosition > 3 << 20) {
                reached.accept("the ring wraps");
            }
            ringPosition = position;
        }
    }

    /** Lets the next process run. */
    void resume() {
        isStopped = false;
        hasFailed = false;
        stoppedAt = "";
        ringPosition = 0;
    }

    private static Object keyOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    private Closeable inodeAt(Path path) throws IOException {
        Object key = keyOf(path);
        Closeable inode = inodes.get(key);
        if (inode == null) {
            inode = Files.isDirectory(path) ? new Directory(path) : new CachedFile(path, isJournal(path));
            inodes.put(key, inode);
        }
        return inode;
    }

    /** Without the files that every start replaces. */
    private Map<String, Closeable> list(Path directory) throws IOException {
        Map<String, Closeable> names = new TreeMap<>();
        try (Stream<Path> paths = Files.list(directory)) {
            for (Path path : paths.toList()) {
                String name = String.valueOf(path.getFileName());
                if (!name.startsWith(".") && !name.endsWith(".cq4t")) {
                    names.put(name, inodeAt(path));
                }
            }
        }
        return names;
    }

    /** Replaces all files by what a power failure may leave of them. Call it while no process runs. */
    void losePower(Random random) throws IOException {
        Closeable top = inodeAt(root);
        for (Path path : tree()) {
            if (Files.isDirectory(path) && inodeAt(path) instanceof Directory directory) {
                directory.cached = list(path);
            }
        }
        Map<Object, Closeable> old = inodes;
        inodes = new HashMap<>();
        deleteAll();
        restore(top, root, KEPT[random.nextInt(KEPT.length)], random);
        for (Closeable inode : old.values()) {
            inode.close();
        }
    }

    private Closeable restore(Closeable old, Path path, double kept, Random random) throws IOException {
        if (old instanceof CachedFile file) {
            CachedFile survivor = file.survivor(path, kept, new Random(random.nextLong()));
            inodes.put(keyOf(path), survivor);
            if (path.endsWith("mark")) {
                backdate(path);
                survivor.fsync();
            }
            return survivor;
        }
        Directory before = (Directory) old;
        Directory after = (Directory) inodeAt(Files.createDirectory(path));
        Set<String> names = new TreeSet<>(before.cached.keySet());
        names.addAll(before.onDisk.keySet());
        after.onDisk = new TreeMap<>();
        for (String name : names) {
            Closeable inode = (random.nextDouble() < kept ? before.cached : before.onDisk).get(name);
            String newName = name.endsWith(".unflushed") ? EARLIER_BOOT + ".unflushed" : name;
            if (inode != null && !after.onDisk.containsKey(newName)) {
                after.onDisk.put(newName, restore(inode, path.resolve(newName), kept, random));
            }
        }
        return after;
    }

    /** The kernel's boot id stays the same, so the files get another. */
    private static void backdate(Path path) throws IOException {
        try (MarkFile marks = MarkFile.open(path)) {
            LogMark mark = marks.newest();
            if (mark != null) {
                marks.write(new LogMark(
                        mark.segmentNumber(),
                        mark.flushedEndOffset(),
                        mark.logStartOffset(),
                        mark.endPosition(),
                        EARLIER_BOOT,
                        mark.clean(),
                        mark.rollNext(),
                        mark.damaged(),
                        mark.failed(),
                        mark.ticket()));
            }
        }
    }

    /** Each directory follows its files. */
    private List<Path> tree() throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        }
    }

    private void deleteAll() throws IOException {
        for (Path path : tree()) {
            Files.delete(path);
        }
    }

    @Override
    public void close() throws IOException {
        deleteAll();
        for (Closeable inode : inodes.values()) {
            inode.close();
        }
    }
}
