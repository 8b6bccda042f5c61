// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.model;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.PartitionRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A partition's log in memory, with one record per batch unless a test appends its own batches. */
public final class ModelLog {
    private final ModelSource source;
    private final List<ArrivedBatch> batches = new ArrayList<>();
    private long startOffset;
    private long endOffset;
    private final Map<Long, Integer> emptyReads = new HashMap<>();
    private long compactedEndOffset;
    private int leaderEpoch;
    private final Map<Integer, Long> epochEnds = new HashMap<>();
    private boolean offline;

    private final Map<Long, Runnable> beforeReads = new HashMap<>();

    ModelLog(ModelSource source) {
        this.source = source;
    }

    /** Appends a record whose timestamp has nothing to do with its arrival. A null value is a tombstone. */
    public void append(String key, @Nullable String value) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(
                Math.floorMod(key.hashCode(), 1000),
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8),
                List.of());
        append(builder);
    }

    public void append(BatchBuilder builder) {
        ByteBuffer batch = builder.build(endOffset, leaderEpoch);
        batches.add(new ArrivedBatch(batch, source.advance(1)));
        endOffset = RecordBatch.endOffset(batch);
    }

    void skipTo(long resumeOffset) {
        batches.add(new ArrivedBatch(BatchSubset.vacancy(endOffset, resumeOffset, leaderEpoch), source.advance(1)));
        endOffset = resumeOffset;
    }

    public void fill(int records) {
        for (int i = 0; i < records; i++) {
            append("k" + endOffset, ("value " + source.nowMs()).repeat(8));
        }
    }

    public void trim(long offset) {
        source.advance(1);
        startOffset = offset;
        batches.removeIf(each -> RecordBatch.endOffset(each.batch()) <= offset);
    }

    /** An unclean election. */
    public void truncate(long offset) {
        source.advance(1);
        epochEnds.put(leaderEpoch++, offset);
        epochEnds.replaceAll((epoch, end) -> Math.min(end, offset));
        endOffset = offset;
        batches.removeIf(each -> RecordBatch.endOffset(each.batch()) > offset);
    }

    /** A start from older data, after which the same leader epoch is used again. */
    public void rollBack(long offset) {
        source.advance(10);
        source.restart();
        endOffset = offset;
        batches.removeIf(each -> RecordBatch.endOffset(each.batch()) > offset);
    }

    /** Brings deleted records back, as a copy of the disk from before their deletion does. */
    public void replaceBy(List<ArrivedBatch> older) {
        batches.clear();
        batches.addAll(older);
        startOffset = RecordBatch.baseOffset(older.get(0).batch());
        endOffset = RecordBatch.endOffset(older.get(older.size() - 1).batch());
    }

    /** Replaces runs of overwritten records, and optionally of tombstones, by placeholders. */
    public void compact(boolean expireTombstones) {
        source.advance(1);
        compactedEndOffset = endOffset;
        Map<String, Long> latest = new HashMap<>();
        records(batches).forEach(record -> latest.put(text(record.key()), record.offset()));
        List<ArrivedBatch> old = batches();
        batches.clear();
        for (ArrivedBatch each : old) {
            Optional<RecordView> kept = records(List.of(each)).stream()
                    .filter(record -> Objects.equals(latest.get(text(record.key())), record.offset()))
                    .findAny();
            boolean expires = expireTombstones
                    && kept.filter(record -> record.value() == null).isPresent();
            if (kept.isPresent() && !expires) {
                batches.add(each);
            } else {
                addPlaceholder(each, expires || CompactedBatches.hasExpiredTombstones(each.batch()));
            }
        }
    }

    /** As a broker that does not tell how far it has compacted. */
    public void forgetCompaction() {
        compactedEndOffset = 0;
    }

    /** Changes the log once, in the middle of a backup. */
    public void beforeReadAt(long offset, Runnable change) {
        beforeReads.put(offset, change);
    }

    public void setOffline(boolean down) {
        offline = down;
    }

    public long startOffset() {
        return startOffset;
    }

    public long endOffset() {
        return endOffset;
    }

    public List<ArrivedBatch> batches() {
        return List.copyOf(batches);
    }

    /** The latest value of each key. */
    public static Map<String, String> table(List<ArrivedBatch> batches) {
        Map<String, String> table = new TreeMap<>();
        records(batches)
                .forEach(record -> table.compute(
                        text(record.key()), (key, old) -> record.value() == null ? null : text(record.value())));
        return table;
    }

    /** All elections of the model are unclean. */
    PartitionRecord leadership() {
        return PartitionRecord.newBuilder()
                .setLeaderEpoch(leaderEpoch)
                .setLastUncleanLeaderEpoch(leaderEpoch > 0 ? leaderEpoch : -1)
                .build();
    }

    /** Returns at most three batches, so that a copy takes several reads. */
    BackupSource.Read read(BackupSource.Position position) {
        Runnable change = beforeReads.remove(position.offset());
        if (change != null) {
            change.run();
        }
        if (offline) {
            return new BackupSource.Unavailable("the partition has no leader");
        }
        if (position.offset() > epochEnds.getOrDefault(position.lastLeaderEpoch(), endOffset)) {
            return new BackupSource.Diverged();
        }
        if (position.offset() < startOffset) {
            return new BackupSource.Records(List.of(), startOffset, endOffset, 0, 0, 0, 0, null);
        }
        List<ArrivedBatch> rest = batches.stream()
                .filter(each -> RecordBatch.endOffset(each.batch()) > position.offset())
                .toList();
        List<ArrivedBatch> served = rest.subList(0, Math.min(3, rest.size()));
        // A new base copy serves only the times after its predecessor, so its reader waits for the clock.
        if (compactedEndOffset > 0 && rest.isEmpty() && emptyReads.merge(source.nowMs(), 1, Integer::sum) > 1) {
            source.advance(1);
        }
        boolean sparse = served.stream()
                .anyMatch(each -> RecordBatch.count(each.batch()) == 0 && !BatchSubset.isVacancy(each.batch()));
        long completeMs = served.size() == rest.size()
                ? source.nowMs()
                : served.get(served.size() - 1).arrivalMs() - 1;
        return new BackupSource.Records(
                served,
                startOffset,
                endOffset,
                sparse ? endOffset : 0,
                0,
                completeMs,
                compactedEndOffset,
                source.session(leaderEpoch));
    }

    private void addPlaceholder(ArrivedBatch removed, boolean expired) {
        boolean merges = !batches.isEmpty()
                && CompactedBatches.isPlaceholder(
                        batches.get(batches.size() - 1).batch());
        ByteBuffer first = merges ? batches.remove(batches.size() - 1).batch() : removed.batch();
        batches.add(new ArrivedBatch(
                CompactedBatches.placeholder(
                        RecordBatch.baseOffset(first),
                        RecordBatch.endOffset(removed.batch()),
                        leaderEpoch,
                        expired || CompactedBatches.hasExpiredTombstones(first)),
                removed.arrivalMs()));
    }

    private static List<RecordView> records(List<ArrivedBatch> batches) {
        List<RecordView> records = new ArrayList<>();
        batches.forEach(each -> BatchRecords.of(each.batch()).forEach(records::add));
        return records;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return StandardCharsets.UTF_8
                .decode(Objects.requireNonNull(bytes).duplicate())
                .toString();
    }
}
