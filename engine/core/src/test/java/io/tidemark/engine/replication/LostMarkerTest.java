// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.security.FairShare;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A replica in epoch 3 inherits one transactional record from epoch 1, without a marker. */
class LostMarkerTest {
    private static final long PRODUCER = 7;
    private static final long NUMBER = 1_000_000;
    private static final int CLEAN = -1;
    private static final ProduceInput.Transaction VERSION_1 =
            new ProduceInput.Transaction("id", false, FairShare.EXEMPT);

    private static ReplicaFixture leader(int lastUncleanEpoch) {
        ReplicaFixture leader = replica(1, open(0));
        leader.assign(assigned().epochs(3, 3).lastUnclean(lastUncleanEpoch));
        return leader;
    }

    private static ReplicaFixture replica(long endOffset, ProducerStates producers) {
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        return ReplicaFixture.over(new RecoveredLog(0, endOffset, endOffset, endOffset, epochs, producers));
    }

    private static ProducerStates open(long offset) {
        ByteBuffer data = Batches.at(Batches.ofProducer(1, PRODUCER, 0, 0), offset, 1);
        RecordBatch.setTransactional(data, true);
        ProducerStates producers = new ProducerStates();
        producers.replay(data, 5_000);
        return producers;
    }

    private static ReplicaFixture.AssignmentBuilder following() {
        return assigned().leader(2).isr(2).epochs(3, 3).lastUnclean(3);
    }

    private static Effect.RequestGrant send(ReplicaFixture leader, int sequence) {
        List<Effect> effects = leader.produce(1, Batches.ofProducer(1, PRODUCER, 0, sequence), VERSION_1);
        assertThat(effects).singleElement().isInstanceOf(Effect.RequestGrant.class);
        return (Effect.RequestGrant) effects.get(0);
    }

    private static List<String> write(ReplicaFixture leader, long number, long floorOffset) {
        return appended(leader.grant(send(leader, 1), number, floorOffset));
    }

    private static List<String> commit(ReplicaFixture leader, int epoch, long number, long floorOffset) {
        return commit(leader, epoch, number, floorOffset, false);
    }

    private static List<String> commit(
            ReplicaFixture leader, int epoch, long number, long floorOffset, boolean keepsEpoch) {
        TransactionMarker marker = new TransactionMarker(PRODUCER, (short) epoch, number, true, 9_000);
        return appended(leader.marker(
                new MarkerInput(90, marker, OptionalInt.empty(), Long.MAX_VALUE, true, floorOffset, keepsEpoch)));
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

    private static boolean asksForProducers(List<Effect> effects) {
        assertThat(effects).doesNotHaveAnyElementsOfTypes(Effect.TruncateLog.class, Effect.RestartLog.class);
        return effects.stream()
                .flatMap(effect -> effect instanceof Effect.SendFetch fetch ? Stream.of(fetch) : Stream.empty())
                .findFirst()
                .orElseThrow()
                .wantsProducers();
    }

    @Test
    void aFollowerKeepsItsLogWhileTheLeaderIsUnreachableOrHasTheSameTransactionsOpen() {
        ReplicaFixture follower = replica(6, open(5));
        assertThat(asksForProducers(follower.assign(following().compacted()))).isTrue();
        follower.fetchFailed(1);
        assertThat(asksForProducers(follower.tick(10_000))).isTrue();

        assertThat(asksForProducers(
                        follower.replyResetLog(2, 6, open(5).snapshots().get(0))))
                .isFalse();
    }

    @Test
    void aFollowerFetchesAgainTheOpenRecordsThatTheLeaderDoesNotKnow() {
        ReplicaFixture follower = replica(6, open(5));
        follower.assign(following());

        assertThat(follower.replyResetLog(1, 6))
                .contains(new Effect.TruncateLog(5, 3))
                .doesNotHaveAnyElementsOfTypes(Effect.SendFetch.class);
        assertThat(asksForProducers(follower.truncated(0, 5, open(4)))).isFalse();
    }

    @Test
    void soDoesAFollowerThatHasToTruncateTheMarker() {
        ReplicaFixture follower = replica(7, new ProducerStates());
        follower.assign(following());
        follower.replyDiverging(1, 3, 1, 6);

        assertThat(asksForProducers(follower.truncated(0, 6, open(5)))).isTrue();
        assertThat(follower.replyResetLog(2, 6)).contains(new Effect.TruncateLog(5, 3));
    }

    @Test
    void aFollowerOfACompactedTopicThenCopiesTheWholeLog() {
        ReplicaFixture follower = replica(6, open(5));
        follower.assign(following().compacted());

        assertThat(follower.replyResetLog(1, 6)).contains(new Effect.RestartLog(0, null));
    }

    @Test
    void aTruncationNamesTheMarkersThatAnUncleanElectionTookBack() {
        assertThat(lostMarkers(following(), 6)).containsExactly(6L);

        assertThat(lostMarkers(following().elr(1), 6)).as("eligible").isEmpty();
        assertThat(lostMarkers(following(), 5)).as("with its records").isEmpty();
    }

    /** The follower has a transaction with its record at offset 5 and its marker at offset 6. */
    private static List<Long> lostMarkers(ReplicaFixture.AssignmentBuilder assignment, long cut) {
        ProducerStates producers = open(5);
        ByteBuffer marker = new TransactionMarker(PRODUCER, (short) 0, NUMBER, true, 9_000).toBatch(5);
        producers.replay(Batches.at(marker, 6, 1), 5_000);
        ReplicaFixture follower = replica(7, producers);
        follower.assign(assignment);
        return follower.replyDiverging(1, 3, 1, cut).stream()
                .flatMap(effect -> effect instanceof Effect.TruncateLog truncation
                        ? truncation.lostMarkers().stream()
                        : Stream.empty())
                .map(MarkerRuns.Run::lastMarkerOffset)
                .toList();
    }

    /** A deposed leader wrote the abort, and the transaction has committed under its successor. */
    @Test
    void aRecoveredAbortReleasesItsRecordsForCompactionOnlyBelowTheHighWatermark() {
        assertThat(recovered(false, 6).compactableEndOffset(0)).isEqualTo(5);
        assertThat(recovered(false, 7).compactableEndOffset(0)).isEqualTo(7);
        assertThat(recovered(true, 6).compactableEndOffset(0)).isEqualTo(6);
    }

    /** The index knows only the lowest offset of neighbouring aborts. */
    @Test
    void aRecoveredAbortDoesNotHoldBackWhatIsCompactedAlready() {
        ProducerStates producers = open(5);
        producers.replay(Batches.at(new TransactionMarker(8, (short) 0, NUMBER, false, 9_000).toBatch(1), 6, 1), 5_000);
        producers.replay(
                Batches.at(new TransactionMarker(PRODUCER, (short) 0, NUMBER, false, 9_000).toBatch(5), 7, 1), 5_000);
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        ReplicaFixture follower = ReplicaFixture.over(new RecoveredLog(0, 8, 8, 7, epochs, producers));

        assertThat(follower.replica.transactions().compactableEndOffset(4)).isEqualTo(4);
    }

    private static ReplicaTransactions recovered(boolean isCommit, long highWatermark) {
        ProducerStates producers = open(5);
        ByteBuffer marker = new TransactionMarker(PRODUCER, (short) 0, NUMBER, isCommit, 9_000).toBatch(5);
        producers.replay(Batches.at(marker, 6, 1), 5_000);
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        return ReplicaFixture.over(new RecoveredLog(0, 7, 7, highWatermark, epochs, producers))
                .replica
                .transactions();
    }

    /** From its own log start it would pass for in sync without the leader's earlier records. */
    @Test
    void aFollowerThatWouldKeepNothingStartsAtTheLeadersLogStart() {
        for (long firstOffset : List.of(4L, 5L)) {
            EpochHistory epochs = new EpochHistory();
            epochs.assign(1, 5);
            ReplicaFixture follower = ReplicaFixture.over(new RecoveredLog(5, 6, 6, 6, epochs, open(firstOffset)));
            follower.assign(following());

            assertThat(follower.replyResetLog(1, 6)).contains(new Effect.RestartLog(0, null));
        }
    }

    @Test
    void aFollowerKeepsItsOpenRecordsIfItMayLeadOrTheElectionsWereClean() {
        for (var assignment :
                List.of(following().isr(1, 2), following().elr(1), following().lastUnclean(CLEAN))) {
            assertThat(asksForProducers(replica(6, open(5)).assign(assignment))).isFalse();
        }
    }

    @Test
    void aFollowerWithoutAHighWatermarkKeepsWhatItCopiedSinceTheUncleanElection() {
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        ReplicaFixture follower = ReplicaFixture.over(new RecoveredLog(0, 6, 6, 0, epochs, open(5)));

        assertThat(asksForProducers(follower.assign(following().lastUnclean(1))))
                .isFalse();
    }

    @Test
    void aLeaderSendsItsProducersOnlyToAFollowerWhoseLogAgrees() {
        ReplicaFixture leader = leader(3);

        assertThat(leader.fetch(leader.fetchOf(2, 1).epochs(3, 1).wantingProducers()))
                .containsExactly(new Effect.AnswerOutOfRange(200, 3, 1, 0, 1, true));
        assertThat(leader.fetch(leader.fetchOf(2, 1).epochs(3, 2).wantingProducers()))
                .containsExactly(new Effect.AnswerDiverging(200, 3, 1, 1));
    }

    @Test
    void aGrantRequestSaysWhereTheLogEndsAndWhereTheOpenRecordsBegin() {
        assertThat(send(leader(3), 1).position()).isEqualTo(new GrantPosition(1, 0));
    }

    @Test
    void recordsBelowTheFloorDoNotJoinTheTransactionWhateverTheClocksSay() {
        for (long number : List.of(10L, 5_001L, NUMBER)) {
            ReplicaFixture leader = leader(3);

            assertThat(write(leader, number, 1)).containsExactly("abort from 0", "data");
            assertThat(commit(leader, 0, number, 1)).containsExactly("commit from 2");
        }
    }

    @Test
    void theCommitOfALaterTransactionWithoutRecordsHereAbortsThem() {
        for (int epoch : List.of(0, 1)) {
            assertThat(commit(leader(3), epoch, NUMBER, 1)).containsExactly("abort from 0", "commit from -1");
        }
    }

    @Test
    void aCommitTwoProducerEpochsLaterAbortsThemWithoutAFloor() {
        assertThat(commit(leader(CLEAN), 2, 10, 0)).containsExactly("abort from 0", "commit from -1");
    }

    @Test
    void aCommitThatKeepsItsEpochAbortsThemOneEpochLaterButNotInTheirOwn() {
        assertThat(commit(leader(3), 1, NUMBER, 0, true)).containsExactly("abort from 0", "commit from -1");
        assertThat(commit(leader(3), 0, NUMBER, 0, true)).containsExactly("commit from 0");
    }

    @Test
    void aTransactionKeepsItsOwnRecordsWhateverTheClocksSay() {
        for (int uncleanEpoch : List.of(CLEAN, 1, 2, 3)) {
            for (long number : List.of(10L, 5_001L, NUMBER)) {
                assertThat(write(leader(uncleanEpoch), number, 0)).containsExactly("data");
                assertThat(commit(leader(uncleanEpoch), 0, number, 0)).containsExactly("commit from 0");
                assertThat(commit(leader(uncleanEpoch), 1, number, 0)).containsExactly("commit from 0");
            }
        }
    }

    @Test
    void aDuplicateIsNotAcknowledgedIfItsOriginalIsBelowTheFloor() {
        ReplicaFixture leader = leader(3);

        List<Effect> effects = new ArrayList<>(leader.grant(send(leader, 0), NUMBER, 1));
        List.of(2, 3, 2, 3)
                .forEach(id -> effects.addAll(leader.fetch(leader.fetchOf(id, 1).current(3))));

        assertThat(appended(effects)).containsExactly("abort from 0");
        assertThat(effects).hasAtLeastOneElementOfType(Effect.RejectRequest.class);
        assertThat(effects).doesNotHaveAnyElementsOfTypes(Effect.CompleteProduce.class);
    }

    @Test
    void aDuplicateOfTheTransactionsOwnRecordIsAcknowledged() {
        ReplicaFixture leader = leader(3);

        assertThat(leader.grant(send(leader, 0), NUMBER, 0)).singleElement().isInstanceOf(Effect.CompleteProduce.class);
    }

    @Test
    void theAbortIsRepeatedIfTheDiskRefusedIt() {
        ReplicaFixture leader = leader(3);
        write(leader, NUMBER, 1);
        leader.refused(1);

        assertThat(write(leader, NUMBER, 1)).containsExactly("abort from 0", "data");
    }

    @Test
    void theAbortWaitsUntilEnoughReplicasAreInSync() {
        ReplicaFixture leader = leader(3);
        Effect.RequestGrant request = send(leader, 1);
        leader.assign(assigned().epochs(3, 4).lastUnclean(3).isr(1));
        assertThat(appended(leader.grant(request, NUMBER, 1))).isEmpty();
        leader.assign(assigned().epochs(3, 5).lastUnclean(3));

        assertThat(write(leader, NUMBER, 1)).containsExactly("abort from 0", "data");
    }

    @Test
    void theAbortWaitsUntilTheTopicIsWritable() {
        ReplicaFixture leader = leader(3);
        Effect.RequestGrant request = send(leader, 1);
        leader.assign(assigned().epochs(3, 4).lastUnclean(3).mode(WriteAccess.Mode.SEALED));
        assertThat(appended(leader.grant(request, NUMBER, 1))).isEmpty();
        leader.assign(assigned().epochs(3, 5).lastUnclean(3));

        assertThat(write(leader, NUMBER, 1)).containsExactly("abort from 0", "data");
    }
}
