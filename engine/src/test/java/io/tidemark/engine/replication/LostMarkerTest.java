// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader of epoch 3 inherits one transactional record from epoch 1, without a marker. */
class LostMarkerTest {
    private static final long PRODUCER = 7;
    private static final long ARRIVAL_MS = 5_000;
    private static final long LATER_MS = ARRIVAL_MS + 5_001;
    private static final int CLEAN = -1;

    private static ReplicaFixture leader(int lastUncleanEpoch) {
        ByteBuffer data = Batches.at(Batches.ofProducer(1, PRODUCER, 0, 0), 0, 1);
        RecordBatch.setTransactional(data, true);
        ProducerStates producers = new ProducerStates();
        producers.replay(data, ARRIVAL_MS);
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        ReplicaFixture leader = ReplicaFixture.over(new RecoveredLog(0, 1, 1, 1, epochs, producers));
        leader.assign(assigned().epochs(3, 3).lastUnclean(lastUncleanEpoch));
        return leader;
    }

    private static List<String> write(ReplicaFixture leader, long number) {
        List<Effect> asked =
                leader.produce(1, Batches.ofProducer(1, PRODUCER, 0, 1), new ProduceInput.Transaction("id", false));
        return appended(leader.grant((Effect.RequestGrant) asked.get(0), number));
    }

    private static List<String> commit(ReplicaFixture leader, int epoch, long number) {
        return appended(leader.marker(90, new TransactionMarker(PRODUCER, (short) epoch, number, true, 9_000)));
    }

    private static List<String> appended(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.AppendBatch.class::isInstance)
                .map(effect -> describe(((Effect.AppendBatch) effect).batch()))
                .toList();
    }

    private static String describe(ByteBuffer batch) {
        if (!RecordBatch.isControl(batch)) {
            return "data";
        }
        ClosedTransaction closed = ClosedTransaction.of(batch);
        return (closed.marker().isCommit() ? "commit from " : "abort from ") + closed.firstOffset();
    }

    @Test
    void recordsFromBeforeATransactionDoNotJoinItAfterAnUncleanElection() {
        for (int uncleanEpoch : List.of(2, 3)) {
            ReplicaFixture leader = leader(uncleanEpoch);

            assertThat(write(leader, LATER_MS)).containsExactly("abort from 0", "data");
            assertThat(commit(leader, 0, LATER_MS)).containsExactly("commit from 2");
        }
    }

    @Test
    void theCommitOfALaterTransactionWithoutRecordsHereAbortsThem() {
        for (int epoch : List.of(0, 1)) {
            assertThat(commit(leader(3), epoch, LATER_MS)).containsExactly("abort from 0", "commit from -1");
        }
    }

    @Test
    void aCommitTwoProducerEpochsLaterAbortsThemWhateverTheClocksSay() {
        assertThat(commit(leader(CLEAN), 2, 10)).containsExactly("abort from 0", "commit from -1");
    }

    @Test
    void aTransactionKeepsItsOwnRecordsThroughAnUncleanElection() {
        assertThat(commit(leader(3), 0, ARRIVAL_MS)).containsExactly("commit from 0");

        ReplicaFixture leader = leader(3);
        leader.replica.onWallClock(ARRIVAL_MS - 1_000);
        assertThat(write(leader, ARRIVAL_MS)).containsExactly("data");
        assertThat(commit(leader, 0, ARRIVAL_MS)).containsExactly("commit from 0");
    }

    @Test
    void aTransactionKeepsItsOwnRecordsIfTheLeadersClockWasBehind() {
        for (long behindMs : List.of(1L, 1_000L, 5_000L)) {
            assertThat(write(leader(3), ARRIVAL_MS + behindMs)).containsExactly("data");
            assertThat(commit(leader(3), 0, ARRIVAL_MS + behindMs)).containsExactly("commit from 0");
            assertThat(commit(leader(3), 1, ARRIVAL_MS + behindMs)).containsExactly("commit from 0");
        }
    }

    @Test
    void clocksDecideNothingWithoutAnUncleanElectionSinceTheFirstRecord() {
        for (int uncleanEpoch : List.of(CLEAN, 1)) {
            assertThat(write(leader(uncleanEpoch), LATER_MS)).containsExactly("data");
            assertThat(commit(leader(uncleanEpoch), 0, LATER_MS)).containsExactly("commit from 0");
        }
    }
}
