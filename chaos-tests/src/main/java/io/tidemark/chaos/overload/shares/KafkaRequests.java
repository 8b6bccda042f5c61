// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestUtils;

/** The Kafka side of {@link Requests}. */
final class KafkaRequests {
    static final Request LARGE_WRITE = write(Request.largeBatch());

    private KafkaRequests() {}

    static Request apiVersions() {
        return of(0, new ApiVersionsRequestData(), "");
    }

    static Request wrongPassword(long number) {
        byte[] credential = ("\0user" + number + "\0wrong").getBytes(StandardCharsets.UTF_8);
        ByteBuffer handshake =
                of(1, new SaslHandshakeRequestData().setMechanism("PLAIN"), "").bytes();
        ByteBuffer login = of(1, new SaslAuthenticateRequestData().setAuthBytes(credential), "")
                .bytes();
        return new Request(
                Map.of(),
                ByteBuffer.allocate(handshake.remaining() + login.remaining())
                        .put(handshake)
                        .put(login)
                        .flip());
    }

    static Request metadata(String clientId) {
        return of(9, new MetadataRequestData(), clientId);
    }

    static Request longPoll() {
        return fetch(SharedCluster.WIDE, Request.widePartitions());
    }

    static Request largeRead() {
        return fetch(SharedCluster.STORED, IntStream.of(0));
    }

    private static Request fetch(String topic, IntStream partitions) {
        var wanted = new FetchRequestData.FetchTopic()
                .setTopic(topic)
                .setPartitions(partitions
                        .mapToObj(partition -> new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setPartitionMaxBytes(4 << 20))
                        .toList());
        return of(12, new FetchRequestData().setMaxWaitMs(30_000).setMinBytes(1).setTopics(List.of(wanted)), "");
    }

    static Request newProducer(long number) {
        return write(Request.firstBatchOf(number));
    }

    private static Request write(ByteBuffer batch) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(SharedCluster.WRITTEN)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(batch)))));
        return of(9, request, "");
    }

    static Request deniedLookup(long number) {
        var topics = Request.deniedTopics(number).stream()
                .map(name -> new MetadataRequestData.MetadataRequestTopic().setName(name))
                .toList();
        return of(9, new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(false), "");
    }

    static Request commit(long group) {
        var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic()
                .setName(SharedCluster.WIDE)
                .setPartitions(Request.widePartitions()
                        .mapToObj(partition -> new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedMetadata(Request.METADATA))
                        .toList());
        return of(
                8,
                new OffsetCommitRequestData()
                        .setGroupId(Request.greedyName(group))
                        .setTopics(List.of(topic)),
                "");
    }

    /** Version 3 joins at once, without asking for a member id first. */
    static Request join(long group) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(Request.greedyName(group))
                .setProtocolType("greedy")
                .setSessionTimeoutMs(30_000)
                .setRebalanceTimeoutMs(30_000);
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("any")
                        .setMetadata(new byte[Request.PROTOCOL_BYTES]));
        return of(3, request, "");
    }

    static Request newTopic(long number) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreateTopicsRequestData.CreatableTopic()
                        .setName(Request.greedyName(number))
                        .setNumPartitions(Request.TOPIC_PARTITIONS)
                        .setReplicationFactor((short) 3));
        return of(5, request, "");
    }

    private static Request of(int version, ApiMessage body, String clientId) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(body.apiKey())
                .setRequestApiVersion((short) version)
                .setClientId(clientId);
        short headerVersion = ApiKeys.forId(body.apiKey()).requestHeaderVersion((short) version);
        ByteBuffer bytes = RequestUtils.serialize(header, headerVersion, body, (short) version);
        return new Request(
                Map.of(),
                ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .flip());
    }
}
