// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.Batches.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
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
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Writes and reads records. Three idempotent producers and a plain one share the partitions. */
final class DataSteps {
    private static final int MIB = 1 << 20;

    private final Client client;
    /** The stored batches of each producer and partition. */
    private final Map<String, List<MemoryRecords>> written = new HashMap<>();

    /** The batches that were sent under each range of sequences, acknowledged or not. */
    private final Map<String, Set<MemoryRecords>> sent = new HashMap<>();

    /** The lowest sequence that each producer has sent to a partition since its last acknowledgement. */
    private final Map<String, Integer> refused = new HashMap<>();

    /** The offset at which each topic partition acknowledged a batch. */
    private final Map<List<Object>, Long> baseOffsets = new HashMap<>();

    private boolean hasRestarted;

    DataSteps(Client client) {
        this.client = client;
    }

    void onRestart() {
        hasRestarted = true;
    }

    void produce(Dice dice) {
        String topic = client.topic();
        int producer = dice.below(4);
        short acks = dice.mostly(dice.any(-1, -1, 1), 0, 0, 2).shortValue();
        Map<Integer, MemoryRecords> batches = new TreeMap<>();
        for (int partition : dice.few(client::partition)) {
            MemoryRecords batch = next(dice, producer, history(topic, partition, producer));
            if (producer != 0) {
                tagReusedSequences(topic, partition, batch, history(topic, partition, producer));
            }
            if (producer != 0
                    && batch.firstBatch().baseSequence()
                            > refused.getOrDefault(topic + "/" + partition + "/" + producer, Integer.MAX_VALUE)) {
                client.tag("after-refusal", batch);
            }
            if (producer != 0) {
                refused.merge(
                        topic + "/" + partition + "/" + producer,
                        batch.firstBatch().baseSequence(),
                        Math::min);
            }
            batches.put(partition, dice.isOdd() ? Batches.distort(client, dice, batch) : batch);
        }
        tagRepeatAfterDeletion(topic, batches.keySet());
        if (hasRestarted && client.hasTag("retry")) {
            client.tag("retry-after-restart", batches);
        }
        if ((client.hasTag("reused-sequences") || client.hasTag("retry-after-restart"))
                && !client.hasTag("append-time")
                && !client.hasTag("after-refusal")) {
            client.tag(Client.UNDONE, batches); // Neither broker stores a batch that it takes for a retry.
        }
        ProduceRequestData request = produceRequest(client, topic, batches).setAcks(acks);
        if (acks == 0) {
            // The only sign of an error is that the connection closes, and the refusal is forgotten with it.
            batches.keySet().forEach(partition -> refused.remove(topic + "/" + partition + "/" + producer));
            sendWithoutResponse(request, topic, batches);
            return;
        }

        Map<Integer, Long> ends = new HashMap<>();
        if (client.hasTag("reused-sequences")) {
            batches.keySet()
                    .forEach(partition ->
                            ends.put(partition, offset(client, topic, partition, ListOffsetsRequest.LATEST_TIMESTAMP)));
        }
        ProduceResponseData response = client.call(request);
        response.responses().forEach(results -> results.partitionResponses().forEach(result -> {
            List<MemoryRecords> history = history(topic, result.index(), producer);
            MemoryRecords batch = batches.get(result.index());
            if (result.errorCode() == 0) {
                refused.remove(topic + "/" + result.index() + "/" + producer);
                // Kafka acknowledges a batch that it takes for a retry. Both runs must continue from the stored ones.
                if (!history.contains(batch) && result.baseOffset() >= ends.getOrDefault(result.index(), 0L)) {
                    history.add(batch);
                    baseOffsets.put(List.of(topic, result.index(), batch), result.baseOffset());
                }
            }
        }));
    }

    /** Marks other records under earlier sequences and, after a restart, whether the whole original was deleted. */
    private void tagReusedSequences(String topic, int partition, MemoryRecords batch, List<MemoryRecords> history) {
        Set<MemoryRecords> alike = sentLike(topic, partition, batch);
        alike.add(batch);
        if (alike.size() == 1) {
            return;
        }
        client.tag("reused-sequences", batch);
        history.stream()
                .filter(stored -> hasRestarted && sequences(stored).equals(sequences(batch)))
                .reduce((earlier, later) -> later)
                .map(original -> baseOffsets.get(List.of(topic, partition, original)))
                .map(baseOffset -> baseOffset + batch.firstBatch().countOrNull())
                .filter(end -> end <= offset(client, topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP))
                .ifPresent(end -> client.tag("original-deleted-in-" + partition, end));
    }

    /** One failed partition closes the connection and hides the outcome of the others, so their ends are compared too. */
    private void sendWithoutResponse(ProduceRequestData request, String topic, Map<Integer, MemoryRecords> batches) {
        Map<Integer, Long> markedEnds = new HashMap<>();
        batches.forEach((partition, batch) -> {
            if (Batches.hasAppendTime(batch)) {
                markedEnds.put(partition, offset(client, topic, partition, ListOffsetsRequest.LATEST_TIMESTAMP));
            }
        });
        client.send(client.caller(), request, client.version(ApiKeys.PRODUCE));
        client.call(new ListPartitionReassignmentsRequestData().setTopics(List.of()));
        for (int partition : batches.keySet()) {
            Long end = offset(client, topic, partition, ListOffsetsRequest.LATEST_TIMESTAMP);
            if (end.equals(markedEnds.get(partition))) {
                client.tag("append-time-in-" + partition, end); // Only an unchanged end shows a refusal.
            }
            client.observe("end-of-" + partition, end);
        }
    }

    /** Marks a request that repeats sequences where DeleteRecords may have removed the original. */
    private void tagRepeatAfterDeletion(String topic, Set<Integer> partitions) {
        if ((client.hasTag("retry") || client.hasTag("reused-sequences"))
                && partitions.stream()
                        .anyMatch(partition ->
                                offset(client, topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP) > 0)) {
            client.tag("repeat-after-deletion", partitions);
        }
    }

    /** Some libraries, such as KafkaJS, send an epoch and a sequence without a producer id. */
    void produceWithoutId(Dice dice) {
        Writer writer = new Writer(-1, dice.any(0, 0, -1, 7), dice.any(0, 0, -1, 5));
        client.call(
                produceRequest(client, client.topic(), Map.of(dice.below(2), Batches.generate(client, dice, writer))));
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

    private List<MemoryRecords> history(String topic, int partition, int producer) {
        return written.computeIfAbsent(topic + "/" + partition + "/" + producer, absent -> new ArrayList<>());
    }

    /** Usually the next batch; otherwise a retry, a gap, a restarted sequence or another epoch. */
    private MemoryRecords next(Dice dice, int producer, List<MemoryRecords> history) {
        if (producer == 0) {
            return Batches.generate(client, dice, Writer.NONE);
        } else if (!history.isEmpty() && dice.oneIn(6)) {
            return client.tag("retry", history.get(dice.below(history.size())));
        }
        RecordBatch last =
                history.isEmpty() ? null : history.get(history.size() - 1).firstBatch();
        int epoch = last == null ? 1 : last.producerEpoch();
        int sequence = last == null ? 0 : (last.lastSequence() + 1) & Integer.MAX_VALUE;
        if (dice.oneIn(10)) {
            epoch = Math.max(0, epoch + dice.any(-1, 0, 1));
            sequence = client.tag(
                    "sequence", dice.any(0, 0, sequence, (sequence + 1) & Integer.MAX_VALUE, Integer.MAX_VALUE));
        }
        return Batches.generate(client, dice, new Writer(1_000_000 + producer, epoch, sequence));
    }

    private Set<MemoryRecords> sentLike(String topic, int partition, MemoryRecords batch) {
        return sent.computeIfAbsent(topic + "/" + partition + "/" + sequences(batch), absent -> new LinkedHashSet<>());
    }

    private static List<Number> sequences(MemoryRecords records) {
        RecordBatch batch = records.firstBatch();
        return List.of(batch.producerId(), batch.producerEpoch(), batch.baseSequence(), batch.lastSequence());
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
                                            .setLastFetchedEpoch(dice.oneIn(60) ? dice.any(0, 100) : -1)
                                            .setPartitionMaxBytes(dice.mostly(MIB, 0, 1, 200)))
                                    .toList()));
        }
        if (request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.partitionMaxBytes() < MIB)) {
            client.tag("partition-limit", request);
        }
        if (request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.lastFetchedEpoch() >= 0)) {
            client.tag("replica-field", request);
        }
        fetch(request, client.version(ApiKeys.FETCH));
    }

    /** Clients treat a null list of aborted transactions like an empty one. */
    private FetchResponseData fetch(FetchRequestData request, short version) {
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
                    client.tag("largest-after-deletion", time);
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
        // Which of several batches has the largest append time depends on the broker's clock. Kafka merges repeated
        // errors.
        client.<ListOffsetsResponseData>call(
                request, client.version(ApiKeys.LIST_OFFSETS), response -> response.topics()
                        .forEach(topic ->
                                topic
                                        .setPartitions(topic.partitions().stream()
                                                .distinct()
                                                .toList())
                                        .partitions()
                                        .stream()
                                        .filter(partition -> client.names
                                                .describeTime(partition.timestamp())
                                                .equals("now"))
                                        .forEach(partition -> partition.setOffset(-1))));
    }

    /** An offset by time, or -1 after an error. It is not recorded. */
    static long offset(Client client, String topic, int partition, long time) {
        ListOffsetsResponseData response = client.ask(new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition()
                                .setPartitionIndex(partition)
                                .setTimestamp(time))))));
        return response.topics().isEmpty()
                ? -1
                : response.topics().get(0).partitions().get(0).offset();
    }

    void epochEnd(Dice dice) {
        AclSteps.tagClusterGrant(client, AclOperation.CLUSTER_ACTION, "cluster-action");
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

    /** Counts the producers whose last batch has no timestamp. Kafka takes them for expired when it restarts. */
    long untimedProducers(List<MetadataResponseTopic> topics) {
        return producers(topics, (topic, partition) -> true)
                .filter(producer -> producer.lastTimestamp() == RecordBatch.NO_TIMESTAMP)
                .count();
    }

    /**
     * Counts the producers of partitions whose records have all been deleted. When Kafka restarts, it discards a snapshot of
     * producers that is not beyond the log start, and has no batches to rebuild it from.
     */
    long producersOfEmptiedLogs(List<MetadataResponseTopic> topics) {
        return producers(
                        topics,
                        (topic, partition) -> offset(client, topic, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                                == offset(client, topic, partition, ListOffsetsRequest.LATEST_TIMESTAMP))
                .count();
    }

    private Stream<ProducerState> producers(List<MetadataResponseTopic> topics, BiPredicate<String, Integer> isWanted) {
        var request = new DescribeProducersRequestData();
        topics.forEach(topic -> request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(topic.name())
                        .setPartitionIndexes(topic.partitions().stream()
                                .map(each -> each.partitionIndex())
                                .filter(partition -> isWanted.test(topic.name(), partition))
                                .toList())));
        return client.<DescribeProducersResponseData>ask(request).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.activeProducers().stream());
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
