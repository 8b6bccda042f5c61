// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.runtime.read.ReaderCut;
import io.tidemark.engine.runtime.read.TruncationCounter;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Outcomes and open transactions in a log, compared with a list of everything that was written. */
class StoredTransactionsTest {
    private static final long EXPIRY_MS = 60_000;
    private static final long DELETE_RETENTION_MS = 1_000;
    private static final int PRODUCERS = 4;
    private static final long PLAIN = RecordBatch.NO_PRODUCER_ID;

    private final AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
    private final Path directory;
    /** One entry for each offset. */
    private final List<Written> history = new ArrayList<>();

    private LogStore store = new MemoryLogStore(nowMs::get, this::fold);
    private PartitionLog log;
    private ProducerStates states = new ProducerStates();

    private enum Kind {
        DATA,
        COMMIT,
        ABORT
    }

    private record Written(long producerId, Kind kind, int key) {}

    StoredTransactionsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.log = open(store);
    }

    @AfterEach
    void closes() throws IOException {
        log.close();
        store.close();
    }

    private ProducerFold fold() {
        return new ProducerFold(EXPIRY_MS, nowMs.get());
    }

    private static PartitionLog open(LogStore store) throws IOException {
        return store.open("accounts", new UUID(1, 1), 0, new LogConfig(1 << 20, Long.MAX_VALUE, 1 << 20))
                .log();
    }

    private void useDisk() throws IOException {
        closes();
        store = ChronicleLogStore.open(directory, this::fold);
        log = open(store);
    }

    /** Closes the log, deletes or corrupts some of its snapshots, and opens it again. */
    private void restart(Random random) throws IOException {
        closes();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".state"))
                    .sorted()
                    .toList()) {
                if (random.nextInt(3) == 0) {
                    Files.delete(file);
                } else if (random.nextBoolean()) {
                    byte[] bytes = Files.readAllBytes(file);
                    bytes[random.nextInt(bytes.length)] ^= 1;
                    Files.write(file, bytes);
                }
            }
        }
        store = store instanceof ChronicleLogStore ? ChronicleLogStore.open(directory, this::fold) : store;
        log = open(store);
        states = LogRecovery.producersOf(log, fold());
    }

    private void append(ByteBuffer batch, Written written) throws IOException {
        RecordBatch.setBaseOffset(batch, history.size());
        log.append(batch, history.size(), ArrivalStamp.of(nowMs.get(), ArrivalStamp.EXACT));
        states.replay(batch, nowMs.get());
        history.add(written);
    }

    private void write(long producerId, int key, int valueBytes) throws IOException {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        if (producerId != PLAIN) {
            builder.producer(producerId, (short) 0, history.size());
        }
        builder.append(nowMs.get(), new byte[] {(byte) key}, new byte[valueBytes], List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, producerId != PLAIN);
        append(batch, new Written(producerId, Kind.DATA, key));
    }

    private void end(long producerId, Kind kind) throws IOException {
        TransactionMarker marker =
                new TransactionMarker(producerId, (short) 0, history.size(), kind == Kind.COMMIT, nowMs.get());
        append(
                marker.toBatch(expectedOpen().getOrDefault(producerId, TransactionMarker.NO_RECORDS)),
                new Written(producerId, kind, -1));
    }

    private void roll() throws IOException {
        write(PLAIN, 100, 600_000);
        write(PLAIN, 100, 600_000);
    }

    private void compact() throws IOException {
        states.forgetMarkersBelow(log.compactedEndOffset());
        CompactionPolicy policy = Policies.plain(DELETE_RETENTION_MS, 0, 1 << 20, Long.MAX_VALUE);
        log.compact(
                policy.dropping(new AbortedLookup(log, states.markers(), MirrorCuts.Visibility.ALL)),
                nowMs.get(),
                stableOffset());
    }

    private Map<Long, Long> expectedOpen() {
        Map<Long, Long> open = new HashMap<>();
        for (int offset = 0; offset < history.size(); offset++) {
            Written written = history.get(offset);
            if (written.kind != Kind.DATA) {
                open.remove(written.producerId);
            } else if (written.producerId != PLAIN) {
                open.putIfAbsent(written.producerId, (long) offset);
            }
        }
        return open;
    }

    private static Map<Long, Long> openIn(ProducerStates states) {
        Map<Long, Long> open = new HashMap<>();
        states.stream()
                .filter(producer -> producer.transaction().isOpen())
                .forEach(producer ->
                        open.put(producer.producerId(), producer.transaction().openOffset()));
        return open;
    }

    private long stableOffset() {
        return expectedOpen().values().stream().reduce((long) history.size(), Math::min);
    }

    private boolean isCommitted(int offset) {
        Written written = history.get(offset);
        return written.kind == Kind.DATA
                && (written.producerId == PLAIN
                        || history.stream()
                                .skip(offset)
                                .filter(later -> later.producerId == written.producerId && later.kind != Kind.DATA)
                                .limit(1)
                                .anyMatch(marker -> marker.kind == Kind.COMMIT));
    }

    /** The offsets that a read-committed consumer gets from the whole log. */
    private List<Long> consume(int maxBytes) throws IOException {
        List<Long> offsets = new ArrayList<>();
        long end = stableOffset();
        for (long offset = log.logStartOffset(); offset < end; ) {
            try (LogSlice slice = log.readVerified(offset, maxBytes, end)) {
                offsets.addAll(
                        visible(slice, Outcomes.of(slice, states.markers().aborts(), log::readVerified)));
                offset = slice.endOffset();
            }
        }
        return offsets;
    }

    private void check(int maxBytes, long compactedEnd) throws IOException {
        assertThat(openIn(states)).isEqualTo(expectedOpen());
        List<Long> committed = new ArrayList<>();
        List<Long> required = new ArrayList<>();
        Set<Integer> laterKeys = new HashSet<>();
        for (int offset = (int) stableOffset() - 1; offset >= log.logStartOffset(); offset--) {
            if (isCommitted(offset)) {
                committed.add((long) offset);
                if (laterKeys.add(history.get(offset).key) || offset >= compactedEnd) {
                    required.add((long) offset);
                }
            }
        }
        List<Long> read = consume(maxBytes);
        assertThat(committed.containsAll(read))
                .as("%s are among the committed %s", read, committed)
                .isTrue();
        assertThat(read.containsAll(required))
                .as("%s include %s", read, required)
                .isTrue();
    }

    private void runHistory(long seed, int steps) throws IOException {
        Random random = new Random(seed);
        boolean compacts = seed % 2 == 0;
        // A log is truncated only above what a trim or a compaction has relied on.
        int committedEnd = 0;
        for (int step = 0; step < steps; step++) {
            int choice = random.nextInt(100);
            if (choice < 60) {
                write(random.nextInt(PRODUCERS + 1) - 1, random.nextInt(20), random.nextInt(5) == 0 ? 400_000 : 10);
            } else if (choice < 88) {
                // Producer 0 has long transactions.
                end(
                        random.nextInt(4) == 0 ? 0 : 1 + random.nextInt(PRODUCERS - 1),
                        random.nextBoolean() ? Kind.COMMIT : Kind.ABORT);
            } else if (choice < 90) {
                int end = Math.max(committedEnd, history.size() - random.nextInt(10));
                log.truncateTo(end, 0);
                history.subList(end, history.size()).clear();
                states = LogRecovery.producersOf(log, fold());
            } else if (choice < 92) {
                restart(random);
            } else if (choice < 93) {
                log.trimTo((log.logStartOffset() + stableOffset()) / 2);
                states.forgetMarkersBelow(log.logStartOffset());
                committedEnd = history.size();
            } else if (choice < 97 && compacts) {
                nowMs.addAndGet(random.nextBoolean() ? DELETE_RETENTION_MS : EXPIRY_MS);
                compact();
                committedEnd = history.size();
            }
            if (choice >= 88) {
                check(1 << random.nextInt(22), log.compactedEndOffset());
            }
        }
    }

    @Test
    void outcomesInMemorySurviveTruncationTrimsAndCompaction() throws IOException {
        runHistory(2, 200);
    }

    @Test
    void aSnapshotThatCannotBeWrittenLosesNoAbortAndNoOpenTransaction() throws IOException {
        useDisk();
        write(1, 1, 10);
        end(1, Kind.ABORT);
        write(2, 2, 10);
        Files.createDirectory(directory.resolve("accounts-0." + new UUID(1, 1) + "/19700101-000000P.state.new"));
        roll();
        assertThatThrownBy(log::close).hasMessageContaining(".state.new");
        restart(new Random(1));

        assertThat(openIn(states)).containsExactly(Map.entry(2L, 2L));
        assertThat(consume(1 << 20)).isEmpty();
    }

    @Test
    void outcomesOnDiskAlsoSurviveMissingAndCorruptSnapshots() throws IOException {
        useDisk();
        runHistory(4, 100);
    }

    static LongStream seeds() {
        long first = Long.getLong("transactions.seed", 100);
        return LongStream.range(first, first + Long.getLong("transactions.seeds", 12));
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("seeds")
    void outcomesSurviveLongHistories(long seed) throws IOException {
        if (seed / 2 % 2 == 0) {
            useDisk();
        }
        runHistory(seed, 600);
    }

    @Test
    void anAbortedRecordReplacesNothingAlthoughCompactionEndsBeforeItsMarker() throws IOException {
        write(PLAIN, 1, 10);
        write(1, 1, 10);
        roll();
        end(1, Kind.ABORT);

        compact();

        assertThat(log.compactedEndOffset()).isEqualTo(3);
        assertThat(consume(1)).containsExactly(0L, 2L, 3L);
    }

    @Test
    void aReadThatWaitsForTheDiskKeepsItsLimitWhileTransactionsEnd() throws IOException {
        write(PLAIN, 1, 10);
        write(1, 2, 10);

        List<Long> read = serve(log, 1 << 20, () -> {
            end(1, Kind.ABORT);
            write(2, 3, 10);
        });

        assertThat(read).containsExactly(0L);
    }

    @Test
    void aReadIsRepeatedIfItsMarkerExpiresBeforeItIsLookedUp() throws IOException {
        write(1, 1, 10);
        end(1, Kind.ABORT);
        PartitionLog overtaken = (PartitionLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PartitionLog.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(log, arguments);
                    if (result instanceof LogSlice && log.compactedEndOffset() == 0) {
                        expireMarkers();
                    }
                    return result;
                });

        assertThat(serve(overtaken, 1, () -> {})).isEmpty();
    }

    private interface Step {
        void run() throws IOException;
    }

    /** The visible offsets of a fetch from 0, which a log thread reads after {@code meanwhile} has run. */
    private List<Long> serve(PartitionLog source, int maxBytes, Step meanwhile) throws IOException {
        PartitionShard shard = new PartitionShard("test", new ManualClock(), 10, (reason, cause) -> {});
        List<Runnable> logThread = new ArrayList<>();
        LogFaults faults = new LogFaults(new PartitionKey(new UUID(1, 1), 0), source, shard);
        CommittedReader reader = new CommittedReader();
        long end = history.size();
        var fetch = new Effect.ServeFetch(1, 0, maxBytes, stableOffset(), 0, end, 0, end, 0, 0, false, end);
        new HostReads(source, new TruncationCounter(), faults, shard, logThread::add, this::fold)
                .serve(fetch, reader, states.markers(), ReaderCut.NONE);
        meanwhile.run();
        logThread.forEach(Runnable::run);
        shard.runOnce();
        return Objects.requireNonNull(reader.offsets);
    }

    private static final class CommittedReader implements ReadReply {
        @Nullable
        List<Long> offsets;

        @Override
        public ReadOptions options() {
            return new ReadOptions(ReadOptions.Reader.CONSUMER, true, false, ReadOptions.STORED.hidden(), null);
        }

        @Override
        public void served(ServedRead read) {
            LogSlice slice = read.slice();
            Outcomes outcomes = Objects.requireNonNullElse(read.outcomes(), Outcomes.NONE);
            try (slice) {
                offsets = visible(slice, outcomes);
            }
        }

        @Override
        public void diverging(Effect.AnswerDiverging answer) {
            throw new AssertionError(answer);
        }

        @Override
        public void rejected(Rejection rejection) {
            throw new AssertionError(rejection);
        }
    }

    private static List<Long> visible(LogSlice slice, Outcomes outcomes) {
        List<Long> offsets = new ArrayList<>();
        for (ByteBuffer batch : slice.buffers()) {
            if (!RecordBatch.isControl(batch) && !(RecordBatch.isTransactional(batch) && outcomes.isAborted(batch))) {
                BatchRecords.of(batch).forEach(record -> offsets.add(record.offset()));
            }
        }
        return offsets;
    }

    private void expireMarkers() throws IOException {
        for (int pass = 0; pass < 3; pass++) {
            nowMs.addAndGet(EXPIRY_MS);
            roll();
            compact();
        }
    }

    @Test
    void compactionFailsRatherThanGuessAnOutcome() throws IOException {
        write(1, 1, 10);
        roll();
        end(1, Kind.ABORT);
        log.truncateTo(3, 0);

        assertThatIOException().isThrownBy(this::compact).withMessageContaining("has no marker");
    }

    @Test
    void anExpiredMarkerLeavesAMarkThatEndsItsTransactionInAnOlderSnapshot() throws IOException {
        write(1, 1, 10);
        ByteBuffer snapshot = ProducerFold.of(states.snapshots()).save();
        end(1, Kind.ABORT);
        expireMarkers();
        ProducerFold replayed = fold();
        replayed.restore(snapshot);
        assertThat(openIn(replayed.states())).containsOnlyKeys(1L);

        List<Boolean> marks = new ArrayList<>();
        log.scan(1, batch -> {
            assertThat(RecordBatch.isControl(batch)).isFalse();
            marks.add(CompactedBatches.hasExpiredTombstones(batch));
            replayed.onBatch(batch);
        });

        assertThat(marks).first().isEqualTo(true);
        assertThat(openIn(replayed.states())).isEmpty();
    }

    @Test
    void theIndexGrowsWithBytesAndNotWithTransactionsAndShrinksWithTheLog() {
        ProducerStates many = new ProducerStates();
        ByteBuffer filler =
                ByteBuffer.allocate(2_000).put(BatchSubset.placeholder(0, 1, 0)).clear();
        for (long offset = 1; offset < 20_000; offset += 2) {
            ByteBuffer marker = new TransactionMarker(1, (short) 0, offset, false, 0).toBatch(offset - 1);
            RecordBatch.setBaseOffset(marker, offset);
            many.replay(filler, -1);
            many.replay(marker, -1);
        }

        assertThat(many.position() >> 20).isEqualTo(20);
        assertThat(many.markers().aborts().all()).hasSize(20);
        assertThat(many.markers().all().all()).hasSize(3);
        many.forgetMarkersBelow(20_000);
        assertThat(many.markers().aborts().all()).isEmpty();
    }

    @Test
    void onlyALogWithTransactionsWritesTheNewSnapshotVersion() throws IOException {
        write(PLAIN, 1, 10);
        ProducerFold fold = fold();
        log.fold(fold);
        assertThat(fold.save().get()).isEqualTo((byte) 1);

        write(1, 1, 10);
        end(1, Kind.ABORT);
        write(1, 1, 10);
        log.fold(fold);
        ProducerFold restored = fold();
        restored.restore(fold.save());

        assertThat(fold.save().get()).isEqualTo((byte) 2);
        assertThat(restored.newest()).isEqualTo(states.snapshots());
        assertThat(restored.states().markers().aborts().all())
                .isEqualTo(states.markers().aborts().all())
                .hasSize(1);
    }
}
