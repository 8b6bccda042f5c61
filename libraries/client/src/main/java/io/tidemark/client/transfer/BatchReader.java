// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.client.Outcome;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.UnaryCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Reads many partitions in turn. It keeps one fetch in flight for each broker, which bounds its memory, and starts the next
 * ones before {@link #poll} returns. Not thread-safe.
 */
public final class BatchReader {
    private static final int RETRY_FIRST_MS = 20;
    private static final int RETRY_MAX_MS = 500;
    private static final long NOT_FAILING = Long.MAX_VALUE;

    private final RawFetches fetches;
    private final ReadLimits limits;
    private final int timeoutMs;
    /** Partitions that returned batches move to the back, so that none starves. */
    private final Map<TransferPartition, Cursor> cursors = new LinkedHashMap<>();

    private final Map<RawFetches.Leader, InFlight> inFlight = new HashMap<>();
    private final Semaphore completions = new Semaphore(0);

    private record InFlight(List<Cursor> cursors, CompletableFuture<List<ReadResult>> results) {}

    private static final class Cursor {
        final Backoff backoff = new Backoff(RETRY_FIRST_MS, RETRY_MAX_MS);
        final ReadPosition position;
        boolean fetching;
        long reportAtMs = NOT_FAILING;

        Cursor(ReadPosition position) {
            this.position = position;
        }
    }

    BatchReader(RawFetches fetches, ReadLimits limits, int timeoutMs) {
        this.fetches = fetches;
        this.limits = limits;
        this.timeoutMs = timeoutMs;
    }

    /** Adds a partition or moves its position, discarding what was read ahead. */
    public void seek(ReadPosition position) {
        cursors.put(position.partition(), new Cursor(position));
    }

    /** Stops reading a partition, discarding what was read ahead. */
    public void remove(TransferPartition partition) {
        cursors.remove(partition);
    }

    /**
     * Waits for results, at most one for each partition; OK results without batches are included. Transient errors are retried,
     * and reported as RETRY each time they have lasted for {@code default.api.timeout.ms}. Any other status removes the
     * partition until the next {@link #seek}.
     *
     * @return empty if the timeout passed first
     * @throws io.tidemark.client.TidemarkException if the thread is interrupted
     */
    public List<ReadResult> poll(Duration timeout) {
        long startMs = MonotonicClock.nowMs();
        while (true) {
            completions.drainPermits();
            long nowMs = MonotonicClock.nowMs();
            List<ReadResult> results = collect(nowMs);
            startFetches(nowMs);
            long leftMs = timeout.toMillis() - (nowMs - startMs);
            if (!results.isEmpty() || leftMs <= 0) {
                return results;
            }
            try {
                boolean unused = completions.tryAcquire(Math.min(leftMs, RETRY_FIRST_MS), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                throw new Pause("reading batches", Outcome.NOT_WRITTEN).interrupted();
            }
        }
    }

    private List<ReadResult> collect(long nowMs) {
        List<ReadResult> results = new ArrayList<>();
        for (Iterator<InFlight> all = inFlight.values().iterator(); all.hasNext(); ) {
            InFlight fetch = all.next();
            if (!fetch.results.isDone()) {
                continue;
            }
            all.remove();
            Iterator<Cursor> requested = fetch.cursors.iterator();
            for (ReadResult result : fetch.results.join()) {
                Cursor cursor = requested.next();
                if (cursor == cursors.get(result.partition()) && advance(cursor, result, nowMs)) {
                    results.add(result);
                }
            }
        }
        return results;
    }

    /** Returns whether the caller should see the result. */
    private boolean advance(Cursor cursor, ReadResult result, long nowMs) {
        cursor.fetching = false;
        if (result.status() == ReadResult.Status.RETRY) {
            cursor.backoff.onFailure(nowMs);
            boolean due = nowMs >= cursor.reportAtMs;
            if (due || cursor.reportAtMs == NOT_FAILING) {
                cursor.reportAtMs = nowMs + timeoutMs;
            }
            return due;
        }
        if (result.status() != ReadResult.Status.OK || !result.batches().isEmpty()) {
            cursors.remove(result.partition());
        }
        if (result.status() == ReadResult.Status.OK) {
            seek(result.next());
        }
        return true;
    }

    private void startFetches(long nowMs) {
        List<ReadPosition> ready = cursors.values().stream()
                .filter(cursor -> !cursor.fetching && cursor.backoff.isOver(nowMs))
                .map(cursor -> cursor.position)
                .toList();
        fetches.byLeader(ready).forEach((leader, positions) -> {
            if (inFlight.containsKey(leader)) {
                return;
            }
            List<Cursor> group = positions.stream()
                    .map(from -> Objects.requireNonNull(cursors.get(from.partition())))
                    .toList();
            group.forEach(cursor -> cursor.fetching = true);
            CompletableFuture<List<ReadResult>> results =
                    fetches.start(leader, positions, limits).results();
            inFlight.put(leader, new InFlight(group, results));
            UnaryCall.whenDone(results, (value, failure) -> completions.release());
        });
    }
}
