// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's transactions on one broker. Each test uses one new name as its topic, group and transactional id. */
@Timeout(120)
class KafkaTransactionsTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;

    private final String name = "t-" + UUID.randomUUID();
    private final TopicPartition partition = new TopicPartition(name, 0);
    private KafkaSocket broker;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(
                1,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "group.initial.rebalance.delay.ms", "0"));
        admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap(), "retry.backoff.ms", 10));
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    @Timeout(120)
    void createTopic() throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
        broker = new KafkaSocket(cluster.kafkaBootstrap());
        await(() -> broker.list(7, name, -1).errorCode() == 0);
    }

    @AfterEach
    void theBrokerMetNothingUnexpected() throws Exception {
        broker.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @Test
    void aCommittedReaderSkipsAbortedRecordsAndStopsAtAnOpenTransaction() throws Exception {
        try (var producer = start();
                var plain = DataClients.producer(cluster.kafkaBootstrap(), Map.of());
                var committed = reader("read_committed");
                var uncommitted = reader("read_uncommitted")) {
            write(producer, "aborted").abortTransaction();
            write(producer, "kept").commitTransaction();
            write(producer, "open");
            plain.send(new ProducerRecord<>(name, 0, null, "plain")).get();

            assertThat(values(uncommitted, 4)).containsExactly("aborted", "kept", "open", "plain");
            assertThat(values(committed, 1)).containsExactly("kept");
            assertThat(committed.endOffsets(List.of(partition))).containsValue(4L);
            assertThat(uncommitted.endOffsets(List.of(partition))).containsValue(6L);
            assertThat(fetch(0).abortedTransactions()).isNull();
            assertThat(fetch(1).abortedTransactions())
                    .extracting(aborted -> aborted.firstOffset())
                    .containsExactly(0L);
            assertThat(fetch(1).lastStableOffset()).isEqualTo(4);

            producer.commitTransaction();
            assertThat(values(committed, 2)).containsExactly("open", "plain");
        }
    }

    @Test
    void theOffsetsOfAnUnknownProducerOfStreamsFailAsInARebalance() throws Exception {
        InitProducerIdResponseData producer = init(60_000);
        producer.setProducerId(producer.producerId() + 1_000_000);
        var find = new FindCoordinatorRequestData().setKey(name);
        await(() -> broker.call(3, find, new FindCoordinatorResponseData()).errorCode() == 0);

        await(() -> sendOffset(producer, 1) == Errors.INVALID_PRODUCER_ID_MAPPING);
        broker.close();
        broker = new KafkaSocket(cluster.kafkaBootstrap()).as("bank-StreamThread-1-producer");
        assertThat(sendOffset(producer, 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aFetchSessionWakesForACommitInAQuietPartition() throws Exception {
        try (var producer = start();
                var reader = reader("read_committed")) {
            reader.assign(List.of(partition, new TopicPartition(name, 1)));
            reader.seekToBeginning(reader.assignment());
            for (String value : List.of("first", "second", "third")) {
                write(producer, value);
                assertThat(reader.poll(Duration.ofMillis(120))).isEmpty();
                producer.commitTransaction();
                assertThat(values(reader, 1)).containsExactly(value);
            }
        }
    }

    @Test
    void aMembersOffsetsAreUnstableUntilTheTransactionEnds() throws Exception {
        try (var producer = start();
                var member = DataClients.consumer(
                        cluster.kafkaBootstrap(), name, Map.of("group.id", name, "enable.auto.commit", false))) {
            member.unsubscribe();
            member.subscribe(List.of(name));
            await(() -> member.poll(Duration.ofMillis(10)).isEmpty()
                    && !member.assignment().isEmpty());
            for (long offset : List.of(1L, 2L)) {
                write(producer, "output")
                        .sendOffsetsToTransaction(
                                Map.of(partition, new OffsetAndMetadata(offset)), member.groupMetadata());
                assertThat(stableOffsetError()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT);
                if (offset == 1) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
                assertThat(member.committed(Set.of(partition)).values())
                        .extracting(OffsetAndMetadata::offset)
                        .containsExactly(1L);
            }
        }
    }

    @Test
    void theTimeoutFreesTheOffsetsAndRecordsOfADeadProducer() throws Exception {
        try (var reader = DataClients.consumer(
                cluster.kafkaBootstrap(), name, Map.of("group.id", name, "isolation.level", "read_committed"))) {
            reader.commitSync(Map.of(partition, new OffsetAndMetadata(0)));
            InitProducerIdResponseData producer = init(300);
            add(broker, producer);
            // The timeout may come first, and then these two are refused.
            produce(11, producer, 0);
            sendOffset(producer, 7);

            await(() -> state() == TransactionState.COMPLETE_ABORT);
            assertThat(reader.committed(Set.of(partition)).values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(0L);
            assertThat(fetch(1).lastStableOffset()).isEqualTo(fetch(1).highWatermark());
            assertThat(produce(11, producer, 1)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        }
    }

    @Test
    void aNewProducerFencesTheOldOneAndAbortsItsTransaction() throws Exception {
        try (var old = start();
                var reader = reader("read_committed")) {
            write(old, "zombie");
            try (var current = start()) {
                assertThatThrownBy(old::commitTransaction).isInstanceOf(ProducerFencedException.class);
                write(current, "kept").commitTransaction();
            }
            assertThat(values(reader, 1)).containsExactly("kept");
        }
    }

    @Test
    void anEmptyTransactionEndsEitherWayWithoutFencingItsProducer() throws Exception {
        try (var producer = start();
                var reader = reader("read_committed")) {
            write(producer, "before").commitTransaction();
            producer.beginTransaction();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.commitTransaction();
            write(producer, "after").commitTransaction();
            assertThat(values(reader, 2)).containsExactly("before", "after");
        }
    }

    @Test
    void anAdministratorFindsAndAbortsAnOpenTransaction() throws Exception {
        try (var producer = start()) {
            write(producer, "stuck");
            ProducerState open = admin.describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .get(0);
            assertThat(open.currentTransactionStartOffset()).hasValue(0);
            assertThat(open.coordinatorEpoch()).isEmpty();
            assertThat(admin.listTransactions(new ListTransactionsOptions()
                                    .filterProducerIds(LongStream.rangeClosed(0, 100_000)
                                            .mapToObj(later -> open.producerId() + later)
                                            .toList())
                                    .filterStates(List.of(TransactionState.ONGOING)))
                            .all()
                            .get())
                    .extracting(TransactionListing::transactionalId)
                    .containsExactly(name);
            assertThat(admin.describeTransactions(List.of(name))
                            .description(name)
                            .get()
                            .topicPartitions())
                    .containsExactly(partition);

            admin.abortTransaction(
                            new AbortTransactionSpec(partition, open.producerId(), (short) open.producerEpoch(), 0))
                    .all()
                    .get();

            await(() -> fetch(1).lastStableOffset() == 2);
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
            assertThat(admin.describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers())
                    .singleElement()
                    .satisfies(ended -> assertThat(ended.coordinatorEpoch()).hasValue(0));
        }
    }

    /** As Flink does after a restart: it knows the checkpointed pair, but not whether the commit was sent. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void anotherConnectionCommitsAndRepeatsTheCommitInEitherVersion(int version) throws Exception {
        InitProducerIdResponseData producer = init(60_000);
        assertThat(producer.producerEpoch()).isZero();
        assertThat(produce(12, producer, 0)).isEqualTo(Errors.NONE);
        try (KafkaSocket restarted = new KafkaSocket(cluster.kafkaBootstrap())) {
            assertThat(end(restarted, version, producer, true)).isEqualTo(Errors.NONE);
            await(() -> state() == TransactionState.COMPLETE_COMMIT);
            assertThat(end(restarted, 4, producer, true)).isEqualTo(Errors.NONE);
            assertThat(end(restarted, 4, producer, false)).isEqualTo(Errors.INVALID_TXN_STATE);
        }
    }

    @Test
    void aWriteToAPartitionThatWasNotAddedIsRefusedInItsVersionsTerms() throws Exception {
        InitProducerIdResponseData producer = init(60_000);
        assertThat(produce(10, producer, 0)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(produce(11, producer, 0)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(fetch(0).highWatermark()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayedEndOnAnAbandonedConnectionDoesNotEndTheNextTransaction(boolean namesSoftware) throws Exception {
        InitProducerIdResponseData producer = init(60_000);
        try (KafkaSocket abandoned = connect(namesSoftware);
                KafkaSocket current = connect(namesSoftware)) {
            add(abandoned, producer);
            // A client that names its software must repeat the request once. KafkaJS does not, and cannot.
            assertThat(end(current, 1, producer, true))
                    .isEqualTo(namesSoftware ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE);
            await(() -> end(current, 1, producer, true) == Errors.NONE);
            add(current, producer);

            assertThat(end(abandoned, 1, producer, true)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);

            assertThat(state()).isEqualTo(TransactionState.ONGOING);
            assertThat(end(current, 1, producer, false)).isEqualTo(Errors.NONE);
        }
    }

    private KafkaSocket connect(boolean namesSoftware) throws Exception {
        KafkaSocket socket = new KafkaSocket(cluster.kafkaBootstrap());
        var request = new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1");
        socket.call(namesSoftware ? 3 : 2, request, new ApiVersionsResponseData());
        return socket;
    }

    private KafkaProducer<String, String> start() {
        var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of("transactional.id", name, "linger.ms", 0));
        producer.initTransactions();
        return producer;
    }

    private KafkaProducer<String, String> write(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(name, 0, null, value)).get();
        return producer;
    }

    private KafkaConsumer<String, String> reader(String isolation) {
        return DataClients.consumer(cluster.kafkaBootstrap(), name, Map.of("isolation.level", isolation));
    }

    private TransactionState state() throws Exception {
        return admin.describeTransactions(List.of(name)).description(name).get().state();
    }

    private PartitionData fetch(int isolationLevel) throws Exception {
        FetchRequestData request = KafkaSocket.fetchRequest(name, Uuid.ZERO_UUID, 0);
        return broker.fetch(12, request.setIsolationLevel((byte) isolationLevel));
    }

    private Errors stableOffsetError() throws Exception {
        var wanted = new OffsetFetchRequestData.OffsetFetchRequestTopic()
                .setName(name)
                .setPartitionIndexes(List.of(0));
        var request = new OffsetFetchRequestData()
                .setGroupId(name)
                .setRequireStable(true)
                .setTopics(List.of(wanted));
        OffsetFetchResponseData response = new OffsetFetchResponseData();
        await(() -> broker.call(7, request, response).errorCode() == 0);
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    private InitProducerIdResponseData init(int timeoutMs) throws Exception {
        var find = new FindCoordinatorRequestData().setKeyType((byte) 1).setKey(name);
        await(() -> broker.call(3, find, new FindCoordinatorResponseData()).errorCode() == 0);
        var request = new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(timeoutMs);
        InitProducerIdResponseData response = new InitProducerIdResponseData();
        await(() -> broker.call(4, request, response).errorCode() == 0);
        return response;
    }

    private void add(KafkaSocket over, InitProducerIdResponseData producer) throws Exception {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(name)
                .setV3AndBelowProducerId(producer.producerId())
                .setV3AndBelowProducerEpoch(producer.producerEpoch());
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                        .setName(name)
                        .setPartitions(List.of(0)));
        await(() -> over.call(3, request, new AddPartitionsToTxnResponseData())
                        .resultsByTopicV3AndBelow()
                        .find(name)
                        .resultsByPartition()
                        .find(0)
                        .partitionErrorCode()
                == 0);
    }

    /** Repeats the write while the partition cannot reach the coordinator. */
    private Errors produce(int version, InitProducerIdResponseData producer, int sequence) throws Exception {
        MemoryRecords batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId(),
                producer.producerEpoch(),
                sequence,
                new SimpleRecord(new byte[1]));
        var request = KafkaSocket.produceRequest(name, batch).setTransactionalId(name);
        Errors error;
        do {
            var results = broker.call(version, request, new ProduceResponseData())
                    .responses()
                    .iterator()
                    .next();
            error = Errors.forCode(results.partitionResponses().get(0).errorCode());
        } while (error == Errors.NOT_ENOUGH_REPLICAS);
        return error;
    }

    private Errors sendOffset(InitProducerIdResponseData producer, long offset) throws Exception {
        var wanted = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition().setCommittedOffset(offset);
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(name)
                .setGroupId(name)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(name)
                        .setPartitions(List.of(wanted))));
        var response = broker.call(5, request, new TxnOffsetCommitResponseData());
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    private Errors end(KafkaSocket over, int version, InitProducerIdResponseData producer, boolean commit)
            throws Exception {
        var request = new EndTxnRequestData()
                .setTransactionalId(name)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setCommitted(commit);
        return Errors.forCode(
                over.call(version, request, new EndTxnResponseData()).errorCode());
    }
}
