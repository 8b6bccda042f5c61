// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which bytes and directory entries of one log have been fsynced, and produces the directories that a crash could leave. It
 * assumes only what POSIX promises: an fsync of a file covers neither its name nor any other file. One thread.
 */
final class VolatileDisk {
    /** Tests write less than this to a file. The rest of a segment is a hole. */
    private static final int USED_BYTES = 64 << 10;

    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4096;

    private final Path directory;
    private final Path pins;
    private final Map<Object, Content> forcedContents = new HashMap<>();
    /** The last seen content of every file that ever existed, by inode. */
    private final Map<Object, Content> contents = new HashMap<>();

    private Map<String, Object> forcedNames = Map.of();
    private boolean isDirectoryForced;

    /** @param bytes without the zeros at the end */
    record Content(ByteBuffer bytes, long length) {
        static final Content EMPTY = new Content(ByteBuffer.allocate(0), 0);

        Content(byte[] bytes, long length) {
            this(ByteBuffer.wrap(bytes), length);
        }

        byte[] copy(int size) {
            byte[] copy = new byte[size];
            bytes.get(0, copy, 0, bytes.limit());
            return copy;
        }
    }

    /** @param pins an empty directory, for hard links that keep inode numbers from being reused */
    VolatileDisk(Path directory, Path pins) {
        this.directory = directory;
        this.pins = pins;
    }

    /** Call for every operation that is going to succeed. */
    void on(Operation operation, Path given) throws IOException {
        Path path = Path.of(given.toString());
        if (operation != Operation.FORCE) {
            return;
        }
        Map<String, Object> names = scan();
        if (path.equals(directory)) {
            forcedNames = names;
        } else if (path.equals(directory.getParent())) {
            isDirectoryForced = Files.exists(directory);
        } else {
            Object inode = Objects.requireNonNull(names.get(String.valueOf(path.getFileName())));
            forcedContents.put(inode, contents.get(inode));
        }
    }

    private Map<String, Object> scan() throws IOException {
        Map<String, Object> names = new TreeMap<>();
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Object inode = Files.getAttribute(file, "unix:ino");
                    if (contents.put(inode, read(file)) == null) {
                        Files.createLink(pins.resolve(inode.toString()), file);
                    }
                    names.put(String.valueOf(file.getFileName()), inode);
                }
            }
        }
        return names;
    }

    private static Content read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(USED_BYTES);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            return new Content(Arrays.copyOf(bytes, end), Files.size(file));
        }
    }

    /** The files after the process was killed now; null if there is no directory. */
    @Nullable
    Map<String, Content> killed() throws IOException {
        Map<String, Content> image = new TreeMap<>();
        scan().forEach((name, inode) -> image.put(name, contents.get(inode)));
        return Files.exists(directory) ? image : null;
    }

    /**
     * The files after a power failure now; null if the directory has vanished.
     *
     * @param namesKept the probability that a change of a directory entry has reached the disk without an fsync
     * @param bytesKept the same for a page, or for a sector of a torn page, and for the length of a file
     */
    @Nullable
    Map<String, Content> powerCut(double namesKept, double bytesKept, Random random) throws IOException {
        Map<String, Object> names = scan();
        if (Files.notExists(directory) || (!isDirectoryForced && random.nextDouble() >= namesKept)) {
            return null;
        }
        TreeSet<String> all = new TreeSet<>(names.keySet());
        all.addAll(forcedNames.keySet());
        Map<String, Content> image = new TreeMap<>();
        for (String name : all) {
            Object inode = (random.nextDouble() < namesKept ? names : forcedNames).get(name);
            if (inode != null) {
                Content now = Objects.requireNonNull(contents.get(inode));
                image.put(name, mix(forcedContents.getOrDefault(inode, Content.EMPTY), now, bytesKept, random));
            }
        }
        return image;
    }

    private static Content mix(Content forced, Content now, double kept, Random random) {
        int size = Math.max(forced.bytes.limit(), now.bytes.limit());
        byte[] bytes = forced.copy(size);
        byte[] written = now.copy(size);
        int unit = random.nextBoolean() ? PAGE_BYTES : SECTOR_BYTES;
        for (int at = 0; at < size; at += unit) {
            if (random.nextDouble() < kept) {
                System.arraycopy(written, at, bytes, at, Math.min(unit, size - at));
            }
        }
        long length = random.nextDouble() < Math.sqrt(kept) ? now.length : forced.length;
        return new Content(Arrays.copyOf(bytes, (int) Math.min(size, length)), length);
    }

    static void write(Map<String, Content> image, Path target) throws IOException {
        Files.createDirectories(target);
        for (Map.Entry<String, Content> file : image.entrySet()) {
            try (RandomAccessFile out =
                    new RandomAccessFile(target.resolve(file.getKey()).toFile(), "rw")) {
                out.getChannel().write(file.getValue().bytes.duplicate());
                out.setLength(file.getValue().length);
            }
        }
    }
}
