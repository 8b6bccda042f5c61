// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.text.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestUtils;

/** A bare connection to one broker, for requests that no client library would send, or not in that version. */
public final class KafkaSocket implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private String clientId = "";

    public KafkaSocket(String address) throws IOException {
        this(new Socket(HostPort.parse(address).host(), HostPort.parse(address).port()));
    }

    public KafkaSocket(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Sets the client id of later calls. */
    KafkaSocket as(String id) {
        clientId = id;
        return this;
    }

    static byte[] frame(int version, ApiMessage body) {
        return frame(version, body, "");
    }

    private static byte[] frame(int version, ApiMessage body, String clientId) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion((short) version)
                .setClientId(clientId);
        ByteBuffer bytes = RequestUtils.serialize(
                header, ApiKeys.forId(body.apiKey()).requestHeaderVersion((short) version), body, (short) version);
        return ByteBuffer.allocate(4 + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }

    static ProduceRequestData produceRequest(String topic, MemoryRecords batch) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
        return request;
    }

    static FetchRequestData fetchRequest(String topic, Uuid topicId, long offset) {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
        return new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setTopicId(topicId)
                        .setPartitions(List.of(partition))));
    }

    static ListOffsetsRequestData listRequest(String topic, long timestamp) {
        var partition = new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(timestamp);
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(partition))));
    }

    static OffsetForLeaderEpochRequestData epochRequest(String topic, int epoch) {
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(
                                new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition().setLeaderEpoch(epoch))));
        return request;
    }

    static MetadataRequestData metadataRequest(String topic) {
        return new MetadataRequestData()
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
    }

    public byte[] receiveFrame() throws IOException {
        return in.readNBytes(in.readInt());
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    <T extends ApiMessage> T receive(int version, T response) throws IOException {
        ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(receiveFrame()));
        new ResponseHeaderData().read(bytes, ApiKeys.forId(response.apiKey()).responseHeaderVersion((short) version));
        response.read(bytes, (short) version);
        assertThat(bytes.remaining()).isZero();
        return response;
    }

    public <T extends ApiMessage> T call(int version, ApiMessage request, T response) throws IOException {
        send(frame(version, request, clientId));
        return receive(version, response);
    }

    ProduceResponseData.PartitionProduceResponse produce(int version, String topic, MemoryRecords batch)
            throws IOException {
        return call(version, produceRequest(topic, batch), new ProduceResponseData())
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
    }

    FetchResponseData.PartitionData fetch(int version, FetchRequestData request) throws IOException {
        return call(version, request, new FetchResponseData())
                .responses()
                .get(0)
                .partitions()
                .get(0);
    }

    ListOffsetsResponseData.ListOffsetsPartitionResponse list(int version, String topic, long timestamp)
            throws IOException {
        return call(version, listRequest(topic, timestamp), new ListOffsetsResponseData())
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }

    MetadataResponseData.MetadataResponseTopic describe(String topic) throws IOException {
        return call(12, metadataRequest(topic), new MetadataResponseData())
                .topics()
                .find(topic);
    }

    /** Ends the output and reads until the broker closes. */
    void drain() throws IOException {
        socket.shutdownOutput();
        in.readAllBytes();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
