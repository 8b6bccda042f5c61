// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Two transactional producers with their own topic and group. Each start of a producer selects a transaction version. Every
 * step waits for the markers that it causes, and only the direction in which an epoch changes is compared.
 */
final class TransactionSteps {
    private static final int TIMEOUT_MS = 600_000;
    private static final Object VERIFICATION = new Object();
    private static final Set<String> TRANSIENT = Set.of(
            "CONCURRENT_TRANSACTIONS",
            "COORDINATOR_LOAD_IN_PROGRESS",
            "COORDINATOR_NOT_AVAILABLE",
            "NOT_COORDINATOR",
            "NOT_ENOUGH_REPLICAS");

    final String topic;
    final String group;
    final List<Producer> producers;

    private final Client client;
    private final TopicSteps topics;
    private boolean hasSetUp;

    /** A producer id with an epoch. */
    record Epoch(long id, int epoch) {}

    /** What a client library keeps. */
    static final class Producer {
        final String name;
        Epoch current = new Epoch(-1, -1);
        Epoch previous = current;
        private final Map<Integer, Integer> sequences = new HashMap<>();
        private boolean isVersion2;

        Producer(String name) {
            this.name = name;
        }

        private void continueAs(long id, int epoch) {
            if (!current.equals(new Epoch(id, epoch))) {
                previous = current.id < 0 ? new Epoch(id, epoch) : current;
                current = new Epoch(id, epoch);
                sequences.clear();
            }
        }
    }

    TransactionSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
        topic = client.names.of("t");
        group = client.names.of("txn");
        producers = List.of(new Producer(client.names.of("x1")), new Producer(client.names.of("x2")));
    }

    /** The group gets an offset, so that it stays while its other offsets are pending. */
    void setUp() {
        if (hasSetUp) {
            return;
        }
        hasSetUp = true;
        topics.add(topic, 2, Map.of());
        topics.awaitChanges();
        client.ask(plainCommit(0, 0));
        exchange(new FindCoordinatorRequestData().setKeyType((byte) 1).setCoordinatorKeys(List.of("any")), 4);
        for (Producer producer : producers) {
            start(producer);
            producer.isVersion2 = producer.equals(producers.get(1));
        }
    }

    private void start(Producer producer) {
        InitProducerIdResponseData started = exchange(
                new InitProducerIdRequestData()
                        .setTransactionalId(producer.name)
                        .setTransactionTimeoutMs(TIMEOUT_MS),
                4);
        producer.continueAs(started.producerId(), started.producerEpoch());
    }

    void tearDown() {
        if (hasSetUp) {
            producers.forEach(this::start);
        }
    }

    Producer producer(Dice dice) {
        setUp();
        return producers.get(dice.below(2));
    }

    /** Usually the current pair. */
    private Epoch epoch(Dice dice, Producer producer) {
        Epoch current = producer.current;
        if (!dice.oneIn(8)) {
            return current;
        } else if (dice.oneIn(3)) {
            return dice.oneIn(2)
                    ? client.tag("unknown-producer", new Epoch(900_000_000, 0))
                    : client.tag("future-epoch", new Epoch(current.id, current.epoch + 5));
        }
        return producer.previous.equals(current) ? current : client.tag("previous-epoch", producer.previous);
    }

    private String id(Dice dice, Producer producer) {
        return dice.isOdd() ? client.tag("unknown-id", client.names.of("missing")) : producer.name;
    }

    /** Only Kafka lets a request under another id join an open transaction. */
    private String writingId(Dice dice, Producer producer, boolean mayBeUnknown) {
        return dice.isOdd() && !state(producer).equals("Ongoing") && mayBeUnknown
                ? client.tag("unknown-id", client.names.of("missing"))
                : producer.name;
    }

    private int version(ApiKeys api, Dice dice, boolean isVersion2, int firstOfVersion2) {
        int lowest = api == ApiKeys.PRODUCE ? 3 : 0;
        return isVersion2 ? firstOfVersion2 : lowest + dice.below(firstOfVersion2 - lowest);
    }

    void init(Dice dice) {
        Producer producer = producer(dice);
        short version = client.version(ApiKeys.INIT_PRODUCER_ID);
        InitProducerIdRequestData request = new InitProducerIdRequestData()
                .setTransactionalId(dice.mostly(producer.name, ""))
                .setTransactionTimeoutMs(dice.mostly(TIMEOUT_MS, 0, -1, Integer.MAX_VALUE));
        if (version >= 3 && dice.oneIn(2)) {
            Epoch sent = client.tag("resumes", epoch(dice, producer));
            request.setProducerId(sent.id).setProducerEpoch((short) sent.epoch);
            if (!producer.isVersion2
                    && client.hasTag("previous-epoch")
                    && state(producer).startsWith("Complete")) {
                expectUsedEpoch(version);
            }
        }
        boolean isVersion2 = dice.oneIn(2);
        tagState(producer);
        this.<InitProducerIdResponseData>call(request, version, response -> {
            int change = Integer.signum(response.producerEpoch() - producer.current.epoch);
            if (response.errorCode() == 0) {
                producer.continueAs(response.producerId(), response.producerEpoch());
                producer.isVersion2 = isVersion2;
            }
            response.setProducerEpoch((short) change);
        });
        awaitMarkers(producer);
        if (client.hasTag("Ongoing") && (client.hasTag("previous-epoch") || client.hasTag("future-epoch"))) {
            observeAfterStaleInit(producer);
        }
    }

    /** In version 1 a transaction does not raise the epoch, so any of them has used the current one. */
    private void expectUsedEpoch(int version) {
        client.expect("used-epoch", Map.of("fenced", version < 4 ? "INVALID_PRODUCER_EPOCH" : "PRODUCER_FENCED"));
    }

    private void observeAfterStaleInit(Producer producer) {
        client.expect("stale-init", Map.of("id", client.text(producer.name)));
        client.observe(client.text(producer.name) + "/state", client.tag(Client.UNDONE, state(producer)));
        start(producer);
    }

    /** A write and a commit under another id, and the InitProducerId of a fenced producer during and after a transaction. */
    void provokeKnownDifferences() {
        setUp();
        Producer producer = client.tag(Client.UNDONE, new Producer(client.names.of("x3")));
        start(producer);
        start(producer);
        open(producer);
        Epoch sent = producer.current;
        String other = client.names.of("missing");
        client.expect("other-id");
        call(
                DataSteps.produceRequest(client, topic, Map.of(0, batch(sent, 1, 0)))
                        .setTransactionalId(other),
                11,
                any -> {});
        client.expect("other-id");
        call(commitOffset(other, sent), 4, any -> {});
        call(resume(producer, new Epoch(sent.id, sent.epoch + 5)), 4, any -> {});
        awaitMarkers(producer);
        observeAfterStaleInit(producer);

        InitProducerIdResponseData resumed = exchange(resume(producer, producer.current), 4);
        producer.continueAs(resumed.producerId(), resumed.producerEpoch());
        open(producer);
        exchange(
                new EndTxnRequestData()
                        .setTransactionalId(producer.name)
                        .setProducerId(producer.current.id)
                        .setProducerEpoch((short) producer.current.epoch),
                3);
        awaitMarkers(producer);
        expectUsedEpoch(4);
        this.<InitProducerIdResponseData>call(
                resume(producer, producer.previous), 4, response -> response.setProducerEpoch((short) 0));
    }

    private static InitProducerIdRequestData resume(Producer producer, Epoch sent) {
        return new InitProducerIdRequestData()
                .setTransactionalId(producer.name)
                .setTransactionTimeoutMs(TIMEOUT_MS)
                .setProducerId(sent.id)
                .setProducerEpoch((short) sent.epoch);
    }

    /** Adds partition 0 and the group to a transaction, and uses both. */
    private void open(Producer producer) {
        Epoch sent = producer.current;
        exchange(addPartitions(producer.name, sent, topic, List.of(0)), 3);
        exchange(addOffsets(producer.name, sent), 3);
        exchange(
                DataSteps.produceRequest(client, topic, Map.of(0, batch(sent, 0, 0)))
                        .setTransactionalId(producer.name),
                11);
        exchange(commitOffset(producer.name, sent), 4);
    }

    private TxnOffsetCommitRequestData commitOffset(String id, Epoch sent) {
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setProducerId(sent.id)
                .setProducerEpoch((short) sent.epoch)
                .setGroupId(group)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()))));
    }

    private static AddPartitionsToTxnRequestData addPartitions(
            String id, Epoch sent, String name, List<Integer> partitions) {
        AddPartitionsToTxnRequestData add = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(sent.id)
                .setV3AndBelowProducerEpoch((short) sent.epoch);
        add.v3AndBelowTopics().add(new AddPartitionsToTxnTopic().setName(name).setPartitions(partitions));
        return add;
    }

    private AddOffsetsToTxnRequestData addOffsets(String id, Epoch sent) {
        return new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(sent.id)
                .setProducerEpoch((short) sent.epoch)
                .setGroupId(group);
    }

    private MemoryRecords batch(Epoch sent, int sequence, int timeMs) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                sent.id,
                (short) sent.epoch,
                sequence,
                new SimpleRecord(client.names.time(timeMs), Batches.bytes("v")));
    }

    /** Writes to one or two partitions. In version 1 it usually adds them first. */
    void produce(Dice dice) {
        Producer producer = producer(dice);
        List<Integer> partitions = dice.few(() -> dice.mostly(dice.below(2), 2));
        if (!producer.isVersion2 && !dice.oneIn(8)) {
            Epoch sent = epoch(dice, producer);
            var add = addPartitions(
                    id(dice, producer),
                    sent,
                    dice.mostly(topic, client.names.of("missing"), "__consumer_offsets"),
                    partitions.isEmpty() ? List.of(0) : partitions);
            call(add, client.version(ApiKeys.ADD_PARTITIONS_TO_TXN), response -> {});
        }
        Epoch sent = epoch(dice, producer);
        boolean isWritten = write(dice, producer, sent, partitions, 0);
        if (isWritten && dice.oneIn(12)) {
            write(dice, producer, sent, partitions, client.tag("sequence-gap", 1));
        }
    }

    /** Returns whether every batch was acknowledged. */
    private boolean write(Dice dice, Producer producer, Epoch sent, List<Integer> partitions, int skipped) {
        Map<Integer, Integer> before = Map.copyOf(producer.sequences);
        Map<Integer, MemoryRecords> batches = new TreeMap<>();
        partitions.forEach(partition -> batches.put(
                partition, batch(sent, producer.sequences.getOrDefault(partition, 0) + skipped, dice.below(100))));
        this.<ProduceResponseData>call(
                DataSteps.produceRequest(client, topic, batches)
                        .setAcks(dice.mostly(-1, 1).shortValue())
                        .setTransactionalId(dice.isOdd() ? null : writingId(dice, producer, true)),
                version(ApiKeys.PRODUCE, dice, producer.isVersion2, 12),
                response -> response.responses().forEach(results -> results.partitionResponses().stream()
                        .filter(result -> result.errorCode() == 0)
                        .forEach(result -> producer.sequences.merge(result.index(), 1 + skipped, Integer::sum))));
        return partitions.stream().noneMatch(each -> Objects.equals(before.get(each), producer.sequences.get(each)));
    }

    void producePlain(Dice dice) {
        setUp();
        MemoryRecords batch = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(client.names.time(dice.below(100)), Batches.bytes("plain")));
        client.call(DataSteps.produceRequest(client, topic, Map.of(dice.below(2), batch)));
    }

    void sendOffsets(Dice dice) {
        Producer producer = producer(dice);
        if (dice.oneIn(5)) {
            client.call(plainCommit(dice.below(2), dice.below(50)));
            return;
        }
        if (!producer.isVersion2 && !dice.oneIn(8)) {
            Epoch sent = epoch(dice, producer);
            call(addOffsets(id(dice, producer), sent), client.version(ApiKeys.ADD_OFFSETS_TO_TXN), response -> {});
        }
        int version = version(ApiKeys.TXN_OFFSET_COMMIT, dice, producer.isVersion2, 5);
        Epoch sent = epoch(dice, producer);
        // With an old epoch and an unknown id, Kafka reports the epoch and Tidemark the id.
        boolean isOld = sent.equals(producer.previous) && !sent.equals(producer.current);
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setTransactionalId(writingId(dice, producer, !isOld))
                .setProducerId(sent.id)
                .setProducerEpoch((short) sent.epoch)
                .setGroupId(group);
        if (version >= 3 && dice.oneIn(8)) {
            request.setMemberId(dice.any("", "stranger")).setGenerationIdOrMemberEpoch(dice.any(-1, 0, 5));
        }
        request.topics()
                .add(new TxnOffsetCommitRequestTopic()
                        .setName(dice.mostly(topic, client.names.of("missing")))
                        .setPartitions(dice.few(client::partition).stream()
                                .map(partition -> new TxnOffsetCommitRequestPartition()
                                        .setPartitionIndex(partition)
                                        .setCommittedOffset(dice.mostly(dice.below(50), -1))
                                        .setCommittedLeaderEpoch(dice.any(-1, 0))
                                        .setCommittedMetadata(
                                                dice.orNull("m".repeat(dice.mostly(dice.below(3), 4_097)))))
                                .toList()));
        call(request, version, response -> {});
    }

    private OffsetCommitRequestData plainCommit(int partition, long offset) {
        var committed = new OffsetCommitRequestPartition().setPartitionIndex(partition);
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(committed.setCommittedOffset(offset)))));
    }

    /** Ends the transaction, and sometimes repeats the request with either outcome. */
    void end(Dice dice) {
        Producer producer = producer(dice);
        Epoch sent = epoch(dice, producer);
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(id(dice, producer))
                .setProducerId(sent.id)
                .setProducerEpoch((short) sent.epoch);
        for (int attempts = dice.any(1, 1, 1, 2); attempts > 0; attempts--) {
            int version = version(ApiKeys.END_TXN, dice, producer.isVersion2, 5);
            tagState(producer);
            this.<EndTxnResponseData>call(request.duplicate().setCommitted(!dice.oneIn(3)), version, response -> {
                if (response.errorCode() == 0 && response.producerId() >= 0) {
                    producer.continueAs(response.producerId(), response.producerEpoch());
                    response.setProducerEpoch((short) Integer.signum(response.producerEpoch() - sent.epoch));
                }
            });
            awaitMarkers(producer);
        }
    }

    private void tagState(Producer producer) {
        client.tag(state(producer), producer);
    }

    private String state(Producer producer) {
        DescribeTransactionsResponseData described =
                exchange(new DescribeTransactionsRequestData().setTransactionalIds(List.of(producer.name)), 0);
        return described.transactionStates().get(0).transactionState();
    }

    private void awaitMarkers(Producer producer) {
        client.await("the markers are written", () -> !state(producer).startsWith("Prepare"));
    }

    /** Records the response, after {@code trim} has removed what must not be compared. */
    <T extends ApiMessage> void call(ApiMessage request, int version, Consumer<T> trim) {
        T response = exchange(request, version);
        trim.accept(response);
        client.record(request, (short) version, response);
    }

    /** Repeats a request while a coordinator is busy, as clients do. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // An API has one response class.
    private <T extends ApiMessage> T exchange(ApiMessage request, int version) {
        AtomicReference<ApiMessage> last = new AtomicReference<>();
        client.await("the transaction coordinator responds", () -> {
            ApiMessage response;
            // Kafka gives all requests that it verifies together the error code of the first one's version.
            synchronized (client.broker.appliesLate() ? VERIFICATION : this) {
                client.connection.send(request, (short) version);
                response = client.connection.receive(ApiKeys.forId(request.apiKey()), (short) version);
            }
            last.set(requireNonNull(response, "the connection closed"));
            return Fields.of(response, client.names).values().stream().noneMatch(TRANSIENT::contains);
        });
        return (T) requireNonNull(last.get());
    }
}
