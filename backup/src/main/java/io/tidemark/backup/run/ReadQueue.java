// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.capture.PartitionCapture;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.ReadThrottle;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Decides which partitions to read next. A partition that was served moves to the back, so that none starves. */
final class ReadQueue {
    private static final int PAUSE_FIRST_MS = 20;
    private static final int PAUSE_MAX_MS = 500;
    private static final int READ_BYTES_MAX = 8 << 20;

    private final BackupSource source;
    private final ReadThrottle throttle;
    private final Map<PartitionCapture, Backoff> waiting = new LinkedHashMap<>();
    private long targetMs;
    private boolean wasDenied;
    private boolean continuous;

    ReadQueue(BackupSource source, ReadThrottle throttle) {
        this.throttle = throttle;
        this.source = source;
    }

    /** From now on, complete partitions are read too, since their next records may be deleted at any moment. */
    void readContinuously() {
        continuous = true;
    }

    /** Queues the partitions to read, and sets the time up to which they should become complete. Those already waiting keep their turn. */
    void fill(List<PartitionCapture> partitions, long timeMs) {
        targetMs = timeMs;
        wasDenied = false;
        waiting.keySet().retainAll(new HashSet<>(partitions));
        partitions.stream()
                .filter(partition -> continuous || !partition.isCompleteUntil(timeMs))
                .forEach(partition ->
                        waiting.computeIfAbsent(partition, unused -> new Backoff(PAUSE_FIRST_MS, PAUSE_MAX_MS)));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether every partition that the backup may read is complete up to the time. */
    boolean isComplete() {
        return waiting.keySet().stream().allMatch(partition -> partition.isCompleteUntil(targetMs));
    }

    /** Whether all that remains are partitions that the backup may not read. They are tried once per {@link #fill}. */
    boolean isDenied() {
        return wasDenied && isComplete();
    }

    /** When the first partition may be read, on the monotonic clock. */
    long nextReadMs() {
        return Math.max(
                throttledUntilMs(),
                waiting.values().stream().mapToLong(Backoff::untilMs).min().orElseThrow());
    }

    long throttledUntilMs() {
        return throttle.nextReadMs();
    }

    /** Reads once. Returns whether an incomplete partition moved or became complete. */
    boolean read() {
        long nowMs = MonotonicClock.nowMs();
        Map<BackupSource.Position, PartitionCapture> due = new LinkedHashMap<>();
        waiting.forEach((partition, backoff) -> {
            if (backoff.isOver(nowMs)) {
                due.put(partition.position(), partition);
            }
        });
        Map<BackupSource.Position, BackupSource.Read> reads =
                fetch(List.copyOf(due.keySet()), (int) Math.min(READ_BYTES_MAX, throttle.sliceBytes()));
        long bytes = reads.values().stream().mapToLong(ReadQueue::sizeBytes).sum();
        throttle.onRead(bytes, nowMs);
        long clusterMs = source.nowMs();
        boolean progressed = false;
        for (Map.Entry<BackupSource.Position, PartitionCapture> entry : due.entrySet()) {
            BackupSource.Read read = reads.get(entry.getKey());
            if (read != null) {
                PartitionCapture partition = entry.getValue();
                long before = partition.offset();
                boolean wasComplete = partition.isCompleteUntil(targetMs);
                partition.accept(read, clusterMs);
                boolean moved = partition.offset() != before;
                boolean behind = partition.lag() > 0 && (moved || (bytes > 0 && read instanceof BackupSource.Records));
                progressed |= !wasComplete && (moved || partition.isCompleteUntil(targetMs));
                requeue(partition, read, moved, behind, nowMs);
                if (read instanceof BackupSource.Unavailable failure && failure.isDenied()) {
                    waiting.remove(partition);
                    wasDenied = true;
                }
            }
        }
        return progressed;
    }

    private static long sizeBytes(BackupSource.Read read) {
        return read instanceof BackupSource.Records records ? OpenChunks.sizeBytes(records.batches()) : 0;
    }

    private void requeue(
            PartitionCapture partition, BackupSource.Read read, boolean moved, boolean behind, long nowMs) {
        Backoff backoff = Objects.requireNonNull(moved ? waiting.remove(partition) : waiting.get(partition));
        if (!continuous && partition.isCompleteUntil(targetMs)) {
            waiting.remove(partition);
            return;
        }
        // Unless reads are joined, polling faster at the log end would only make smaller chunks.
        boolean keepsPace = continuous && read instanceof BackupSource.Records;
        if (behind || keepsPace) {
            backoff.reset();
        }
        if (!behind && !(keepsPace && moved)) {
            backoff.onFailure(nowMs);
        }
        waiting.put(partition, backoff);
    }

    private Map<BackupSource.Position, BackupSource.Read> fetch(List<BackupSource.Position> positions, int maxBytes) {
        try {
            return source.read(positions, maxBytes);
        } catch (TidemarkException e) {
            BackupSource.Read failed = new BackupSource.Unavailable(String.valueOf(e.getMessage()));
            return positions.stream().collect(Collectors.toMap(position -> position, position -> failed));
        }
    }
}
