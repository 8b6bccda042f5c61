// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.client.Header;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.fake.FakeTransactionService;
import io.tidemark.client.fake.ProduceFault;
import io.tidemark.client.serialization.Serde;
import io.tidemark.client.serialization.Serializer;
import io.tidemark.client.serialization.TypedProducer;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction with a failed send never commits, whether or not the application notices the failure. */
@Timeout(60)
@SuppressWarnings({"NullAway", "FutureReturnValueIgnored"})
class FailedSendsTest {
    private static final TopicPartition LEDGER = new TopicPartition("ledger", 0);
    private static final ProducerRecord DEBIT = ProducerRecord.of("ledger", null, new byte[1]);
    private static final ConsumerGroupMetadata MEMBER = new ConsumerGroupMetadata("bank", 1, "m", Optional.empty());
    private static final String NO_SCHEMA = "the schema registry is unavailable";
    private static final Serializer<String> FAILING = (topic, value) -> {
        throw new IOException(NO_SCHEMA);
    };
    private static final Serializer<String> BROKEN = (topic, value) -> {
        throw new NoClassDefFoundError("Payment");
    };
    private static FakeTransactionService coordinator;

    private TransactionalProducer producer;

    @BeforeAll
    static void startCluster() {
        coordinator = new FakeTransactionService();
        coordinator.cluster.createTopic("ledger", 1);
    }

    @AfterAll
    static void stopCluster() {
        coordinator.cluster.close();
    }

    /** With this linger, only a flush or a commit sends a record. */
    @BeforeEach
    void begin() {
        coordinator.cluster.withLog(LEDGER, log -> {
            log.forgetProducers();
            return log;
        });
        producer = TransactionalProducer.create(
                coordinator.cluster.config().with("transactional.id", "bank").with("linger.ms", "100000"));
        coordinator.requests.clear();
        producer.begin();
    }

    @AfterEach
    void close() {
        producer.close();
    }

    static Stream<Named<Consumer<TransactionalProducer>>> failures() {
        return Stream.of(
                Named.of("key serializer", to -> new TypedProducer<>(to, FAILING, Serde.STRING)
                        .send("ledger", "k", "v")),
                Named.of("value serializer", to -> sendWith(to, FAILING)),
                Named.of("error in a serializer", to -> sendWith(to, BROKEN)),
                Named.of("serializer over a wrapper", to -> sendWith(new Wrapper(to, record -> DEBIT), FAILING)),
                Named.of("error over a wrapper", to -> sendWith(new Wrapper(to, record -> DEBIT), BROKEN)),
                Named.of("serializer over a proxy", to -> sendWith(proxy(to, true), FAILING)),
                Named.of("wrapper that throws", to -> sendWith(new Wrapper(to, FailedSendsTest::refuse), Serde.STRING)),
                Named.of("null record", to -> to.send(null)),
                Named.of("null topic", to -> to.send(ProducerRecord.of(null, null, null))),
                Named.of("null partition", to -> to.send(record(null, OptionalLong.empty(), List.of()))),
                Named.of("null timestamp", to -> to.send(record(OptionalInt.empty(), null, List.of()))),
                Named.of("null headers", to -> to.send(record(OptionalInt.empty(), OptionalLong.empty(), null))),
                Named.of(
                        "null header key",
                        to -> to.send(
                                record(OptionalInt.empty(), OptionalLong.empty(), List.of(new Header(null, null))))),
                Named.of(
                        "unknown partition", to -> to.send(record(OptionalInt.of(1), OptionalLong.empty(), List.of()))),
                Named.of("oversized record", to -> to.send(ProducerRecord.of("ledger", null, new byte[2 << 20]))),
                Named.of("interrupt", FailedSendsTest::sendInterrupted),
                Named.of("null offsets", to -> to.sendOffsets(null, MEMBER)),
                Named.of("null offset", to -> to.sendOffsets(Collections.singletonMap(LEDGER, null), MEMBER)),
                Named.of("null member", to -> to.sendOffsets(Map.of(LEDGER, new OffsetAndMetadata(1)), null)),
                Named.of(
                        "null offset metadata",
                        to -> to.sendOffsets(
                                Map.of(LEDGER, new OffsetAndMetadata(1, OptionalInt.empty(), null)), MEMBER)));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureBetweenOtherRecordsAbortsTheTransaction(Consumer<TransactionalProducer> failure) {
        producer.send(DEBIT);
        var unused = catchThrowable(() -> failure.accept(producer));
        producer.send(DEBIT);

        assertAbortsAndTheNextCommits();
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureFailsAnOtherwiseEmptyTransaction(Consumer<TransactionalProducer> failure) {
        var unused = catchThrowable(() -> failure.accept(producer));

        assertAbortsAndTheNextCommits();
    }

    @Test
    void aRecordForAnUnknownTopicAbortsTheTransaction() {
        producer.send(DEBIT);
        producer.send(ProducerRecord.of("missing", null, null));

        assertAbortsAndTheNextCommits();
    }

    @Test
    void aFullBufferAbortsTheTransaction() {
        producer.close();
        producer = TransactionalProducer.create(coordinator
                .cluster
                .config()
                .with("transactional.id", "bank")
                .with("max.block.ms", "2000")
                .with("buffer.memory", "100000"));
        coordinator.requests.clear();
        producer.begin();
        coordinator.cluster.onProduce((partition, n) -> ProduceFault.NOT_ENOUGH_REPLICAS);
        try {
            ProducerRecord large = ProducerRecord.of("ledger", null, new byte[60_000]);
            producer.send(large);
            assertThatThrownBy(producer.send(large)::join).hasMessageContaining("buffer.memory");
        } finally {
            coordinator.cluster.onProduce((partition, n) -> ProduceFault.NONE);
        }

        assertAbortsAndTheNextCommits();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFutureAndTheCommitBothNameTheSerializersFailure(boolean isWrapped) {
        assertThatThrownBy(sendWith(isWrapped ? proxy(producer, true) : producer, FAILING)::join)
                .hasRootCauseMessage(NO_SCHEMA);

        assertThatThrownBy(producer::commit)
                .hasMessageContaining("cannot serialize a record for topic ledger")
                .hasRootCauseMessage(NO_SCHEMA)
                .hasFieldOrPropertyWithValue("code", ErrorCode.ERROR_CODE_INVALID_RECORD);
    }

    @Test
    void aSerializersFailureIsThrownIfAWrapperKeepsItFromTheTransaction() {
        assertThatThrownBy(() -> sendWith(proxy(producer, false), FAILING)).hasRootCauseMessage(NO_SCHEMA);
    }

    @Test
    void aSerializersFailureDoesNotFlush() {
        CompletableFuture<RecordMetadata> debit = producer.send(DEBIT);

        sendWith(new Wrapper(producer, record -> record), FAILING);

        assertThat(debit).isNotDone();
    }

    @Test
    void aSendFromACallbackThatTheCommitRefusesAbortsTheTransaction() {
        producer.send(DEBIT).thenRun(() -> producer.send(DEBIT));

        assertAbortsAndTheNextCommits();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordThatIsStillBeingSerializedAbortsItsTransactionAndLeavesTheNextAlone(boolean fails) {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Serializer<String> slow = (topic, value) -> {
            entered.complete(null);
            released.join();
            return (fails ? FAILING : Serde.STRING).serialize(topic, value);
        };
        producer.send(DEBIT);
        CompletableFuture<RecordMetadata> credit = CompletableFuture.supplyAsync(
                        () -> sendWith(producer, slow), task -> new Thread(task).start())
                .thenCompose(sent -> sent);
        entered.join();
        try {
            assertAborts();
            producer.begin();
        } finally {
            released.complete(null);
        }

        assertThatThrownBy(credit::join).isNotNull();
        producer.send(DEBIT);
        producer.commit();
    }

    @Test
    void cancellingAFutureDoesNotTakeItsRecordOutOfTheTransaction() {
        long first = logEnd();
        assertThat(producer.send(DEBIT).cancel(true)).isTrue();

        producer.commit();

        assertThat(logEnd()).isEqualTo(first + 1);
        assertThat(coordinator.requests).containsExactly("commit 0");
    }

    private static long logEnd() {
        return coordinator.cluster.withLog(LEDGER, log -> log.endOffset());
    }

    private void assertAborts() {
        assertThatThrownBy(producer::commit)
                .isInstanceOf(TidemarkException.class)
                .hasFieldOrPropertyWithValue("outcome", Outcome.NOT_WRITTEN);
        assertThat(coordinator.requests).noneMatch(request -> request.startsWith("commit"));
    }

    private void assertAbortsAndTheNextCommits() {
        assertAborts();
        producer.begin();
        producer.send(DEBIT);
        producer.commit();
        assertThat(coordinator.requests).last().asString().startsWith("commit");
    }

    private static CompletableFuture<RecordMetadata> sendWith(Producer to, Serializer<String> values) {
        return new TypedProducer<>(to, Serde.STRING, values).send("ledger", "k", "v");
    }

    private static void sendInterrupted(Producer to) {
        Thread.currentThread().interrupt();
        try {
            to.send(ProducerRecord.of("not-looked-up", null, null));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    private static ProducerRecord record(OptionalInt partition, OptionalLong timestampMs, List<Header> headers) {
        return new ProducerRecord("ledger", partition, timestampMs, null, null, headers);
    }

    private static ProducerRecord refuse(ProducerRecord record) {
        throw new IllegalArgumentException("no partition for " + record.topic());
    }

    private static TransactionalProducer proxy(TransactionalProducer target, boolean passesFlush) {
        return (TransactionalProducer) Proxy.newProxyInstance(
                FailedSendsTest.class.getClassLoader(),
                new Class<?>[] {TransactionalProducer.class},
                (proxy, method, arguments) ->
                        passesFlush || !method.getName().equals("flush") ? method.invoke(target, arguments) : null);
    }

    /** An application's decorator, which does not reveal that its producer is transactional. */
    private record Wrapper(Producer target, UnaryOperator<ProducerRecord> change) implements Producer {
        @Override
        public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
            return target.send(change.apply(record));
        }

        @Override
        public void flush() {
            target.flush();
        }

        @Override
        public void close() {
            target.close();
        }
    }
}
