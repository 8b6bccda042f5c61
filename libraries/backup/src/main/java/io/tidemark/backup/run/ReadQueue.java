// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.capture.PartitionCapture;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.ReadThrottle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which partitions to read next. A partition that was served moves to the back, so that none starves. A source that reads
 * ahead is given each position once, so a partition costs nothing until it has a result.
 */
final class ReadQueue {
    private static final int PAUSE_FIRST_MS = 20;
    private static final int PAUSE_MAX_MS = 500;
    private static final int READ_BYTES_MAX = 8 << 20;
    private static final int RENEWAL_MIN_MS = 200;
    private static final int RENEWAL_MAX_MS = 2_500;

    private final BackupSource source;
    private final ReadThrottle throttle;
    private final Map<PartitionCapture, Backoff> waiting = new LinkedHashMap<>();

    /** The positions whose results the source still owes. Their partitions are not {@link #waiting}. */
    private final Map<BackupSource.Position, Turn> asked = new LinkedHashMap<>();

    private final Set<PartitionCapture> incomplete = new HashSet<>();
    private long targetMs;
    private boolean wasDenied;
    private boolean continuous;
    private boolean readsAhead;

    private record Turn(PartitionCapture partition, Backoff backoff) {}

    ReadQueue(BackupSource source, ReadThrottle throttle) {
        this.throttle = throttle;
        this.source = source;
    }

    /** Lets the source read ahead for commits at this interval, and returns whether it does. */
    boolean readAhead(long intervalMs) {
        // With two renewals in each interval, one of them completes the cycle.
        readsAhead = source.setReadAhead((int) Math.max(RENEWAL_MIN_MS, Math.min(RENEWAL_MAX_MS, intervalMs / 2)));
        return readsAhead;
    }

    /** From now on, complete partitions are read too, since their next records may be deleted at any moment. */
    void readContinuously() {
        continuous = true;
    }

    /** Queues the partitions to read, and sets the time up to which they should become complete. Those already waiting keep their turn. */
    void fill(List<PartitionCapture> partitions, long timeMs) {
        targetMs = timeMs;
        wasDenied = false;
        // A listing can change a position.
        asked.values().forEach(turn -> waiting.put(turn.partition, turn.backoff));
        asked.clear();
        incomplete.clear();
        partitions.stream()
                .filter(partition -> !partition.isCompleteUntil(timeMs))
                .forEach(incomplete::add);
        waiting.keySet().retainAll(new HashSet<>(partitions));
        partitions.stream()
                .filter(partition -> continuous || incomplete.contains(partition))
                .forEach(partition ->
                        waiting.computeIfAbsent(partition, unused -> new Backoff(PAUSE_FIRST_MS, PAUSE_MAX_MS)));
    }

    /** Takes all that the source has read ahead, and returns whether there was any. A {@link #fill} must follow. */
    boolean drain(List<PartitionCapture> partitions) {
        Map<BackupSource.Position, BackupSource.Read> reads = source.drain();
        if (reads.isEmpty()) {
            return false;
        }
        Map<BackupSource.Position, PartitionCapture> byPosition = new HashMap<>();
        partitions.forEach(partition -> byPosition.put(partition.position(), partition));
        long clusterMs = source.nowMs();
        reads.forEach((position, read) -> {
            PartitionCapture partition = byPosition.remove(position);
            if (partition != null) {
                partition.accept(read, clusterMs);
                byPosition.put(partition.position(), partition);
            }
        });
        return true;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && asked.isEmpty();
    }

    /** Whether every partition that the backup may read is complete up to the time. */
    boolean isComplete() {
        return incomplete.isEmpty();
    }

    /** Whether all that remains are partitions that the backup may not read. They are tried once per {@link #fill}. */
    boolean isDenied() {
        return wasDenied && isComplete();
    }

    /** When the first partition may be read, on the monotonic clock. */
    long nextReadMs() {
        long dueMs = asked.isEmpty()
                ? waiting.values().stream().mapToLong(Backoff::untilMs).min().orElseThrow()
                : MonotonicClock.nowMs();
        return Math.max(throttledUntilMs(), dueMs);
    }

    long throttledUntilMs() {
        return throttle.nextReadMs();
    }

    /** Reads once. Returns whether an incomplete partition moved or became complete. */
    boolean read() {
        long nowMs = MonotonicClock.nowMs();
        List<BackupSource.Position> due = new ArrayList<>();
        waiting.forEach((partition, backoff) -> {
            if (backoff.isOver(nowMs)) {
                BackupSource.Position position = partition.position();
                due.add(position);
                asked.put(position, new Turn(partition, backoff));
            }
        });
        if (readsAhead) {
            waiting.values().removeIf(backoff -> backoff.isOver(nowMs));
        }
        Map<BackupSource.Position, BackupSource.Read> reads =
                fetch(due, (int) Math.min(READ_BYTES_MAX, throttle.sliceBytes()));
        long bytes = reads.values().stream().mapToLong(ReadQueue::sizeBytes).sum();
        throttle.onRead(bytes, nowMs);
        long clusterMs = source.nowMs();
        boolean progressed = false;
        for (BackupSource.Position position : readsAhead ? reads.keySet() : due) {
            Turn turn = asked.remove(position);
            BackupSource.Read read = reads.get(position);
            if (turn != null && read != null) {
                progressed |= accept(turn, read, bytes, clusterMs, nowMs);
            }
        }
        return progressed;
    }

    private static long sizeBytes(BackupSource.Read read) {
        return read instanceof BackupSource.Records records ? OpenChunks.sizeBytes(records.batches()) : 0;
    }

    private boolean accept(Turn turn, BackupSource.Read read, long responseBytes, long clusterMs, long nowMs) {
        PartitionCapture partition = turn.partition;
        long before = partition.offset();
        boolean wasIncomplete = incomplete.remove(partition);
        partition.accept(read, clusterMs);
        boolean moved = partition.offset() != before;
        boolean isComplete = partition.isCompleteUntil(targetMs);
        boolean isDenied = read instanceof BackupSource.Unavailable failure && failure.isDenied();
        wasDenied |= isDenied;
        if (!isComplete && !isDenied) {
            incomplete.add(partition);
        }
        if (isDenied || (isComplete && !continuous)) {
            waiting.remove(partition);
        } else {
            requeue(turn, read instanceof BackupSource.Records, moved, responseBytes, nowMs);
        }
        return wasIncomplete && (moved || isComplete);
    }

    private void requeue(Turn turn, boolean succeeded, boolean moved, long responseBytes, long nowMs) {
        boolean behind = turn.partition.lag() > 0 && (moved || (responseBytes > 0 && succeeded));
        // Unless reads are joined, polling faster at the log end would only make smaller chunks.
        boolean keepsPace = continuous && succeeded;
        if (behind || keepsPace) {
            turn.backoff.reset();
        }
        if (!behind && !(keepsPace && moved)) {
            turn.backoff.onFailure(nowMs);
        }
        if (moved) {
            waiting.remove(turn.partition);
        }
        waiting.put(turn.partition, turn.backoff);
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
