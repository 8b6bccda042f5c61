// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that only reserves disk blocks. On a full disk it is released, so that deletions can be persisted and carried
 * out. Until it is restored, appends get no blocks, since they would consume the reserve. Thread-safe.
 */
public final class SpaceReserve {
    public static final long BYTES = 1 << 20;

    private static final Logger LOGGER = LoggerFactory.getLogger(SpaceReserve.class);
    /** Larger than most of the metadata files that housekeeping writes. */
    private static final long PROBE_BYTES = 64 << 10;

    private final Path file;
    private final Path probe;
    private final SpaceSource source;
    private final Volume volume;
    /** Appends allocate under the read lock. The reserve is released and restored under the write lock. */
    private final ReadWriteLock blocks = new ReentrantReadWriteLock();

    private volatile State state = State.NOT_MADE;
    private int users;

    private enum State {
        /** Not created yet, or creation failed for a reason other than a full disk. */
        NOT_MADE,
        HELD,
        OUT
    }

    public SpaceReserve(Path directory, SpaceSource source, Volume volume) {
        this.volume = volume;
        this.file = directory.resolve(".reserve");
        this.probe = directory.resolve(".reserve-probe");
        this.source = source;
    }

    /** Reallocates the reserve if there is space and it is not in use. */
    public void restore() {
        // Check that the file exists: someone may have deleted it to free space.
        if (state == State.HELD && Files.exists(file)) {
            return;
        }
        blocks.writeLock().lock();
        try {
            if (users == 0) {
                // Never the last free blocks, which the node needs for its small files.
                boolean isHeld = isWhole() || (volume.usableBytes() >= 2 * BYTES && source.allocate(file, 0, BYTES));
                become(isHeld ? State.HELD : State.OUT);
            }
        } catch (IOException e) {
            LOGGER.warn("Failed to reserve {} bytes in {}", BYTES, file, e);
        } finally {
            blocks.writeLock().unlock();
        }
    }

    /** Releases the blocks if the disk has no others for the files that a node writes when it starts or stops. */
    public void releaseIfFull() throws IOException {
        if (volume.usableBytes() < BYTES) {
            release();
        }
    }

    private void release() throws IOException {
        blocks.writeLock().lock();
        try {
            become(State.OUT);
        } finally {
            blocks.writeLock().unlock();
        }
    }

    /** Allocates a few blocks for a write that leads to a deletion, from the reserve if the disk is full. */
    boolean allocateToReclaim(Path target, long position, long lengthBytes) throws IOException {
        if (source.allocateToReclaim(target, position, lengthBytes)) {
            return true;
        }
        release();
        return source.allocateToReclaim(target, position, lengthBytes);
    }

    /** Whether not even a small file can be created; false if the disk fails in another way. */
    public boolean isDiskFull() {
        blocks.writeLock().lock();
        try {
            return !hasSpace();
        } catch (IOException e) {
            LOGGER.debug("Failed to write {}", probe, e);
            return false;
        } finally {
            blocks.writeLock().unlock();
        }
    }

    /** Whether the reserve has its full size. A crash during its creation can leave it short. */
    private boolean isWhole() throws IOException {
        return Files.exists(file) && Files.size(file) == BYTES;
    }

    private void become(State next) throws IOException {
        State before = state;
        state = next;
        if (next == State.OUT) {
            if (before != State.OUT) {
                LOGGER.warn("Disk full: appends are rejected until {} bytes are free for {}", BYTES, file);
            }
            Files.deleteIfExists(file);
        } else if (before == State.OUT) {
            LOGGER.info("Disk space is available again: restored {} with {} bytes", file, BYTES);
        }
    }

    /**
     * Releases the reserve for a caller that ran out of space, until {@link #takeBack}. If it is already released,
     * keeps others from taking the free space.
     *
     * @return false if the disk has space, so the failure had another cause; do not call {@link #takeBack} then
     */
    public boolean giveUp() {
        blocks.writeLock().lock();
        try {
            if (state != State.OUT && hasSpace()) {
                return false;
            }
            become(State.OUT);
            users++;
            return true;
        } catch (IOException e) {
            LOGGER.warn("Failed to release the reserved disk space in {}", file, e);
            return false;
        } finally {
            blocks.writeLock().unlock();
        }
    }

    /** Probes by allocating, since error messages are localized and free space does not reveal a lack of inodes. */
    private boolean hasSpace() throws IOException {
        Files.deleteIfExists(probe);
        try {
            return source.allocate(probe, 0, PROBE_BYTES);
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    /** Ends the release that {@link #giveUp} began. */
    public void takeBack() {
        blocks.writeLock().lock();
        try {
            users--;
        } finally {
            blocks.writeLock().unlock();
        }
        restore();
    }

    /**
     * Allocates blocks for a file outside the reserve.
     *
     * @return false if the disk is full, or the reserve is released and there is not enough space to restore it
     */
    boolean allocate(Path target, long position, long lengthBytes) throws IOException {
        return allocate(target, position, lengthBytes, false);
    }

    /** @param usesMargin whether it may use the margin of a source that cannot reserve blocks */
    boolean allocate(Path target, long position, long lengthBytes, boolean usesMargin) throws IOException {
        if (state == State.OUT) {
            restore();
        }
        blocks.readLock().lock();
        try {
            return state != State.OUT
                    && (usesMargin
                            ? source.allocateToReclaim(target, position, lengthBytes)
                            : source.allocate(target, position, lengthBytes));
        } finally {
            blocks.readLock().unlock();
        }
    }
}
