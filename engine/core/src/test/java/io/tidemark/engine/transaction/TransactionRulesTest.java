// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.engine.transaction.CoordinatorDriver.ID;
import static io.tidemark.engine.transaction.CoordinatorDriver.MAX_TIMEOUT_MS;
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
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TRANSACTION_TIMEOUT;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_PRODUCER_FENCED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_ONGOING;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.transaction.CoordinatorDriver.Reply;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionMarker;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Epochs, fencing and repeated requests in both protocol versions. */
class TransactionRulesTest {
    private final CoordinatorDriver driver = new CoordinatorDriver();
    private final ProducerEpoch producer = driver.start();

    @Test
    void anUnusedIdStartsAtEpochZeroAndEachNewProducerFencesTheLast() {
        assertThat(producer).isEqualTo(pair(100, 0));
        assertThat(driver.start()).isEqualTo(pair(100, 1));

        assertThat(List.of(grant(producer, partition(0)), end(producer, true), end(producer, false), init(producer)))
                .allMatch(request -> driver.errorOf(request) == ERROR_CODE_PRODUCER_FENCED);
        assertThat(driver.errorOf(grant(pair(7, 1), partition(0)))).isEqualTo(ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void aNewProducerStartsOnlyAfterTheOpenTransactionIsAborted() {
        driver.call(grant(producer, partition(0)));

        Reply started = driver.send(init(null));
        driver.commitAppends();
        assertThat(started.isWaiting()).isTrue();
        assertThat(driver.send(end(producer, true)).result().getError()).isEqualTo(ERROR_CODE_PRODUCER_FENCED);
        driver.settle();

        assertThat(started.result().getProducer()).isEqualTo(pair(100, 2));
        assertThat(driver.sent).singleElement().matches(marker -> !marker.getCommit());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, MAX_TIMEOUT_MS + 1})
    void refusesATimeoutOutOfRange(int timeoutMs) {
        assertThat(driver.errorOf(new TransactionRequest.Init(ID, timeoutMs, null, "")))
                .isEqualTo(ERROR_CODE_INVALID_TRANSACTION_TIMEOUT);
    }

    @Test
    void aProducerThatContinuesCanRepeatItsStart() {
        driver.call(grant(producer, partition(0)));

        assertThat(driver.call(init(producer)).getProducer()).isEqualTo(pair(100, 1));
        assertThat(driver.call(init(producer)).getProducer()).isEqualTo(pair(100, 1));

        driver.call(grant(pair(100, 1), partition(0)));
        assertThat(driver.errorOf(init(producer))).isEqualTo(ERROR_CODE_PRODUCER_FENCED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayedEndOrWriteOfVersionTwoLeavesTheNextTransactionAlone(boolean commit) {
        driver.call(grant(producer, partition(0)));
        ProducerEpoch next = driver.call(end(producer, commit)).getProducer();
        assertThat(driver.errorOf(grant(producer, partition(0)))).isEqualTo(ERROR_CODE_INVALID_PRODUCER_EPOCH);
        driver.call(grant(next, partition(0)));

        assertThat(driver.errorOf(end(producer, commit))).isEqualTo(ERROR_CODE_PRODUCER_FENCED);
        assertThat(driver.record().getState()).isEqualTo(TRANSACTION_STATE_ONGOING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayedEndOfVersionOneLeavesTheNextTransactionAlone(boolean commit) {
        driver.call(addOn(1, producer, List.of(partition(0))));
        // The client gives up on its end on connection 1, and reconnects.
        assertThat(driver.errorOf(endOn(2, producer, commit))).isEqualTo(ERROR_CODE_CONCURRENT_TRANSACTIONS);
        assertThat(driver.call(endOn(2, producer, commit)).getProducer()).isEqualTo(producer);
        driver.call(addOn(2, producer, List.of(partition(0))));

        assertThat(driver.errorOf(endOn(1, producer, commit))).isEqualTo(ERROR_CODE_CONCURRENT_TRANSACTIONS);

        assertThat(driver.record().getState()).isEqualTo(TRANSACTION_STATE_ONGOING);
        assertThat(driver.errorOf(endOn(2, producer, !commit))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.sent).extracting(TransactionMarker::getCommit).containsExactly(commit, !commit);
    }

    @Test
    void versionOneOnlyVerifiesParticipants() {
        var verify = new TransactionRequest.Verify(ID, producer, partition(0), 0, -1);
        assertThat(driver.errorOf(verify)).isEqualTo(ERROR_CODE_INVALID_TRANSACTION_STATE);
        driver.call(addOn(1, producer, List.of(partition(0))));
        assertThat(driver.call(verify).getNumber()).isEqualTo(START_MS);

        Reply aborted = driver.send(endOn(1, producer, false));
        driver.commitAppends();

        assertThat(aborted.result().getProducer()).isEqualTo(producer);
        assertThat(driver.errorOf(verify)).isEqualTo(ERROR_CODE_INVALID_TRANSACTION_STATE);
    }

    @Test
    void aClientThatChangesItsVersionAtTheSameEpochMergesNoTransactions() {
        driver.call(addOn(1, producer, List.of(partition(0))));
        driver.send(endOn(1, producer, true));

        assertThat(driver.call(grant(producer, partition(0))).getNumber()).isEqualTo(START_MS + 1);
        assertThat(driver.errorOf(endOn(1, producer, true))).isEqualTo(ERROR_CODE_CONCURRENT_TRANSACTIONS);
        driver.call(end(producer, false));

        assertThat(driver.sent)
                .extracting(marker -> (marker.getNumber() - START_MS) + " " + marker.getCommit())
                .containsExactly("0 true", "1 false");
    }

    @Test
    void anEmptyAbortAfterACommitRaisesTheEpochAndFencesNobody() {
        driver.call(grant(producer, partition(0)));
        driver.send(end(producer, true));

        assertThat(driver.call(end(pair(100, 1), false)).getProducer()).isEqualTo(pair(100, 2));
        assertThat(driver.call(end(pair(100, 1), false)).getProducer()).isEqualTo(pair(100, 2));

        assertThat(driver.errorOf(end(pair(100, 2), true))).isEqualTo(ERROR_CODE_INVALID_TRANSACTION_STATE);
        assertThat(driver.errorOf(grant(pair(100, 2), partition(0)))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.sent).singleElement().matches(TransactionMarker::getCommit);
    }

    @Test
    void theLastEpochRotatesTheProducerIdEvenIfTheResponseIsLost() {
        driver.storeEpoch(32_766);
        ProducerEpoch last = pair(100, 32_766);
        driver.call(grant(last, partition(0)));
        driver.send(end(last, true));
        driver.commitAppends();
        assertThat(driver.stored().unfinishedOf(Set.of(100L))).hasSize(1);
        driver.failOver();

        assertThat(driver.call(end(last, true)).getProducer()).isEqualTo(pair(101, 0));
        assertThat(driver.sent).isNotEmpty().allMatch(marker -> marker.getProducer()
                .equals(pair(100, 32_767)));
        assertThat(driver.errorOf(grant(pair(101, 0), partition(0)))).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aTimeoutAtTheLastEpochLetsTheProducerResume() {
        driver.storeEpoch(32_766);
        driver.call(grant(pair(100, 32_766), partition(0)));
        driver.pass(TIMEOUT_MS);

        assertThat(driver.call(init(pair(100, 32_766))).getProducer()).isEqualTo(pair(101, 0));
    }

    @Test
    void aProducerThatResumesAfterItsTimeoutGetsTheEpochErrorAndCanContinue() {
        driver.call(grant(producer, partition(0)));
        driver.pass(TIMEOUT_MS);

        assertThat(List.of(
                        grant(producer, partition(0)),
                        new TransactionRequest.Verify(ID, producer, partition(0), 0, -1),
                        end(producer, true),
                        endOn(1, producer, true)))
                .allMatch(request -> driver.errorOf(request) == ERROR_CODE_INVALID_PRODUCER_EPOCH);
        assertThat(driver.call(end(producer, false)).getProducer()).isEqualTo(pair(100, 1));
        assertThat(driver.call(init(producer)).getProducer()).isEqualTo(pair(100, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherProcessCanCommitAndRepeatThatInEitherVersion(boolean raisesEpoch) {
        driver.call(grant(producer, partition(0)));
        driver.failOver();
        driver.call(endOn(9, producer, true));

        assertThat(driver.errorOf(raisesEpoch ? end(producer, true) : endOn(9, producer, true)))
                .isEqualTo(ERROR_CODE_UNSPECIFIED);

        assertThat(driver.errorOf(end(producer, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.errorOf(endOn(10, producer, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.errorOf(endOn(10, producer, false))).isEqualTo(ERROR_CODE_INVALID_TRANSACTION_STATE);
        assertThat(driver.sent).singleElement().matches(TransactionMarker::getCommit);
    }

    @Test
    void anOperatorAbortsOnlyAnOpenTransactionOfTheNamedEpoch() {
        assertThat(driver.errorOf(new TransactionRequest.Abort("other", null)))
                .isEqualTo(ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND);
        driver.call(grant(producer, partition(0)));
        driver.send(end(producer, true));
        assertThat(driver.errorOf(new TransactionRequest.Abort(ID, null)))
                .isEqualTo(ERROR_CODE_INVALID_TRANSACTION_STATE);
        driver.call(grant(pair(100, 1), partition(0)));
        assertThat(driver.errorOf(new TransactionRequest.Abort(ID, producer)))
                .isEqualTo(ERROR_CODE_INVALID_PRODUCER_EPOCH);

        assertThat(driver.errorOf(new TransactionRequest.Abort(ID, pair(100, 1))))
                .isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.errorOf(new TransactionRequest.Abort(ID, pair(100, 1))))
                .isEqualTo(ERROR_CODE_UNSPECIFIED);

        assertThat(driver.errorOf(end(pair(100, 1), true))).isEqualTo(ERROR_CODE_INVALID_PRODUCER_EPOCH);
        assertThat(driver.sent).extracting(TransactionMarker::getCommit).containsExactly(true, false);
    }
}
