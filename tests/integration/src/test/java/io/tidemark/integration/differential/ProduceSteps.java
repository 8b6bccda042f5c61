// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;

import io.tidemark.integration.differential.Batches.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** Writes records. Three idempotent producers and a plain one share the partitions. */
final class ProduceSteps {
    private static final short FIRST_VERSION_WITH_LOG_START = 5;

    static final long FIRST_PRODUCER_ID = 1_000_000;

    private static final int PRODUCERS = 4;

    private final Client client;
    private final Map<String, History> histories = new HashMap<>();
    private int restarts;

    /** A batch that was appended, as it was before any distortion. */
    private record Stored(MemoryRecords batch, Uuid topicId, long baseOffset, boolean hasAppendTime, int restarts) {}

    /** What one producer has sent to the partitions of one name. */
    private static final class History {
        final List<Stored> stored = new ArrayList<>();

        /** The lowest batch that was refused since the last acknowledgement. */
        @Nullable
        RecordBatch refused;

        /** Null if the topic did not exist then. */
        @Nullable
        Uuid refusedByTopic;

        boolean followsRefusal(RecordBatch batch) {
            return refused != null
                    && batch.producerEpoch() == refused.producerEpoch()
                    && batch.baseSequence() > refused.baseSequence();
        }
    }

    ProduceSteps(Client client) {
        this.client = client;
    }

    void produce(Dice dice) {
        String topic = client.topic();
        int producer = dice.below(PRODUCERS);
        int acks = dice.mostly(dice.any(-1, -1, 1), 0, 0, 2);
        Map<Integer, MemoryRecords> batches = new TreeMap<>();
        for (int partition : dice.few(client::partition)) {
            batches.put(
                    partition,
                    producer == 0
                            ? Batches.generate(client, dice, Writer.NONE)
                            : next(dice, topic, partition, FIRST_PRODUCER_ID + producer));
        }
        send(topic, batches, acks, batch -> dice.isOdd() ? Batches.distort(client, dice, batch) : batch);
    }

    /** Some libraries, such as KafkaJS, send an epoch and a sequence without a producer id. */
    void produceWithoutId(Dice dice) {
        Writer writer = new Writer(-1, dice.any(0, 0, -1, 7), dice.any(0, 0, -1, 5));
        client.call(DataSteps.produceRequest(
                client, client.topic(), Map.of(dice.below(2), Batches.generate(client, dice, writer))));
    }

    /** Usually the next batch; otherwise a retry, a gap, a restarted sequence or another epoch. */
    private MemoryRecords next(Dice dice, String topic, int partition, long producerId) {
        List<Stored> stored = history(topic, partition, producerId).stored;
        if (!stored.isEmpty() && dice.oneIn(6)) {
            return client.tag("retry", stored.get(dice.below(stored.size())).batch);
        }
        RecordBatch last =
                stored.isEmpty() ? null : stored.get(stored.size() - 1).batch.firstBatch();
        int epoch = last == null ? 1 : last.producerEpoch();
        int sequence = last == null ? 0 : (last.lastSequence() + 1) & Integer.MAX_VALUE;
        if (dice.oneIn(10)) {
            epoch = Math.max(0, epoch + dice.any(-1, 0, 1));
            sequence = client.tag(
                    "sequence", dice.any(0, 0, sequence, (sequence + 1) & Integer.MAX_VALUE, Integer.MAX_VALUE));
        }
        return Batches.generate(client, dice, new Writer(producerId, epoch, sequence));
    }

    private History history(String topic, int partition, long producerId) {
        return histories.computeIfAbsent(topic + "/" + partition + "/" + producerId, absent -> new History());
    }

    private History history(String topic, int partition, MemoryRecords batch) {
        return history(topic, partition, batch.firstBatch().producerId());
    }

    /** Sends valid batches, which {@code distortion} may change on their way. */
    void send(String topic, Map<Integer, MemoryRecords> batches, int acks, UnaryOperator<MemoryRecords> distortion) {
        Map<Integer, MemoryRecords> sent = new TreeMap<>();
        Map<Integer, Long> ends = new TreeMap<>();
        batches.forEach((partition, batch) -> sent.put(partition, distortion.apply(batch)));
        short version = client.version(ApiKeys.PRODUCE);
        boolean mayDiffer = false;
        for (var entry : batches.entrySet()) {
            if (entry.getValue().firstBatch().hasProducerId()) {
                ends.put(entry.getKey(), DataSteps.offset(client, topic, entry.getKey(), LATEST_TIMESTAMP));
                mayDiffer |= expectDifferences(topic, entry.getKey(), entry.getValue(), version);
            }
        }
        if (mayDiffer && !client.hasTag("after-refusal")) {
            client.tag(Client.UNDONE, batches); // Neither broker stores a batch that it takes for a retry.
        }
        // Without a response, a known difference could not be told from another.
        ProduceRequestData request =
                DataSteps.produceRequest(client, topic, sent).setAcks((short) (acks == 0 && mayDiffer ? 1 : acks));
        if (request.acks() == 0) {
            sendWithoutResponse(request, version, topic, batches, ends);
            return;
        }
        client.call(request, version, ProduceSteps::dropLeaderHint)
                .responses()
                .forEach(results -> results.partitionResponses().forEach(result -> {
                    MemoryRecords batch = batches.get(result.index());
                    Long end = ends.get(result.index());
                    if (batch != null && end != null) {
                        onResult(topic, batch, result, end);
                    }
                }));
    }

    /** The address of the only broker is part of the error that names it as the leader. */
    private static void dropLeaderHint(ProduceResponseData response) {
        boolean isNamed = response.responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream())
                .anyMatch(result -> result.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code());
        response.nodeEndpoints().removeIf(node -> isNamed && node.nodeId() == 1);
    }

    private void onResult(
            String topic, MemoryRecords batch, ProduceResponseData.PartitionProduceResponse result, long end) {
        History history = history(topic, result.index(), batch);
        if (result.errorCode() == 0) {
            history.refused = null;
            if (result.baseOffset() >= end) {
                history.stored.add(new Stored(
                        batch, client.names.id(topic), result.baseOffset(), result.logAppendTimeMs() >= 0, restarts));
            } else if (isDropped(batch, history, client.names.id(topic), result.baseOffset())) {
                client.observeForbidden(client.place(topic, result.index()) + "/dropped", result.baseOffset());
            }
        } else if (!history.followsRefusal(batch.firstBatch())) {
            history.refused = batch.firstBatch();
            history.refusedByTopic =
                    DataSteps.offset(client, topic, 0, LATEST_TIMESTAMP) < 0 ? null : client.names.id(topic);
        }
    }

    /** Whether a batch was acknowledged with the offset of other records. */
    private static boolean isDropped(MemoryRecords batch, History history, Uuid topicId, long baseOffset) {
        return history.stored.stream()
                .filter(each -> each.topicId.equals(topicId) && each.baseOffset == baseOffset)
                .reduce((earlier, later) -> later)
                .filter(original -> !keysAndValues(original.batch).equals(keysAndValues(batch)))
                .isPresent();
    }

    private static List<List<ByteBuffer>> keysAndValues(MemoryRecords batch) {
        List<List<ByteBuffer>> all = new ArrayList<>();
        batch.records().forEach(record -> all.add(Arrays.asList(record.key(), record.value())));
        return all;
    }

    /** The only sign of an error is that the connection closes. That hides the other partitions, so the ends are compared too. */
    private void sendWithoutResponse(
            ProduceRequestData request,
            short version,
            String topic,
            Map<Integer, MemoryRecords> batches,
            Map<Integer, Long> ends) {
        client.send(client.caller(), request, version);
        client.call(new ListPartitionReassignmentsRequestData().setTopics(List.of()));
        batches.forEach((partition, batch) -> {
            long end = DataSteps.offset(client, topic, partition, LATEST_TIMESTAMP);
            client.observe(client.place(topic, partition) + "/end", end);
            long before = ends.getOrDefault(partition, end);
            if (end > before) {
                RecordBatch stored = DataSteps.records(client.ask(DataSteps.read(client, topic, partition, before)))
                        .firstBatch();
                var result = new ProduceResponseData.PartitionProduceResponse()
                        .setIndex(partition)
                        .setBaseOffset(before)
                        .setLogAppendTimeMs(
                                stored.timestampType() == TimestampType.LOG_APPEND_TIME ? stored.maxTimestamp() : -1);
                onResult(topic, batch, result, before);
            }
        });
    }

    /** Declares the known differences that an idempotent batch can meet, and returns whether there are any. */
    private boolean expectDifferences(String topic, int partition, MemoryRecords batch, short version) {
        History history = history(topic, partition, batch);
        Uuid topicId = client.names.id(topic);
        Map<String, String> place = Map.of("partition", client.place(topic, partition));
        List<Stored> present = history.stored.stream()
                .filter(each -> each.topicId.equals(topicId))
                .toList();
        if (present.isEmpty() && history.followsRefusal(batch.firstBatch())) {
            boolean isRecreated = history.refusedByTopic != null && !history.refusedByTopic.equals(topicId);
            client.expect(
                    client.tag("after-refusal", isRecreated) ? "after-refusal-by-deleted-topic" : "after-refusal",
                    place);
            return true;
        }
        Stored original = present.stream()
                .filter(each -> sequences(each.batch).equals(sequences(batch)))
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (original != null) {
            expectRepeat(
                    client.place(topic, partition),
                    original,
                    batch,
                    DataSteps.offset(client, topic, partition, EARLIEST_TIMESTAMP),
                    version);
        }
        return original != null;
    }

    private void expectRepeat(String place, Stored original, MemoryRecords batch, long logStart, short version) {
        RecordBatch first = original.batch.firstBatch();
        boolean isDeleted = original.baseOffset + first.lastOffset() < logStart;
        SortedMap<String, String> acknowledgement = new TreeMap<>();
        if (version >= FIRST_VERSION_WITH_LOG_START) {
            acknowledgement.put("logStartOffset", String.valueOf(logStart));
        }
        if (original.baseOffset > 0) {
            acknowledgement.put("baseOffset", String.valueOf(original.baseOffset));
        }
        if (original.hasAppendTime && !isDeleted) {
            acknowledgement.put("logAppendTimeMs", "now");
        }
        if (acknowledgement.isEmpty()) {
            acknowledgement.put("", "listed"); // As Fields shows a partition that has only default values.
        }
        Map<String, String> values = Map.of(
                "partition", place,
                "acknowledged", Difference.outcome(acknowledgement, ""),
                "largest", client.names.describeTime(first.maxTimestamp()));
        if (!original.hasAppendTime) {
            client.expect("repeat", values);
        } else if (isDeleted) {
            client.expect("repeat-after-deletion", values);
        }
        boolean isRetry = original.batch.equals(batch);
        if (!isRetry) {
            client.expect("reused-sequences", values);
        } else if (original.restarts < restarts) {
            client.expect("retry-after-restart", values);
        }
    }

    private static List<Number> sequences(MemoryRecords records) {
        RecordBatch batch = records.firstBatch();
        return List.of(batch.producerEpoch(), batch.baseSequence(), batch.lastSequence());
    }

    /**
     * Returns the comparison of the partitions' producers, for after the restart. Kafka takes those for expired whose last batch
     * has no timestamp. It also discards a snapshot of producers that is not beyond the log start.
     */
    Runnable beforeRestart(List<MetadataResponseTopic> topics) {
        restarts++;
        histories.values().forEach(history -> history.refused = null);
        List<Runnable> comparisons = new ArrayList<>();
        for (String topic :
                topics.stream().map(MetadataResponseTopic::name).sorted().toList()) {
            for (int partition = 0; DataSteps.offset(client, topic, partition, LATEST_TIMESTAMP) >= 0; partition++) {
                comparisons.add(comparison(topic, partition));
            }
        }
        return () -> comparisons.forEach(Runnable::run);
    }

    private Runnable comparison(String topic, int partition) {
        List<ProducerState> before = producers(topic, partition);
        boolean isEmpty = DataSteps.offset(client, topic, partition, EARLIEST_TIMESTAMP)
                == DataSteps.offset(client, topic, partition, LATEST_TIMESTAMP);
        String place = client.place(topic, partition);
        String timed = ids(before.stream()
                .filter(each -> each.lastTimestamp() != RecordBatch.NO_TIMESTAMP)
                .toList());
        return () -> {
            client.expect(
                    isEmpty ? "emptied-log" : "restart",
                    Map.of("partition", place, "all", ids(before), "timed", timed));
            client.observe(place + "/producers", ids(producers(topic, partition)));
        };
    }

    private String ids(List<ProducerState> producers) {
        return client.text(producers.stream()
                .map(each -> each.producerId() - FIRST_PRODUCER_ID)
                .toList());
    }

    /** Without the transactional ones, whose ids the broker chooses. */
    private List<ProducerState> producers(String topic, int partition) {
        var wanted =
                new DescribeProducersRequestData.TopicRequest().setName(topic).setPartitionIndexes(List.of(partition));
        var request = new DescribeProducersRequestData();
        request.topics().add(wanted);
        return client
                .<DescribeProducersResponseData>ask(request)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .activeProducers()
                .stream()
                .filter(each ->
                        each.producerId() >= FIRST_PRODUCER_ID && each.producerId() < FIRST_PRODUCER_ID + PRODUCERS)
                .sorted(Comparator.comparingLong(ProducerState::producerId))
                .toList();
    }
}
