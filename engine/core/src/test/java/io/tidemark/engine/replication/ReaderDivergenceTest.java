// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static io.tidemark.engine.replication.ReplicaFixture.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The log has offsets 2 to 4 from epoch 1, and 5 to 19 from epoch 3. Its broker leads in epoch 4. */
class ReaderDivergenceTest {
    private static final Effect LOST = new Effect.AnswerDiverging(9, 4, 3, 20);
    private static final Effect UNDECIDED = rejected(9, ReplicaError.OFFSET_NOT_AVAILABLE, false, 1, 4, 2, 20);

    private final ReplicaFixture leader = ReplicaFixture.over(ReplicaFixture.log(2, 20, 20, 1, 2, 3, 5));

    @Test
    void aReaderLearnsOfATruncationEvenAfterTheLogHasRegrown() {
        leader.assign(assigned().epochs(4, 4));

        assertThat(read(8, 1)).containsExactly(new Effect.AnswerDiverging(9, 4, 1, 5));
        assertThat(read(4, 2)).containsExactly(new Effect.AnswerDiverging(9, 4, 1, 5));
        assertThat(read(30, 5)).containsExactly(rejected(9, ReplicaError.UNKNOWN_LEADER_EPOCH, false, 1, 4, 2, 20));
        assertThat(read(5, 1)).singleElement().isInstanceOf(Effect.ServeFetch.class);
        assertThat(read(2, 0))
                .as("an epoch that retention removed")
                .singleElement()
                .isInstanceOf(Effect.ServeFetch.class);
    }

    @Test
    void aLongerTailIsLostOnlyOnceEveryInSyncReplicaHasGivenItUp() {
        leader.assign(assigned().epochs(4, 4));
        assertThat(read(30, 3)).containsExactly(UNDECIDED);

        leader.fetch(leader.fetchOf(2, 20).epochs(4, 3));
        leader.fetch(leader.fetchOf(3, 30).epochs(4, 3));
        assertThat(read(30, 3)).containsExactly(UNDECIDED);

        leader.fetch(leader.fetchOf(3, 20).epochs(4, 3));
        assertThat(read(30, 3)).containsExactly(LOST);
    }

    @Test
    void uncommittedRecordsInPlaceOfTheTailProveNothing() {
        leader.assign(assigned().epochs(4, 4));
        leader.write(15);

        assertThat(read(30, 3)).containsExactly(rejected(9, ReplicaError.OFFSET_NOT_AVAILABLE, false, 1, 4, 2, 35));
    }

    @Test
    void anEligibleReplicaOutsideTheIsrMayStillHaveTheTail() {
        leader.assign(assigned().epochs(4, 4).isr(1).elr(2));

        assertThat(read(30, 3)).containsExactly(UNDECIDED);
    }

    @Test
    void theWinnerOfAnUncleanElectionReportsTheLossAtOnce() {
        leader.assign(assigned().epochs(4, 4).isr(1).lastUnclean(4));

        assertThat(read(30, 3)).containsExactly(LOST);
    }

    @Test
    void anUncleanElectionDoesNotExplainTheLossOfItsWinnersRecords() {
        leader.assign(assigned().epochs(4, 4).lastUnclean(3));

        assertThat(read(30, 3)).containsExactly(UNDECIDED);
    }

    @Test
    void aLeaderWithoutALeaseReportsOnlyTheEpochEndsThatNoSuccessorCanExceed() {
        leader.assign(assigned().epochs(4, 4));
        leader.lease(false);

        assertThat(epochEnd(3)).containsExactly(rejected(77, ReplicaError.OFFSET_NOT_AVAILABLE, false, 1, 4, 2, 20));
        assertThat(epochEnd(5)).isEqualTo(epochEnd(3));
        assertThat(epochEnd(1)).containsExactly(new Effect.AnswerOffset(77, 5, 1));
        assertThat(epochEnd(4)).containsExactly(new Effect.AnswerOffset(77, 20, 4));

        leader.lease(true);
        assertThat(epochEnd(3)).containsExactly(new Effect.AnswerOffset(77, 20, 3));
        assertThat(epochEnd(5)).containsExactly(new Effect.AnswerOffset(77, -1, -1));
    }

    private List<Effect> epochEnd(int epoch) {
        return leader.offsets(OffsetInput.Spec.EPOCH_END, epoch);
    }

    private List<Effect> read(long offset, int lastEpoch) {
        return leader.fetch(new FetchInput.Consumer(
                9, offset, 1_000, 1, OptionalInt.empty(), 0, List.of(), true, OptionalInt.of(lastEpoch)));
    }
}
