// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import io.tidemark.engine.log.chronicle.space.Volume.Purpose;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The headroom below a limit that the free space does not show, such as a user's disk quota. A file holds its blocks. An allocation
 * first restores the part of the file that its purpose must leave, and if it is refused, takes blocks from the rest. Thread-safe.
 */
final class QuotaHeadroom {
    /** Holds and refuses nothing. */
    static final QuotaHeadroom NONE = new QuotaHeadroom(Path.of(""), new PortableSpace(() -> 0), 0, () -> 0);

    private static final Logger LOGGER = LoggerFactory.getLogger(QuotaHeadroom.class);
    /** Enough for a marker in a new segment, or for a log's small files. */
    private static final long STEP_BYTES = 64 << 10;

    private final Path file;
    private final SpaceSource source;
    private final long sizeBytes;
    private final LongSupplier spareBytes;
    private volatile long heldBytes;
    private volatile boolean isReached;

    /** Tries to get blocks, and returns whether it did. */
    @FunctionalInterface
    interface Allocation {
        boolean run() throws IOException;
    }

    /** @param spareBytes the free space above the volume's own headroom, which is all that the file may take */
    QuotaHeadroom(Path directory, SpaceSource source, long sizeBytes, LongSupplier spareBytes) {
        this.file = directory.resolve(".headroom");
        this.source = source;
        this.sizeBytes = sizeBytes;
        this.spareBytes = spareBytes;
    }

    /** Runs an allocation, and repeats it with blocks from the file as long as it is refused. */
    boolean allocate(Purpose purpose, long bytes, Allocation allocation) throws IOException {
        return holds(purpose) && (allocation.run() || (sizeBytes > 0 && spend(purpose, bytes, allocation)));
    }

    /** Frees blocks for a plain write, which cannot be repeated. */
    boolean makeRoom(Purpose purpose, long bytes) throws IOException {
        return !isReached || allocate(purpose, bytes, () -> hasRoomFor(bytes + STEP_BYTES));
    }

    private synchronized boolean spend(Purpose purpose, long bytes, Allocation allocation) throws IOException {
        // Until now logs have asked for far more than their next record needs, and they ask again for less.
        boolean isExcessive = !isReached && bytes > STEP_BYTES;
        reach();
        long stepBytes = (bytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
        while (!isExcessive && readHeld() - stepBytes >= purpose.leftBytes(sizeBytes)) {
            cutTo(heldBytes - stepBytes);
            if (allocation.run()) {
                return true;
            }
        }
        return false;
    }

    /** Restores the part of the file that the purpose must leave, and returns false if the limit prevents that. */
    boolean holds(Purpose purpose) {
        long wantedBytes = purpose.leftBytes(sizeBytes);
        try {
            return heldBytes >= wantedBytes || growTo(wantedBytes);
        } catch (IOException failed) {
            // The caller's own write finds out whether the disk works.
            LOGGER.debug("Failed to restore {}", file, failed);
            return true;
        }
    }

    /** Whether an allocation was refused, and {@link #isNear} has not found room since. */
    boolean isReached() {
        return isReached;
    }

    /** Whether the limit was reached, and there is still less room than the size of the file. */
    boolean isNear() {
        if (isReached) {
            recheck();
        }
        return isReached;
    }

    private synchronized void recheck() {
        try {
            isReached = !holds(Purpose.RECORDS) || !hasRoomFor(sizeBytes);
        } catch (IOException failed) {
            LOGGER.debug("Failed to extend {}", file, failed);
        }
    }

    private synchronized boolean hasRoomFor(long bytes) throws IOException {
        long beforeBytes = readHeld();
        try {
            return growTo(beforeBytes + bytes);
        } finally {
            cutTo(beforeBytes);
        }
    }

    /** Does nothing on a volume that is full itself, where its own rules decide. */
    private synchronized boolean growTo(long wantedBytes) throws IOException {
        long missingBytes = wantedBytes - readHeld();
        if (missingBytes <= 0 || missingBytes > spareBytes.getAsLong()) {
            return true;
        }
        if (source.allocate(file, heldBytes, missingBytes)) {
            heldBytes = wantedBytes;
            return true;
        }
        // A refused allocation may have taken a part.
        cutTo(heldBytes);
        reach();
        return false;
    }

    private void reach() {
        if (!isReached) {
            isReached = true;
            LOGGER.warn(
                    "Disk full: the file system refuses to allocate blocks in {} although it reports free space."
                            + " Trim or delete a topic, lower its retention, or raise the user's disk quota",
                    file.getParent());
        }
    }

    /** The file outlasts a restart, and someone may delete it to free space. */
    private long readHeld() throws IOException {
        heldBytes = Files.exists(file) ? Files.size(file) : 0;
        return heldBytes;
    }

    private void cutTo(long bytes) throws IOException {
        if (readHeld() > bytes) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(bytes);
            }
            heldBytes = bytes;
        }
    }
}
