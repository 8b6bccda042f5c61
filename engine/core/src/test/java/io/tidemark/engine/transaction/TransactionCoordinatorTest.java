// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.engine.transaction.CoordinatorDriver.ID;
import static io.tidemark.engine.transaction.CoordinatorDriver.START_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.TIMEOUT_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.addOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.end;
import static io.tidemark.engine.transaction.CoordinatorDriver.endOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.grant;
import static io.tidemark.engine.transaction.CoordinatorDriver.init;
import static io.tidemark.engine.transaction.CoordinatorDriver.pair;
import static io.tidemark.engine.transaction.CoordinatorDriver.partition;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_CONCURRENT_TRANSACTIONS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_COORDINATOR;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.transaction.CoordinatorDriver.Reply;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionMarker;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of writes, grants and markers, and what survives failures. */
class TransactionCoordinatorTest {
    private final CoordinatorDriver driver = new CoordinatorDriver();
    private final ProducerEpoch producer = driver.start();

    @Test
    void grantsANumberOnlyOnceTheParticipantIsCommitted() {
        Reply first = driver.send(grant(producer, partition(0)));
        Reply repeated = driver.send(grant(producer, partition(0)));
        Reply verified = driver.send(new TransactionRequest.Verify(ID, producer, partition(0), 0, -1));
        assertThat(List.of(first, repeated, verified)).allMatch(Reply::isWaiting);

        driver.commitAppends();

        assertThat(List.of(first, repeated, verified))
                .allMatch(reply -> reply.result().getNumber() == START_MS);
        assertThat(driver.record().getParticipantsList()).containsExactly(partition(0));
    }

    @Test
    void sendsMarkersOnlyForACommittedOutcomeAndRespondsBeforeTheyAreWritten() {
        driver.call(grant(producer, partition(0)));
        driver.call(grant(producer, Participants.ofGroup("g")));

        Reply commit = driver.send(end(producer, true));
        assertThat(commit.isWaiting()).isTrue();
        assertThat(driver.sent).isEmpty();
        driver.commitAppends();

        assertThat(commit.result().getProducer()).isEqualTo(pair(100, 1));
        TransactionMarker.Builder marker = TransactionMarker.newBuilder()
                .setProducer(pair(100, 1))
                .setNumber(START_MS)
                .setCommit(true)
                .setCommitTimeMs(driver.wallMs);
        assertThat(driver.sent)
                .containsExactly(
                        marker.setParticipant(partition(0)).build(),
                        marker.setParticipant(Participants.ofGroup("g")).build());
    }

    @Test
    void beginsTheNextTransactionAfterTheLastMarkerWithOneWrite() {
        driver.call(grant(producer, partition(0)));
        driver.call(grant(producer, partition(1)));
        driver.send(end(producer, true));
        driver.commitAppends();
        driver.batches.clear();

        List<Reply> next = IntStream.range(0, 3)
                .mapToObj(number -> driver.send(grant(pair(100, 1), partition(number))))
                .toList();
        driver.deliverMarker();
        driver.commitAppends();
        assertThat(next).allMatch(Reply::isWaiting);
        driver.settle();

        assertThat(next).allMatch(reply -> reply.result().getNumber() == START_MS + 1);
        assertThat(driver.batches).singleElement().matches(batch -> batch.size() == 1);
    }

    @Test
    void aCoordinatorThatLostRecordsGrantsNumbersThatParticipantsHaveNotEnded() {
        Transactions earlier = driver.stored();
        for (int i = 0; i < 10; i++) {
            driver.call(addOn(1, producer, List.of(partition(0))));
            driver.call(endOn(1, producer, true));
            driver.pass(1);
        }

        driver.rollBack(earlier);

        long number = driver.call(grant(driver.start(), partition(0))).getNumber();
        assertThat(driver.sent).hasSize(10).allMatch(marker -> marker.getNumber() < number);
    }

    @Test
    void reportsConcurrentTransactionsWhileAMarkerIsStuck() {
        driver.call(grant(producer, partition(0)));
        driver.send(end(producer, true));
        driver.commitAppends();
        Reply next = driver.send(grant(pair(100, 1), partition(0)));

        driver.pass(TransactionCoordinator.WAIT_MS - 1);
        assertThat(next.isWaiting()).isTrue();
        driver.pass(1);

        assertThat(next.result().getError()).isEqualTo(ERROR_CODE_CONCURRENT_TRANSACTIONS);
        assertThat(driver.send(end(producer, true)).result().getProducer()).isEqualTo(pair(100, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewCoordinatorRepeatsTheSameMarkers(boolean isWritable) {
        driver.call(grant(producer, partition(0)));
        driver.call(end(producer, true));
        driver.wallMs += 500;

        driver.resign();
        if (!isWritable) {
            driver.loadReadOnly();
            assertThat(driver.sent).hasSize(2);
            driver.settle();
        }
        driver.load();
        driver.settle();

        assertThat(driver.sent).containsExactly(driver.sent.get(0), driver.sent.get(0));
        assertThat(driver.call(grant(pair(100, 1), partition(0))).getNumber()).isEqualTo(START_MS + 500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEndInDoubtSendsNoMarkerUntilTheLogHasDecided(boolean isStored) {
        driver.call(grant(producer, partition(0)));
        Reply commit = driver.send(end(producer, true));

        driver.failAppend(isStored);
        assertThat(commit.result().getError()).isEqualTo(ERROR_CODE_COORDINATOR_NOT_AVAILABLE);
        assertThat(driver.errorOf(end(producer, false))).isEqualTo(ERROR_CODE_COORDINATOR_NOT_AVAILABLE);
        driver.pass(TIMEOUT_MS);
        assertThat(driver.sent).isEmpty();
        driver.load();
        driver.settle();

        assertThat(driver.sent).singleElement().matches(marker -> marker.getCommit() == isStored);
        assertThat(driver.errorOf(end(producer, true)))
                .isEqualTo(isStored ? ERROR_CODE_UNSPECIFIED : ERROR_CODE_INVALID_PRODUCER_EPOCH);
    }

    @Test
    void aFencingWriteThatKeepsFailingUsesOneEpoch() {
        driver.call(grant(producer, partition(0)));

        for (int attempt = 0; attempt < 10; attempt++) {
            Reply started = driver.send(init(null));
            driver.failAppend(false);
            assertThat(Results.isRetriable(started.result())).isTrue();
            driver.load();
        }

        assertThat(driver.start()).isEqualTo(pair(100, 2));
        assertThat(driver.sent).singleElement().matches(marker -> marker.getProducer()
                .equals(pair(100, 1)));
    }

    @Test
    void aTimeoutAbortsInEveryPartitionAndGroupAlsoAfterAFailover() {
        driver.call(grant(producer, Participants.ofGroup("g")));
        driver.pass(TIMEOUT_MS / 2);
        driver.call(grant(producer, partition(0)));
        driver.failOver();

        driver.pass(TIMEOUT_MS / 2 - 1);
        driver.settle();
        assertThat(driver.sent).isEmpty();
        driver.pass(1);
        driver.settle();

        assertThat(driver.sent)
                .noneMatch(TransactionMarker::getCommit)
                .extracting(TransactionMarker::getParticipant)
                .containsExactly(Participants.ofGroup("g"), partition(0));
    }

    @Test
    void aClockThatStepsBackStopsNeitherTransactionsNorTimeouts() {
        driver.call(grant(producer, partition(0)));
        driver.call(end(producer, true));
        driver.wallMs -= 3_600_000;
        driver.call(grant(pair(100, 1), partition(0)));
        assertThat(driver.errorOf(end(pair(100, 1), true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        driver.call(grant(pair(100, 2), partition(0)));
        driver.wallMs -= 3_600_000;
        driver.failOver();

        driver.pass(TIMEOUT_MS);
        driver.settle();

        assertThat(driver.sent).extracting(TransactionMarker::getCommit).containsExactly(true, true, false);
        assertThat(driver.sent).extracting(TransactionMarker::getCommitTimeMs).isSorted();
    }

    @Test
    void aCommitTimeThatIsDaysAheadDoesNotDateLaterTransactions() {
        long wallMs = driver.wallMs;
        driver.wallMs += 2 * CommitTimes.AHEAD_MAX_MS;
        driver.call(grant(producer, partition(0)));
        driver.call(end(producer, true));
        driver.wallMs = wallMs;

        driver.call(grant(pair(100, 1), partition(0)));
        assertThat(driver.errorOf(end(pair(100, 1), true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        driver.settle();

        assertThat(driver.sent)
                .extracting(TransactionMarker::getCommitTimeMs)
                .containsExactly(wallMs + 2 * CommitTimes.AHEAD_MAX_MS, wallMs);
    }

    @Test
    void answersThatADeposedCoordinatorWouldGetWrongNeedItsLeadership() {
        driver.call(addOn(1, producer, List.of(partition(0))));
        assertThat(driver.send(new TransactionRequest.Verify(ID, producer, partition(0), 0, -1))
                        .needsLeadership())
                .isFalse();
        assertThat(driver.send(new TransactionRequest.Verify(ID, producer, partition(1), 0, -1))
                        .needsLeadership())
                .isTrue();
        assertThat(driver.send(grant(pair(100, 1), partition(0))).needsLeadership())
                .isTrue();
        driver.send(endOn(1, producer, true));
        driver.commitAppends();

        // The same request could be the commit of a later transaction, which only the successor knows.
        assertThat(driver.send(endOn(1, producer, true)).needsLeadership()).isTrue();
    }

    @Test
    void holdsRequestsWhileItLoadsAndFailsThemWhenItResigns() {
        driver.resign();
        Reply granted = driver.send(grant(producer, partition(0)));
        driver.load();
        driver.commitAppends();
        assertThat(granted.result().getNumber()).isEqualTo(START_MS);

        List<Reply> open = List.of(
                driver.send(grant(producer, partition(1))), driver.send(end(producer, true)), driver.send(init(null)));
        driver.resign();

        assertThat(open).allMatch(reply -> reply.result().getError() == ERROR_CODE_NOT_COORDINATOR);
        assertThat(driver.budget.usedBytes()).isZero();
    }

    @Test
    void aDeletedTopicThatCanBeRestoredKeepsItsMarkerAndBlocksOnlyItself() {
        List.of(0, 1, 2).forEach(number -> driver.call(grant(producer, partition(number))));
        driver.send(end(producer, true));
        driver.commitAppends();
        driver.deferMarker();
        driver.deferMarker();
        assertThat(driver.call(grant(pair(100, 1), partition(2))).getNumber()).isEqualTo(START_MS + 1);
        driver.call(end(pair(100, 1), false));
        driver.pass(0);
        driver.commitAppends();
        driver.pass(CoordinatorDriver.EXPIRATION_MS + 1);
        driver.commitAppends();
        assertThat(driver.stored().unfinishedOf(Set.of(100L))).hasSize(1);
        List<TransactionMarker> due = List.copyOf(driver.sent.subList(0, 2));
        driver.sent.clear();

        driver.failOver();
        Runnable restore = driver.deferMarker();
        Runnable restoreOther = driver.deferMarker();
        Reply blocked = driver.send(grant(pair(100, 2), partition(0)));
        driver.settle();
        assertThat(blocked.isWaiting()).isTrue();
        restore.run();
        driver.settle();

        assertThat(driver.sent).isEqualTo(due);
        assertThat(blocked.result().getNumber()).isEqualTo(driver.wallMs);
        restoreOther.run();
        driver.settle();
        driver.call(end(pair(100, 2), true));
        assertThat(driver.record().getDeferredList()).isEmpty();
    }

    @Test
    void waitsForAProducerId() {
        driver.nextProducerId = -1;
        Reply started = driver.send(new TransactionRequest.Init("other", TIMEOUT_MS, null, ""));
        assertThat(started.isWaiting()).isTrue();

        driver.nextProducerId = 7;
        driver.pass(1);
        driver.settle();

        assertThat(started.result().getProducer()).isEqualTo(pair(7, 0));
    }

    @Test
    void expiresAnIdleIdButNotOneThatLacksMarkers() {
        driver.call(new TransactionRequest.Init("idle", TIMEOUT_MS, null, ""));
        driver.call(grant(producer, partition(0)));
        driver.send(end(producer, true));
        driver.commitAppends();

        driver.pass(CoordinatorDriver.EXPIRATION_MS + 1);
        driver.commitAppends();
        assertThat(driver.stored().byId()).containsOnlyKeys(ID);

        driver.settle();
        driver.pass(0);
        driver.settle();
        driver.pass(CoordinatorDriver.EXPIRATION_MS + 1);
        driver.settle();
        assertThat(driver.errorOf(grant(pair(100, 1), partition(0)))).isEqualTo(ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
        assertThat(driver.budget.usedBytes()).isZero();
    }
}
