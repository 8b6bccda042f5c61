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
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** With more partitions, the quiet ones have polls of their own, which the records of the others do not end. */
    private static final int SHARED_LANES_MAX = 200;

    private static final long QUIET_AFTER_MS = 10_000;
    private static final int QUIET_POLL_MS = 1_000;

    /** Lanes that share fetches. */
    private static final class Group {
        int fetches;
    }

    /** The reads of one partition. */
    private static final class Lane {
        final Deque<ReadResult> results = new ArrayDeque<>();

        /** Where the next fetch begins, or the one in flight; null after a result that the caller has to judge. */
        @Nullable
        ReadPosition next;

        boolean inFlight;

        /** Whether the caller has asked for a result that has not arrived. */
        boolean awaited;

        int pollMs;
        /** When it began, or last had records. */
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

    /** In the order of their priority. The monitor guards them and all other fields. */
    private final Map<TransferPartition, Lane> lanes = new LinkedHashMap<>();

    private volatile boolean enabled;
    private final Group busy = new Group();
    private final Group quiet = new Group();
    private long queuedBytes;
    private int maxBytes = 1;
    private int brokerCount = 1;

    ReadAhead(TransferClient client) {
        this.client = client;
    }

    synchronized void setEnabled(boolean on) {
        enabled = on;
        retain(partition -> false);
    }

    /** Stops reading the other partitions. */
    synchronized void retain(Predicate<TransferPartition> wanted) {
        List.copyOf(lanes.keySet()).stream().filter(wanted.negate()).forEach(this::drop);
    }

    /** The next result of each position that has one, after a short wait if none has. */
    synchronized List<ReadResult> read(List<ReadPosition> positions, int bytes, int brokers) {
        maxBytes = bytes;
        brokerCount = brokers;
        boolean needsFetch = false;
        List<Lane> asked = new ArrayList<>();
        for (ReadPosition position : positions) {
            Lane lane = laneAt(position);
            lane.awaited = lane.results.isEmpty();
            needsFetch |= lane.awaited && !lane.inFlight;
            asked.add(lane);
        }
        if (needsFetch) {
            fetch();
        }
        awaitResult(asked);
        boolean wasFull = isFull();
        List<ReadResult> results = new ArrayList<>();
        for (Lane lane : asked) {
            if (!lane.results.isEmpty()) {
                results.add(lane.results.remove());
                queuedBytes -= heapBytes(results.get(results.size() - 1));
            }
        }
        if (wasFull) {
            fetch();
        }
        return results;
    }

    @Override
    public void close() {
        setEnabled(false);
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
        }
        return lane;
    }

    private void drop(TransferPartition partition) {
        Lane lane = lanes.remove(partition);
        if (lane != null) {
            lane.results.forEach(result -> queuedBytes -= heapBytes(result));
        }
    }

    private void awaitResult(List<Lane> asked) {
        long deadlineMs = MonotonicClock.nowMs() + WAIT_MS;
        try {
            while (asked.stream().allMatch(lane -> lane.results.isEmpty()) && MonotonicClock.nowMs() < deadlineMs) {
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

    private synchronized void fetch() {
        long nowMs = MonotonicClock.nowMs();
        fetch(busy, lane -> !isQuiet(lane, nowMs));
        fetch(quiet, lane -> isQuiet(lane, nowMs));
    }

    private boolean isQuiet(Lane lane, long nowMs) {
        return enabled && lanes.size() > SHARED_LANES_MAX && nowMs - lane.servedMs >= QUIET_AFTER_MS;
    }

    /** Starts one fetch for each leader of the group's lanes that have none in flight. */
    private void fetch(Group group, Predicate<Lane> members) {
        if (group.fetches >= FETCHES_PER_BROKER * brokerCount) {
            return;
        }
        Map<ReadPosition, Lane> due = new LinkedHashMap<>();
        int pollMs = enabled ? POLL_MAX_MS : 0;
        for (Lane lane : lanes.values()) {
            if (lane.next != null && !lane.inFlight && (lane.awaited || !isFull()) && members.test(lane)) {
                due.put(lane.next, lane);
                pollMs = Math.min(pollMs, lane.pollMs);
                lane.inFlight = true;
            }
        }
        long startedMs = MonotonicClock.nowMs();
        ReadLimits limits = new ReadLimits(
                group.equals(quiet) ? QUIET_POLL_MS : pollMs, Math.max(1, maxBytes / brokerCount), CHUNK_BYTES);
        for (LeaderFetch fetch : client.fetch(List.copyOf(due.keySet()), limits)) {
            group.fetches++;
            int spacingMs = Math.max(
                    SPACING_MIN_MS, Math.min(SPACING_MAX_MS, fetch.positions().size() / PARTITIONS_PER_MS));
            UnaryCall.whenDone(fetch.results(), (results, failure) -> {
                long delayMs = enabled ? startedMs + spacingMs - MonotonicClock.nowMs() : 0;
                var unused = thread.schedule(
                        () -> onResponse(group, fetch.results().join(), due), delayMs, TimeUnit.MILLISECONDS);
            });
        }
    }

    private synchronized void onResponse(Group group, List<ReadResult> results, Map<ReadPosition, Lane> fetched) {
        group.fetches--;
        for (ReadResult result : results) {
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
        lane.next = enabled ? following(result) : null;
        lane.inFlight = false;
        lane.awaited = false;
        lane.pollMs = Math.min(POLL_MAX_MS, Math.max(POLL_FIRST_MS, 2 * lane.pollMs));
        if (!result.response().getBatches().isEmpty()) {
            lane.servedMs = MonotonicClock.nowMs();
            // A partition that was served moves to the back, so that none starves.
            lanes.remove(result.partition());
            lanes.put(result.partition(), lane);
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
