// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.client.transfer.ReadSession;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One broker's log of a source partition. It remembers what it has trimmed and compacted, which a reader cannot see. */
final class ModelPartition {
    /** All records of a batch have one key. The arrival time identifies it. */
    record Batch(long baseOffset, long endOffset, int epoch, long arrivalMs, int key, boolean isTombstone) {}

    enum Fate {
        KEPT,
        REPLACED,
        EXPIRED
    }

    /** A response, and the batches whose records it has. */
    record Served(SourceResponse response, Map<Long, Batch> byEndOffset) {
        Served(SourceResponse response) {
            this(response, Map.of());
        }
    }

    final List<Batch> history = new ArrayList<>();
    private final Map<Batch, Fate> fates = new HashMap<>();
    private final TreeMap<Integer, Long> epochStarts = new TreeMap<>(Map.of(0, 0L));

    /** What stands for the positions in the cluster's history: one for each election, shared with the copies of the disks. */
    final List<Object> positions = new ArrayList<>(List.of(new Object()));

    long startOffset;
    private long compactedEndOffset;
    private long startedMs = 1;

    ModelPartition copy() {
        ModelPartition copy = new ModelPartition();
        copy.history.addAll(history);
        copy.fates.putAll(fates);
        copy.epochStarts.putAll(epochStarts);
        copy.positions.clear();
        copy.positions.addAll(positions);
        copy.startOffset = startOffset;
        copy.compactedEndOffset = compactedEndOffset;
        copy.startedMs = startedMs;
        return copy;
    }

    long endOffset() {
        return history.isEmpty() ? 0 : history.get(history.size() - 1).endOffset();
    }

    void append(int records, int key, boolean isTombstone, long nowMs) {
        history.add(new Batch(endOffset(), endOffset() + records, epochStarts.lastKey(), nowMs, key, isTombstone));
    }

    /** Elects a leader that has this many batches. */
    void elect(int batches) {
        int epoch = epochStarts.lastKey() + 1;
        positions.add(new Object());
        history.subList(batches, history.size()).clear();
        epochStarts.values().removeIf(offset -> offset > endOffset());
        epochStarts.put(epoch, endOffset());
        startOffset = Math.min(startOffset, endOffset());
        compactedEndOffset = Math.min(compactedEndOffset, endOffset());
    }

    void restart(long nowMs) {
        elect(history.size());
        startedMs = nowMs;
    }

    void compact(boolean expiresTombstones) {
        Map<Integer, Batch> latest = new HashMap<>();
        history.forEach(batch -> latest.put(batch.key(), batch));
        for (Batch batch : history) {
            if (!batch.equals(latest.get(batch.key()))) {
                fates.putIfAbsent(batch, Fate.REPLACED);
            } else if (batch.isTombstone() && expiresTombstones) {
                fates.put(batch, Fate.EXPIRED);
            }
        }
        compactedEndOffset = endOffset();
    }

    Fate fate(Batch batch) {
        return fates.getOrDefault(batch, Fate.KEPT);
    }

    /** Responds as a leader that can promise completeness until a time. */
    Served read(
            SourceFollower.Position position,
            int batchesMax,
            String connection,
            long leadsUntilMs,
            @Nullable Object epochId) {
        if (position.offset() < startOffset) {
            return new Served(new SourceResponse.BelowStart(startOffset));
        } else if (position.lastEpoch() > epochStarts.lastKey()) {
            return new Served(new SourceResponse.Failed(false));
        } else if (position.offset() > endOffset() || diverges(position)) {
            return new Served(new SourceResponse.Diverged());
        }
        List<ByteBuffer> batches = new ArrayList<>();
        List<Long> arrivalsMs = new ArrayList<>();
        Map<Long, Batch> kept = new HashMap<>();
        long endOffset = position.offset();
        for (List<Batch> run : storedRuns()) {
            Batch last = run.get(run.size() - 1);
            if (last.endOffset() > position.offset() && batches.size() < batchesMax) {
                batches.add(encode(run));
                arrivalsMs.add(last.arrivalMs());
                endOffset = last.endOffset();
                if (fate(last) == Fate.KEPT) {
                    kept.put(endOffset, last);
                }
            }
        }
        long completeUntilMs = endOffset == endOffset()
                ? leadsUntilMs
                : arrivalsMs.isEmpty() ? 0 : arrivalsMs.get(arrivalsMs.size() - 1) - 1;
        return new Served(
                new SourceResponse.Records(
                        batches,
                        startOffset,
                        endOffset(),
                        new SourceResponse.History(
                                arrivalsMs, 0, completeUntilMs, compactedEndOffset, positions.contains(epochId)),
                        new ReadSession(connection, epochStarts.lastKey(), startedMs)),
                kept);
    }

    private boolean diverges(SourceFollower.Position position) {
        Map.Entry<Integer, Long> next = epochStarts.higherEntry(position.lastEpoch());
        return position.lastEpoch() >= 0
                && (!epochStarts.containsKey(position.lastEpoch())
                        || (next != null && next.getValue() < position.offset()));
    }

    /** Removed batches merge into one placeholder, but the first batch of an epoch stays by itself. */
    private List<List<Batch>> storedRuns() {
        List<List<Batch>> runs = new ArrayList<>();
        boolean mayJoin = false;
        for (Batch batch : history) {
            boolean merges = fate(batch) != Fate.KEPT
                    && batch.baseOffset() != Objects.requireNonNull(epochStarts.get(batch.epoch()));
            if (!merges || !mayJoin) {
                runs.add(new ArrayList<>());
            }
            runs.get(runs.size() - 1).add(batch);
            mayJoin = merges;
        }
        return runs;
    }

    private ByteBuffer encode(List<Batch> run) {
        Batch first = run.get(0);
        if (fate(first) != Fate.KEPT) {
            boolean expired = run.stream().anyMatch(batch -> fate(batch) == Fate.EXPIRED);
            return CompactedBatches.placeholder(
                    first.baseOffset(), run.get(run.size() - 1).endOffset(), first.epoch(), expired);
        }
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        for (long offset = first.baseOffset(); offset < first.endOffset(); offset++) {
            builder.append(0, new byte[] {(byte) first.key()}, first.isTombstone() ? null : new byte[1], List.of());
        }
        return builder.build(first.baseOffset(), first.epoch());
    }
}
