// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.admin.AdminRequests;
import io.tidemark.engine.request.admin.GroupConfigRequests;
import io.tidemark.engine.request.admin.RetractionRequests;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.AlterBalancerResponse;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterConfigsResponse;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.AlterGroupConfigsResponse;
import io.tidemark.v1.AlterReassignmentsRequest;
import io.tidemark.v1.AlterReassignmentsResponse;
import io.tidemark.v1.ChangeRetractionsRequest;
import io.tidemark.v1.ChangeRetractionsResponse;
import io.tidemark.v1.CreatePartitionsRequest;
import io.tidemark.v1.CreatePartitionsResponse;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.CreateTopicResponse;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.DeleteTopicResponse;
import io.tidemark.v1.DescribeBackupsRequest;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeBalancerRequest;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeConfigsRequest;
import io.tidemark.v1.DescribeConfigsResponse;
import io.tidemark.v1.DescribeGroupConfigsRequest;
import io.tidemark.v1.DescribeGroupConfigsResponse;
import io.tidemark.v1.DescribeReplicasRequest;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.DrainBrokerRequest;
import io.tidemark.v1.DrainBrokerResponse;
import io.tidemark.v1.ElectLeadersRequest;
import io.tidemark.v1.ElectLeadersResponse;
import io.tidemark.v1.ListGroupConfigsRequest;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.ListRetractionsResponse;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.ListTopicsResponse;
import io.tidemark.v1.PlanReassignmentsRequest;
import io.tidemark.v1.PlanReassignmentsResponse;
import io.tidemark.v1.RecordBackupsRequest;
import io.tidemark.v1.RecordBackupsResponse;
import io.tidemark.v1.UndeleteTopicRequest;
import io.tidemark.v1.UndeleteTopicResponse;
import io.tidemark.v1.UnregisterBrokerRequest;
import io.tidemark.v1.UnregisterBrokerResponse;

/** The gRPC adapter of {@link AdminRequests}. */
public final class AdminService extends AdminServiceGrpc.AdminServiceImplBase {
    private final AdminRequests requests;
    private final PartitionDirectory directory;
    private final GroupConfigRequests groupConfigs;
    private final RetractionRequests retractions;

    /** Serves all operations of a broker, and names no leader for the partitions that it has withdrawn from. */
    public AdminService(AdminBackend backend, PartitionDirectory directory) {
        this.requests = new AdminRequests(backend);
        this.directory = directory;
        this.groupConfigs = new GroupConfigRequests(backend);
        this.retractions = new RetractionRequests(backend);
    }

    @Override
    public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> observer) {
        UnaryCalls.later(request, observer, requests.topics()::createTopic);
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> observer) {
        UnaryCalls.later(request, observer, requests.topics()::deleteTopic);
    }

    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> observer) {
        UnaryCalls.now(request, observer, requests.topics()::listTopics);
    }

    @Override
    public void describeTopics(DescribeTopicsRequest request, StreamObserver<DescribeTopicsResponse> observer) {
        UnaryCalls.now(
                request,
                observer,
                (context, asked) -> WithdrawnLeaders.hide(requests.topics().describeTopics(context, asked), directory));
    }

    @Override
    public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> observer) {
        UnaryCalls.now(request, observer, requests.cluster()::describeCluster);
    }

    @Override
    public void recordBackups(RecordBackupsRequest request, StreamObserver<RecordBackupsResponse> observer) {
        UnaryCalls.later(request, observer, requests.backups()::recordBackups);
    }

    @Override
    public void describeBackups(DescribeBackupsRequest request, StreamObserver<DescribeBackupsResponse> observer) {
        UnaryCalls.now(request, observer, requests.backups()::describeBackups);
    }

    @Override
    public void describeReplicas(DescribeReplicasRequest request, StreamObserver<DescribeReplicasResponse> observer) {
        UnaryCalls.now(request, observer, requests.cluster()::describeReplicas);
    }

    @Override
    public void describeConfigs(DescribeConfigsRequest request, StreamObserver<DescribeConfigsResponse> observer) {
        UnaryCalls.now(request, observer, requests.configs()::describeConfigs);
    }

    @Override
    public void alterConfigs(AlterConfigsRequest request, StreamObserver<AlterConfigsResponse> observer) {
        UnaryCalls.later(request, observer, requests.configs()::alterConfigs);
    }

    @Override
    public void alterGroupConfigs(
            AlterGroupConfigsRequest request, StreamObserver<AlterGroupConfigsResponse> observer) {
        UnaryCalls.later(request, observer, groupConfigs::alter);
    }

    @Override
    public void describeGroupConfigs(
            DescribeGroupConfigsRequest request, StreamObserver<DescribeGroupConfigsResponse> observer) {
        UnaryCalls.now(request, observer, groupConfigs::describe);
    }

    @Override
    public void changeRetractions(
            ChangeRetractionsRequest request, StreamObserver<ChangeRetractionsResponse> observer) {
        UnaryCalls.later(request, observer, retractions::change);
    }

    @Override
    public void listRetractions(ListRetractionsRequest request, StreamObserver<ListRetractionsResponse> observer) {
        UnaryCalls.now(request, observer, retractions::list);
    }

    @Override
    public void listGroupConfigs(ListGroupConfigsRequest request, StreamObserver<ListGroupConfigsResponse> observer) {
        UnaryCalls.now(request, observer, groupConfigs::list);
    }

    @Override
    public void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> observer) {
        UnaryCalls.later(request, observer, requests.cluster()::electLeaders);
    }

    @Override
    public void undeleteTopic(UndeleteTopicRequest request, StreamObserver<UndeleteTopicResponse> observer) {
        UnaryCalls.later(request, observer, requests.topics()::undeleteTopic);
    }

    @Override
    public void createPartitions(CreatePartitionsRequest request, StreamObserver<CreatePartitionsResponse> observer) {
        UnaryCalls.later(request, observer, requests.topics()::createPartitions);
    }

    @Override
    public void alterReassignments(
            AlterReassignmentsRequest request, StreamObserver<AlterReassignmentsResponse> observer) {
        UnaryCalls.later(request, observer, requests.cluster()::alterReassignments);
    }

    @Override
    public void planReassignments(
            PlanReassignmentsRequest request, StreamObserver<PlanReassignmentsResponse> observer) {
        UnaryCalls.now(request, observer, requests.cluster()::planReassignments);
    }

    @Override
    public void alterBalancer(AlterBalancerRequest request, StreamObserver<AlterBalancerResponse> observer) {
        UnaryCalls.later(request, observer, requests.cluster()::alterBalancer);
    }

    @Override
    public void describeBalancer(DescribeBalancerRequest request, StreamObserver<DescribeBalancerResponse> observer) {
        UnaryCalls.now(request, observer, requests.cluster()::describeBalancer);
    }

    @Override
    public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> observer) {
        UnaryCalls.later(request, observer, requests.cluster()::drainBroker);
    }

    @Override
    public void unregisterBroker(UnregisterBrokerRequest request, StreamObserver<UnregisterBrokerResponse> observer) {
        UnaryCalls.later(request, observer, requests.cluster()::unregisterBroker);
    }
}
