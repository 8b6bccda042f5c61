// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.FAR;
import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.security.FairShare;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderTransactionsTest {
    private static final long PRODUCER = 7;
    private static final ProduceInput.Transaction VERSION_1 =
            new ProduceInput.Transaction("id", false, FairShare.EXEMPT);
    private static final ProduceInput.Transaction VERSION_2 =
            new ProduceInput.Transaction("id", true, FairShare.EXEMPT);

    private final ReplicaFixture leader = ReplicaFixture.leading();

    private static <E extends Effect> List<E> all(Class<E> kind, List<Effect> effects) {
        return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static Effect.RequestGrant asked(List<Effect> effects) {
        assertThat(effects).singleElement().isInstanceOf(Effect.RequestGrant.class);
        return (Effect.RequestGrant) effects.get(0);
    }

    private static List<ReplicaError> errors(List<Effect> effects) {
        return all(Effect.RejectRequest.class, effects).stream()
                .map(Effect.RejectRequest::error)
                .toList();
    }

    private static void assertOnlyRefuses(List<Effect> effects, ReplicaError... errors) {
        assertThat(effects).hasSameSizeAs(errors);
        assertThat(errors(effects)).containsExactly(errors);
    }

    private static TransactionMarker marker(int epoch, long number, boolean isCommit) {
        return new TransactionMarker(PRODUCER, (short) epoch, number, isCommit, 1_000);
    }

    private List<Effect> send(int epoch, int sequence, ProduceInput.Transaction version) {
        return leader.produce(sequence + 1, Batches.ofProducer(1, PRODUCER, epoch, sequence), version);
    }

    /** Reports the appends as done. */
    private void append(List<Effect> effects) {
        assertThat(all(Effect.AppendBatch.class, effects))
                .isNotEmpty()
                .allSatisfy(each -> leader.appended(each.endOffset()));
    }

    private List<Effect> replicate() {
        long end = leader.state().logEndOffset();
        int epoch = leader.state().leaderEpoch();
        leader.fetch(leader.fetchOf(2, end).epochs(epoch, epoch));
        return leader.fetch(leader.fetchOf(3, end).epochs(epoch, epoch));
    }

    private void assertRefusesOnceConfirmed(List<Effect> effects, ReplicaError error) {
        assertThat(effects).isEmpty();
        replicate();
        assertThat(errors(replicate())).containsExactly(error);
    }

    private void open(int sequence, long number) {
        append(leader.grant(asked(send(0, sequence, VERSION_1)), number));
        replicate();
    }

    private void end(TransactionMarker marker) {
        append(leader.marker(90, marker));
        replicate();
    }

    private long stableOffset() {
        return leader.replica.transactions().lastStableOffset();
    }

    @Test
    void aSecondBatchCannotPassTheFirstThatWaitsForItsGrant() {
        Effect.RequestGrant request = asked(send(0, 0, VERSION_2));

        assertThat(send(0, 1, VERSION_2)).isEmpty();
        assertThat(all(Effect.AppendBatch.class, leader.produce(50, Batches.ofRecords(1), -1)))
                .hasSize(1);

        assertThat(all(Effect.AppendBatch.class, leader.grant(request, 0)))
                .map(each -> RecordBatch.baseSequence(each.batch()))
                .containsExactly(0, 1);
        assertThat(send(0, 2, VERSION_2)).singleElement().isInstanceOf(Effect.AppendBatch.class);
    }

    @Test
    void theRefusalOfADelayedBatchDoesNotFailTheNextTransaction() {
        open(0, 5);
        end(marker(0, 5, true));
        Effect.RequestGrant stale = asked(send(0, 7, VERSION_1));
        send(0, 1, VERSION_1);

        List<Effect> refusal = leader.grant(stale, -1);

        assertThat(errors(refusal)).containsExactly(ReplicaError.INVALID_TRANSACTION_STATE);
        append(leader.grant(all(Effect.RequestGrant.class, refusal).get(0), 6));
    }

    @Test
    void parkedBatchesFailTogetherUnwrittenAndALateGrantIsIgnored() {
        Effect.RequestGrant request = asked(send(0, 0, VERSION_2));
        send(0, 1, VERSION_2);

        assertThat(all(Effect.RejectRequest.class, leader.tick(FAR)))
                .hasSize(2)
                .allMatch(each -> each.error() == ReplicaError.REQUEST_TIMED_OUT && !each.appended());
        asked(send(0, 0, VERSION_2));
        assertThat(leader.grant(request, 0)).isEmpty();
    }

    @Test
    void aGrantHoldsForOneLeaderEpochAndOneTransactionalId() {
        open(0, 0);
        asked(send(0, 1, new ProduceInput.Transaction("other", false, FairShare.EXEMPT)));

        assertThat(errors(leader.assign(assigned().epochs(2, 2)))).containsExactly(ReplicaError.NOT_LEADER_OR_FOLLOWER);

        asked(send(0, 1, VERSION_1));
    }

    @Test
    void aWriteAfterItsAbortMarkerOpensNothing() {
        open(0, 0);
        end(marker(0, 0, false));

        assertOnlyRefuses(leader.grant(asked(send(0, 1, VERSION_1)), -1), ReplicaError.INVALID_TRANSACTION_STATE);
        assertOnlyRefuses(leader.grant(asked(send(0, 1, VERSION_1)), 0), ReplicaError.NOT_ENOUGH_REPLICAS);
        end(marker(1, 1, false));
        assertOnlyRefuses(send(0, 1, VERSION_2), ReplicaError.INVALID_PRODUCER_EPOCH);
        assertThat(leader.replica.transactions().open()).isEmpty();
    }

    @Test
    void aMarkerThatOvertakesAGrantRefusesTheBatch() {
        Effect.RequestGrant request = asked(send(0, 0, VERSION_1));

        assertThat(errors(leader.marker(90, marker(0, 0, false)))).containsExactly(ReplicaError.NOT_ENOUGH_REPLICAS);

        assertThat(leader.grant(request, 1)).isEmpty();
        assertOnlyRefuses(leader.grant(asked(send(0, 0, VERSION_1)), -1), ReplicaError.INVALID_TRANSACTION_STATE);
        assertThat(leader.replica.transactions().open()).isEmpty();
    }

    @Test
    void withoutALeaseTheOvertakenBatchMayBeRetried() {
        asked(send(0, 0, VERSION_1));
        leader.lease(false);

        assertThat(errors(leader.marker(90, marker(0, 0, false)))).containsExactly(ReplicaError.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void theNextTransactionsBatchWaitsThroughTheMarkerThatStartsItsEpoch() {
        append(leader.grant(asked(send(0, 0, VERSION_2)), 0));
        Effect.RequestGrant next = asked(send(1, 0, VERSION_2));

        end(marker(1, 0, true));
        append(leader.grant(next, 1));

        assertThat(leader.replica.transactions().open())
                .map(OpenTransaction::firstOffset)
                .containsExactly(2L);
    }

    @Test
    void aDelayedMarkerLeavesTheNextTransactionOpen() {
        open(0, 0);
        end(marker(0, 0, true));
        open(1, 1);

        assertThat(leader.marker(91, marker(0, 0, true))).singleElement().isInstanceOf(Effect.CompleteProduce.class);

        assertThat(stableOffset()).isEqualTo(2);
    }

    @Test
    void aDelayedMarkerThatWasNeverWrittenLeavesTheNextTransactionOpen() {
        open(0, 5);

        assertThat(leader.marker(91, marker(0, 4, true))).singleElement().isInstanceOf(Effect.CompleteProduce.class);

        assertThat(leader.replica.transactions().open())
                .map(OpenTransaction::lastMarkerNumber)
                .containsExactly(4L);
    }

    @Test
    void aDelayedMarkerThatWasNeverWrittenLeavesAnInheritedTransactionOpen() {
        ProducerStates.Snapshot producer =
                new ProducerStates.Snapshot(PRODUCER, (short) 1, List.of(), -1, -1, new ProducerTransaction(3, -1, -1));
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        ReplicaFixture successor =
                ReplicaFixture.over(new RecoveredLog(0, 4, 4, 4, epochs, ProducerStates.of(List.of(producer))));
        successor.assign(assigned().epochs(2, 2));

        assertOnlyRefuses(successor.marker(90, marker(1, 4, false), 1), ReplicaError.FENCED_LEADER_EPOCH);
        assertThat(successor.replica.transactions().open()).hasSize(1);

        successor.marker(91, marker(2, 5, true), 2);
        assertThat(successor.replica.transactions().open()).isEmpty();
    }

    @Test
    void aTransactionWhoseMarkerWasLostIsAbortedBeforeTheNextEpochWrites() {
        append(leader.grant(asked(send(0, 0, VERSION_2)), 3));

        List<Effect> next = leader.grant(asked(send(1, 0, VERSION_2)), 4);

        assertThat(all(Effect.AppendBatch.class, next))
                .map(Effect.AppendBatch::batch)
                .satisfiesExactly(
                        abort -> assertThat(TransactionMarker.of(abort).isCommit())
                                .isFalse(),
                        data -> assertThat(RecordBatch.isTransactionalData(data))
                                .isTrue());
        append(next);
        replicate();
        assertThat(stableOffset()).isEqualTo(2);
        end(marker(2, 4, true));
        assertThat(stableOffset()).isEqualTo(4);
    }

    @Test
    void aRepeatedMarkerSucceedsAndTheStableOffsetMovesOnlyWhenTheOriginalCommits() {
        open(0, 0);
        append(leader.marker(90, marker(0, 0, true)));

        assertThat(leader.marker(91, marker(0, 0, true))).isEmpty();
        assertThat(stableOffset()).isZero();

        assertThat(all(Effect.CompleteProduce.class, replicate()))
                .map(Effect.CompleteProduce::replyToken)
                .containsExactly(90L, 91L);
        assertThat(stableOffset()).isEqualTo(2);
    }

    @Test
    void aMarkerThatMeetsAFullDiskChangesNothingAndCanBeRetried() {
        open(0, 0);
        MarkerIndex before = leader.replica.transactions().markers();
        leader.marker(90, marker(0, 0, false));

        assertOnlyRefuses(leader.refused(1), ReplicaError.DISK_FULL);
        leader.write(1);
        replicate();
        assertThat(stableOffset()).isZero();
        assertThat(leader.replica.transactions().markers()).isEqualTo(before);

        end(marker(0, 0, false));
        assertThat(stableOffset()).isEqualTo(3);
    }

    @Test
    void aGrantWhoseBatchMetAFullDiskOpensNothingLater() {
        leader.grant(asked(send(0, 0, VERSION_1)), 0);
        assertOnlyRefuses(leader.refused(0), ReplicaError.DISK_FULL);

        asked(send(0, 0, VERSION_1));
    }

    @Test
    void aBatchOfAnAbortedTransactionIsNoDuplicateInTheNext() {
        open(0, 0);
        assertThat(all(Effect.CompleteProduce.class, send(0, 0, VERSION_1)))
                .singleElement()
                .matches(Effect.CompleteProduce::duplicate);
        end(marker(0, 0, false));

        assertRefusesOnceConfirmed(leader.grant(asked(send(0, 0, VERSION_1)), 1), ReplicaError.OUT_OF_ORDER_SEQUENCE);
    }

    @Test
    void theCoordinatorsRefusalTakesPrecedenceOverASequenceError() {
        assertOnlyRefuses(leader.grant(asked(send(0, 3, VERSION_2)), -1), ReplicaError.INVALID_TRANSACTION_STATE);
        assertRefusesOnceConfirmed(leader.grant(asked(send(0, 3, VERSION_2)), 0), ReplicaError.UNKNOWN_PRODUCER_ID);
        open(0, 0);

        assertRefusesOnceConfirmed(send(0, 3, VERSION_1), ReplicaError.OUT_OF_ORDER_SEQUENCE);
        assertOnlyRefuses(leader.grant(asked(send(1, 3, VERSION_1)), -1), ReplicaError.INVALID_TRANSACTION_STATE);
        assertThat(leader.replica.transactions().open()).hasSize(1);
    }

    @Test
    void aProducerWithAnOpenTransactionWritesNoPlainBatchAndDoesNotExpire() {
        open(0, 0);
        leader.tick(ReplicaFixture.PRODUCER_EXPIRY_MS);

        assertRefusesOnceConfirmed(
                leader.produce(5, Batches.ofProducer(1, PRODUCER, 0, 1), -1), ReplicaError.INVALID_TRANSACTION_STATE);
        assertThat(stableOffset()).isZero();
    }

    @Test
    void aParkedBatchGetsTheLogAppendTimeOfItsAppend() {
        ByteBuffer batch = Batches.ofProducer(1, PRODUCER, 0, 0);
        RecordBatch.setLogAppendTime(batch, 5);
        Effect.RequestGrant request = asked(leader.produce(1, batch, VERSION_2));
        leader.replica.onWallClock(9);

        leader.grant(request, 0);

        assertThat(RecordBatch.maxTimestampMs(batch)).isEqualTo(9);
    }

    @Test
    void aDeletionStopsAtTheStableOffset() {
        leader.write(2);
        open(0, 0);
        leader.write(2);
        replicate();

        assertThat(leader.delete(5, 4)).isEmpty();
        assertThat(errors(leader.tick(LeaderTrims.MARKER_WAIT_MS))).containsExactly(ReplicaError.OFFSET_NOT_AVAILABLE);
        assertThat(leader.state().logStartOffset()).isZero();
        leader.delete(6, DeleteInput.HIGH_WATERMARK);
        assertThat(leader.tick(LeaderTrims.MARKER_WAIT_MS)).contains(new Effect.TrimLog(2));
    }

    @Test
    void retentionStopsAtTheStableOffset() {
        leader.write(2);
        open(0, 0);
        leader.write(2);
        replicate();

        assertThat(leader.trim(5)).containsExactly(new Effect.TrimLog(2));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, DeleteInput.HIGH_WATERMARK})
    void aDeletionThatFollowsACommitWaitsForItsMarker(long beforeOffset) {
        open(0, 0);
        assertThat(leader.delete(5, beforeOffset)).isEmpty();

        end(marker(0, 0, true));

        assertThat(leader.tick(1)).contains(new Effect.TrimLog(1));
        assertThat(errors(leader.tick(LeaderTrims.MARKER_WAIT_MS))).isEmpty();
    }

    @Test
    void aWaitingDeletionIsRefusedOnceTheTopicIsReadOnly() {
        open(0, 0);
        leader.delete(5, 1);

        assertThat(errors(leader.assign(assigned().epochs(2, 2).mode(WriteAccess.Mode.SEALED))))
                .hasSize(1);
        assertThat(leader.state().logStartOffset()).isZero();
    }

    @Test
    void aReadOnlyTopicIsSealedOnlyAfterItsMarkers() {
        open(0, 0);
        leader.assign(assigned().epochs(2, 2).mode(WriteAccess.Mode.SEALED));
        replicate();
        assertThat(all(Effect.ServeFetch.class, leader.consume(5, 0, 1, 0)))
                .singleElement()
                .matches(read -> !read.sealed());

        end(marker(0, 0, true));

        assertThat(all(Effect.ServeFetch.class, leader.consume(5, 0, 1, 0)))
                .singleElement()
                .matches(Effect.ServeFetch::sealed);
    }

    @Test
    void aReadOnlyTopicSkipsAMarkerThatClosesNothingOnceNoSuccessorCanNeedIt() {
        leader.assign(assigned().epochs(2, 2).mode(WriteAccess.Mode.SEALED));

        assertOnlyRefuses(leader.marker(90, marker(0, 0, true)), ReplicaError.OFFSET_NOT_AVAILABLE);
        leader.tick(ReplicaFixture.LEASE_MS);
        leader.lease(false);
        assertOnlyRefuses(leader.marker(90, marker(0, 0, true)), ReplicaError.OFFSET_NOT_AVAILABLE);
        leader.lease(true);

        assertThat(leader.marker(90, marker(0, 0, true))).singleElement().isInstanceOf(Effect.CompleteProduce.class);
    }

    @Test
    void aMirrorTakesNoMarker() {
        open(0, 0);
        leader.assign(assigned().epochs(2, 2).mode(WriteAccess.Mode.IMPORT));

        assertOnlyRefuses(leader.marker(90, marker(0, 0, true)), ReplicaError.TOPIC_NOT_WRITABLE);
    }

    @Test
    void aTransactionThatAFailbackLeftWithoutRecordsBlocksNoReader() {
        ProducerStates.Snapshot producer =
                new ProducerStates.Snapshot(PRODUCER, (short) 0, List.of(), -1, -1, new ProducerTransaction(3, -1, -1));
        EpochHistory epochs = new EpochHistory();
        epochs.assign(2, 5);
        ReplicaFixture mirror =
                ReplicaFixture.over(new RecoveredLog(5, 9, 9, 9, epochs, ProducerStates.of(List.of(producer))));

        mirror.assign(assigned().epochs(2, 2).truncation(5, 2));

        assertThat(mirror.replica.transactions().lastStableOffset()).isEqualTo(9);
        assertThat(mirror.replica.transactions().open()).isEmpty();
    }

    @Test
    void aFollowerThatMissedAnExpiredMarkerDropsTheTransactionsRecords() {
        ProducerStates producers = new ProducerStates();
        ByteBuffer data = Batches.at(Batches.ofProducer(1, PRODUCER, 0, 0), 0, 1);
        RecordBatch.setTransactional(data, true);
        producers.replay(data, -1);
        EpochHistory epochs = new EpochHistory();
        epochs.assign(1, 0);
        ReplicaFixture follower = ReplicaFixture.over(new RecoveredLog(0, 1, 1, 1, epochs, producers));
        follower.assign(assigned().leader(2));

        assertThat(follower.replyBatches(1, 1, 2, CompactedBatches.placeholder(1, 2, 1, true)))
                .contains(new Effect.RestartLog(0, null));
    }

    @Test
    void aFollowerServesUpToItsOwnStableOffsetAndSoDoesItAsANewLeader() {
        ReplicaFixture follower = ReplicaFixture.following();
        ByteBuffer data = Batches.at(Batches.ofProducer(1, PRODUCER, 0, 0), 1, 1);
        RecordBatch.setTransactional(data, true);
        ByteBuffer abort = Batches.at(marker(0, 0, false).toBatch(1), 2, 1);
        follower.replyBatches(1, 1, 2, Batches.stored(0, 1, 1), data, abort);
        follower.appended(3);
        FetchInput.Consumer fetch =
                new FetchInput.Consumer(5, 0, 1_000, 1, OptionalInt.empty(), 0, List.of(ReplicaFixture.SELF));

        List<Effect> served = new ArrayList<>(follower.fetch(fetch));
        follower.assign(assigned().epochs(2, 2));
        served.addAll(follower.fetch(fetch));

        assertThat(all(Effect.ServeFetch.class, served))
                .hasSize(2)
                .allMatch(read -> read.upperOffset() == 1 && read.highWatermark() == 2);
    }
}
