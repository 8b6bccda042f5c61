// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.FAR;
import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.TransactionMarker;
import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader can have a successor while its lease is valid. It must not end a producer for what only that successor knows. */
class DeposedLeaderTest {
    private static final long PRODUCER = 7;
    private static final long FETCH_TOKENS = 100;
    private static final ProduceInput.Transaction VERSION_1 =
            new ProduceInput.Transaction("id", false, FairShare.EXEMPT);
    private static final ProduceInput.Transaction VERSION_2 =
            new ProduceInput.Transaction("id", true, FairShare.EXEMPT);

    private final ReplicaFixture leader = ReplicaFixture.leading();

    @BeforeEach
    void writeFirstBatch() {
        leader.lease(true);
        leader.produce(1, Batches.ofProducer(1, PRODUCER, 0, 0), -1);
        leader.appended(1);
        fetch(2, 3);
    }

    @Test
    void aBatchThatThePreviousTransactionsMarkerOvertakesCanBeRetried() {
        leader.produce(2, Batches.ofProducer(1, PRODUCER, 0, 1), VERSION_1);

        assertThat(errors(leader.marker(90, new TransactionMarker(PRODUCER, (short) 0, 4, true, 1_000))))
                .containsExactly(ReplicaError.NOT_ENOUGH_REPLICAS);

        Effect.RequestGrant again = grantRequest(leader.produce(3, Batches.ofProducer(1, PRODUCER, 0, 1), VERSION_1));
        assertThat(leader.grant(again, 5)).anyMatch(Effect.AppendBatch.class::isInstance);
    }

    @Test
    void aSequenceGapIsNotReportedWhileAnInSyncReplicaMayLead() {
        assertThat(errors(sendAfterGap())).isEmpty();
        // The first fetch of broker 3 may have been sent before it was elected.
        assertThat(errors(fetch(2, 3, 2, 2))).isEmpty();

        assertThat(errors(leader.assign(assigned().leader(3).epochs(2, 2))))
                .containsExactly(ReplicaError.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aSequenceGapIsReportedOnceEveryInSyncReplicaStillFollows() {
        leader.tick(1);
        fetch(2, 3);
        sendAfterGap();

        assertThat(leader.tick(1))
                .filteredOn(Effect.ServeFetch.class::isInstance)
                .hasSize(2);
        assertThat(fetch(2, 3)).filteredOn(Effect.ServeFetch.class::isInstance).hasSize(2);
        assertThat(errors(fetch(2, 3))).containsExactly(ReplicaError.OUT_OF_ORDER_SEQUENCE);
        assertThat(leader.tick(1)).noneMatch(Effect.ServeFetch.class::isInstance);
    }

    @Test
    void anUnconfirmedGapTimesOutAsUnwritten() {
        sendAfterGap();

        assertThat(leader.tick(FAR))
                .filteredOn(Effect.RejectRequest.class::isInstance)
                .map(Effect.RejectRequest.class::cast)
                .singleElement()
                .matches(each -> each.error() == ReplicaError.REQUEST_TIMED_OUT && !each.appended());
    }

    @Test
    void aGapIsRetriableBelowTheMinimumOfInSyncReplicas() {
        leader.assign(assigned().epochs(1, 2).isr(1));

        assertThat(errors(sendAfterGap())).containsExactly(ReplicaError.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void aClientThatNamesTheLeaderEpochHasWrittenToNoSuccessor() {
        List<Effect> effects = new ArrayList<>();
        ProduceInput input = new ProduceInput(2, Batches.ofProducer(1, PRODUCER, 0, 5), -1, OptionalInt.of(1), FAR);

        leader.replica.onProduce(input, leader.nowMs, effects::add);

        assertThat(errors(effects)).containsExactly(ReplicaError.OUT_OF_ORDER_SEQUENCE);
    }

    @Test
    void aTransactionMayHaveBegunAtTheSuccessor() {
        Effect.RequestGrant request = grantRequest(leader.produce(2, Batches.ofProducer(1, 8, 0, 3), VERSION_2));

        assertThat(errors(leader.grant(request, 0))).isEmpty();
        assertThat(errors(fetch(2, 3, 2, 3))).containsExactly(ReplicaError.UNKNOWN_PRODUCER_ID);
    }

    @Test
    void anOpenTransactionMayHaveEndedAtTheSuccessor() {
        leader.grant(grantRequest(leader.produce(2, Batches.ofProducer(1, PRODUCER, 0, 1), VERSION_1)), 0);
        leader.appended(2);

        assertThat(errors(leader.produce(3, Batches.ofProducer(1, PRODUCER, 0, 2), -1)))
                .isEmpty();
        assertThat(errors(fetch(2, 3, 2, 3))).containsExactly(ReplicaError.INVALID_TRANSACTION_STATE);
    }

    private List<Effect> sendAfterGap() {
        return leader.produce(2, Batches.ofProducer(1, PRODUCER, 0, 5), -1);
    }

    private List<Effect> fetch(int... followers) {
        List<Effect> effects = new ArrayList<>();
        for (int follower : followers) {
            effects.addAll(leader.fetch(leader.fetchOf(follower, leader.state().logEndOffset())
                    .epochs(1, 1)
                    .knows(leader.highWatermark(), 0)
                    .waiting()));
        }
        return effects;
    }

    private static Effect.RequestGrant grantRequest(List<Effect> effects) {
        return (Effect.RequestGrant) effects.get(0);
    }

    private static List<ReplicaError> errors(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.RejectRequest.class::isInstance)
                .map(Effect.RejectRequest.class::cast)
                .filter(each -> each.replyToken() < FETCH_TOKENS)
                .map(Effect.RejectRequest::error)
                .toList();
    }
}
