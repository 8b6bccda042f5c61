// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import io.tidemark.integration.kafka.KafkaSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/** One history's connection to a cluster, in Kafka's protocol. Unlike a client library, it has no cache and repeats no write. */
final class Wire implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;
    private static final byte TOPIC_RESOURCE = 2;

    private final String address;
    private @Nullable KafkaSocket socket;

    Wire(String address) {
        this.address = address;
    }

    <T extends ApiMessage> T call(int version, ApiMessage request, T response) {
        try {
            if (socket == null) {
                socket = new KafkaSocket(address);
            }
            return socket.call(version, request, response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Throws {@link NotYet} for any error. */
    static void require(short error, String what) {
        NotYet.unless(error == 0, what + ": " + Errors.forCode(error));
    }

    static Uuid idOf(Listing topic) {
        return new Uuid(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits());
    }

    CreateTopicsResponseData.CreatableTopicResult create(String name, int partitions) {
        var topic = new CreateTopicsRequestData.CreatableTopic()
                .setName(name)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) 1);
        topic.configs()
                .add(new CreateTopicsRequestData.CreatableTopicConfig()
                        .setName("retention.ms")
                        .setValue("-1"));
        var request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(topic);
        return call(7, request, new CreateTopicsResponseData()).topics().find(name);
    }

    Errors delete(Listing topic) {
        var request = new DeleteTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setTopicId(idOf(topic))));
        return Errors.forCode(call(6, request, new DeleteTopicsResponseData())
                .responses()
                .iterator()
                .next()
                .errorCode());
    }

    Errors grow(String name, int partitions) {
        var request = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(name)
                        .setCount(partitions)
                        .setAssignments(null));
        return Errors.forCode(call(3, request, new CreatePartitionsResponseData())
                .results()
                .get(0)
                .errorCode());
    }

    Errors configure(String name, Map<String, String> configs) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(TOPIC_RESOURCE)
                .setResourceName(name);
        configs.forEach((key, value) -> resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value)));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return NotYet.get(() -> {
            Errors error = Errors.forCode(call(1, request, new IncrementalAlterConfigsResponseData())
                    .responses()
                    .get(0)
                    .errorCode());
            // With these short election timeouts, a controller steps down when it is starved of CPU for a moment.
            NotYet.unless(error != Errors.REQUEST_TIMED_OUT, "the configs of " + name + " may not have changed");
            return error;
        });
    }

    Errors trim(String name, int partition, long offset) {
        var request = new DeleteRecordsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(name)
                        .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()
                                .setPartitionIndex(partition)
                                .setOffset(offset)))));
        return Errors.forCode(call(2, request, new DeleteRecordsResponseData())
                .topics()
                .find(name)
                .partitions()
                .find(partition)
                .errorCode());
    }

    /** Writes one batch. Returns its offset, or -1 if the topic takes no writes or has been renamed. */
    long write(String name, int partition, List<Entry.Content> records) {
        SimpleRecord[] batch = records.stream()
                .map(each -> new SimpleRecord(each.timestampMs(), bytes(each.key()), bytes(each.value())))
                .toArray(SimpleRecord[]::new);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(name)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(MemoryRecords.withRecords(Compression.NONE, batch)))));
        var response = call(9, request, new ProduceResponseData())
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
        if (Set.of(Errors.POLICY_VIOLATION, Errors.UNKNOWN_TOPIC_OR_PARTITION)
                .contains(Errors.forCode(response.errorCode()))) {
            return -1;
        }
        require(response.errorCode(), "write to " + name);
        return response.baseOffset();
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** The next request connects again. */
    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
                socket = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
