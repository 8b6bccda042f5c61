// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import io.tidemark.engine.log.DiskHeadroom;
import io.tidemark.engine.log.LogConfig;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of a file system the logs may fill. They leave a headroom free for the metadata quorum, for the
 * node's small files and for the writes that free space. Thread-safe.
 */
public final class Volume {
    private static final Logger LOGGER = LoggerFactory.getLogger(Volume.class);
    /** One preallocation takes no more than this fraction of the available space. */
    private static final int SHARES = 64;
    /** A reclaim takes about 50 KiB until its deletion is done, so these fit in the {@link SpaceReserve}. */
    private static final int RECLAIMS_MAX = 8;

    /** Every broker pays for it in disk space, so it is smaller than the volume's headroom. */
    private static final long QUOTA_HEADROOM_MAX_BYTES = 8 << 20;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The purpose of an allocation. Each purpose must leave its part of the headroom free. */
    public enum Purpose {
        /** Records from producers and imports. */
        RECORDS(8),
        /** The directory and first files of a new log. */
        NEW_LOG(7),
        /** A leader's marker of a transaction without records in the partition. The leader skips one that is refused. */
        EMPTY_MARKER(6),

        /** Records from a leader. Brokers that fill together must still be able to commit what their leaders accepted.
         */
        REPLICATION(5),
        /** The state of groups and transactions. Below it, coordinators take only the requests that finish something. */
        UPKEEP(4),

        /** Group state from a leader, which may have more space and take all requests. */
        GROUP_REPLICATION(3),

        /** Compaction and truncation, which can undo what the purposes above have filled. */
        CLEANUP(2),

        /** Transaction state from a leader, and this broker's group state. It fits in what a voter's reserve keeps free. */
        COORDINATION(2, 6 << 20),

        /** Markers that close a transaction, and this broker's transaction state. The open transactions limit both. */
        TRANSACTION_END(1, 2 << 20),
        /** The small segment that allows the segments before it to be deleted. */
        RECLAIM(0);

        private final int eighths;
        private final long leftMaxBytes;

        Purpose(int eighths) {
            this(eighths, Long.MAX_VALUE);
        }

        Purpose(int eighths, long leftMaxBytes) {
            this.eighths = eighths;
            this.leftMaxBytes = leftMaxBytes;
        }

        /** The part of a headroom that this purpose must leave. */
        long leftBytes(long headroomBytes) {
            return Math.min(headroomBytes / 8 * eighths, leftMaxBytes);
        }
    }

    /** Reads a size in bytes from the file system. */
    @FunctionalInterface
    public interface Gauge {
        long bytes() throws IOException;
    }

    private final String name;
    private final Gauge total;
    private final Gauge usable;
    /** Granted, and possibly not visible in the free space yet. */
    private final AtomicLong claimedBytes = new AtomicLong();

    private final Semaphore reclaims = new Semaphore(RECLAIMS_MAX);
    private volatile long nextWarningNanos = System.nanoTime();
    /** 0 if the file system reports no size; then nothing is kept free. */
    private volatile long totalBytes;

    private volatile QuotaHeadroom quota = QuotaHeadroom.NONE;

    public Volume(String name, Gauge total, Gauge usable) {
        this.name = name;
        this.total = total;
        this.usable = usable;
        readTotal();
    }

    public static Volume of(Path directory) {
        try {
            FileStore store = Files.getFileStore(directory);
            return new Volume(directory.toString(), store::getTotalSpace, store::getUsableSpace);
        } catch (IOException notInMountTable) {
            return new Volume(
                    directory.toString(), directory.toFile()::getTotalSpace, directory.toFile()::getUsableSpace);
        }
    }

    /** A volume that refuses nothing. */
    public static Volume unlimited() {
        return new Volume("", () -> 0, () -> 0);
    }

    /** Keeps a headroom below a disk quota too, with blocks from a source that really reserves them. */
    public void holdQuotaHeadroom(Path directory, SpaceSource source) {
        long sizeBytes = Math.min(QUOTA_HEADROOM_MAX_BYTES, Long.highestOneBit(headroomBytes() / 4));
        quota = new QuotaHeadroom(directory, source, sizeBytes, () -> spareBytes(Purpose.RECORDS));
        quota.holds(Purpose.RECORDS);
    }

    QuotaHeadroom quota() {
        return quota;
    }

    private void readTotal() {
        try {
            totalBytes = total.bytes();
        } catch (IOException e) {
            LOGGER.debug("Failed to read the size of {}", name, e);
        }
    }

    /** Unlimited if it cannot be read: a failing disk must not pass for a full one. */
    long usableBytes() {
        try {
            return totalBytes == 0 ? Long.MAX_VALUE : usable.bytes();
        } catch (IOException e) {
            LOGGER.debug("Failed to read the free space of {}", name, e);
            return Long.MAX_VALUE;
        }
    }

    public long headroomBytes() {
        return DiskHeadroom.bytes(totalBytes);
    }

    /** The journal may take as much as a segment. */
    public long journalLimitBytes() {
        return DiskHeadroom.segmentLimitBytes(totalBytes);
    }

    /** Whether records are refused or soon will be. Also notices a volume that was resized. */
    public boolean isNearlyFull() {
        readTotal();
        return quota.isNear() || usableBytes() < 2 * headroomBytes();
    }

    /** Whether less than a tenth is free. */
    public boolean isShortOfSpace() {
        return usableBytes() < totalBytes / 10;
    }

    private long spareBytes(Purpose purpose) {
        return usableBytes() - purpose.leftBytes(headroomBytes());
    }

    /** Whether the purpose gets no more space. */
    public boolean isFullFor(Purpose purpose) {
        return spareBytes(purpose) <= 0 || !quota.holds(purpose);
    }

    /** Claims space that is about to be written. If this returns true, call {@link #release} after the write. */
    public boolean claim(Purpose purpose, long bytes) {
        if (claimedBytes.addAndGet(bytes) <= spareBytes(purpose) || purpose == Purpose.RECLAIM) {
            return true;
        }
        release(bytes);
        warn();
        return false;
    }

    void release(long bytes) {
        claimedBytes.addAndGet(-bytes);
    }

    private void warn() {
        long nowNanos = System.nanoTime();
        if (nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
            LOGGER.warn(
                    "Disk full: {} has {} MiB free, and writes must leave {} MiB for the node itself."
                            + " Trim or delete a topic, lower its retention, or grow the volume",
                    name,
                    usableBytes() >> 20,
                    headroomBytes() >> 20);
        }
    }

    /** The largest preallocation, so that a few logs do not hold the space that the others need. */
    long aheadLimitBytes() {
        return quota.isReached() ? 0 : Long.highestOneBit(Math.max(0, spareBytes(Purpose.RECORDS)) / SHARES);
    }

    /**
     * Limits the segment size. Space is freed by the segment, so one that fills the volume could only be deleted
     * entirely.
     */
    public LogConfig fit(LogConfig config) {
        long limitBytes = DiskHeadroom.segmentLimitBytes(totalBytes);
        return config.segmentBytes() <= limitBytes
                ? config
                : new LogConfig(limitBytes, config.segmentMs(), config.maxBatchBytes());
    }

    /** Permits for {@link Purpose#RECLAIM}. Thousands of trimmed partitions must not use up the headroom at once. */
    Semaphore reclaims() {
        return reclaims;
    }
}
