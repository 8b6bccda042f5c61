// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.TransactionMarker;
import io.tidemark.security.FairShare;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction is open from offset 0, and the followers' disks are full at offset 3 of 4. */
class MarkerBelowMinimumTest {
    private static final long PRODUCER = 7;
    private static final TransactionMarker ABORT = marker(PRODUCER, false);

    private final ReplicaFixture leader = ReplicaFixture.leading();

    private static TransactionMarker marker(long producerId, boolean isCommit) {
        return new TransactionMarker(producerId, (short) 0, 5, isCommit, 1_000);
    }

    @BeforeEach
    void fill() {
        List<Effect> asked = leader.produce(
                1, Batches.ofProducer(1, PRODUCER, 0, 0), new ProduceInput.Transaction("id", false, FairShare.EXEMPT));
        leader.grant((Effect.RequestGrant) asked.get(0), 5);
        leader.appended(1);
        leader.write(3);
        leader.fetch(leader.fetchOf(2, 3));
        leader.fetch(leader.fetchOf(3, 3));
    }

    private void dropFollowers() {
        leader.assign(assigned().epochs(1, 2).isr(1));
    }

    private void waitLongerThanAFollowerMayLag() {
        leader.tick(1);
        leader.tick(ReplicaFixture.LAG_MAX_MS + 1);
    }

    private void waitWhileAFullFollowerRetries() {
        for (int retry = 0; retry < 12; retry++) {
            leader.fetch(leader.fetchOf(2, 3));
            leader.tick(ReplicaFixture.LAG_MAX_MS / 10);
        }
    }

    private long logStartAfterRetention() {
        leader.trim(4);
        return leader.state().logStartOffset();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionPassesADecidedTransactionWhoseMarkerIsAcknowledgedOnlyOnceReplicated(boolean isCommit) {
        TransactionMarker marker = marker(PRODUCER, isCommit);
        dropFollowers();
        waitWhileAFullFollowerRetries();
        assertThat(logStartAfterRetention()).isZero();

        assertThat(leader.marker(90, marker))
                .hasExactlyElementsOfTypes(Effect.AppendBatch.class, Effect.RejectRequest.class);
        leader.appended(5);
        assertThat(leader.marker(91, marker)).hasExactlyElementsOfTypes(Effect.RejectRequest.class);
        waitWhileAFullFollowerRetries();
        assertThat(logStartAfterRetention()).isEqualTo(3);
        assertThat(leader.replica.transactions().lastStableOffset()).isEqualTo(3);

        leader.assign(assigned().epochs(1, 3).isr(1, 2));
        assertThat(leader.marker(92, marker)).isEmpty();
        assertThat(leader.fetch(leader.fetchOf(2, 5)))
                .anyMatch(effect -> effect instanceof Effect.CompleteProduce done && done.replyToken() == 92);
    }

    /** No reader of committed records has seen the transaction yet, and deleting it would bring no follower back. */
    @Test
    void retentionWaitsForAMarkerWhoseFollowersAreDownOrHaveJustReturned() {
        dropFollowers();
        leader.marker(90, marker(PRODUCER, true));
        leader.appended(5);
        waitLongerThanAFollowerMayLag();
        assertThat(logStartAfterRetention()).isZero();

        leader.fetch(leader.fetchOf(2, 3));
        leader.tick(1);
        assertThat(logStartAfterRetention()).isZero();
    }

    /** A follower at the high watermark rejoins the ISR although it can store nothing more. */
    @Test
    void aTrimPassesAnOverdueMarkerWhateverTheIsr() {
        leader.marker(90, ABORT);
        leader.appended(5);
        leader.tick(1);
        assertThat(logStartAfterRetention()).isZero();

        waitLongerThanAFollowerMayLag();
        leader.delete(91, DeleteInput.HIGH_WATERMARK);

        assertThat(leader.state().logStartOffset()).isEqualTo(3);
    }

    @Test
    void aMarkerThatClosesNothingIsNotWritten() {
        dropFollowers();

        assertThat(leader.marker(90, marker(8, false))).hasExactlyElementsOfTypes(Effect.RejectRequest.class);
    }
}
