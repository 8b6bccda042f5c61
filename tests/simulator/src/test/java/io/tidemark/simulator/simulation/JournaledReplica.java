// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Uses one log as a replica does, and checks it against what it has acknowledged whenever it is opened. A batch has one record. */
final class JournaledReplica {
    private static final UUID TOPIC_ID = new UUID(1, 2);

    private final int partition;
    private final LogConfig config;
    private final JournalDisk disk;
    private final Consumer<String> reached;
    /** The checksums of the log's batches, by offset. */
    private final List<Long> batches = new ArrayList<>();
    /** Every batch of this incarnation, and the one that it was appended to. */
    private final Map<Long, Long> predecessors = new HashMap<>();

    private @Nullable PartitionLog log;
    private int acknowledged;
    private int trimmed;
    private boolean isDeleting;
    private boolean mayReportLoss;
    private boolean wasFlushed;
    private boolean awaitsCommit;
    private boolean mustFlush;

    /** A violation. No code of the product catches it. */
    static final class Broken extends AssertionError {
        private static final long serialVersionUID = 1;

        Broken(String message) {
            super(message);
        }
    }

    JournaledReplica(int partition, LogConfig config, JournalDisk disk, Consumer<String> reached) {
        this.partition = partition;
        this.config = config;
        this.disk = disk;
        this.reached = reached;
    }

    @Nullable
    PartitionLog log() {
        return log;
    }

    void onJournalLost() {
        mayReportLoss = true;
    }

    void onClosed() {
        log = null;
        awaitsCommit = false;
    }

    /** Closes the log without an fsync, as after a failure. */
    void discard() throws IOException {
        PartitionLog open = log;
        onClosed();
        if (open != null) {
            open.discard();
        }
    }

    /** The next {@link #open} deletes the log and creates it again. */
    void retire() throws IOException {
        isDeleting = true;
        discard();
    }

    /** @param housekeeping runs the store's pending tasks */
    void open(LogStore store, Runnable housekeeping, Random random) throws IOException {
        if (isDeleting) {
            housekeeping.run();
            store.delete(TOPIC_ID, partition);
            if (random.nextBoolean()) {
                housekeeping.run();
            }
            batches.clear();
            predecessors.clear();
            acknowledged = 0;
            trimmed = 0;
            mayReportLoss = false;
            wasFlushed = false;
            reached.accept("a log is created again");
        }
        LogStore.OpenedLog opened = store.open("orders", TOPIC_ID, partition, config);
        log = opened.log();
        isDeleting = false;
        if (!opened.damaged()) {
            verify(opened.log());
        } else if (mayReportLoss) {
            reached.accept("a log reports the lost journal");
            retire();
        } else if (!wasFlushed) {
            // A new log that has lost some of its directory entries may pass for a corrupt one.
            retire();
        } else {
            throw broken("J3", "is reported as corrupt: " + opened.detail());
        }
    }

    private void verify(PartitionLog opened) throws IOException {
        int start = (int) opened.logStartOffset();
        if (start > trimmed || opened.logEndOffset() < acknowledged) {
            throw broken(
                    "J1",
                    "has [" + start + ", " + opened.logEndOffset() + ") of [" + trimmed + ", " + acknowledged + ")");
        }
        List<Long> found = new ArrayList<>(batches.subList(0, start));
        opened.scan(start, batch -> {
            int offset = found.size();
            long checksum = checksum(batch);
            if (RecordBatch.baseOffset(batch) != offset || !last(found).equals(predecessors.get(checksum))) {
                throw broken("J2", "has a foreign batch at offset " + offset);
            }
            if (offset < acknowledged && checksum != batches.get(offset)) {
                throw broken("J1", "has a truncated batch at offset " + offset);
            }
            found.add(checksum);
        });
        if (found.size() != opened.logEndOffset()) {
            throw broken("J1", "is readable only below offset " + found.size());
        }
        batches.clear();
        batches.addAll(found);
    }

    private Broken broken(String invariant, String what) {
        return new Broken(invariant + " log " + partition + " " + what);
    }

    private static Long last(List<Long> checksums) {
        return checksums.isEmpty() ? -1 : checksums.get(checksums.size() - 1);
    }

    private static long checksum(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate());
        return ((long) batch.remaining() << Integer.SIZE) | crc.getValue();
    }

    void append(PartitionLog open, int valueBytes, Random random) throws IOException {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(1000, null, value, List.of());
        int offset = batches.size();
        ByteBuffer batch = builder.build(offset, 0);
        predecessors.put(checksum(batch), last(batches));
        batches.add(checksum(batch));
        open.append(batch, offset);
    }

    void commit(PartitionLog open) throws IOException {
        if (awaitsCommit) {
            return;
        }
        awaitsCommit = true;
        Runnable start = mustFlush ? null : open.commit(new Outcome(open));
        if (start != null) {
            start.run();
            return;
        }
        awaitsCommit = false;
        mustFlush = false;
        acknowledge(open.flush());
    }

    private void acknowledge(long endOffset) {
        if (!disk.isStopped) {
            wasFlushed = true;
            acknowledged = Math.max(acknowledged, (int) endOffset);
        }
    }

    private final class Outcome implements PartitionLog.Commit {
        private final PartitionLog of;

        Outcome(PartitionLog of) {
            this.of = of;
        }

        @Override
        public void onDurable(long flushedEndOffset) {
            if (of.equals(log)) {
                reached.accept("the journal commits");
                awaitsCommit = false;
                acknowledge(flushedEndOffset);
            }
        }

        @Override
        public void onDeclined() {
            if (of.equals(log)) {
                reached.accept("the journal declines");
                awaitsCommit = false;
                mustFlush = true;
            }
        }
    }

    /** Call it when the journal's thread sleeps. */
    void requireNoWait() {
        if (awaitsCommit) {
            throw broken("J4", "still waits for its commit");
        }
    }

    void truncate(PartitionLog open, int count) throws IOException {
        int end = batches.size() - count;
        if (end > trimmed) {
            batches.subList(end, batches.size()).clear();
            acknowledged = Math.min(acknowledged, end);
            open.truncateTo(end, 0);
        }
    }

    /** Keeps this many of the acknowledged batches. */
    void trim(PartitionLog open, int kept) throws IOException {
        trimmed = Math.max(trimmed, acknowledged - kept);
        open.trimTo(trimmed);
        open.rollIfDue();
    }

    void close(PartitionLog open) throws IOException {
        open.close();
        acknowledge(open.flushedEndOffset());
        onClosed();
    }
}
