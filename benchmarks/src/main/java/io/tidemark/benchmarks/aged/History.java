// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import static io.tidemark.benchmarks.aged.Workload.LOGS;
import static io.tidemark.benchmarks.aged.Workload.PARTITIONS;
import static io.tidemark.benchmarks.aged.Workload.arrivalMs;
import static io.tidemark.benchmarks.aged.Workload.readMs;

import com.google.protobuf.CodedOutputStream;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.DocumentCodec;
import io.tidemark.backup.format.Encryption;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.PackBuilder;
import io.tidemark.backup.format.RepositoryState;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.transfer.BatchMark;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.CompactedBatches;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that one continuous backup of a workload leaves, up to half an hour before its end: a pack per commit, an
 * index per 33 commits, summaries, snapshots of the group offsets, and a weekly base copy of their log. Chunks are not
 * compressed, so that a pack's size is known without generating it.
 */
final class History {
    static final long EPOCH = 1;
    static final int TICKS_PER_INDEX = Index.ENTRIES_TARGET / LOGS + 1;
    static final int TICKS_PER_SNAPSHOT = 180;

    /** The real backup writes one snapshot, and is killed one commit before the next. */
    static final int REAL_TICKS = 2 * TICKS_PER_SNAPSHOT - 1;

    /** An index takes the sequence after those of its packs. */
    private static final int SEQUENCES_PER_INDEX = TICKS_PER_INDEX + 1;

    private static final int TICKS_PER_BASE = 7 * Workload.TICKS_PER_DAY;
    private static final int INDEXES_PER_SUMMARY = 64;

    private final Workload workload;
    private final Encryption encryption;
    private final DocumentCodec codec;
    private final Map<List<Object>, Long> packSizes = new ConcurrentHashMap<>();

    /** The documents of the format's summary objects. */
    private record Summaries(List<Summary> summaries) {}

    private record Summary(
            String index,
            int entries,
            List<Period> periods,
            List<Long> packs,
            @Nullable Index sparse) {}

    private record Period(long fromMs, List<Integer> timelines) {}

    History(Workload workload, Encryption encryption) {
        this.workload = workload;
        this.encryption = encryption;
        this.codec = new DocumentCodec(encryption);
    }

    int indexes() {
        return (workload.ticks() - REAL_TICKS) / TICKS_PER_INDEX + 1;
    }

    int lastTick() {
        return indexes() * TICKS_PER_INDEX - 1;
    }

    /** Whether the backup wrote a pack, or else an index, with this sequence. */
    boolean has(int sequence, boolean pack) {
        return sequence / SEQUENCES_PER_INDEX < indexes() && pack == (sequence % SEQUENCES_PER_INDEX < TICKS_PER_INDEX);
    }

    byte[] pack(int sequence) {
        return chunks(tickOf(sequence)).finish();
    }

    long packBytes(int sequence) {
        int tick = tickOf(sequence);
        long smallEnd = workload.endOffset(0, tick);
        List<Object> shape = List.of(
                CodedOutputStream.computeInt64SizeNoTag(tick + 1L),
                CodedOutputStream.computeInt64SizeNoTag(smallEnd),
                smallEnd > workload.endOffset(0, tick - 1),
                beginsBase(tick));
        return packSizes.computeIfAbsent(shape, unused -> (long) chunks(tick).sizeBytes());
    }

    byte[] index(String key, int sequence) {
        List<Pack> packs = IntStream.range(sequence - TICKS_PER_INDEX, sequence)
                .mapToObj(pack -> new Pack(
                        new Layout.ObjectId(EPOCH, pack).key(Layout.PACKS),
                        chunks(tickOf(pack)).chunks()))
                .toList();
        return codec.encode(key, new Index(packs, List.of()));
    }

    /** The tick of each snapshot, by key. */
    Map<String, Integer> snapshots() {
        Map<String, Integer> ticks = new HashMap<>();
        for (int tick = lastTick(); tick >= TICKS_PER_SNAPSHOT; tick -= TICKS_PER_SNAPSHOT) {
            ticks.put(Layout.groups(readMs(tick)), tick);
        }
        return ticks;
    }

    byte[] snapshot(int tick) {
        Base64.Encoder base64 = Base64.getEncoder();
        List<GroupSnapshot.Part> parts = new ArrayList<>();
        for (int log = PARTITIONS; log < LOGS; log++) {
            Map<String, String> offsets = new HashMap<>();
            workload.batches(log, tick).forEach(arrived -> BatchRecords.of(arrived.batch())
                    .forEach(record -> offsets.put(
                            base64.encodeToString(record.keyCopy()), base64.encodeToString(record.valueCopy()))));
            parts.add(new GroupSnapshot.Part(
                    timelineId(log, tick), 0, workload.endOffset(log, tick), arrivalMs(tick), offsets));
        }
        return codec.encode(Layout.groups(readMs(tick)), new GroupSnapshot(parts));
    }

    /** Stores the summaries, the last commit and its checkpoint. */
    void writeJournal(ObjectStore store) {
        for (int first = 0; first < indexes(); first += INDEXES_PER_SUMMARY) {
            int last = Math.min(indexes(), first + INDEXES_PER_SUMMARY) - 1;
            String key = Layout.SUMMARIES + EPOCH + "/" + sequenceOf(first) + "-" + sequenceOf(last);
            List<Summary> summaries =
                    IntStream.rangeClosed(first, last).mapToObj(this::summary).toList();
            store.createIfAbsent(key, codec.encode(key, new Summaries(summaries)));
        }
        int sequences = indexes() * SEQUENCES_PER_INDEX;
        long number = EPOCH + sequences;
        List<String> indexes =
                IntStream.range(0, indexes()).mapToObj(History::indexKey).toList();
        Author author = new Author(Author.Role.BACKUP, new UUID(0, 0), EPOCH, number, sequences, readMs(lastTick()), 0);
        byte[] commit =
                codec.encode(Layout.commit(number), new Commit("", author, Change.seal(indexKey(indexes() - 1))));
        List<TopicHistory> topics = new ArrayList<>();
        Workload.topics()
                .forEach((id, settings) -> topics.add(new TopicHistory(
                        id, 0, 0, true, List.of(new TopicHistory.Version(readMs(0), false, settings)))));
        List<Timeline> timelines = IntStream.rangeClosed(0, timelineId(LOGS - 1, lastTick()))
                .mapToObj(this::timeline)
                .toList();
        RepositoryState state = new RepositoryState(
                number,
                DocumentCodec.hashOf(commit),
                List.of(author),
                readMs(lastTick()),
                timelines.size(),
                topics,
                timelines,
                indexes,
                Index.EMPTY,
                List.of());
        store.createIfAbsent(Layout.commit(number), commit);
        store.createIfAbsent(Layout.checkpoint(number), codec.encode(Layout.checkpoint(number), state));
    }

    private PackBuilder chunks(int tick) {
        PackBuilder builder = new PackBuilder(encryption);
        for (int log = 0; log < LOGS; log++) {
            List<ArrivedBatch> batches = new ArrayList<>(workload.batches(log, tick));
            if (log >= PARTITIONS && beginsBase(tick)) {
                long cleanedEnd = workload.endOffset(log, tick - 1);
                batches.add(
                        0, new ArrivedBatch(CompactedBatches.placeholder(0, cleanedEnd, 0, false), arrivalMs(tick)));
            }
            if (!batches.isEmpty()) {
                builder.add(timelineId(log, tick), batches, ChunkCompression.NONE);
            }
        }
        return builder;
    }

    private Summary summary(int index) {
        int first = index * TICKS_PER_INDEX;
        int last = first + TICKS_PER_INDEX - 1;
        int small = (int) (workload.endOffset(0, last) - workload.endOffset(0, first - 1));
        List<Integer> timelines =
                List.of(small > 0 ? 0 : 1, PARTITIONS, timelineId(PARTITIONS, first), timelineId(LOGS - 1, last) + 1);
        List<Long> packs = new ArrayList<>();
        List<Pack> sparse = new ArrayList<>();
        for (int pack = sequenceOf(index) - TICKS_PER_INDEX; pack < sequenceOf(index); pack++) {
            packs.addAll(List.of(EPOCH, (long) pack, packBytes(pack)));
            List<ArrivedBatch> batches = workload.batches(0, tickOf(pack));
            if (!batches.isEmpty()) {
                // The small topic's chunk is the first of its pack.
                PackBuilder builder = new PackBuilder(encryption);
                builder.add(0, batches, ChunkCompression.NONE);
                sparse.add(new Pack(new Layout.ObjectId(EPOCH, pack).key(Layout.PACKS), builder.chunks()));
            }
        }
        return new Summary(
                indexKey(index),
                TICKS_PER_INDEX * (LOGS - 1) + small,
                List.of(new Period(arrivalMs(first), timelines)),
                packs,
                sparse.isEmpty() ? null : new Index(sparse, List.of()));
    }

    private Timeline timeline(int id) {
        boolean groups = id >= PARTITIONS;
        int log = groups ? PARTITIONS + (id - PARTITIONS) % (LOGS - PARTITIONS) : id;
        int first = groups ? (id - PARTITIONS) / (LOGS - PARTITIONS) * TICKS_PER_BASE : 0;
        int last = groups ? Math.min(lastTick(), first + TICKS_PER_BASE - 1) : lastTick();
        long endOffset = workload.endOffset(log, last);
        List<ArrivedBatch> batches = workload.batches(log, workload.tickOf(log, endOffset - 1));
        ArrivedBatch lastBatch = batches.get(batches.size() - 1);
        long tickBytes =
                batches.stream().mapToLong(each -> each.batch().remaining()).sum();
        List<Gap> gaps = first == 0
                ? List.of()
                : List.of(new Gap(
                        Gap.Cause.COMPACTED, 0, workload.endOffset(log, first), new Window(0, arrivalMs(first) - 1)));
        return new Timeline(
                id,
                Workload.topicOf(log),
                Workload.partitionOf(log),
                first == 0 ? 0 : arrivalMs(first),
                arrivalMs(0),
                0,
                endOffset,
                0,
                last == lastTick() ? readMs(last) : arrivalMs(last + 1) - 1,
                gaps,
                new Timeline.Resume(
                        0,
                        0,
                        0,
                        readMs(first),
                        tickBytes,
                        tickBytes * (groups ? last + 1 - first : endOffset),
                        BatchMark.of(lastBatch.batch(), lastBatch.arrivalMs())));
    }

    private static boolean beginsBase(int tick) {
        return tick > 0 && tick % TICKS_PER_BASE == 0;
    }

    private static int timelineId(int log, int tick) {
        return log < PARTITIONS ? log : log + tick / TICKS_PER_BASE * (LOGS - PARTITIONS);
    }

    private static int tickOf(int packSequence) {
        return packSequence - packSequence / SEQUENCES_PER_INDEX;
    }

    private static int sequenceOf(int index) {
        return index * SEQUENCES_PER_INDEX + TICKS_PER_INDEX;
    }

    private static String indexKey(int index) {
        return new Layout.ObjectId(EPOCH, sequenceOf(index)).key(Layout.INDEXES);
    }
}
