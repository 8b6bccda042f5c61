// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A loss or a deletion excuses only the producers and offsets that it concerns. Each batch has its own segment. */
class TruthExcusesTest {
    private final Truth truth = new Truth();
    private final PartitionLog log = open();

    TruthExcusesTest() throws IOException {}

    @Test
    void aLossExcusesASequenceGapOnlyForAProducerThatLostABatch() throws IOException {
        append(1, 0, 0);
        append(2, 0, 0);
        assertThat(truth.extend(log, 2)).isNull();
        log.truncateTo(1, 1);
        truth.cutTo(log, 1);

        append(2, 7, 1);
        assertThat(truth.extend(log, 2)).isNull();
        append(1, 7, 1);
        assertThat(truth.extend(log, 3)).contains("I15", "producer 1");
        append(3, 7, 1);
        assertThat(truth.extend(log, 4)).contains("I15", "producer 3");
    }

    @Test
    void onlyOffsetsThatAnElectionDiscardedCountAsLost() throws IOException {
        for (int sequence = 0; sequence < 3; sequence++) {
            append(1, sequence, 0);
        }
        assertThat(truth.extend(log, 3)).isNull();
        log.truncateTo(1, 1);
        truth.cutTo(log, 1);

        assertThat(List.of(0L, 1L, 2L, 3L)).map(truth::lostEndOffset).containsExactly(0L, 3L, 3L, 0L);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 2"})
    void batchesBelowTheWinnersLogStartAreLostOnlyIfItsLogContinuesInAnEarlierEpoch(int firstEpoch, long kept)
            throws IOException {
        append(1, 0, 0);
        append(1, 1, 2);
        assertThat(truth.extend(log, 2)).isNull();
        PartitionLog winner = trimmedWinner(2, firstEpoch);

        truth.lossSettled(4);
        truth.lostBelowLogStart(winner, 4);

        assertThat(truth.keptEndOffset(4, 2)).isEqualTo(kept);
    }

    @Test
    void batchesLostBelowALogStartDoNotCountAgainstTheNextElection() throws IOException {
        append(1, 0, 0);
        append(1, 1, 2);
        assertThat(truth.extend(log, 2)).isNull();
        PartitionLog winner = trimmedWinner(2, 1);

        for (int uncleanEpoch : List.of(4, 6)) {
            truth.lossSettled(uncleanEpoch);
            truth.lostBelowLogStart(winner, uncleanEpoch);
        }

        assertThat(truth.keptEndOffset(6, 2)).isEqualTo(1);
        assertThat(truth.keptEndOffset(6, 4)).isEqualTo(2);
    }

    @Test
    void onlyAProducerWhoseBatchWasLostBelowTheWinnersLogStartMayRepeatIt() throws IOException {
        append(1, 0, 0);
        append(2, 0, 2);
        assertThat(truth.extend(log, 2)).isNull();
        PartitionLog winner = trimmedWinner(3, 1);
        truth.lossSettled(4);
        truth.lostBelowLogStart(winner, 4);

        append(2, 0, 4);
        assertThat(truth.extend(log, 3)).isNull();
        append(1, 0, 4);
        assertThat(truth.extend(log, 4)).contains("I15", "producer 1");
    }

    @Test
    void afterAnEmptyWinnerAProducerMayRepeatItsSequenceOnce() throws IOException {
        append(1, 0, 0);
        assertThat(truth.extend(log, 1)).isNull();
        log.trimTo(1);
        truth.lostBelowLogStart(log, 4);

        append(1, 0, 4);
        assertThat(truth.extend(log, 2)).isNull();
        append(1, 0, 4);
        assertThat(truth.extend(log, 3)).contains("I15", "producer 1");
    }

    @Test
    void aDeletionBeforeTheCommitWasSeenExcusesOnlyWhatWasAppended() throws IOException {
        int crc = RecordBatch.crc(append(1, 0, 0));
        append(2, 7, 0);
        log.trimTo(1);

        assertThat(truth.extend(log, 2)).contains("I15", "producer 2");
        assertThat(truth.holds(0, 1, crc)).isTrue();
        assertThat(truth.holds(0, 1, crc + 1)).isFalse();
    }

    @Test
    void onlyCompactionThatUsedLostRecordsIsVoid() throws IOException {
        for (int sequence = 0; sequence < 4; sequence++) {
            append(1, sequence, 0);
        }
        truth.originals()
                .compact(
                        log,
                        new CompactionPolicy(0, 0, 1 << 20, Long.MAX_VALUE, Long.MAX_VALUE, 0, Long.MAX_VALUE, -1),
                        0,
                        3);

        assertThat(truth.originals().compactedBeyond(leaderEpoch -> 3)).isZero();
        assertThat(truth.originals().compactedBeyond(leaderEpoch -> 2)).isEqualTo(3);
    }

    @Test
    void onlyALostAbortThatKeptTheProducerEpochIsAnExcuse() throws IOException {
        List<ByteBuffer> records = List.of(append(1, 0, 0), append(2, 0, 0), append(3, 0, 0), append(4, 0, 0));
        end(records.get(0), 0, false);
        end(records.get(1), 0, false);
        end(records.get(2), 1, false);
        end(records.get(3), 0, true);
        assertThat(truth.extend(log, 8)).isNull();
        log.truncateTo(5, 1);
        truth.cutTo(log, 1);

        assertThat(records).map(truth::lostAbortOf).containsExactly(false, true, false, false);
    }

    @Test
    void aDeposedLeaderCommitsOnlyWhatTheWinnerHad() throws IOException {
        append(1, 0, 0);
        append(1, 1, 0);
        assertThat(truth.adopt(log, 0)).isNull();
        append(1, 2, 0);

        assertThat(truth.extendByDeposed(log, 1)).isNull();
        assertThat(truth.highWatermark()).isEqualTo(1);
        assertThat(truth.extendByDeposed(log, 3)).isNull();
        assertThat(truth.highWatermark()).isEqualTo(2);
    }

    @Test
    void commitsOnAnotherLineageCountOnlyOnceThatLineageWins() throws IOException {
        append(1, 0, 0);
        append(1, 1, 0);
        truth.setAside(log, 0, 1);
        assertThat(truth.highWatermark()).isZero();

        assertThat(truth.adopt(log, 0)).isNull();
        assertThat(truth.highWatermark()).isEqualTo(1);
    }

    private void end(ByteBuffer record, int producerEpoch, boolean isCommit) throws IOException {
        ByteBuffer marker = new TransactionMarker(
                        RecordBatch.producerId(record), (short) producerEpoch, 0, isCommit, 1_000)
                .toBatch(RecordBatch.baseOffset(record));
        RecordBatch.setBaseOffset(marker, log.logEndOffset());
        store(marker);
    }

    private ByteBuffer append(long producerId, int sequence, int leaderEpoch) throws IOException {
        return store(batch(log.logEndOffset(), producerId, sequence, leaderEpoch));
    }

    private static ByteBuffer batch(long offset, long producerId, int sequence, int leaderEpoch) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(producerId, (short) 0, sequence);
        builder.append(1_000, new byte[1], new byte[1], List.of());
        return builder.build(offset, leaderEpoch);
    }

    /** A log that starts at offset 2, with one batch of that producer and leader epoch. */
    private static PartitionLog trimmedWinner(long producerId, int firstEpoch) throws IOException {
        PartitionLog winner = open();
        for (int leaderEpoch : List.of(0, 0, firstEpoch)) {
            winner.append(batch(winner.logEndOffset(), producerId, 0, leaderEpoch), winner.logEndOffset());
        }
        winner.trimTo(2);
        return winner;
    }

    private static PartitionLog open() throws IOException {
        return new MemoryLogStore(System::currentTimeMillis, null)
                .open("orders", new UUID(1, 1), 0, new LogConfig(1, 60_000, 1 << 20))
                .log();
    }

    private ByteBuffer store(ByteBuffer batch) throws IOException {
        log.append(batch.duplicate(), log.logEndOffset());
        truth.originals().appended().add(batch, () -> -1);
        return batch;
    }
}
