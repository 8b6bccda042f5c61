// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.grpc.MethodDescriptor;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.CoordinatorCalls;
import io.tidemark.client.consumer.CoordinatorCalls.Question;
import io.tidemark.client.consumer.GroupOffsets;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Answer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.DeleteGroupRequest;
import io.tidemark.v1.DeleteGroupResponse;
import io.tidemark.v1.DescribeGroupRequest;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.ListGroupsRequest;
import io.tidemark.v1.ListGroupsResponse;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.SharePartitionActivity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** {@link GroupAdmin} over the wire. */
final class GrpcGroupAdmin implements GroupAdmin {

    private final ClientConfig config;
    private final Connections connections;
    private final ClusterMetadata metadata;
    private final AnyNodeCalls anyNode;
    private final int timeoutMs;
    private final ShareOffsetCalls shareOffsets;
    /** One for each group, so that its commits have an order. */
    private final Map<String, GroupOffsets> offsetsOf = new ConcurrentHashMap<>();

    GrpcGroupAdmin(ClientConfig config) {
        this.config = config;
        this.connections = Connections.of(config);
        this.metadata = new ClusterMetadata(config, connections);
        this.anyNode = new AnyNodeCalls(metadata, connections);
        this.timeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
        this.shareOffsets = new ShareOffsetCalls(anyNode, timeoutMs);
    }

    @Override
    public List<GroupListing> listGroups() {
        return groups(false);
    }

    @Override
    public List<GroupListing> listGroupsWithDigests() {
        return groups(true);
    }

    private List<GroupListing> groups(boolean withDigests) {
        List<GroupListing> groups = new ArrayList<>();
        listings(withDigests).forEach(listing -> groups.addAll(listing.getGroupsList()));
        groups.sort(Comparator.comparing(GroupListing::getGroupId));
        return groups;
    }

    @Override
    public boolean hidesActiveGroups() {
        return listings(false).stream().anyMatch(ListGroupsResponse::getHidesActiveGroups);
    }

    @Override
    public boolean hidesGroups() {
        return listings(false).stream().anyMatch(listing -> listing.getHidesGroups() || listing.getHidesActiveGroups());
    }

    private List<ListGroupsResponse> listings(boolean withDigests) {
        return new EveryBroker(anyNode, connections, timeoutMs)
                .ask(
                        new AnyNodeCalls.Question<>(
                                "groups",
                                GroupServiceGrpc.getListGroupsMethod(),
                                ListGroupsRequest.newBuilder()
                                        .setWithOffsetsDigests(withDigests)
                                        .build(),
                                ListGroupsResponse::getError),
                        ListGroupsResponse::getErrorMessage);
    }

    @Override
    public DescribeGroupResponse describeGroup(String groupId) {
        String what = "describe group " + groupId;
        DescribeGroupResponse answer = ask(
                        groupId,
                        what,
                        GroupServiceGrpc.getDescribeGroupMethod(),
                        DescribeGroupRequest.newBuilder().setGroupId(groupId).build(),
                        new Reading<>(DescribeGroupResponse::getError, DescribeGroupResponse::getCoordinator))
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
        return answer;
    }

    @Override
    public List<SharePartitionActivity> describeSharePartitions(String groupId) {
        return new EveryBroker(anyNode, connections, timeoutMs).sharePartitions(groupId);
    }

    @Override
    public List<DeadLetterProblem> describeDeadLetterProblems(String groupId) {
        return new EveryBroker(anyNode, connections, timeoutMs).deadLetterProblems(groupId);
    }

    @Override
    public void deleteGroup(String groupId) {
        String what = "delete group " + groupId;
        Answer<DeleteGroupResponse> reply = ask(
                groupId,
                what,
                GroupServiceGrpc.getDeleteGroupMethod(),
                DeleteGroupRequest.newBuilder()
                        .setGroupId(groupId)
                        .setAllowEmptyGroupId(groupId.isEmpty())
                        .build(),
                new Reading<>(DeleteGroupResponse::getError, DeleteGroupResponse::getCoordinator));
        DeleteGroupResponse answer = reply.value();
        boolean isDeletedBefore = reply.isRepetition() && answer.getError() == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND;
        if (!isDeletedBefore) {
            AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
        }
    }

    @Override
    public void alterGroupOffsets(String groupId, Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsetsOf
                .computeIfAbsent(groupId, id -> new GroupOffsets(id, calls(id)))
                .commit(offsets, () -> GroupOffsets.Committer.NO_MEMBER, timeoutMs);
    }

    @Override
    public void alterShareGroupOffsets(String groupId, List<OffsetToCommit> offsets) {
        shareOffsets.set(groupId, calls(groupId), offsets);
    }

    @Override
    public void alterGroupConfigs(AlterGroupConfigsRequest request) {
        new GroupConfigCalls(anyNode, timeoutMs).alter(request);
    }

    @Override
    public List<ConfigEntry> describeGroupConfigs(String groupId) {
        return new GroupConfigCalls(anyNode, timeoutMs).describe(groupId);
    }

    @Override
    public ListGroupConfigsResponse listGroupConfigs() {
        return new GroupConfigCalls(anyNode, timeoutMs).list();
    }

    @Override
    public Map<TopicPartition, GroupLag> lag(DescribeGroupResponse group) {
        return GroupLags.of(group, config);
    }

    /** How to interpret a method's responses. */
    private record Reading<R>(Function<R, ErrorCode> errorOf, Function<R, LeaderHint> hintOf) {}

    private <Q, R> Answer<R> ask(
            String groupId, String what, MethodDescriptor<Q, R> method, Q request, Reading<R> reading) {
        return calls(groupId)
                .ask(new Question<>(what, method, leaderEpoch -> request, reading.errorOf, reading.hintOf), timeoutMs);
    }

    private CoordinatorCalls calls(String groupId) {
        return new CoordinatorCalls(groupId, metadata, connections);
    }

    @Override
    public void close() {
        metadata.close();
        connections.close();
    }
}
