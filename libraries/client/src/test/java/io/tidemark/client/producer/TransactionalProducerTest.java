// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_BATCH_TOO_LARGE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_CONCURRENT_TRANSACTIONS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_LOADING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_COORDINATOR;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_PRODUCER_FENCED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.fake.FakeTransactionService;
import io.tidemark.client.fake.ProduceFault;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the producer reports and sends next, for each response of a coordinator. */
@Timeout(60)
class TransactionalProducerTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final FakeTransactionService coordinator = new FakeTransactionService();
    /** With this linger, only a flush or a commit sends a record. */
    private final ClientConfig config =
            coordinator.cluster.config().with("transactional.id", "shop").with("linger.ms", "100000");

    private final TransactionalProducer producer = TransactionalProducer.create(config);

    @BeforeEach
    void createTopic() {
        coordinator.cluster.createTopic("orders", 1);
        coordinator.requests.clear();
    }

    @AfterEach
    void close() {
        producer.close();
        coordinator.cluster.close();
    }

    @Test
    void eachTransactionWritesUnderItsOwnEpochFromSequenceZeroAndARetryIsNotDuplicated() {
        coordinator.cluster.onProduce((partition, n) -> n == 1 ? ProduceFault.APPEND_AND_BREAK : ProduceFault.NONE);
        beginAndSend();
        producer.flush();
        var unused = send(1);
        producer.commit();
        beginAndSend();
        producer.commit();

        assertThat(batches()).containsExactly("epoch 0 sequence 0", "epoch 0 sequence 1", "epoch 1 sequence 0");
        assertThat(coordinator.requests).containsExactly("commit 0", "commit 1");
    }

    @Test
    void anEmptyTransactionSendsNothing() {
        producer.begin();
        producer.commit();
        producer.begin();
        producer.abort();
        producer.abort();

        assertThat(coordinator.requests).isEmpty();
    }

    @Test
    void aRecordThatFailsBeforeItIsQueuedAbortsTheTransaction() {
        beginAndSend();
        assertThat(send(2 << 20)).isCompletedExceptionally();

        assertCommitFails(ERROR_CODE_BATCH_TOO_LARGE, Outcome.NOT_WRITTEN);
        assertTheNextCommits();
        assertThat(coordinator.requests).containsExactly("abort 0", "commit 1");
    }

    @Test
    void aLeaderThatHasLostARecordAbortsTheTransaction() {
        beginAndSend();
        producer.flush();
        coordinator.cluster.withLog(ORDERS, log -> {
            log.forgetProducers();
            return log;
        });
        var unused = send(1);

        assertCommitFails(ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE, Outcome.NOT_WRITTEN);
        assertThat(batches()).containsExactly("epoch 0 sequence 0");
        assertTheNextCommits();
    }

    @Test
    void anAbortFailsPendingRecordsWithoutWaitingForTheirLeader() {
        coordinator.cluster.onProduce((partition, n) -> ProduceFault.NOT_ENOUGH_REPLICAS);
        producer.begin();
        List<CompletableFuture<RecordMetadata>> pending = List.of(send(100_000), send(100_000), send(1));

        producer.abort();

        assertThat(pending).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(coordinator.requests).containsExactly("abort 0");
    }

    @Test
    void aCommitIsRepeatedWhileTheCoordinatorMoves() {
        beginAndSend();
        coordinator.failNext(
                ERROR_CODE_NOT_COORDINATOR, ERROR_CODE_COORDINATOR_LOADING, ERROR_CODE_CONCURRENT_TRANSACTIONS);

        producer.commit();

        assertThat(coordinator.requests).hasSize(4).containsOnly("commit 0");
    }

    @ParameterizedTest
    @EnumSource(names = {"ERROR_CODE_REQUEST_TIMED_OUT", "ERROR_CODE_COORDINATOR_NOT_AVAILABLE"})
    void aCommitInDoubtCanOnlyBeRepeated(ErrorCode first) {
        beginAndSend();
        coordinator.failNext(first, ERROR_CODE_NOT_AUTHORIZED, ERROR_CODE_NOT_AUTHORIZED);

        assertCommitFails(ERROR_CODE_NOT_AUTHORIZED, Outcome.UNKNOWN);
        assertThatIllegalStateException().isThrownBy(producer::abort).withMessageContaining("call commit again");
        assertThatIllegalStateException().isThrownBy(producer::begin);
        assertCommitFails(ERROR_CODE_NOT_AUTHORIZED, Outcome.UNKNOWN);
        producer.commit();

        assertThat(coordinator.requests).containsOnly("commit 0");
        assertTheNextCommits();
    }

    @Test
    void aTimeoutOnTheClusterSettlesACommitAsAborted() {
        beginAndSend();
        coordinator.failNext(ERROR_CODE_REQUEST_TIMED_OUT, ERROR_CODE_INVALID_PRODUCER_EPOCH);

        assertCommitFails(ERROR_CODE_INVALID_PRODUCER_EPOCH, Outcome.NOT_WRITTEN);
        assertTheNextCommits();
    }

    @Test
    void anExpiredIdIsInitializedAgainWithoutFencingASuccessor() {
        beginAndSend();
        coordinator.failNext(ERROR_CODE_INVALID_PRODUCER_ID_MAPPING, ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);

        assertCommitFails(ERROR_CODE_INVALID_PRODUCER_ID_MAPPING, Outcome.NOT_WRITTEN);

        assertThat(coordinator.requests).containsExactly("commit 0", "abort 0", "init 0");
        assertTheNextCommits();
    }

    @Test
    void fencingIsFinalAndLeavesARepeatedCommitUnknown() {
        beginAndSend();
        coordinator.failNext(ERROR_CODE_REQUEST_TIMED_OUT, ERROR_CODE_PRODUCER_FENCED);

        assertCommitFails(ERROR_CODE_PRODUCER_FENCED, Outcome.UNKNOWN);
        assertCommitFails(ERROR_CODE_PRODUCER_FENCED, Outcome.UNKNOWN);
        assertThatThrownBy(producer::begin).hasMessageContaining("a newer producer has taken transactional id shop");
    }

    @Test
    void theNextBeginCompletesAnUnconfirmedAbort() {
        beginAndSend();
        coordinator.failAll(ERROR_CODE_NOT_AUTHORIZED);
        assertThatThrownBy(producer::abort).isInstanceOf(TidemarkException.class);
        assertThatIllegalStateException().isThrownBy(producer::commit);
        assertThatThrownBy(producer::begin).isInstanceOf(TidemarkException.class);

        coordinator.failAll(ERROR_CODE_UNSPECIFIED);

        assertTheNextCommits();
        assertThat(coordinator.requests).containsExactly("abort 0", "abort 0", "abort 0", "commit 1");
    }

    @Test
    void closingAborts() {
        beginAndSend();

        producer.close();

        assertThat(coordinator.requests).containsExactly("abort 0");
        assertThatIllegalStateException().isThrownBy(producer::begin).withMessageContaining("closed");
    }

    @Test
    void misuseIsExplained() {
        assertThatIllegalStateException().isThrownBy(() -> send(1).join()).withMessageContaining("call begin first");
        producer.begin();
        assertThatIllegalStateException().isThrownBy(producer::begin).withMessageContaining("a transaction is open");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Producer.create(config))
                .withMessageContaining("use TransactionalProducer");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TransactionalProducer.create(coordinator.cluster.config()))
                .withMessageContaining("transactional.id is not set");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TransactionalProducer.create(config.with("acks", "1")))
                .withMessageContaining("acks=all");
    }

    private void beginAndSend() {
        producer.begin();
        assertThat(send(1)).isNotDone();
    }

    private CompletableFuture<RecordMetadata> send(int bytes) {
        return producer.send(ProducerRecord.of("orders", null, new byte[bytes]));
    }

    private void assertCommitFails(ErrorCode code, Outcome outcome) {
        assertThatThrownBy(producer::commit).isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(
                        List.of(failure.code(), failure.outcome()))
                .containsExactly(code, outcome));
    }

    private void assertTheNextCommits() {
        beginAndSend();
        producer.commit();
        assertThat(batches()).last().isEqualTo("epoch 1 sequence 0");
    }

    private List<String> batches() {
        return coordinator.cluster.withLog(ORDERS, log -> log.read(0, Integer.MAX_VALUE)).stream()
                .filter(RecordBatch::isTransactional)
                .map(batch ->
                        "epoch " + RecordBatch.producerEpoch(batch) + " sequence " + RecordBatch.baseSequence(batch))
                .toList();
    }
}
