// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.TransactionSteps.Producer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What consumers and administrators see of the transactions of {@link TransactionSteps}. */
final class IsolationSteps {
    private final Client client;
    private final TransactionSteps transactions;

    IsolationSteps(Client client, TransactionSteps transactions) {
        this.client = client;
        this.transactions = transactions;
    }

    /** 1 or 2 for the ids that the broker gave to the two producers. */
    private long alias(long producerId) {
        for (int i = 0; i < transactions.producers.size(); i++) {
            if (transactions.producers.get(i).current.id() == producerId) {
                return i + 1L;
            }
        }
        return producerId;
    }

    void fetch(Dice dice) {
        transactions.setUp();
        int partition = dice.below(2);
        long end = DataSteps.offset(client, transactions.topic, partition, -1);
        FetchPartition wanted = new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(dice.oneIn(2) ? 0 : Math.max(0, end - dice.below(6)))
                .setPartitionMaxBytes(1 << 20);
        FetchRequestData request = new FetchRequestData()
                .setIsolationLevel((byte) (dice.oneIn(4) ? 0 : 1))
                .setTopics(List.of(DataSteps.fetchTopic(client, transactions.topic, List.of(wanted))));
        List<String> batches = new ArrayList<>();
        client.<FetchResponseData>call(request, client.version(ApiKeys.FETCH), response -> {
            var result = response.responses().get(0).partitions().get(0);
            ((MemoryRecords) result.records()).batches().forEach(batch -> batches.add(describe(batch)));
            Map<Long, Long> lastOffsets = new HashMap<>();
            ((MemoryRecords) result.records())
                    .batches()
                    .forEach(batch -> lastOffsets.put(batch.producerId(), batch.lastOffset()));
            result.setRecords(MemoryRecords.EMPTY);
            if (result.abortedTransactions() == null) {
                result.setAbortedTransactions(new ArrayList<>());
            }
            // Kafka also lists transactions of which the response has no batch.
            result.abortedTransactions()
                    .removeIf(aborted -> aborted.firstOffset() > lastOffsets.getOrDefault(aborted.producerId(), -1L));
            result.abortedTransactions().forEach(aborted -> aborted.setProducerId(alias(aborted.producerId())));
            result.abortedTransactions().sort(Comparator.comparingLong(aborted -> aborted.firstOffset()));
        });
        client.observe("batches", batches.size() > 8 ? Fields.digest(batches.toString()) : batches);
    }

    private String describe(RecordBatch batch) {
        Object content = batch.isControlBatch()
                ? ControlRecordType.parse(batch.iterator().next().key())
                : batch.baseSequence();
        return batch.baseOffset() + (batch.isTransactional() ? "x" + alias(batch.producerId()) : "") + ":" + content;
    }

    void listOffsets(Dice dice) {
        transactions.setUp();
        ListOffsetsPartition wanted = new ListOffsetsPartition()
                .setPartitionIndex(dice.below(2))
                .setTimestamp(dice.any(-1L, -1L, client.names.time(dice.below(110))));
        client.call(new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setIsolationLevel((byte) (dice.oneIn(4) ? 0 : 1))
                .setTopics(List.of(
                        new ListOffsetsTopic().setName(transactions.topic).setPartitions(List.of(wanted)))));
    }

    void fetchOffsets(Dice dice) {
        transactions.setUp();
        var named = new OffsetFetchRequestTopics().setName(transactions.topic).setPartitionIndexes(List.of(0, 1));
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setRequireStable(dice.oneIn(2))
                .setGroups(List.of(new OffsetFetchRequestGroup()
                        .setGroupId(transactions.group)
                        .setTopics(dice.oneIn(3) ? null : List.of(named))));
        client.call(request, (short) (8 + dice.below(2)));
    }

    void administer(Dice dice) {
        Producer producer = transactions.producer(dice);
        switch (dice.below(9)) {
            case 0 -> findCoordinator(producer);
            case 1, 2 -> describeProducers();
            case 3, 4 -> describe(dice, producer);
            case 5 -> abortNothing(producer);
            default -> list(dice, producer);
        }
    }

    private void findCoordinator(Producer producer) {
        short version = (short) Math.max(1, client.version(ApiKeys.FIND_COORDINATOR));
        FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKeyType((byte) 1);
        client.call(
                version < 4 ? request.setKey(producer.name) : request.setCoordinatorKeys(List.of(producer.name)),
                version);
    }

    private void describeProducers() {
        var wanted = new DescribeProducersRequestData.TopicRequest()
                .setName(transactions.topic)
                .setPartitionIndexes(List.of(0, 1));
        client.<DescribeProducersResponseData>call(
                new DescribeProducersRequestData()
                        .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                                List.of(wanted).iterator())),
                (short) 0,
                response -> response.topics().get(0).partitions().stream()
                        .flatMap(partition -> partition.activeProducers().stream())
                        .forEach(state -> state.setProducerId(alias(state.producerId()))
                                .setProducerEpoch(0)
                                .setCoordinatorEpoch(0)));
    }

    private void describe(Dice dice, Producer producer) {
        String id = dice.mostly(producer.name, client.names.of("missing"), "");
        transactions.<DescribeTransactionsResponseData>call(
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)),
                0,
                response -> response.transactionStates().forEach(state -> state.setProducerId(alias(state.producerId()))
                        .setProducerEpoch((short) (state.producerEpoch() - producer.current.epoch()))
                        .setTransactionStartTimeMs(
                                state.transactionState().equals("Ongoing")
                                        ? Long.signum(state.transactionStartTimeMs())
                                        : 0)));
    }

    /** Kafka would write the marker to one partition without its coordinator, so only a refusal can be compared. */
    private void abortNothing(Producer producer) {
        var missing = new WritableTxnMarkerTopic().setName(transactions.topic).setPartitionIndexes(List.of(9));
        client.call(new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(900_000_000)
                        .setProducerEpoch((short) producer.current.epoch())
                        .setTopics(List.of(missing)))));
    }

    private void list(Dice dice, Producer producer) {
        short version = client.version(ApiKeys.LIST_TRANSACTIONS);
        ListTransactionsRequestData request = new ListTransactionsRequestData();
        if (dice.oneIn(2)) {
            request.setStateFilters(dice.few(() -> dice.any("Ongoing", "Empty", "CompleteCommit", "Dead", "other")));
        }
        if (dice.oneIn(3)) {
            request.setProducerIdFilters(List.of(dice.any(producer.current.id(), -1L)));
        }
        if (version >= 1 && dice.oneIn(3)) {
            request.setStateFilters(List.of("Ongoing")).setDurationFilter(86_400_000);
        }
        if (version >= 2 && dice.oneIn(2)) {
            request.setTransactionalIdPattern(dice.any(".*x1", "x1", "", "("));
        }
        transactions.<ListTransactionsResponseData>call(request, version, response -> {
            response.transactionStates().removeIf(state -> !client.names.isOwn(state.transactionalId()));
            response.transactionStates().forEach(state -> state.setProducerId(alias(state.producerId())));
        });
    }
}
