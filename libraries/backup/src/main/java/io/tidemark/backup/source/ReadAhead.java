// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.source;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.client.transfer.LeaderFetch;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Fetches from all leaders at once. A slow fetch stays in flight across calls, so it delays only its own partitions.
 *
 * <p>While it is enabled, each response is followed by a long poll at the next position, on a thread of its own. Records are
 * then read as they are committed, even while the caller lists the topics or waits for its store. It pauses when the results
 * that the caller has not taken amount to two reads. One thread calls it.
 *
 * <p>A poll costs the broker a read of each of its partitions, and any record ends it. So quiet partitions are spread over
 * polls of their own, which otherwise last until the next renewal.
 */
final class ReadAhead implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int FETCHES_PER_BROKER = 3;
    private static final int READS_AHEAD = 2;
    private static final int RESULT_OVERHEAD_BYTES = 512;
    private static final long WAIT_MS = 100;

    /** A poll's response renews the promise of completeness, for which a new reader should not wait long. */
    private static final int POLL_FIRST_MS = 25;

    private static final int POLL_MAX_MS = 200;

    /** A fetch costs the broker a read of each partition, so one of many partitions is repeated less often. */
    private static final int PARTITIONS_PER_MS = 20;

    private static final int SPACING_MIN_MS = 2;
    private static final int SPACING_MAX_MS = 50;

    private static final long QUIET_AFTER_MS = 2_000;

    /** A quiet poll has up to this many partitions, or a sixteenth of all if that is more, and at least a quarter of that. */
    private static final int QUIET_LANES = 64;

    private static final int QUIET_SHARE = 16;
    private static final int QUIET_POLL_BYTES = 128 << 10;

    /** The reads of one partition. */
    private static final class Lane {
        final Deque<ReadResult> results = new ArrayDeque<>();

        /** Where the next fetch begins, or the one in flight; null after a result that the caller has to judge. */
        @Nullable
        ReadPosition next;

        /** Whether the caller has asked for a result that it has not received. */
        boolean awaited;

        int pollMs;
        /** When it began, or last had records to read. */
        long servedMs = MonotonicClock.nowMs();

        @Nullable
        ReadPosition first() {
            return results.isEmpty() ? next : results.element().from();
        }
    }

    private final TransferClient client;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread daemon = new Thread(task, "tidemark-backup-read");
                daemon.setDaemon(true);
                return daemon;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** The monitor guards all fields. */
    private final Map<TransferPartition, Lane> lanes = new HashMap<>();

    /** The lanes that can fetch and have no fetch in flight, in the order of their priority. */
    private final Set<Lane> due = new LinkedHashSet<>();

    /** The awaited lanes that have a result. */
    private final Set<Lane> ready = new LinkedHashSet<>();

    /** 0 while it is disabled. */
    private volatile int renewalMs;

    private int busyFetches;
    private long queuedBytes;
    private int maxBytes = 1;
    private int brokerCount = 1;

    ReadAhead(TransferClient client) {
        this.client = client;
    }

    /** Sets the longest poll; 0 disables reading ahead. */
    synchronized void setRenewal(int periodMs) {
        renewalMs = periodMs;
        retain(partition -> false);
    }

    /** Returns all results, each partition's in order, and forgets every position and every fetch in flight. */
    synchronized List<ReadResult> drain() {
        List<ReadResult> results =
                lanes.values().stream().flatMap(lane -> lane.results.stream()).toList();
        retain(partition -> false);
        return results;
    }

    /** Stops reading the other partitions. */
    synchronized void retain(Predicate<TransferPartition> wanted) {
        List.copyOf(lanes.keySet()).stream().filter(wanted.negate()).forEach(this::drop);
    }

    /**
     * The next result of each awaited position that has one, after a short wait if none has. While it is enabled, the positions
     * of earlier calls remain awaited.
     */
    synchronized List<ReadResult> read(List<ReadPosition> positions, int bytes, int brokers) {
        maxBytes = bytes;
        brokerCount = brokers;
        if (renewalMs == 0) {
            lanes.values().forEach(lane -> lane.awaited = false);
            ready.clear();
        }
        for (ReadPosition position : positions) {
            Lane lane = laneAt(position);
            lane.awaited = true;
            if (!lane.results.isEmpty()) {
                ready.add(lane);
            }
        }
        fetch();
        awaitResult();
        List<ReadResult> results = new ArrayList<>();
        for (Lane lane : ready) {
            ReadResult result = lane.results.remove();
            queuedBytes -= heapBytes(result);
            lane.awaited = false;
            results.add(result);
        }
        ready.clear();
        fetch();
        return results;
    }

    @Override
    public void close() {
        setRenewal(0);
        thread.shutdownNow();
        client.close();
    }

    /** What was read ahead from another position is of no use. */
    private Lane laneAt(ReadPosition position) {
        Lane lane = lanes.get(position.partition());
        if (lane == null || !position.equals(lane.first())) {
            drop(position.partition());
            lane = new Lane();
            lane.next = position;
            lanes.put(position.partition(), lane);
            due.add(lane);
        }
        return lane;
    }

    private void drop(TransferPartition partition) {
        Lane lane = lanes.remove(partition);
        if (lane != null) {
            lane.results.forEach(result -> queuedBytes -= heapBytes(result));
            due.remove(lane);
            ready.remove(lane);
        }
    }

    private void awaitResult() {
        long deadlineMs = MonotonicClock.nowMs() + WAIT_MS;
        try {
            while (ready.isEmpty() && MonotonicClock.nowMs() < deadlineMs) {
                wait(Math.max(1, deadlineMs - MonotonicClock.nowMs()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackupException(BackupException.Kind.INTERRUPTED, "The backup was interrupted.", e);
        }
    }

    private boolean isFull() {
        return queuedBytes >= (long) READS_AHEAD * maxBytes;
    }

    private void fetch() {
        long nowMs = MonotonicClock.nowMs();
        int periodMs = renewalMs;
        List<Lane> quiet = due.stream()
                .filter(lane -> periodMs > 0 && mayFetch(lane) && nowMs - lane.servedMs >= QUIET_AFTER_MS)
                .toList();
        int pollLanes = Math.max(QUIET_LANES, lanes.size() / QUIET_SHARE);
        // Fewer stay in the polls of the busy lanes, where they gather.
        int polls = quiet.size() < pollLanes / 4 ? 0 : (quiet.size() + pollLanes - 1) / pollLanes;
        for (int i = 0; i < polls; i++) {
            // They all end together, because a restorable point needs every partition.
            ReadLimits limits = new ReadLimits(
                    periodMs - Math.floorMod(nowMs, periodMs), Math.min(maxBytes, QUIET_POLL_BYTES), CHUNK_BYTES);
            start(quiet.subList(i * quiet.size() / polls, (i + 1) * quiet.size() / polls), limits, false);
        }
        List<Lane> busy = due.stream().filter(this::mayFetch).toList();
        if (!busy.isEmpty() && busyFetches < FETCHES_PER_BROKER * brokerCount) {
            int pollMs = busy.stream().mapToInt(lane -> lane.pollMs).min().orElseThrow();
            start(
                    busy,
                    new ReadLimits(Math.min(periodMs, pollMs), Math.max(1, maxBytes / brokerCount), CHUNK_BYTES),
                    true);
        }
    }

    private boolean mayFetch(Lane lane) {
        return !isFull() || (lane.awaited && lane.results.isEmpty());
    }

    /** Starts one fetch for each leader of the lanes. */
    private void start(List<Lane> members, ReadLimits limits, boolean isBusy) {
        Map<ReadPosition, Lane> fetched = new LinkedHashMap<>();
        for (Lane lane : members) {
            fetched.put(Objects.requireNonNull(lane.next), lane);
            due.remove(lane);
        }
        long startedMs = MonotonicClock.nowMs();
        for (LeaderFetch fetch : client.fetch(List.copyOf(fetched.keySet()), limits)) {
            busyFetches += isBusy ? 1 : 0;
            int spacingMs = Math.max(
                    SPACING_MIN_MS, Math.min(SPACING_MAX_MS, fetch.positions().size() / PARTITIONS_PER_MS));
            UnaryCall.whenDone(fetch.results(), (results, failure) -> {
                long delayMs = renewalMs > 0 ? startedMs + spacingMs - MonotonicClock.nowMs() : 0;
                var unused = thread.schedule(
                        () -> onResponse(fetch.results().join(), fetched, isBusy), delayMs, TimeUnit.MILLISECONDS);
            });
        }
    }

    private synchronized void onResponse(List<ReadResult> results, Map<ReadPosition, Lane> fetched, boolean isBusy) {
        busyFetches -= isBusy ? 1 : 0;
        // A partition that was served goes to the back, so that none starves.
        List<ReadResult> servedLast = results.stream()
                .sorted(Comparator.comparing(
                        result -> !result.response().getBatches().isEmpty()))
                .toList();
        for (ReadResult result : servedLast) {
            Lane lane = lanes.get(result.partition());
            if (lane != null && lane.equals(fetched.get(result.from()))) {
                enqueue(lane, result);
            }
        }
        notifyAll();
        fetch();
    }

    private void enqueue(Lane lane, ReadResult result) {
        ReadResult last = lane.results.peekLast();
        if (last != null && isSuperseded(last, result)) {
            queuedBytes -= heapBytes(lane.results.removeLast());
        }
        lane.results.add(result);
        queuedBytes += heapBytes(result);
        lane.next = renewalMs > 0 ? following(result) : null;
        if (lane.next != null) {
            due.add(lane);
        }
        if (lane.awaited) {
            ready.add(lane);
        }
        lane.pollMs = Math.min(POLL_MAX_MS, Math.max(POLL_FIRST_MS, 2 * lane.pollMs));
        if (result.from().offset() < result.lastStableOffset()) {
            lane.servedMs = MonotonicClock.nowMs();
        }
    }

    /** An idle partition keeps only its latest result. */
    private static boolean isSuperseded(ReadResult last, ReadResult next) {
        return last.status() == ReadResult.Status.OK
                && last.response().getBatches().isEmpty()
                && next.status() == ReadResult.Status.OK;
    }

    private static @Nullable ReadPosition following(ReadResult result) {
        if (result.status() == ReadResult.Status.OUT_OF_RANGE && result.from().offset() < result.logStartOffset()) {
            return new ReadPosition(result.partition(), result.logStartOffset());
        }
        return result.status() == ReadResult.Status.OK ? result.next() : null;
    }

    /** A partition has at most one result that is idle or a failure, and those do not count. */
    private static long heapBytes(ReadResult result) {
        int bytes = result.response().getBatches().size();
        return bytes > 0 || result.status() == ReadResult.Status.OUT_OF_RANGE ? bytes + RESULT_OVERHEAD_BYTES : 0;
    }
}
