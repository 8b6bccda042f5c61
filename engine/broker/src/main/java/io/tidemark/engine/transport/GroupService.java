// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.ConsumerHeartbeatRequest;
import io.tidemark.v1.ConsumerHeartbeatResponse;
import io.tidemark.v1.DeleteGroupRequest;
import io.tidemark.v1.DeleteGroupResponse;
import io.tidemark.v1.DeleteOffsetsRequest;
import io.tidemark.v1.DeleteOffsetsResponse;
import io.tidemark.v1.DescribeGroupRequest;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.FetchOffsetsRequest;
import io.tidemark.v1.FetchOffsetsResponse;
import io.tidemark.v1.FindCoordinatorRequest;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.LeaveGroupRequest;
import io.tidemark.v1.LeaveGroupResponse;
import io.tidemark.v1.ListGroupsRequest;
import io.tidemark.v1.ListGroupsResponse;

/** The gRPC adapter of {@link GroupRequests}. */
public final class GroupService extends GroupServiceGrpc.GroupServiceImplBase {
    private final GroupRequests requests;

    /** Serves the given operations. */
    public GroupService(GroupRequests requests) {
        this.requests = requests;
    }

    /** The service for the share groups of the same coordinators. */
    public BindableService shares(DataPath path) {
        return new ShareService(requests, path);
    }

    @Override
    public void findCoordinator(FindCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> observer) {
        UnaryCalls.now(request, observer, requests::findCoordinator);
    }

    @Override
    public void consumerHeartbeat(
            ConsumerHeartbeatRequest request, StreamObserver<ConsumerHeartbeatResponse> observer) {
        UnaryCalls.later(request, observer, requests::consumerHeartbeat);
    }

    @Override
    public void leaveGroup(LeaveGroupRequest request, StreamObserver<LeaveGroupResponse> observer) {
        UnaryCalls.later(request, observer, requests::leaveGroup);
    }

    @Override
    public void commitOffsets(CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> observer) {
        UnaryCalls.later(request, observer, requests::commitOffsets);
    }

    @Override
    public void fetchOffsets(FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> observer) {
        UnaryCalls.later(request, observer, requests::fetchOffsets);
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> observer) {
        UnaryCalls.later(request, observer, requests::listGroups);
    }

    @Override
    public void describeGroup(DescribeGroupRequest request, StreamObserver<DescribeGroupResponse> observer) {
        UnaryCalls.later(request, observer, requests::describeGroup);
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> observer) {
        UnaryCalls.later(request, observer, requests::deleteGroup);
    }

    @Override
    public void deleteOffsets(DeleteOffsetsRequest request, StreamObserver<DeleteOffsetsResponse> observer) {
        UnaryCalls.later(request, observer, requests::deleteOffsets);
    }
}
