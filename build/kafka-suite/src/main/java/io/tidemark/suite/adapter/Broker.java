// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.adapter;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;

/** One Tidemark broker, as Kafka's protocol shows it. A client library would not address exactly this broker. Thread-safe. */
final class Broker {
    private static final int TIMEOUT_MS = 60_000;

    private final int id;
    private volatile int port;
    private volatile boolean isRunning;
    private volatile MetadataResponseData lastMetadata = new MetadataResponseData();

    Broker(int id) {
        this.id = id;
    }

    int id() {
        return id;
    }

    int port() {
        return port;
    }

    boolean isRunning() {
        return isRunning;
    }

    void onStarted(int boundPort) {
        port = boundPort;
        isRunning = true;
    }

    void onStopped() {
        isRunning = false;
    }

    ApiVersionsResponseData versions() throws IOException {
        return (ApiVersionsResponseData) call(new ApiVersionsRequest.Builder().build((short) 0));
    }

    /** Empty while the broker is stopped. */
    MetadataResponseData metadata() throws IOException {
        return isRunning
                ? (MetadataResponseData)
                        call(MetadataRequest.Builder.allTopics().build((short) 12))
                : new MetadataResponseData();
    }

    /** While the broker is stopped, its last response. Kafka's tests still read the cache of a stopped broker. */
    MetadataResponseData cachedMetadata() throws IOException {
        if (isRunning) {
            lastMetadata = metadata();
        }
        return lastMetadata;
    }

    /** The partition, if this broker has a replica of it. */
    Optional<MetadataResponsePartition> replicaOf(TopicPartition wanted) throws IOException {
        return Optional.ofNullable(metadata().topics().find(wanted.topic())).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.partitionIndex() == wanted.partition())
                .filter(partition -> partition.replicaNodes().contains(id))
                .findFirst();
    }

    List<Integer> eligibleLeaderReplicas(String topic, int partition) throws IOException {
        var response = (DescribeTopicPartitionsResponseData)
                call(new DescribeTopicPartitionsRequest.Builder(List.of(topic)).build((short) 0));
        return response.topics().find(topic).partitions().get(partition).eligibleLeaderReplicas();
    }

    long listOffset(TopicPartition partition, long timestamp) throws IOException {
        var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(partition.topic());
        topic.partitions()
                .add(new ListOffsetsRequestData.ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(timestamp));
        var response = (ListOffsetsResponseData)
                call(ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                        .setTargetTimes(List.of(topic))
                        .build((short) 7));
        return response.topics().get(0).partitions().get(0).offset();
    }

    Map<String, String> overridesOf(String topic) throws IOException {
        var request = new DescribeConfigsRequestData();
        request.resources()
                .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(null));
        var response = (DescribeConfigsResponseData) call(new DescribeConfigsRequest.Builder(request).build((short) 4));
        return response.results().get(0).configs().stream()
                .filter(config -> config.configSource() == ConfigSource.TOPIC_CONFIG.id())
                .collect(Collectors.toMap(config -> config.name(), config -> config.value()));
    }

    void setClusterDefault(String name, String value) throws IOException {
        var defaults = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName("");
        defaults.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(defaults);
        var response = (IncrementalAlterConfigsResponseData)
                call(new IncrementalAlterConfigsRequest.Builder(request).build((short) 1));
        Errors.forCode(response.responses().get(0).errorCode()).maybeThrow();
    }

    private ApiMessage call(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "adapter", 1);
        ByteBuffer body = request.serializeWithHeader(header);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(frame.array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
                    .data();
        }
    }
}
