// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.client.transfer.TransferPartition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;

/**
 * Imports all partitions in one pass over the packs, then reads them back. A continuous backup writes many small chunks,
 * so each partition's batches are collected into larger imports, within one budget for all partitions.
 */
final class LogTransfer {
    private static final int IMPORT_BYTES = 256 << 10;
    private static final int WAITING_BYTES_MAX = 24 << 20;
    private static final int IMPORTS_IN_FLIGHT_MAX = 4_096;

    private final RestoreTarget target;
    private final RestoreProgress progress;
    private final Map<Integer, PartitionCopy> byTimeline = new LinkedHashMap<>();
    private final Deque<Future<Long>> inFlight = new ArrayDeque<>();
    private final long totalBytes;
    private long waitingBytes;
    private long doneBytes;

    LogTransfer(RestoreTarget target, List<PartitionCopy> copies, RestoreProgress progress) {
        this.target = target;
        this.progress = progress;
        this.totalBytes = copies.stream().mapToLong(copy -> copy.range.bytes()).sum();
        copies.forEach(copy -> byTimeline.put(copy.range.timelineId(), copy));
    }

    void importAll(BackupContents backup) {
        Map<PartitionCopy, Future<Long>> ends = new LinkedHashMap<>();
        byTimeline.values().forEach(copy -> ends.put(copy, target.importedEnd(copy.partition)));
        ends.forEach((copy, end) -> copy.resumeAt(Await.result(end)));

        try (HashThreads hashing = new HashThreads()) {
            backup.read(backup.packs(), this::isNeeded, (chunk, batches) -> add(chunk, batches, hashing));
            byTimeline.values().stream().filter(PartitionCopy::needsLastImport).forEach(copy -> send(copy, true));
            hashing.finish();
        }
        inFlight.forEach(Await::result);
        inFlight.clear();
    }

    /** Compares every log with what was read from the backup, and returns the results by timeline id. */
    Map<Integer, RestoreResult.Partition> verifyAll() {
        Map<TransferPartition, PartitionCopy> copies = new HashMap<>();
        Map<TransferPartition, RestoreTarget.Bounds> planned = new LinkedHashMap<>();
        for (PartitionCopy copy : byTimeline.values()) {
            copies.put(copy.partition, copy);
            planned.put(copy.partition, copy.bounds());
        }
        doneBytes = 0;
        Map<TransferPartition, RestoreTarget.Bounds> found = target.read(planned, (partition, batch) -> {
            Objects.requireNonNull(copies.get(partition)).addReadBack(batch);
            advance(RestoreProgress.Phase.VERIFY, batch.remaining());
        });
        Map<Integer, RestoreResult.Partition> verified = new HashMap<>();
        byTimeline.forEach(
                (id, copy) -> verified.put(id, copy.verify(Objects.requireNonNull(found.get(copy.partition)))));
        return verified;
    }

    private boolean isNeeded(Chunk chunk) {
        PartitionCopy copy = byTimeline.get(chunk.timelineId());
        return copy != null && copy.range.overlaps(chunk);
    }

    private void add(Chunk chunk, List<ArrivedBatch> batches, HashThreads hashing) {
        PartitionCopy copy = Objects.requireNonNull(byTimeline.get(chunk.timelineId()));
        waitingBytes -= copy.waitingBytes();
        copy.add(chunk, batches, hashing);
        waitingBytes += copy.waitingBytes();
        if (copy.waitingBytes() >= IMPORT_BYTES) {
            send(copy, false);
        }
        if (waitingBytes > WAITING_BYTES_MAX) {
            long average = waitingBytes / byTimeline.size();
            byTimeline.values().stream()
                    .filter(each -> each.waitingBytes() > average / 2)
                    .forEach(each -> send(each, false));
        }
        advance(RestoreProgress.Phase.IMPORT, chunk.plainBytes());
    }

    private void send(PartitionCopy copy, boolean last) {
        while (!inFlight.isEmpty() && (inFlight.element().isDone() || inFlight.size() >= IMPORTS_IN_FLIGHT_MAX)) {
            Await.result(inFlight.remove());
        }
        waitingBytes -= copy.waitingBytes();
        inFlight.add(target.importChunk(copy.partition, copy.take(last)));
    }

    private void advance(RestoreProgress.Phase phase, long bytes) {
        doneBytes = Math.min(totalBytes, doneBytes + bytes);
        progress.update(phase, doneBytes, totalBytes);
    }
}
