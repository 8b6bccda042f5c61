// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TruthTest {
    private final Truth truth = new Truth();

    /** One record per given leader epoch. */
    private static PartitionLog log(int... leaderEpochs) throws IOException {
        PartitionLog log = new MemoryLogStore(System::currentTimeMillis, null)
                .open("orders", new UUID(1, 1), 0, new LogConfig(1 << 20, 60_000, 1 << 20))
                .log();
        for (int offset = 0; offset < leaderEpochs.length; offset++) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(1_000, (byte[]) null, new byte[] {1}, List.of());
            log.append(batch.build(offset, leaderEpochs[offset]), offset);
        }
        return log;
    }

    @BeforeEach
    void commitThreeRecordsAndLoseTwo() throws IOException {
        truth.extend(log(0, 0, 0, 0), 3);
        truth.cutTo(log(0), 1);
    }

    @Test
    void aSecondUncleanElectionBringsBackCommittedRecordsAboveItsLeadersHighWatermark() throws IOException {
        assertThat(truth.adopt(log(0, 0, 0, 0), 2)).isNull();
        assertThat(truth.highWatermark()).isEqualTo(3);
    }

    @Test
    void aLogFromBeforeAnUncleanElectionSharesOnlyWhatThatElectionKept() throws IOException {
        truth.extend(log(0, 1, 1), 3);
        truth.lossSettled(1);
        truth.lossSettled(2);

        assertThat(truth.sharedEndOffset(log(0, 0, 0, 0))).isEqualTo(1);
        assertThat(truth.sharedEndOffset(log(0, 1, 1, 1))).isEqualTo(3);
    }

    @Test
    void onlyTheEpochsOfAWinnerThatTheNextUncleanElectionOvertookShareNothing() throws IOException {
        List.of(1, 3, 5).forEach(truth::electedUncleanly);
        truth.extend(log(0, 1, 1), 3);
        truth.lossSettled(5);

        assertThat(IntStream.rangeClosed(0, 5).mapToLong(epoch -> truth.keptEndOffset(5, epoch)))
                .containsExactly(1L, 3L, 3L, 0L, 0L, Long.MAX_VALUE);
        assertThat(truth.sharedEndOffset(log(3))).isZero();
        assertThat(truth.sharedEndOffset(log(0, 2))).isEqualTo(3);
    }

    @Test
    void everyLeaderButAnOvertakenWinnerMustHoldWhatWasKept() throws IOException {
        List.of(1, 3, 5).forEach(truth::electedUncleanly);
        truth.extend(log(0, 1, 1), 3);
        truth.lossSettled(5);

        assertThat(IntStream.rangeClosed(1, 6).mapToLong(leader -> truth.heldEndOffset(5, 1, leader)))
                .containsExactly(3L, 3L, 0L, 0L, 3L, 3L);
        assertThat(truth.heldEndOffset(5, 5, 4)).as("records of its successor").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLogThatReachedTheEpochOfTheLastUncleanElectionSharesEverything() throws IOException {
        assertThat(truth.sharedEndOffset(log(0, 0, 1))).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void otherRecordsAtTheLostOffsetsAreNotCommitted() throws IOException {
        assertThat(truth.adopt(log(0, 1, 1), 1)).isNull();
        assertThat(truth.highWatermark()).isEqualTo(1);
    }
}
