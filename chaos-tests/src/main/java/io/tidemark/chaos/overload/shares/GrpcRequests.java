// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.ConsumerHeartbeatRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.WhoAmIRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** The gRPC side of {@link Requests}. */
final class GrpcRequests {
    static final Request LARGE_WRITE = write(Request.largeBatch());
    static final Request LARGE_COMMIT = commit(0);

    private GrpcRequests() {}

    static Request healthCheckWithoutBody() {
        return new Request(Map.of(":path", "/grpc.health.v1.Health/Check"), ByteBuffer.allocate(0));
    }

    static Request idleStream() {
        return new Request(path(ProduceServiceGrpc.getProduceStreamMethod()), ByteBuffer.allocate(0));
    }

    static Request wrongPassword(long number) {
        byte[] credential = ("user" + number + ":wrong").getBytes(StandardCharsets.UTF_8);
        return whoAmI("authorization", "Basic " + Base64.getEncoder().encodeToString(credential));
    }

    /** A call without a client id of its own has its user agent as one. */
    static Request whoAmI(String clientId) {
        return whoAmI("user-agent", clientId);
    }

    private static Request whoAmI(String header, String value) {
        Request plain = of(SecurityServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
        Map<String, String> headers = new HashMap<>(plain.headers());
        headers.put(header, value);
        return new Request(headers, plain.bytes());
    }

    static Request longPoll() {
        FetchRequest.Builder request = FetchRequest.newBuilder().setMaxWaitMs(30_000);
        Request.widePartitions().forEach(partition -> request.addPartitionsBuilder()
                .setTopic(SharedCluster.WIDE)
                .setPartition(partition));
        return of(FetchServiceGrpc.getFetchMethod(), request.build());
    }

    static Request largeRead() {
        FetchRequest.Builder request = FetchRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(SharedCluster.STORED);
        return of(FetchServiceGrpc.getFetchMethod(), request.build());
    }

    static Request newProducer(long number) {
        return write(Request.firstBatchOf(number));
    }

    private static Request write(ByteBuffer batch) {
        return of(
                ProduceServiceGrpc.getProduceMethod(),
                ProduceRequest.newBuilder()
                        .setTopic(SharedCluster.WRITTEN)
                        .setBatch(ByteString.copyFrom(batch))
                        .build());
    }

    static Request deniedLookup(long number) {
        return of(
                AdminServiceGrpc.getDescribeTopicsMethod(),
                DescribeTopicsRequest.newBuilder()
                        .addAllNames(Request.deniedTopics(number))
                        .build());
    }

    static Request commit(long group) {
        var request = CommitOffsetsRequest.newBuilder().setGroupId(Request.greedyName(group));
        Request.widePartitions().forEach(partition -> request.addOffsetsBuilder()
                .setTopic(SharedCluster.WIDE)
                .setPartition(partition)
                .setMetadata(Request.METADATA));
        return of(GroupServiceGrpc.getCommitOffsetsMethod(), request.build());
    }

    static Request join(long group) {
        return of(
                GroupServiceGrpc.getConsumerHeartbeatMethod(),
                ConsumerHeartbeatRequest.newBuilder()
                        .setGroupId(Request.greedyName(group))
                        .setMemberId("member")
                        .addTopics(SharedCluster.STORED)
                        .setProtocolBytes(ByteString.copyFrom(new byte[Request.PROTOCOL_BYTES]))
                        .build());
    }

    static Request newTopic(long number) {
        return of(
                AdminServiceGrpc.getCreateTopicMethod(),
                CreateTopicRequest.newBuilder()
                        .setName(Request.greedyName(number))
                        .setPartitionCount(Request.TOPIC_PARTITIONS)
                        .build());
    }

    private static <Q extends MessageLite> Request of(MethodDescriptor<Q, ?> method, Q message) {
        byte[] bytes = message.toByteArray();
        return new Request(
                path(method),
                ByteBuffer.allocate(5 + bytes.length)
                        .put((byte) 0)
                        .putInt(bytes.length)
                        .put(bytes)
                        .flip());
    }

    private static Map<String, String> path(MethodDescriptor<?, ?> method) {
        return Map.of(":path", "/" + method.getFullMethodName());
    }
}
