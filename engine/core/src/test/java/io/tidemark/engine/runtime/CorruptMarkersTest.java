// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay guesses neither the outcome of a transaction nor its first offset from corrupt batches. */
class CorruptMarkersTest {
    private static final long PRODUCER = 7;

    private final Path directory;
    private final ChronicleLogStore store;
    private final PartitionLog log;

    /** A position relative to the marker's batch, and the bit that flips there. */
    enum Fault {
        ENVELOPE(-17, 1),
        CONTROL_FLAG(22, 0x20),
        TRANSACTIONAL_FLAG(22, 0x10),
        PRODUCER_ID(50, 1),
        OUTCOME(69, 1);

        final int at;
        final int bit;

        Fault(int at, int bit) {
            this.at = at;
            this.bit = bit;
        }
    }

    /** The store saves no snapshots, so every fold replays the log. */
    CorruptMarkersTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        store = ChronicleLogStore.open(directory);
        log = store.open("orders", new UUID(1, 1), 0, LogConfig.DEFAULT).log();
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @ParameterizedTest
    @EnumSource
    void aReplayWaitsWhileTheMarkerMayStillBeRepaired(Fault fault) throws IOException {
        abortThenCommit(fault);

        assertThatThrownBy(this::replay).isInstanceOf(DamagedLogException.class);
        giveUp(false);
        assertThatThrownBy(this::replay).isInstanceOf(DamagedLogException.class);
    }

    @ParameterizedTest
    @EnumSource
    void aLostMarkerMakesOnlyItsOwnTransactionUnreadable(Fault fault) throws IOException {
        abortThenCommit(fault);
        giveUp(true);

        assertThatThrownBy(() -> isAborted(0)).isInstanceOf(DamagedLogException.class);
        assertThat(isAborted(2)).isFalse();
    }

    @Test
    void aLostBatchOfRecordsLeavesTheOutcomeKnown() throws IOException {
        append(records(0));
        ByteBuffer lost = append(records(1));
        append(marker(1, true, 0));
        corrupt(lost, Fault.OUTCOME);
        giveUp(true);

        assertThat(isAborted(0)).isFalse();
    }

    @Test
    void aTrimmedMarkerDoesNotStopAReplay() throws IOException {
        abortThenCommit(Fault.ENVELOPE);
        log.trimTo(2);
        repair().survey();

        assertThat(isAborted(2)).isFalse();
    }

    /** A leader that has lost the commit ends the transaction again. */
    @Test
    void aSecondMarkerDoesNotChangeTheOutcome() throws IOException {
        append(records(0));
        append(marker(1, true, 0));
        append(marker(2, false, 0));

        assertThat(isAborted(0)).isFalse();
    }

    @Test
    void aReplayNoticesThatTheBatchWhichOpensATransactionHasLostItsFlag() throws IOException {
        append(records(0));
        append(marker(1, true, 0));
        ByteBuffer first = append(records(1));
        append(records(2));
        List<Stamped> intact = repair().read(new Range(2, 3)).batches();
        corrupt(first, Fault.TRANSACTIONAL_FLAG);

        startAndAbort(new Range(2, 3), intact);

        assertThat(isAborted(2)).isTrue();
    }

    @Test
    void aReplayWaitsForWhatMayBeThePartitionsFirstTransaction() throws IOException {
        ByteBuffer first = append(records(0));
        append(records(1));
        List<Stamped> intact = repair().read(new Range(0, 1)).batches();
        corrupt(first, Fault.OUTCOME);
        failToRepair(new TopicImage(new UUID(2, 2), TransactionTopic.NAME, List.of(), new TreeMap<>()));

        startAndAbort(new Range(0, 1), intact);

        assertThat(isAborted(0)).isTrue();
    }

    /** The leader wrote the marker while the first batch was lost, so it names the second one or none. */
    @ParameterizedTest
    @ValueSource(longs = {1, TransactionMarker.NO_RECORDS})
    void aMarkerAlsoEndsTheBatchThatItsLeaderCouldNotRead(long namedOffset) throws IOException {
        append(records(0));
        if (namedOffset > 0) {
            append(records(1));
        }
        append(marker(1, false, namedOffset));
        long next = log.logEndOffset();
        append(records(2));
        append(marker(2, true, next));

        assertThat(isAborted(0)).isTrue();
        assertThat(isAborted(next)).isFalse();
        try (LogSlice all = log.readVerified(0, 1 << 20, Long.MAX_VALUE)) {
            assertThat(Outcomes.of(all, replay().markers().aborts(), log::readVerified)
                            .aborted())
                    .singleElement()
                    .satisfies(aborted -> assertThat(aborted.firstOffset()).isZero());
        }
    }

    @Test
    void aClusterWithoutTransactionsDoesNotWaitForSilentReplicas() throws IOException {
        ByteBuffer plain = records(0);
        RecordBatch.setTransactional(plain, false);
        corrupt(append(plain), Fault.OUTCOME);
        failToRepair(new TopicImage(new UUID(2, 2), "other", List.of(), new TreeMap<>()));

        assertThat(replay().size()).isZero();
    }

    /** Repeats the repair until it is overdue, because the other replicas are down. */
    private void failToRepair(TopicImage other) {
        ClusterImage image = TestCluster.image(1, TestCluster.topic(TestCluster.partition(1, 1, 1, List.of(1))), other);
        PartitionKey key = new PartitionKey(TestCluster.TOPIC_ID, 0);
        LogRepairs repairs = new LogRepairs();
        repairs.attach(new LogRepairs.Broker(
                1, () -> image, any -> log, (now, same, range) -> Optional.of(List.of()), (same, isIntact) -> {}));
        repairs.usePeers((broker, same, range) -> Optional.empty());
        repairs.keeps(key);
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            repairs.tick();
            return !repairs.isPending(key);
        });
        repairs.stop();
    }

    /** A leader starts before the repair if its replay allows that, and aborts the transaction that it knows of. */
    private void startAndAbort(Range corrupt, List<Stamped> intact) throws IOException {
        ProducerStates started;
        try {
            started = replay();
        } catch (DamagedLogException waits) {
            started = null;
        }
        repair().survey();
        assertThat(repair().rewrite(corrupt, intact)).isTrue();
        assertThat(repair().survey().ranges()).isEmpty();
        ProducerStates states = started == null ? replay() : started;
        append(marker(2, false, states.snapshots().get(0).transaction().openOffset()));
    }

    private void abortThenCommit(Fault fault) throws IOException {
        append(records(0));
        ByteBuffer abort = append(marker(1, false, 0));
        append(records(1));
        append(marker(2, true, 2));
        corrupt(abort, fault);
    }

    private static ByteBuffer records(int sequence) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(PRODUCER, (short) 0, sequence);
        builder.append(1000, null, new byte[200], List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, true);
        return batch;
    }

    private static ByteBuffer marker(long number, boolean isCommit, long firstOffset) {
        return new TransactionMarker(PRODUCER, (short) 0, number, isCommit, 1000).toBatch(firstOffset);
    }

    private ByteBuffer append(ByteBuffer batch) throws IOException {
        RecordBatch.setBaseOffset(batch, log.logEndOffset());
        log.append(batch.duplicate(), log.logEndOffset());
        return batch;
    }

    private void corrupt(ByteBuffer batch, Fault fault) throws IOException {
        Path segment;
        try (Stream<Path> all = Files.walk(directory)) {
            segment = all.filter(path -> path.toString().endsWith(".cq4"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            byte[] head = new byte[(int) Math.min(file.length(), 1 << 20)];
            file.readFully(head);
            String wanted = StandardCharsets.ISO_8859_1.decode(batch).toString();
            int at = new String(head, StandardCharsets.ISO_8859_1).indexOf(wanted) + fault.at;
            file.seek(at);
            file.write(head[at] ^ fault.bit);
        }
    }

    private LogRepair repair() {
        return requireNonNull(LogRepair.of(log));
    }

    private void giveUp(boolean isFinal) throws IOException {
        repair().survey();
        repair().giveUp(isFinal);
    }

    private ProducerStates replay() throws IOException {
        return LogRecovery.producersOf(log, new ProducerFold());
    }

    private boolean isAborted(long offset) throws IOException {
        ProducerStates states = replay();
        try (LogSlice slice = log.readVerified(offset, 1, Long.MAX_VALUE)) {
            return Outcomes.of(slice, states.markers().aborts(), log::readVerified)
                    .isAborted(slice.buffers().get(0));
        }
    }
}
