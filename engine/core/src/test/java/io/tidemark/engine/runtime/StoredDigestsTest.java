// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.LiveFiles;
import io.tidemark.engine.Polling;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.DigestTable;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.log.RecordDigest;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The digests of deleted and compacted batches in real log files. A producer's sequence equals its offset. */
class StoredDigestsTest {
    private static final long SEGMENT_BYTES = 1 << 20;

    private final Path directory;
    private ChronicleLogStore store;
    private PartitionLog log;

    StoredDigestsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.store = ChronicleLogStore.open(directory, ProducerFold::new);
        this.log = open();
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        store.close();
    }

    @Test
    void theLastFiveBatchesKeepTheirDigestsWhenTheirSegmentIsDeleted() throws IOException {
        write(7, ArrivalStamp.EXACT);
        deleteAll();
        restart();

        assertThat(files(".base")).hasSize(1);
        assertThat(digested()).containsExactly(2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void aBatchThatIsTrimmedWithinItsSegmentCanStillBeDigested() throws IOException {
        write(3, ArrivalStamp.EXACT);
        log.trimTo(2);
        ProducerFold producers = new ProducerFold();
        log.fold(producers, 2);
        log.keepDigests(producers, 2);

        assertThat(digested()).containsExactly(0L, 1L);
    }

    @Test
    void compactionSavesDigestsBeforeACrashCanLoseThemAndDeletionKeepsThem() throws IOException {
        write(3, ArrivalStamp.EXACT);
        roll();
        log.compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 0, log.logEndOffset());
        log.discard();
        restart();
        assertThat(log.compactedEndOffset()).isGreaterThanOrEqualTo(3);
        assertThat(digested()).containsExactly(0L, 1L, 2L);

        deleteAll();
        restart();
        assertThat(digested()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void theDigestsOfTruncatedBatchesGiveWayToThoseOfTheirSuccessors() throws IOException {
        for (int offset = 0; offset < 3; offset++) {
            BatchBuilder lost = new BatchBuilder(Compression.NONE);
            lost.producer(7, (short) 0, offset);
            lost.append(1_000, new byte[1], new byte[9], List.of());
            log.append(lost.build(offset, 0), offset, ArrivalStamp.of(1_000, ArrivalStamp.EXACT));
        }
        roll();
        CompactionPolicy policy = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);
        log.compact(policy, 0, log.logEndOffset());
        log.truncateTo(0, 0);
        write(3, ArrivalStamp.EXACT);
        roll();
        log.compact(policy, 0, log.logEndOffset());
        restart();

        assertThat(digested()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void anImportedBatchHasNoDigest() throws IOException {
        write(2, ArrivalStamp.EXACT | ArrivalStamp.IMPORTED);
        deleteAll();
        restart();

        assertThat(digested()).isEmpty();
        assertThat(files("digests")).isEmpty();
    }

    @Test
    void aFailedSaveDoesNotHoldUpTheDeletionAndIsRepeated() throws IOException {
        write(2, ArrivalStamp.EXACT);
        Path obstacle = Files.createDirectory(files(".cq4").get(0).resolveSibling("digests.new"));
        deleteAll();
        awaitDeletion();
        assertThat(digested()).containsExactly(0L, 1L);

        Files.delete(obstacle);
        restart();
        assertThat(digested()).containsExactly(0L, 1L);
    }

    @Test
    void aCorruptFileLosesTheDigestsButNotTheLog() throws IOException {
        write(2, ArrivalStamp.EXACT);
        deleteAll();
        restart();
        Files.write(files("digests").get(0), new byte[70]);
        restart();

        assertThat(digested()).isEmpty();
        assertThat(LogRecovery.producersOf(log, new ProducerFold()).size()).isOne();
    }

    /** The offsets that have a digest, which must be that of their batch. */
    private List<Long> digested() throws IOException {
        DigestTable table = DigestTable.of(log.digests(0, Long.MAX_VALUE));
        List<Long> offsets = LongStream.range(0, log.logEndOffset())
                .filter(offset -> table.get(offset) != null)
                .boxed()
                .toList();
        offsets.forEach(offset -> assertThat(table.get(offset)).isEqualTo(RecordDigest.of(batch(offset))));
        return offsets;
    }

    private static ByteBuffer batch(long offset) {
        BatchBuilder batch = new BatchBuilder(Compression.GZIP);
        batch.producer(7, (short) 0, (int) offset);
        batch.append(1_000, new byte[1], new byte[] {(byte) offset}, List.of());
        return batch.build(offset, 0);
    }

    private void write(int batches, int flags) throws IOException {
        for (long offset = 0; offset < batches; offset++) {
            log.append(batch(offset), offset, ArrivalStamp.of(1_000, flags));
        }
    }

    /** Fills the segment with records that have no producer. */
    private void roll() throws IOException {
        for (int i = 0; i < 2; i++) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(1_000, new byte[1], new byte[600_000], List.of());
            log.append(batch.build(log.logEndOffset(), 0), log.logEndOffset());
        }
    }

    private void deleteAll() throws IOException {
        roll();
        log.trimTo(log.logEndOffset() - 1);
    }

    private void awaitDeletion() {
        Polling.await().until(() -> files(".cq4").size() == 1);
    }

    private void restart() throws IOException {
        close();
        store = ChronicleLogStore.open(directory, ProducerFold::new);
        log = open();
    }

    private PartitionLog open() throws IOException {
        return store.open("accounts", new UUID(1, 1), 0, config()).log();
    }

    private static LogConfig config() {
        return new LogConfig(SEGMENT_BYTES, Long.MAX_VALUE, 1 << 20);
    }

    private List<Path> files(String suffix) {
        return LiveFiles.endingWith(directory, suffix);
    }
}
