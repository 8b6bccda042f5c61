// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.ReadThrottle;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourceRead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The partitions that a broker copies for one link, and their fetches. */
final class LinkCopier {
    private final CopyPorts ports;
    private final CopyLimits limits;
    private final Clock clock;
    private final Buffers buffers;
    private final ReadThrottle throttle = new ReadThrottle(0, 0);

    // Both are in order of priority: an entry that was served moves to the end.
    private final Map<PartitionKey, PartitionCopier> copiers = new LinkedHashMap<>();
    private final Map<Integer, FetchLane> lanes = new LinkedHashMap<>();

    private LinkPlan plan;
    private BatchSource source;
    private long reservedBytes;
    private long fetchedBytes;

    /** The outcome of an attempt to start a fetch. */
    enum Attempt {
        SENT,
        NOTHING_DUE,
        NO_MEMORY
    }

    LinkCopier(LinkPlan plan, CopyPorts ports, CopyLimits limits, Clock clock, Buffers buffers) {
        this.plan = plan;
        this.ports = ports;
        this.limits = limits;
        this.clock = clock;
        this.buffers = buffers;
        this.source = ports.open(plan.source());
    }

    String name() {
        return plan.name();
    }

    long fetchedBytes() {
        return fetchedBytes;
    }

    Collection<PartitionCopier> copiers() {
        return copiers.values();
    }

    List<CopyStatus> statuses() {
        return copiers.values().stream()
                .map(copier -> copier.status(plan.name()))
                .toList();
    }

    void update(LinkPlan changed) {
        if (!changed.source().equals(plan.source())) {
            ports.release(source);
            source = ports.open(changed.source());
        }
        plan = changed;
        throttle.setRate(plan.throttleBytesPerS(), clock.monotonicMs());
        Map<PartitionKey, CopyTask> added = new LinkedHashMap<>();
        plan.tasks().forEach(task -> added.put(task.key(), task));
        for (PartitionCopier copier : List.copyOf(copiers.values())) {
            PartitionKey key = copier.task().key();
            CopyTask task = added.get(key);
            if (task != null && task.leaderEpoch() == copier.task().leaderEpoch()) {
                copier.update(task);
                added.remove(key);
            } else {
                copier.close();
                copiers.remove(key);
            }
        }
        boolean timed = plan.source().address().scheme().equals(SourceAddress.TIDEMARK);
        added.forEach(
                (key, task) -> copiers.put(key, new PartitionCopier(task, ports.stored(key), timed, limits, clock)));
        copiers.values().stream().filter(copier -> plan.pauses(copier.task())).forEach(PartitionCopier::pause);
    }

    /** Sorts the partitions into lanes by their current source leader. */
    void route(long nowMs) {
        lanes.values().forEach(FetchLane::clearPartitions);
        long cutMs = ports.cutMs(plan.name());
        for (PartitionCopier copier : copiers.values()) {
            copier.onCut(cutMs);
            if (!plan.pauses(copier.task())) {
                int leader = source.leaderOf(copier.task().source());
                lanes.computeIfAbsent(leader, id -> new FetchLane(limits))
                        .add(copier, copier.wantsFetch(leader, nowMs));
            }
        }
        lanes.values().removeIf(FetchLane::isUnused);
    }

    /**
     * Starts at most one fetch.
     *
     * @param shareBytes limit on this link's fetches in flight, so that a silent source cannot block other links
     */
    Attempt fetch(long shareBytes, long nowMs) {
        long allowedBytes = throttle.allowedBytes(nowMs);
        if (allowedBytes == 0) {
            return Attempt.NOTHING_DUE;
        }
        for (Map.Entry<Integer, FetchLane> entry : lanes.entrySet()) {
            FetchLane lane = entry.getValue();
            List<PartitionCopier> due = lane.next(nowMs);
            if (!due.isEmpty()) {
                long fairBytes = Math.max(limits.chunkBytes(), shareBytes / lanes.size() / lane.fetchesLike(due));
                int maxBytes = (int) Math.min(lane.windowBytes(), Math.min(allowedBytes, fairBytes));
                return send(entry.getKey(), lane, due, maxBytes, shareBytes, nowMs);
            }
        }
        return Attempt.NOTHING_DUE;
    }

    private Attempt send(
            int leader, FetchLane lane, List<PartitionCopier> due, int maxBytes, long shareBytes, long nowMs) {
        int neededBytes = due.stream().mapToInt(PartitionCopier::batchBytes).reduce(maxBytes, Math::max);
        if (reservedBytes > 0 && reservedBytes + neededBytes > shareBytes) {
            return Attempt.NOTHING_DUE;
        }
        Buffers.Buffer buffer = buffers.reserve(neededBytes);
        if (buffer == null) {
            return Attempt.NO_MEMORY;
        }
        int waitMs = due.get(0).isBehind() ? 0 : lane.pollMs();
        Flight flight = new Flight(
                leader, clock.monotonicMs(), clock.wallMs(), buffer, Math.max(0, waitMs - FetchLane.POLL_MS));
        List<SourceFetch.Position> positions = new ArrayList<>();
        due.forEach(copier -> positions.add(copier.startFetch(flight)));
        int partitionBytes = Math.max(1, maxBytes / Math.min(due.size(), FetchLane.BULK_FETCHES));
        SourceFetch fetch = new SourceFetch(leader, positions, maxBytes, partitionBytes, neededBytes, waitMs);
        reservedBytes += neededBytes;
        throttle.onRead(expectedBytes(fetch), clock.monotonicMs());
        lane.onSent(fetch, due, nowMs);
        lanes.remove(leader);
        lanes.put(leader, lane);
        source.fetch(fetch, reads -> ports.post(() -> onResponse(lane, fetch, flight, due, reads)));
        return Attempt.SENT;
    }

    private static long expectedBytes(SourceFetch fetch) {
        return fetch.maxWaitMs() > 0 ? 0 : fetch.maxBytes();
    }

    private void onResponse(
            FetchLane lane, SourceFetch fetch, Flight flight, List<PartitionCopier> asked, List<SourceRead> reads) {
        long bytes = reads.stream().mapToLong(LinkCopier::sizeBytes).sum();
        fetchedBytes += bytes;
        reservedBytes -= fetch.reservedBytes();
        throttle.onRead(bytes - expectedBytes(fetch), clock.monotonicMs());
        lane.onResponse(fetch, bytes, flight.silentMs(clock.monotonicMs()));
        flight.buffer().resize(bytes);
        for (int i = 0; i < asked.size(); i++) {
            PartitionCopier copier = asked.get(i);
            SourceRead read = reads.get(i);
            copier.onRead(flight, read, bytes);
            boolean crowdedOut = read instanceof SourceRead.Records && sizeBytes(read) == 0 && copier.isBehind();
            if (!crowdedOut && copiers.remove(copier.task().key(), copier)) {
                copiers.put(copier.task().key(), copier);
            }
        }
        flight.buffer().release();
    }

    /** Includes batches that the source port dropped: they crossed the network, and their memory is still held. */
    private static long sizeBytes(SourceRead read) {
        return read instanceof SourceRead.Records records ? records.batches().capacity() : 0;
    }

    void close() {
        copiers.values().forEach(PartitionCopier::close);
        ports.release(source);
    }
}
