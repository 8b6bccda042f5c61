// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Answer;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterConfigsResponse;
import io.tidemark.v1.AlterTopicsRequest;
import io.tidemark.v1.AlterTopicsResponse;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.CreatePartitionsRequest;
import io.tidemark.v1.CreatePartitionsResponse;
import io.tidemark.v1.CreateTopicInStateRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.CreateTopicResponse;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.DeleteTopicResponse;
import io.tidemark.v1.DescribeConfigsRequest;
import io.tidemark.v1.DescribeConfigsResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.ListTopicsResponse;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStateServiceGrpc;
import io.tidemark.v1.TopicStatus;
import io.tidemark.v1.UndeleteTopicRequest;
import io.tidemark.v1.UndeleteTopicResponse;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The calls of {@link Admin} on topics and their configs. */
final class TopicCalls {
    static final TopicLifetimes UNRECORDED =
            TopicLifetimes.newBuilder().setUnrecordedUntilMs(Long.MAX_VALUE).build();

    private final AnyNodeCalls calls;
    private final int timeoutMs;

    TopicCalls(AnyNodeCalls calls, int timeoutMs) {
        this.calls = calls;
        this.timeoutMs = timeoutMs;
    }

    TopicDescription createTopic(String name, int partitionCount, int replicationFactor, Map<String, String> configs) {
        String what = "create topic " + name;
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitionCount(partitionCount)
                .setReplicationFactor(replicationFactor)
                .putAllConfigs(configs)
                .build();
        Answer<CreateTopicResponse> answer =
                ask(what, AdminServiceGrpc.getCreateTopicMethod(), request, CreateTopicResponse::getError);
        CreateTopicResponse created = answer.value();
        if (created.getError() == ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS && answer.isRepetition()) {
            return createdBefore(request, created);
        }
        AdminErrors.check(what, created.getError(), created.getErrorMessage());
        return created.getTopic();
    }

    TopicDescription createTopic(CreateTopicRequest topic, TopicStatus status) {
        String what = "create topic " + topic.getName();
        byte[] token = new byte[16];
        new SecureRandom().nextBytes(token);
        CreateTopicInStateRequest request = CreateTopicInStateRequest.newBuilder()
                .setTopic(topic)
                .setStatus(status)
                .setRetryToken(ByteString.copyFrom(token))
                .build();
        CreateTopicResponse response = ask(
                        what,
                        TopicStateServiceGrpc.getCreateTopicInStateMethod(),
                        request,
                        CreateTopicResponse::getError)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getTopic();
    }

    void alterTopics(List<TopicAlteration> alterations) {
        String what = alterations.isEmpty() ? "read the latest metadata" : "alter topics";
        AlterTopicsRequest request =
                AlterTopicsRequest.newBuilder().addAllTopics(alterations).build();
        AlterTopicsResponse response = ask(
                        what, TopicStateServiceGrpc.getAlterTopicsMethod(), request, AlterTopicsResponse::getError)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
    }

    /** An earlier attempt whose response was lost may have created the topic; a matching topic counts as success. */
    private TopicDescription createdBefore(CreateTopicRequest request, CreateTopicResponse refusal) {
        TopicDescription found = describeTopics(List.of(request.getName())).get(0);
        int replicas =
                found.getPartitionsCount() == 0 ? 0 : found.getPartitions(0).getReplicasCount();
        boolean isAsAsked = found.getPartitionsCount() == Math.max(1, request.getPartitionCount())
                && (request.getReplicationFactor() == 0 || replicas == request.getReplicationFactor())
                && found.getConfigsMap().equals(request.getConfigsMap());
        if (!isAsAsked) {
            AdminErrors.check("create topic " + request.getName(), refusal.getError(), refusal.getErrorMessage());
        }
        return found;
    }

    void deleteTopic(String name, DeleteTopicRequest request) {
        String what = "delete topic " + name;
        Answer<DeleteTopicResponse> answer =
                ask(what, AdminServiceGrpc.getDeleteTopicMethod(), request, DeleteTopicResponse::getError);
        boolean isDeletedBefore =
                answer.isRepetition() && answer.value().getError() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
        if (!isDeletedBefore) {
            AdminErrors.check(what, answer.value().getError(), answer.value().getErrorMessage());
        }
    }

    List<TopicListing> listTopics() {
        return listTopics(ListTopicsRequest.getDefaultInstance());
    }

    List<TopicListing> listDeletedTopics() {
        return listTopics(ListTopicsRequest.newBuilder().setDeleted(true).build());
    }

    TopicLifetimes listLifetimes(long sinceMs) {
        ListTopicsRequest request =
                ListTopicsRequest.newBuilder().setLifetimesSinceMs(sinceMs).build();
        ListTopicsResponse response = ask(
                        "list topic lifetimes",
                        AdminServiceGrpc.getListTopicsMethod(),
                        request,
                        ListTopicsResponse::getError)
                .value();
        return response.getLifetimes();
    }

    ClusterHistory describeHistory(HistoryPosition since) {
        ListTopicsRequest request = ListTopicsRequest.newBuilder()
                .setHistorySince(since)
                .setLifetimesSinceMs(Long.MAX_VALUE)
                .build();
        return ask(
                        "describe the history",
                        AdminServiceGrpc.getListTopicsMethod(),
                        request,
                        ListTopicsResponse::getError)
                .value()
                .getHistory();
    }

    private List<TopicListing> listTopics(ListTopicsRequest request) {
        return ask("list topics", AdminServiceGrpc.getListTopicsMethod(), request, ListTopicsResponse::getError)
                .value()
                .getTopicsList();
    }

    List<TopicDescription> describeTopics(List<String> names) {
        DescribeTopicsRequest request =
                DescribeTopicsRequest.newBuilder().addAllNames(names).build();
        List<TopicDescription> topics = ask(
                        "describe topics",
                        AdminServiceGrpc.getDescribeTopicsMethod(),
                        request,
                        answer -> names.isEmpty() && answer.getTopicsCount() > 0
                                ? answer.getTopics(0).getError()
                                : ErrorCode.ERROR_CODE_UNSPECIFIED)
                .value()
                .getTopicsList();
        topics.forEach(topic -> AdminErrors.check("describe topic " + topic.getName(), topic.getError(), ""));
        return topics;
    }

    void alterConfigs(String topic, Map<String, String> set, List<String> remove) {
        String what = topic.isEmpty() ? "alter the cluster's configs" : "alter configs of topic " + topic;
        AlterConfigsRequest request = AlterConfigsRequest.newBuilder()
                .setTopic(topic)
                .putAllSet(set)
                .addAllRemove(remove)
                .build();
        AlterConfigsResponse answer = ask(
                        what, AdminServiceGrpc.getAlterConfigsMethod(), request, AlterConfigsResponse::getError)
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
    }

    DescribeConfigsResponse describeConfigs(String topic) {
        String what = topic.isEmpty() ? "describe the cluster's configs" : "describe configs of topic " + topic;
        DescribeConfigsResponse answer = ask(
                        what,
                        AdminServiceGrpc.getDescribeConfigsMethod(),
                        DescribeConfigsRequest.newBuilder()
                                .setTopic(topic)
                                .setIncludePrimaryRack(topic.isEmpty())
                                .build(),
                        DescribeConfigsResponse::getError)
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
        return answer;
    }

    void undeleteTopic(UndeleteTopicRequest request) {
        String what = "undelete topic " + request.getName();
        UndeleteTopicResponse answer = ask(
                        what, AdminServiceGrpc.getUndeleteTopicMethod(), request, UndeleteTopicResponse::getError)
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
    }

    void addPartitions(String topic, int partitionCount) {
        String what = "add partitions to topic " + topic;
        Answer<CreatePartitionsResponse> answer = ask(
                what,
                AdminServiceGrpc.getCreatePartitionsMethod(),
                CreatePartitionsRequest.newBuilder()
                        .setTopic(topic)
                        .setPartitionCount(partitionCount)
                        .build(),
                CreatePartitionsResponse::getError);
        boolean doneBefore =
                answer.isRepetition() && describeTopics(List.of(topic)).get(0).getPartitionsCount() == partitionCount;
        if (!doneBefore) {
            AdminErrors.check(what, answer.value().getError(), answer.value().getErrorMessage());
        }
    }

    private <Q, R> Answer<R> ask(
            String what, MethodDescriptor<Q, R> method, Q request, Function<R, ErrorCode> errorOf) {
        return calls.ask(new Question<>(what, method, request, errorOf), timeoutMs);
    }
}
