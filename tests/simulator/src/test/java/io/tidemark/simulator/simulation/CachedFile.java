// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** A real file that plays the page cache, and what a simulated disk has of it. */
final class CachedFile implements Closeable {
    private static final int PAGE_BYTES = 4096;
    private static final int SECTOR_BYTES = 512;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    /** Also keeps a deleted file readable, and its inode number from being reused. */
    private final FileChannel cache;

    private final boolean seesAllWrites;
    private final BitSet written = new BitSet();
    /** Linux marks the pages of a failed fsync as clean, so that only another write makes them reach the disk. */
    private final Map<Integer, byte[]> forgotten = new HashMap<>();

    private NavigableMap<Integer, byte[]> onDisk = new TreeMap<>();
    private long lengthOnDisk;

    /** @param seesAllWrites whether {@link #onWritten} is called for every change, which saves reading the entire file */
    CachedFile(Path path, boolean seesAllWrites) throws IOException {
        this.cache = FileChannel.open(path);
        this.seesAllWrites = seesAllWrites;
    }

    void onWritten(long position, int bytes) {
        for (int page = (int) (position / PAGE_BYTES); (long) page * PAGE_BYTES < position + bytes; page++) {
            written.set(page);
            forgotten.remove(page);
        }
    }

    private NavigableMap<Integer, byte[]> dirtyPages() throws IOException {
        NavigableMap<Integer, byte[]> dirty = new TreeMap<>();
        int end = Math.max(written.length(), onDisk.isEmpty() ? 0 : onDisk.lastKey() + 1) + 2;
        for (int page = 0; page < end; page++) {
            if (seesAllWrites && !written.get(page)) {
                continue;
            }
            byte[] bytes = new byte[PAGE_BYTES];
            cache.read(ByteBuffer.wrap(bytes), (long) page * PAGE_BYTES);
            if (!Arrays.equals(bytes, ZEROS)) {
                // Most of a segment is a hole, and no record has two pages of zeros.
                end = Math.max(end, page + 3);
            }
            if (!Arrays.equals(bytes, onDisk.getOrDefault(page, ZEROS)) && !Arrays.equals(bytes, forgotten.get(page))) {
                dirty.put(page, bytes);
            }
        }
        return dirty;
    }

    void fsync() throws IOException {
        onDisk.putAll(dirtyPages());
        written.clear();
        lengthOnDisk = cache.size();
        truncate(onDisk, lengthOnDisk);
    }

    void failFsync() throws IOException {
        forgotten.putAll(dirtyPages());
        written.clear();
    }

    private static void truncate(NavigableMap<Integer, byte[]> pages, long length) {
        pages.tailMap((int) ((length + PAGE_BYTES - 1) / PAGE_BYTES)).clear();
    }

    /**
     * Creates the file that a power failure leaves.
     *
     * @param kept the probability that a change has reached the disk without an fsync, for each page or each sector
     */
    CachedFile survivor(Path path, double kept, Random random) throws IOException {
        NavigableMap<Integer, byte[]> pages = new TreeMap<>(onDisk);
        int unit = random.nextBoolean() ? PAGE_BYTES : SECTOR_BYTES;
        long length = random.nextDouble() < Math.sqrt(kept) ? cache.size() : lengthOnDisk;
        dirtyPages().forEach((page, bytes) -> {
            byte[] mixed = pages.getOrDefault(page, ZEROS).clone();
            for (int at = 0; at < PAGE_BYTES; at += unit) {
                if (random.nextDouble() < kept) {
                    System.arraycopy(bytes, at, mixed, at, unit);
                }
            }
            pages.put(page, mixed);
        });
        truncate(pages, length);
        try (RandomAccessFile out = new RandomAccessFile(path.toFile(), "rw")) {
            for (Map.Entry<Integer, byte[]> page : pages.entrySet()) {
                out.getChannel().write(ByteBuffer.wrap(page.getValue()), (long) page.getKey() * PAGE_BYTES);
            }
            out.setLength(length);
        }
        CachedFile survivor = new CachedFile(path, seesAllWrites);
        survivor.onDisk = pages;
        survivor.lengthOnDisk = length;
        return survivor;
    }

    @Override
    public void close() throws IOException {
        cache.close();
    }
}
