// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** All copying of one broker. One thread calls it; results return to that thread through {@link CopyPorts#post}. */
public final class CopyLoop {
    /** How often {@link #step} must run when nothing is posted. */
    public static final long TICK_MS = 20;

    /** With one more row, this fits into a metadata entry. Each entry costs time in proportion to all rows. */
    private static final int ROWS_BYTES = 400 << 10;

    private static final int LOCAL_READS_MAX = 16;

    /** A quarter of a shard's request queue, which clients share. Imports without batches count too. */
    private static final int IMPORTS_MAX = 1_024;

    /** How often an idle mirror passes its recovery point on to backups and further mirrors. */
    private static final long RELAY_MS = 1_000;

    /** With more partitions than this, each relays less often. */
    private static final int RELAYS_PER_S = 2_000;

    private final CopyPorts ports;
    private final CopyLimits limits;
    private final Clock clock;
    private final Buffers buffers;
    private final int rowsBytes;

    /** In order of priority. */
    private final Map<String, LinkCopier> links = new LinkedHashMap<>();

    /** The partitions that have yet to read the end of their local log. */
    private final Deque<PartitionCopier> unread = new ArrayDeque<>();

    private long relayMs = RELAY_MS;
    private long importingBytes;
    private int imports;
    private int localReads;
    private boolean storing;

    /** A loop without work. */
    public CopyLoop(CopyPorts ports, CopyLimits limits, Clock clock) {
        this(ports, limits, clock, ROWS_BYTES);
    }

    CopyLoop(CopyPorts ports, CopyLimits limits, Clock clock, int rowsBytes) {
        this.rowsBytes = rowsBytes;
        this.ports = ports;
        this.limits = limits;
        this.clock = clock;
        this.buffers = new Buffers(limits.bufferBytes());
    }

    /** Replaces the work. An empty list releases all sources. */
    public void assign(List<LinkPlan> plans) {
        Map<String, LinkCopier> removed = new LinkedHashMap<>(links);
        for (LinkPlan plan : plans) {
            removed.remove(plan.name());
            links.computeIfAbsent(plan.name(), name -> new LinkCopier(plan, ports, limits, clock, buffers))
                    .update(plan);
        }
        removed.values().forEach(LinkCopier::close);
        unread.clear();
        links.keySet().removeAll(removed.keySet());
        long partitions = plans.stream().mapToLong(plan -> plan.tasks().size()).sum();
        relayMs = Math.max(RELAY_MS, partitions * 1_000 / RELAYS_PER_S);
    }

    /** Starts every fetch, checkpoint and import that is due. */
    public void step() {
        long nowMs = clock.monotonicMs();
        fetch(nowMs);
        unread.clear();
        List<Checkpoint> due = new ArrayList<>();
        for (LinkCopier link : links.values()) {
            for (PartitionCopier copier : link.copiers()) {
                Checkpoint checkpoint = copier.checkpoint();
                if (checkpoint.isPending()) {
                    checkpoint.onStored(ports.stored(copier.task().key()));
                }
                if (!storing) {
                    copier.offerProgress(nowMs);
                    if (checkpoint.isDue(nowMs)) {
                        due.add(checkpoint);
                    }
                }
                importNext(copier, nowMs);
                if (copier.lacksLocalEnd()) {
                    unread.addLast(copier);
                }
            }
        }
        readLocalEnds();
        store(due, nowMs);
    }

    /** Those that have waited longest go first. Imports wait for checkpoints, so one that never got a turn would stop its copy. */
    private void store(List<Checkpoint> due, long nowMs) {
        due.sort(Comparator.comparingLong(Checkpoint::sentAtMs));
        List<MirrorPartitionRecord> rows = new ArrayList<>();
        for (int bytes = 0; rows.size() < due.size() && bytes < rowsBytes; ) {
            MirrorPartitionRecord row = due.get(rows.size()).send(nowMs);
            bytes += row.getSerializedSize();
            rows.add(row);
        }
        if (!rows.isEmpty()) {
            storing = true;
            ports.store(rows, () -> ports.post(() -> storing = false));
        }
    }

    /** Links take turns. A fetch that lacks memory is not overtaken, or a large batch would wait forever. */
    private void fetch(long nowMs) {
        Deque<LinkCopier> turns = new ArrayDeque<>(links.values());
        turns.forEach(link -> link.route(nowMs));
        while (!turns.isEmpty()) {
            LinkCopier link = turns.removeFirst();
            LinkCopier.Attempt attempt = link.fetch(limits.bufferBytes() / links.size(), nowMs);
            if (attempt == LinkCopier.Attempt.NO_MEMORY) {
                return;
            } else if (attempt == LinkCopier.Attempt.SENT) {
                links.remove(link.name());
                links.put(link.name(), link);
                turns.addLast(link);
            }
        }
    }

    /** Each finished read starts the next, because steps are rare with many partitions. */
    private void readLocalEnds() {
        while (localReads < LOCAL_READS_MAX && !unread.isEmpty()) {
            PartitionCopier copier = unread.removeFirst();
            long offset = copier.pollLocalRead(clock.monotonicMs());
            if (offset >= 0) {
                localReads++;
                ports.readLocal(
                        copier.task(),
                        offset,
                        read -> ports.post(() -> {
                            localReads--;
                            copier.onLocalRead(offset, read);
                            readLocalEnds();
                        }));
            }
        }
    }

    private void importNext(PartitionCopier copier, long nowMs) {
        boolean hasRoom = imports < IMPORTS_MAX && importingBytes < limits.importingBytes();
        ImportRequest request = hasRoom ? copier.pollImport(nowMs, relayMs) : null;
        if (request != null) {
            imports++;
            importingBytes += request.getBatches().size();
            ports.importBatches(
                    request,
                    response -> ports.post(() -> {
                        imports--;
                        importingBytes -= request.getBatches().size();
                        copier.onImported(request, response);
                    }));
        }
    }

    /** The status of every partition, in order of key. */
    public List<CopyStatus> statuses() {
        return links.values().stream()
                .flatMap(link -> link.statuses().stream())
                .sorted(Comparator.comparing(CopyStatus::partition))
                .toList();
    }

    /** The bytes of batches that each link has fetched. */
    public Map<String, Long> fetchedBytes() {
        Map<String, Long> bytes = new TreeMap<>();
        links.forEach((name, link) -> bytes.put(name, link.fetchedBytes()));
        return bytes;
    }

    /** The memory of fetches in flight and of batches that are not committed yet. */
    public long bufferedBytes() {
        return buffers.usedBytes();
    }
}
