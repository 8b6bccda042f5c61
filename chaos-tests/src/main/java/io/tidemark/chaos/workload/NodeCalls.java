// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DeleteRecordsPartition;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.DeletedRecords;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.TopicDescription;
import java.util.concurrent.TimeUnit;

/**
 * Calls to a single node, without retries, which expose behavior that a client with failover would hide. They fail with
 * {@link io.grpc.StatusRuntimeException}. Thread-safe.
 */
final class NodeCalls implements AutoCloseable {
    private static final long LIMIT_MS = 3_000;
    private static final long SHORT_MS = 700;

    private final ManagedChannel channel;

    /** Connects to the node at the given host:port. */
    NodeCalls(String address, ClientConfig config) {
        this.channel = NodeChannels.open(address, config);
    }

    private AdminServiceGrpc.AdminServiceBlockingStub admin(long limitMs) {
        return AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(limitMs, TimeUnit.MILLISECONDS);
    }

    /** Sets a config. Returns once this node has applied the change. */
    ErrorCode set(String topic, String key, long value) {
        return admin(LIMIT_MS)
                .alterConfigs(AlterConfigsRequest.newBuilder()
                        .setTopic(topic)
                        .putSet(key, String.valueOf(value))
                        .build())
                .getError();
    }

    /** Reads a config from this node's metadata, with the deadline of {@link #describeSoon}; -1 if it is not set. */
    long config(String topic, String key) {
        String value = describeSoon(topic).getConfigsMap().get(key);
        return value == null ? -1 : Long.parseLong(value);
    }

    /**
     * Like {@link #describe(String)}, with a deadline shorter than a node restart. A restarted node begins with stale
     * metadata, so it must not be the one to respond.
     */
    TopicDescription describeSoon(String topic) {
        return describe(topic, SHORT_MS);
    }

    /** Describes a topic from this node's metadata. The description carries an error if the node does not know the topic. */
    TopicDescription describe(String topic) {
        return describe(topic, LIMIT_MS);
    }

    private TopicDescription describe(String topic, long limitMs) {
        return admin(limitMs)
                .describeTopics(
                        DescribeTopicsRequest.newBuilder().addNames(topic).build())
                .getTopics(0);
    }

    /** Creates a single-partition topic with one config. Returns once this node has applied the creation. */
    ErrorCode create(String topic, String key, long value) {
        return admin(LIMIT_MS)
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitionCount(1)
                        .putConfigs(key, String.valueOf(value))
                        .build())
                .getError();
    }

    /** Permanently deletes the topic with this id. Returns once this node has applied the deletion. */
    ErrorCode delete(String topic, ByteString topicId) {
        return admin(LIMIT_MS)
                .deleteTopic(DeleteTopicRequest.newBuilder()
                        .setName(topic)
                        .setTopicId(topicId)
                        .setGraceMs(0)
                        .build())
                .getError();
    }

    /** Deletes the records before an offset. The error code shows whether this node leads the partition. */
    ErrorCode trim(String topic, int partition, long beforeOffset) {
        DeletedRecords answer = ProduceServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(LIMIT_MS, TimeUnit.MILLISECONDS)
                .deleteRecords(DeleteRecordsRequest.newBuilder()
                        .addPartitions(DeleteRecordsPartition.newBuilder()
                                .setTopic(topic)
                                .setPartition(partition)
                                .setBeforeOffset(beforeOffset))
                        .setTimeoutMs((int) LIMIT_MS)
                        .build())
                .getPartitions(0);
        return answer.getError();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
