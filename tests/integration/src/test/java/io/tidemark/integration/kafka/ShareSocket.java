// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.integration.Polling;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** One member's share session for partition 0 of a topic, on a bare connection. */
final class ShareSocket implements AutoCloseable {
    static final byte ACCEPT = 1;
    static final byte RELEASE = 2;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    private final KafkaSocket socket;
    private final String group;
    private final String member;
    private final Uuid topicId;
    private int epoch;

    ShareSocket(String address, String group, String member, Uuid topicId) throws IOException {
        this.socket = new KafkaSocket(address);
        this.group = group;
        this.member = member;
        this.topicId = topicId;
    }

    /** Joins with a topic, or leaves without one. Only at the coordinator. */
    void heartbeat(String... topics) {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setMemberEpoch(topics.length == 0 ? -1 : 0)
                .setSubscribedTopicNames(List.of(topics));
        Polling.await().until(() -> {
            socket.call(3, new FindCoordinatorRequestData().setKey(group), new FindCoordinatorResponseData());
            return socket.call(1, request, new ShareGroupHeartbeatResponseData())
                            .errorCode()
                    == 0;
        });
    }

    static AcknowledgementBatch batch(long first, long last, Byte... types) {
        return new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(List.of(types));
    }

    /** The session's next request. */
    ShareFetchRequestData request(int maxRecords, int waitMs, AcknowledgementBatch... batches) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setAcknowledgementBatches(List.of(batches)));
        var request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(waitMs)
                .setMaxRecords(maxRecords)
                .setShareAcquireMode((byte) 1);
        request.topics().add(topic);
        return request;
    }

    ShareFetchResponseData call(ShareFetchRequestData request) throws IOException {
        return socket.call(2, request, new ShareFetchResponseData());
    }

    void send(ShareFetchRequestData request) throws IOException {
        socket.send(KafkaSocket.frame(2, request));
    }

    PartitionData receive() throws IOException {
        return partitionOf(socket.receive(2, new ShareFetchResponseData()));
    }

    static PartitionData partitionOf(ShareFetchResponseData response) {
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
        return response.responses().iterator().next().partitions().get(0);
    }

    /** Waits for records, and returns them as "first-last#count", separated by spaces. */
    String acquire(int maxRecords) throws IOException {
        return acquired(partitionOf(call(request(maxRecords, 30_000))));
    }

    PartitionData fetchWithin(int waitMs) throws IOException {
        return partitionOf(call(request(100, waitMs)));
    }

    static String acquired(PartitionData partition) {
        assertThat(Errors.forCode(partition.errorCode())).isEqualTo(Errors.NONE);
        return partition.acquiredRecords().stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + "#" + range.deliveryCount())
                .collect(Collectors.joining(" "));
    }

    Errors acknowledge(AcknowledgementBatch... batches) throws IOException {
        return Errors.forCode(partitionOf(call(request(0, 0, batches))).acknowledgeErrorCode());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
