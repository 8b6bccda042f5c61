// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.chronicle.space.Volume.Purpose;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.wire.ReservedNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Gives one log disk blocks as far as the {@link Volume} allows for what the log is doing. Thread-safe. */
public final class LogSpace extends ForwardingSpace {
    /** A consumer group cannot read, and a transaction cannot end, without writing to these topics. */
    private static final Set<String> INTERNAL_TOPICS =
            Set.of(ReservedNames.OFFSETS_TOPIC, ReservedNames.TRANSACTION_TOPIC);
    /** A directory, a mark and a manifest. */
    private static final long NEW_LOG_BYTES = 12 << 10;

    private final SpaceReserve reserve;
    private final Executor background;
    private final Volume volume;
    private final String topic;
    private volatile Purpose usual;
    private volatile boolean isFollower;
    private volatile @Nullable Grant grant;

    /** Whether the log has blocks that it got only to end a transaction. Owner thread only. */
    private boolean hasBorrowed;

    /** Applies to one thread, so that preallocation in the background never takes the headroom. */
    private record Grant(Thread thread, Purpose purpose, boolean isScarce) {}

    /** Something that writes to the log's directory. */
    @FunctionalInterface
    public interface Write {
        void run() throws IOException;
    }

    public LogSpace(SpaceSource source, Volume volume, SpaceReserve reserve, Executor background, String topic) {
        super(source);
        this.reserve = reserve;
        this.background = background;
        this.topic = topic;
        this.volume = volume;
        this.usual = INTERNAL_TOPICS.contains(topic) ? Purpose.UPKEEP : Purpose.RECORDS;
    }

    public void setFollower(boolean isFollower) {
        this.isFollower = isFollower;
        if (usual != Purpose.UPKEEP) {
            usual = isFollower ? Purpose.REPLICATION : Purpose.RECORDS;
        }
    }

    @Override
    public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
        Grant current = ownGrant();
        Purpose purpose = current == null ? usual : current.purpose();
        if (!volume.claim(purpose, lengthBytes)) {
            return false;
        }
        try {
            QuotaHeadroom.Allocation allocation = () -> purpose == Purpose.RECLAIM
                    ? reserve.allocateToReclaim(file, position, lengthBytes)
                    : reserve.allocate(file, position, lengthBytes, isScarce());
            return volume.quota().allocate(purpose, lengthBytes, allocation);
        } finally {
            volume.release(lengthBytes);
        }
    }

    private @Nullable Grant ownGrant() {
        Grant current = grant;
        return current != null && current.thread().equals(Thread.currentThread()) ? current : null;
    }

    @Override
    public boolean isScarce() {
        Grant current = ownGrant();
        return current != null && current.isScarce();
    }

    /**
     * Call before an append. Records must not use blocks that were borrowed for a marker: they would open more transactions, whose
     * markers would borrow again.
     */
    public void requireOwnBlocks() throws DiskFullException {
        if (hasBorrowed && volume.isFullFor(usual)) {
            throw new DiskFullException("not enough disk space for the records of " + topic);
        }
        hasBorrowed = false;
    }

    /** Repeats a refused append with blocks from the headroom, if a transaction may need its batch to end. Owner thread only. */
    public void borrow(ByteBuffer batch, DiskFullException refusal, Write append) throws IOException {
        Purpose purpose = purposeOf(batch);
        if (purpose == usual) {
            throw refusal;
        }
        hasBorrowed = true;
        run(purpose, true, append);
    }

    /** A follower stops earlier than a coordinator, so that a leader with more space cannot take what this broker's need. */
    private Purpose purposeOf(ByteBuffer batch) {
        if (topic.equals(ReservedNames.TRANSACTION_TOPIC)) {
            return isFollower ? Purpose.COORDINATION : Purpose.TRANSACTION_END;
        } else if (topic.equals(ReservedNames.OFFSETS_TOPIC)) {
            return isFollower ? Purpose.GROUP_REPLICATION : Purpose.COORDINATION;
        } else if (!RecordBatch.isControl(batch)) {
            return usual;
        } else if (ClosedTransaction.of(batch).hasRecords()) {
            return Purpose.TRANSACTION_END;
        }
        return isFollower ? Purpose.UPKEEP : Purpose.EMPTY_MARKER;
    }

    @Override
    public long aheadLimitBytes() {
        return volume.aheadLimitBytes();
    }

    /** Creates the log's first files, if there is room for them. */
    public void create(Path directory, Write write) throws IOException {
        write(usual == Purpose.RECORDS ? Purpose.NEW_LOG : usual, directory, NEW_LOG_BYTES, write);
    }

    /** Writes a part of a compacted segment, if there is room for it. */
    public void compact(Path file, long bytes, Write write) throws IOException {
        write(Purpose.CLEANUP, file, bytes, write);
    }

    private void write(Purpose purpose, Path path, long bytes, Write write) throws IOException {
        if (!volume.quota().makeRoom(purpose, bytes) || !volume.claim(purpose, bytes)) {
            throw new DiskFullException("not enough disk space for " + path);
        }
        try {
            write.run();
        } finally {
            volume.release(bytes);
        }
    }

    /** Runs a truncation, which a follower needs before it can fetch again. Owner thread only. */
    public void truncate(Write change) throws IOException {
        run(Purpose.CLEANUP, false, change);
    }

    /** Runs a change after which housekeeping deletes segments. It may use the last free blocks. Owner thread only. */
    public void reclaim(Write change) throws IOException {
        Semaphore permits = volume.reclaims();
        if (!permits.tryAcquire()) {
            run(Purpose.UPKEEP, false, change);
            return;
        }
        try {
            run(Purpose.RECLAIM, false, change);
        } finally {
            try {
                // The deletion is ahead of this in the same queue.
                background.execute(permits::release);
            } catch (RejectedExecutionException closing) {
                permits.release();
            }
        }
    }

    private void run(Purpose purpose, boolean isScarce, Write change) throws IOException {
        grant = new Grant(Thread.currentThread(), purpose, isScarce);
        try {
            change.run();
        } finally {
            grant = null;
        }
    }
}
