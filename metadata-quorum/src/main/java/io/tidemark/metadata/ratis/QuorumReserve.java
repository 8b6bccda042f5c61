// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of real blocks that keeps a voter running when something else fills its disk. It shrinks by quarters while
 * space is short and grows back afterwards.
 *
 * <p>Ratis loses the vote, and the voter with it, when it must write a term to a full disk. So the node stops if the
 * released space is taken too. It keeps the last quarter for its next start. Used by one thread at a time.
 */
final class QuorumReserve {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumReserve.class);
    private static final int CHUNK_BYTES = 1 << 16;
    /** Room for a vote and for the next preallocations of the Raft log. */
    private static final long FREE_MIN_BYTES = 1 << 20;

    private final Path file;
    private final long reserveBytes;
    private final long stepBytes;
    private final LongSupplier usableBytes;
    private final FatalHandler fatalHandler;
    private long heldBytes;
    private boolean stopped;

    /**
     * A reserve of so many bytes in the node's directory.
     *
     * @param usableBytes what is free where the directory lies
     */
    QuorumReserve(Path directory, long reserveBytes, LongSupplier usableBytes, FatalHandler fatalHandler) {
        this.file = directory.resolve("quorum-reserve");
        this.reserveBytes = reserveBytes;
        this.stepBytes = (reserveBytes + 3) / 4;
        this.usableBytes = usableBytes;
        this.fatalHandler = fatalHandler;
    }

    /** Reads the free bytes of a directory's file system; unlimited when that fails. */
    static LongSupplier usableBytes(Path directory) {
        // A FileStore needs an entry in the mount table, which a chroot may lack.
        File volume = directory.toFile();
        return () -> {
            long bytes = volume.getUsableSpace();
            return bytes == 0 && volume.getTotalSpace() == 0 ? Long.MAX_VALUE : bytes;
        };
    }

    /**
     * At startup: takes as much of the reserve as the disk can spare, or releases what the node needs to run.
     *
     * @throws QuorumStartException if the disk is full even without the reserve
     */
    void take() throws IOException, QuorumStartException {
        heldBytes = Files.exists(file) ? Files.size(file) : 0;
        shrink(0);
        long free = usableBytes.getAsLong();
        if (free < FREE_MIN_BYTES) {
            throw new QuorumStartException("only " + (free >> 10) + " KiB are free in " + file.getParent()
                    + ", a quorum node needs " + (FREE_MIN_BYTES >> 10)
                    + ": grow the volume or remove other programs' files from it");
        }
        while (canGrow()) {
            grow();
        }
    }

    /** Adjusts the reserve to the free space, and stops the node if that no longer helps. */
    void check() {
        if (stopped) {
            return;
        }
        try {
            shrink(stepBytes);
            if (canGrow()) {
                grow();
            }
        } catch (IOException e) {
            LOG.warn("Failed to resize the space reserve {}: {}", file, e.toString());
        }
        long free = usableBytes.getAsLong();
        if (free < FREE_MIN_BYTES && !canShrink(stepBytes)) {
            stopped = true;
            fatalHandler.onFatal(
                    "only " + (free >> 10) + " KiB are free in " + file.getParent()
                            + ": stopping before a full disk corrupts the Raft state; stop the program that fills the"
                            + " volume or free some space, and restart the node",
                    null);
        }
    }

    private boolean canShrink(long keptBytes) {
        return heldBytes > keptBytes;
    }

    private void shrink(long keptBytes) throws IOException {
        while (canShrink(keptBytes) && usableBytes.getAsLong() < Math.max(reserveBytes / 2, FREE_MIN_BYTES)) {
            // Counted first, so that a file that cannot be truncated does not keep the node running on a full disk.
            heldBytes = Math.max(keptBytes, heldBytes - stepBytes);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                // The fsync makes a journaling file system reuse the blocks at once.
                channel.truncate(heldBytes).force(true);
            }
            LOG.warn("The disk is nearly full: reduced {} to {} KiB", file, heldBytes >> 10);
        }
    }

    /** The last quarter is taken early, because the next start may depend on it. */
    private boolean canGrow() {
        long leftBytes = heldBytes < stepBytes ? reserveBytes / 2 : reserveBytes + stepBytes;
        return heldBytes < reserveBytes && usableBytes.getAsLong() - stepBytes >= leftBytes + FREE_MIN_BYTES;
    }

    /**
     * Without an fsync, which would hold up the controller's thread. The file system counts the blocks as used anyway.
     */
    private void grow() throws IOException {
        long targetBytes = Math.min(reserveBytes, heldBytes + stepBytes);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer zeros = ByteBuffer.allocate(CHUNK_BYTES);
            while (heldBytes < targetBytes) {
                zeros.clear().limit((int) Math.min(CHUNK_BYTES, targetBytes - heldBytes));
                heldBytes += channel.write(zeros, heldBytes);
            }
        }
    }
}
