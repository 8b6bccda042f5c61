// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.Batches.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Reads and deletes records. */
final class DataSteps {
    private static final int MIB = 1 << 20;
    private static final int TOPIC_ID_VERSION = 13;

    private final Client client;

    DataSteps(Client client) {
        this.client = client;
    }

    static ProduceRequestData produceRequest(Client client, String topic, Map<Integer, MemoryRecords> batches) {
        TopicProduceData data = new TopicProduceData().setName(topic).setTopicId(client.names.id(topic));
        batches.forEach((partition, batch) -> data.partitionData()
                .add(new PartitionProduceData().setIndex(partition).setRecords(batch)));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(data);
        return request;
    }

    void initProducer(Dice dice) {
        var request =
                new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(dice.any(-1, 60_000));
        if (dice.oneIn(3)) {
            request.setProducerId(dice.any(1_000_001, -1))
                    .setProducerEpoch(dice.any(0, -1).shortValue());
        }
        client.await(
                "the broker has producer ids",
                () -> client.<InitProducerIdResponseData>ask(new InitProducerIdRequestData().setTransactionalId(null))
                                .errorCode()
                        == 0);
        client.call(request);
    }

    void fetch(Dice dice) {
        FetchRequestData request = new FetchRequestData()
                .setMaxBytes(dice.mostly(MIB, 0, 1, 200, Integer.MAX_VALUE))
                .setMinBytes(dice.mostly(1, 0, -1, MIB))
                .setMaxWaitMs(dice.mostly(0, -1, 5))
                .setIsolationLevel((byte) dice.below(2));
        for (String topic : dice.few(client::topic)) {
            request.topics()
                    .add(fetchTopic(
                            client,
                            topic,
                            dice.few(client::partition).stream()
                                    .map(partition -> new FetchPartition()
                                            .setPartition(partition)
                                            .setFetchOffset(dice.mostly(
                                                    dice.oneIn(2) ? 0L : dice.below(8), -1L, Long.MAX_VALUE))
                                            .setCurrentLeaderEpoch(leaderEpoch(dice))
                                            .setPartitionMaxBytes(dice.mostly(MIB, 0, 1, 200)))
                                    .toList()));
        }
        fetchWithLimits(request, client.version(ApiKeys.FETCH));
    }

    /** A partition with a small limit is first fetched alone. Both systems then return the batch that only Tidemark adds later. */
    void fetchWithLimits(FetchRequestData request, short version) {
        Map<String, String> firstBatches = new TreeMap<>();
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                if (partition.partitionMaxBytes() < MIB) {
                    fetch(
                            request.duplicate()
                                    .setTopics(List.of(fetchTopic(client, topic.topic(), List.of(partition)))),
                            version);
                    String place = place(topic, partition, version);
                    firstBatches.put(place, client.last().getOrDefault(place + "/records", "none"));
                }
            }
        }
        firstBatches.forEach(
                (place, batch) -> client.expect("partition-limit", Map.of("partition", place, "first", batch)));
        fetch(request, version);
    }

    private String place(FetchTopic topic, FetchPartition partition, short version) {
        return client.place(
                version < TOPIC_ID_VERSION ? topic.topic() : client.names.describe(topic.topicId()),
                partition.partition());
    }

    /** Clients treat a null list of aborted transactions like an empty one. */
    FetchResponseData fetch(FetchRequestData request, short version) {
        for (FetchTopic topic : request.topics()) {
            if (AclSteps.isHidden(client, topic.topic())) {
                topic.partitions()
                        .forEach(partition ->
                                client.expect("hidden-topic", Map.of("partition", place(topic, partition, version))));
            }
        }
        return client.call(
                request, version, response -> response.responses().forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.abortedTransactions() == null)
                        .forEach(partition -> partition.setAbortedTransactions(List.of()))));
    }

    static FetchTopic fetchTopic(Client client, String topic, List<FetchPartition> partitions) {
        return new FetchTopic()
                .setTopic(topic)
                .setTopicId(client.names.id(topic))
                .setPartitions(partitions);
    }

    /** Opens a session, writes, fetches what changed and closes the session. */
    void fetchInSession(Dice dice) {
        short version = (short) Math.max(7, client.version(ApiKeys.FETCH));
        String topic = client.tag("session", client.topic());
        List<FetchPartition> partitions = Stream.of(0, 1)
                .map(partition -> new FetchPartition()
                        .setPartition(partition)
                        .setPartitionMaxBytes(MIB)
                        .setFetchOffset(offset(client, topic, partition, ListOffsetsRequest.LATEST_TIMESTAMP)))
                .toList();
        int session = fetch(
                        new FetchRequestData()
                                .setSessionEpoch(0)
                                .setTopics(List.of(fetchTopic(client, topic, partitions))),
                        version)
                .sessionId();
        client.call(produceRequest(client, topic, Map.of(dice.below(2), Batches.generate(client, dice, Writer.NONE))));
        FetchRequestData next = new FetchRequestData().setSessionId(session).setSessionEpoch(dice.any(1, 1, 1, 2));
        if (dice.oneIn(3)) {
            next.setForgottenTopicsData(List.of(new ForgottenTopic()
                    .setTopic(topic)
                    .setTopicId(client.names.id(topic))
                    .setPartitions(List.of(0))));
        }
        if (AclSteps.isHidden(client, topic)) {
            FetchTopic hidden = fetchTopic(client, topic, partitions);
            partitions.forEach(
                    partition -> client.expect("hidden-topic", Map.of("partition", place(hidden, partition, version))));
        }
        fetch(next, version);
        fetch(new FetchRequestData().setSessionId(session).setSessionEpoch(-1), version);
        fetch(next, version);
    }

    /** None, the first, an impossible one, or one far ahead. */
    private static int leaderEpoch(Dice dice) {
        return dice.mostly(-1, 0, -2, 100);
    }

    void listOffsets(Dice dice) {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setIsolationLevel((byte) dice.below(2))
                .setTimeoutMs(30_000);
        for (String topic : dice.few(client::topic)) {
            List<ListOffsetsPartition> partitions = new ArrayList<>();
            for (int partition : dice.few(client::partition)) {
                long time = dice.mostly(
                        dice.any(-1L, -2L, -3L, client.names.time(dice.below(110))),
                        -4L,
                        -5L,
                        -100L,
                        0L,
                        Long.MAX_VALUE);
                if (time == ListOffsetsRequest.MAX_TIMESTAMP
                        && offset(client, topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP) > 0) {
                    observeLargest(topic, partition);
                    time = ListOffsetsRequest.EARLIEST_TIMESTAMP;
                }
                partitions.add(new ListOffsetsPartition()
                        .setPartitionIndex(partition)
                        .setTimestamp(time)
                        .setCurrentLeaderEpoch(leaderEpoch(dice)));
            }
            if (!partitions.isEmpty() && dice.isOdd()) {
                partitions.add(client.tag("repeated", partitions.get(0)));
            }
            request.topics().add(new ListOffsetsTopic().setName(topic).setPartitions(partitions));
        }
        listOffsets(client, request, client.version(ApiKeys.LIST_OFFSETS));
    }

    /** Which of several batches has the largest append time depends on the broker's clock. Kafka merges repeated errors. */
    static void listOffsets(Client client, ListOffsetsRequestData request, short version) {
        client.<ListOffsetsResponseData>call(request, version, response -> response.topics()
                .forEach(topic ->
                        topic
                                .setPartitions(
                                        topic.partitions().stream().distinct().toList())
                                .partitions()
                                .stream()
                                .filter(partition -> client.names
                                        .describeTime(partition.timestamp())
                                        .equals("now"))
                                .forEach(partition -> partition.setOffset(-1))));
    }

    /** After a deletion, compares the offset of the largest timestamp with the records that remain. */
    void observeLargest(String topic, int partition) {
        long start = offset(client, topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        FetchResponseData fetched = client.ask(read(client, topic, partition, start));
        long expected = -1;
        long largestMs = Long.MIN_VALUE;
        for (var record : records(fetched).records()) {
            if (record.offset() >= start && record.timestamp() > largestMs) {
                expected = record.offset();
                largestMs = record.timestamp();
            }
        }
        long found = offset(client, topic, partition, ListOffsetsRequest.MAX_TIMESTAMP);
        client.expect("largest-after-deletion", Map.of("partition", client.place(topic, partition)));
        client.observe(
                client.place(topic, partition) + "/largest",
                found == expected ? "remaining" : found >= 0 && found < start ? "deleted" : found);
    }

    static FetchRequestData read(Client client, String topic, int partition, long offset) {
        FetchPartition wanted = new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(8 * MIB);
        return new FetchRequestData().setTopics(List.of(fetchTopic(client, topic, List.of(wanted))));
    }

    static MemoryRecords records(FetchResponseData ofOnePartition) {
        return (MemoryRecords)
                ofOnePartition.responses().get(0).partitions().get(0).records();
    }

    static ListOffsetsRequestData offsetRequest(String topic, int partition, long time) {
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition()
                                .setPartitionIndex(partition)
                                .setTimestamp(time)))));
    }

    /** An offset by time, or -1 after an error. It is not recorded. */
    static long offset(Client client, String topic, int partition, long time) {
        ListOffsetsResponseData response = client.ask(offsetRequest(topic, partition, time));
        return response.topics().isEmpty()
                ? -1
                : response.topics().get(0).partitions().get(0).offset();
    }

    void epochEnd(Dice dice) {
        if (AclSteps.hasClusterGrant(client, AclOperation.CLUSTER_ACTION)) {
            return;
        }
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(client.topic())
                        .setPartitions(dice.few(client::partition).stream()
                                .map(partition -> new OffsetForLeaderPartition()
                                        .setPartition(partition)
                                        .setLeaderEpoch(dice.any(0, 0, -1, 100))
                                        .setCurrentLeaderEpoch(leaderEpoch(dice)))
                                .toList()));
        client.call(request);
    }

    void describeProducers(Dice dice) {
        var request = new DescribeProducersRequestData();
        for (String topic : dice.few(client::topic)) {
            request.topics()
                    .add(new DescribeProducersRequestData.TopicRequest()
                            .setName(topic)
                            .setPartitionIndexes(dice.few(client::partition)));
        }
        client.call(request);
    }

    void deleteRecords(Dice dice) {
        client.call(new DeleteRecordsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(List.of(new DeleteRecordsTopic()
                        .setName(client.topic())
                        .setPartitions(dice.few(client::partition).stream()
                                .map(partition -> new DeleteRecordsPartition()
                                        .setPartitionIndex(partition)
                                        .setOffset(dice.any(-2L, -1L, 0L, 1L, 3L, 1_000L)))
                                .toList()))));
    }
}
