// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.chronicle.Volume.Purpose;
import io.tidemark.wire.ReservedNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Gives one log disk blocks as far as the {@link Volume} allows for what the log is doing. Thread-safe. */
final class LogSpace extends ForwardingSpace {
    /** A consumer group cannot read, and a transaction cannot end, without writing to these topics. */
    private static final Set<String> INTERNAL_TOPICS =
            Set.of(ReservedNames.OFFSETS_TOPIC, ReservedNames.TRANSACTION_TOPIC);
    /** A directory, a mark and a manifest. */
    private static final long NEW_LOG_BYTES = 12 << 10;

    private final StoreParts parts;
    private final Volume volume;
    private volatile Purpose usual;
    private volatile @Nullable Grant grant;

    /** Applies to one thread, so that preallocation in the background never takes the headroom. */
    private record Grant(Thread thread, Purpose purpose) {}

    /** Something that writes to the log's directory. */
    @FunctionalInterface
    interface Write {
        void run() throws IOException;
    }

    LogSpace(StoreParts parts, String topic) {
        super(parts.space());
        this.parts = parts;
        this.volume = parts.volume();
        this.usual = INTERNAL_TOPICS.contains(topic) ? Purpose.UPKEEP : Purpose.RECORDS;
    }

    void setFollower(boolean isFollower) {
        if (usual != Purpose.UPKEEP) {
            usual = isFollower ? Purpose.REPLICATION : Purpose.RECORDS;
        }
    }

    @Override
    public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
        Grant current = grant;
        Purpose purpose =
                current != null && current.thread().equals(Thread.currentThread()) ? current.purpose() : usual;
        if (!volume.claim(purpose, lengthBytes)) {
            return false;
        }
        try {
            return purpose == Purpose.RECLAIM
                    ? parts.reserve().allocateToReclaim(file, position, lengthBytes)
                    : super.allocate(file, position, lengthBytes);
        } finally {
            volume.release(lengthBytes);
        }
    }

    @Override
    public long aheadLimitBytes() {
        return volume.aheadLimitBytes();
    }

    /** Creates the log's first files, if there is room for them. */
    void create(Path directory, Write write) throws IOException {
        write(usual == Purpose.RECORDS ? Purpose.NEW_LOG : usual, directory, NEW_LOG_BYTES, write);
    }

    /** Writes a part of a compacted segment, if there is room for it. */
    void compact(Path file, long bytes, Write write) throws IOException {
        write(Purpose.UPKEEP, file, bytes, write);
    }

    private void write(Purpose purpose, Path path, long bytes, Write write) throws IOException {
        if (!volume.claim(purpose, bytes)) {
            throw new DiskFullException("not enough disk space for " + path);
        }
        try {
            write.run();
        } finally {
            volume.release(bytes);
        }
    }

    /** Runs a truncation, which a follower needs before it can fetch again. Owner thread only. */
    void truncate(Write change) throws IOException {
        run(Purpose.UPKEEP, change);
    }

    /** Runs a change after which housekeeping deletes segments. It may use the last free blocks. Owner thread only. */
    void reclaim(Write change) throws IOException {
        Semaphore permits = volume.reclaims();
        if (!permits.tryAcquire()) {
            run(Purpose.UPKEEP, change);
            return;
        }
        try {
            run(Purpose.RECLAIM, change);
        } finally {
            try {
                // The deletion is ahead of this in the same queue.
                parts.background().execute(permits::release);
            } catch (RejectedExecutionException closing) {
                permits.release();
            }
        }
    }

    private void run(Purpose purpose, Write change) throws IOException {
        grant = new Grant(Thread.currentThread(), purpose);
        try {
            change.run();
        } finally {
            grant = null;
        }
    }
}
