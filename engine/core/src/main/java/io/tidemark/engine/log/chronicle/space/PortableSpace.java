// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fallback without {@code fallocate}: reserves nothing, and reports the disk as full while some space is still
 * free.
 *
 * <p>Writing zeros instead would race with the appender, and reserves nothing on copy-on-write file systems.
 * Thread-safe.
 */
public final class PortableSpace implements SpaceSource {
    /** Covers the space that logs were granted and have not written yet. */
    private static final long HEADROOM_BYTES = 256L << 20;

    private static final Logger LOGGER = LoggerFactory.getLogger(PortableSpace.class);

    private final LongSupplier freeBytes;

    public PortableSpace(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /** {@link PosixSpace} where it works, otherwise this fallback. */
    public static SpaceSource bestFor(Path directory) throws IOException {
        try {
            return PosixSpace.open(directory);
        } catch (PosixSpace.UnsupportedException | LinkageError missing) {
            LOGGER.warn(
                    "Cannot preallocate disk space in {} ({}). Appends are rejected below {} MiB of free space;"
                            + " if the disk still fills up, the node may crash",
                    directory,
                    missing.getMessage(),
                    HEADROOM_BYTES >> 20);
            return new PortableSpace(directory.toFile()::getUsableSpace);
        }
    }

    @Override
    public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
        return allocate(file, position, lengthBytes, HEADROOM_BYTES);
    }

    @Override
    public boolean allocateToReclaim(Path file, long position, long lengthBytes) throws IOException {
        return allocate(file, position, lengthBytes, SpaceReserve.BYTES);
    }

    private boolean allocate(Path file, long position, long lengthBytes, long marginBytes) throws IOException {
        if (freeBytes.getAsLong() < lengthBytes + marginBytes) {
            return false;
        }
        lengthen(file, position + lengthBytes);
        return true;
    }

    @Override
    public boolean reservesBlocks() {
        return false;
    }

    /** Synchronized so that one thread cannot shorten a file that another has just extended. */
    @Override
    public synchronized void lengthen(Path file, long lengthBytes) throws IOException {
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            if (opened.length() < lengthBytes) {
                opened.setLength(lengthBytes);
            }
        }
    }

    @Override
    public void release(Path file, long position) {
        // The unused end of the file never had blocks.
    }
}
