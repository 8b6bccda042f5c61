// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Producer state in real log files, across restarts, deletion and compaction. */
class StoredProducersTest {
    private static final long EXPIRY_MS = 60_000;
    private static final CompactionPolicy POLICY = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);

    private final AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());

    @Test
    void aProducerExpiresAtItsOwnTimeHoweverOftenTheLogIsOpened(@TempDir Path directory) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            write(log, 1, 0, 0);
            nowMs.addAndGet(10_000);
            write(log, 2, 0, 0);
            roll(log);
            log.trimTo(log.logEndOffset());
        }
        nowMs.addAndGet(EXPIRY_MS - 10_001);
        assertThat(producersAfterRestart(directory)).containsExactly(1L, 2L);
        nowMs.addAndGet(1);
        assertThat(producersAfterRestart(directory)).containsExactly(2L);
        nowMs.addAndGet(10_000);
        assertThat(producersAfterRestart(directory)).isEmpty();
    }

    @Test
    void compactionKeepsFiveHeadersOfALiveProducerAndNoneOfAnExpiredOne(@TempDir Path directory) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            rewriteAllKeys(log, 1);
            rewriteAllKeys(log, 2);
            assertThat(producersOfEmptyBatches(log)).containsExactly(1L, 1L, 1L, 1L, 1L);

            nowMs.addAndGet(EXPIRY_MS);
            rewriteAllKeys(log, 3);
            assertThat(producersOfEmptyBatches(log)).isEmpty();
        }
    }

    @Test
    void headersThatAnEarlierReleaseLeftGoWithoutAnotherWrite(@TempDir Path directory) throws IOException {
        // A log without producer state compacts by its keys alone.
        try (ChronicleLogStore store = ChronicleLogStore.open(directory);
                PartitionLog log = open(store)) {
            rewriteAllKeys(log, 1);
            rewriteAllKeys(log, 2);
            assertThat(producersOfEmptyBatches(log)).hasSize(50);
        }
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            log.compact(POLICY, nowMs.get(), log.logEndOffset());

            assertThat(producersOfEmptyBatches(log)).hasSize(5);
            assertThat(log.compact(POLICY, nowMs.get(), log.logEndOffset()).bytesBefore())
                    .isZero();
        }
    }

    @Test
    void forgottenProducersOutlastCompactionDeletionAndRestartsUntilTheyExpire(@TempDir Path directory)
            throws IOException {
        List<Long> expected = LongStream.concat(LongStream.range(36, 100), LongStream.of(-1))
                .boxed()
                .toList();
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            long stamp = ArrivalStamp.withProducerLimit(ArrivalStamp.of(nowMs.get(), ArrivalStamp.EXACT), 64);
            for (long offset = 0; offset < 100; offset++) {
                BatchBuilder batch = new BatchBuilder(Compression.NONE);
                batch.producer(offset, (short) 0, 0);
                batch.append(nowMs.get(), new byte[1], new byte[1], List.of());
                log.append(batch.build(offset, 0), offset, stamp);
            }
            roll(log);
            log.compact(POLICY, nowMs.get(), log.logEndOffset());
            assertThat(producersOfEmptyBatches(log))
                    .as("the headers from which another replica learns of them")
                    .hasSize(99);
            log.trimTo(log.logEndOffset());
        }

        assertThat(producersAfterRestart(directory)).isEqualTo(expected);
        nowMs.addAndGet(EXPIRY_MS);
        assertThat(producersAfterRestart(directory)).isEmpty();
    }

    @Test
    void importedBatchesAreRememberedAcrossRestartsForAnHour(@TempDir Path directory) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            for (long producerId = 1; producerId <= 2; producerId++) {
                // The first is left only in a snapshot, and the second only in the log.
                roll(log);
                log.trimTo(log.logEndOffset());
                BatchBuilder batch = new BatchBuilder(Compression.NONE);
                batch.producer(producerId, (short) 0, 0);
                batch.append(nowMs.get(), new byte[1], new byte[1], List.of());
                long offset = log.logEndOffset();
                log.append(batch.build(offset, 0), offset, ArrivalStamp.of(nowMs.get(), ArrivalStamp.IMPORTED));
            }
        }
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            var producers = LogRecovery.producersOf(log, fold());
            assertThat(producers.snapshots()).isEmpty();
            assertThat(producers.untrackedSnapshots(nowMs.get()))
                    .extracting(Snapshot::producerId)
                    .containsExactly(1L, 2L);
            assertThat(producers.untrackedSnapshots(nowMs.get() + 3_600_000)).isEmpty();
        }
    }

    private ProducerFold fold() {
        return new ProducerFold(EXPIRY_MS, nowMs.get());
    }

    private static PartitionLog open(ChronicleLogStore store) throws IOException {
        return store.open("accounts", new UUID(1, 1), 0, new LogConfig(1 << 20, Long.MAX_VALUE, 1 << 20))
                .log();
    }

    private List<Long> producersAfterRestart(Path directory) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, this::fold);
                PartitionLog log = open(store)) {
            return LogRecovery.producersOf(log, fold()).stream()
                    .map(Snapshot::producerId)
                    .toList();
        }
    }

    private void rewriteAllKeys(PartitionLog log, long producerId) throws IOException {
        for (int key = 0; key < 50; key++) {
            write(log, producerId, key, 0);
        }
        roll(log);
        log.compact(POLICY, nowMs.get(), log.logEndOffset());
    }

    /** Fills the segment with records that have no producer. */
    private void roll(PartitionLog log) throws IOException {
        for (int i = 0; i < 3; i++) {
            write(log, RecordBatch.NO_PRODUCER_ID, -1, 600_000);
        }
    }

    /** The sequence is also the key. */
    private void write(PartitionLog log, long producerId, int sequence, int valueBytes) throws IOException {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        if (producerId >= 0) {
            batch.producer(producerId, (short) 0, sequence);
        }
        batch.append(nowMs.get(), new byte[] {(byte) sequence}, new byte[valueBytes], List.of());
        long offset = log.logEndOffset();
        log.append(batch.build(offset, 0), offset, ArrivalStamp.of(nowMs.get(), ArrivalStamp.EXACT));
    }

    private static List<Long> producersOfEmptyBatches(PartitionLog log) throws IOException {
        List<Long> producers = new ArrayList<>();
        log.scan(0, batch -> {
            if (RecordBatch.count(batch) == 0 && RecordBatch.producerId(batch) >= 0) {
                producers.add(RecordBatch.producerId(batch));
            }
        });
        return producers;
    }
}
