// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.grpc.MethodDescriptor;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Answer;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.AlterBalancerResponse;
import io.tidemark.v1.AlterReassignmentsRequest;
import io.tidemark.v1.AlterReassignmentsResponse;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.ChangeQuorumResponse;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeBalancerRequest;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.DrainBrokerRequest;
import io.tidemark.v1.DrainBrokerResponse;
import io.tidemark.v1.ElectLeadersRequest;
import io.tidemark.v1.ElectLeadersResponse;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.PartitionOutcome;
import io.tidemark.v1.PlanReassignmentsRequest;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SharePartitionActivity;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStatus;
import io.tidemark.v1.UndeleteTopicRequest;
import io.tidemark.v1.UnregisterBrokerRequest;
import io.tidemark.v1.UnregisterBrokerResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** {@link Admin} over the wire. */
final class GrpcAdmin implements Admin {
    private final Connections connections;
    private final ClusterMetadata metadata;
    private final AnyNodeCalls calls;
    private final int timeoutMs;
    private final TopicCalls topics;
    private final NodeCalls nodes;

    GrpcAdmin(ClientConfig config) {
        this.connections = Connections.of(config);
        this.metadata = new ClusterMetadata(config, connections);
        this.calls = new AnyNodeCalls(metadata, connections);
        this.timeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
        this.topics = new TopicCalls(calls, timeoutMs);
        this.nodes = new NodeCalls(connections);
    }

    @Override
    public TopicDescription createTopic(
            String name, int partitionCount, int replicationFactor, Map<String, String> configs) {
        return topics.createTopic(name, partitionCount, replicationFactor, configs);
    }

    @Override
    public TopicDescription createTopic(CreateTopicRequest topic, TopicStatus status) {
        return topics.createTopic(topic, status);
    }

    @Override
    public void alterTopics(List<TopicAlteration> alterations) {
        topics.alterTopics(alterations);
    }

    @Override
    public MirrorAdmin mirrors() {
        return new MirrorAdmin(calls, timeoutMs);
    }

    @Override
    public List<Retraction> listErasures() {
        OlderClusters.refuse(calls, timeoutMs, "list erasures");
        ListRetractionsRequest all = ListRetractionsRequest.newBuilder()
                .setWithRetired(true)
                .setWithoutSpans(true)
                .build();
        return RetractionClient.list(calls, timeoutMs, all).getRetractionsList().stream()
                .filter(Retraction::getErased)
                .sorted(Comparator.comparingLong(Retraction::getTimeMs))
                .toList();
    }

    @Override
    public SecurityAdmin security() {
        return new SecurityAdmin(calls, timeoutMs);
    }

    @Override
    public TransactionAdmin transactions() {
        return new TransactionAdmin(metadata, connections, calls, timeoutMs);
    }

    @Override
    public void deleteTopic(String name) {
        topics.deleteTopic(name, DeleteTopicRequest.newBuilder().setName(name).build());
    }

    @Override
    public void purgeTopic(TopicListing topic) {
        topics.deleteTopic(
                topic.getName(),
                DeleteTopicRequest.newBuilder()
                        .setTopicId(topic.getTopicId())
                        .setGraceMs(0)
                        .build());
    }

    @Override
    public List<TopicListing> listTopics() {
        return topics.listTopics();
    }

    @Override
    public List<TopicListing> listDeletedTopics() {
        return topics.listDeletedTopics();
    }

    @Override
    public TopicLifetimes listTopicLifetimes(long sinceMs) {
        return topics.listLifetimes(sinceMs);
    }

    @Override
    public ClusterHistory describeHistory(HistoryPosition since) {
        return topics.describeHistory(since);
    }

    @Override
    public List<TopicDescription> describeTopics(List<String> names) {
        return topics.describeTopics(names);
    }

    @Override
    public DescribeClusterResponse describeCluster() {
        return ask(
                        "describe the cluster",
                        AdminServiceGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.getDefaultInstance(),
                        answer -> ErrorCode.ERROR_CODE_UNSPECIFIED)
                .value();
    }

    @Override
    public DescribeReplicasResponse describeReplicas(BrokerDescription broker, List<String> topics) {
        return nodes.describeReplicas(broker, topics);
    }

    @Override
    public Optional<DescribeNodeSecurityResponse> describeNodeSecurity(NodeAddress node) {
        return nodes.describeNodeSecurity(node);
    }

    @Override
    public boolean lacksController(NodeAddress node) {
        return nodes.lacksController(node);
    }

    @Override
    public boolean hasQuorumRole(NodeAddress node) {
        return nodes.hasQuorumRole(node);
    }

    @Override
    public boolean answers(NodeAddress node) {
        return nodes.answers(node);
    }

    @Override
    public void alterConfigs(String topic, Map<String, String> set, List<String> remove) {
        topics.alterConfigs(topic, set, remove);
    }

    @Override
    public List<ConfigEntry> describeConfigs(String topic) {
        return topics.describeConfigs(topic).getEntriesList();
    }

    @Override
    public List<ConfigEntry> describeConnectionLimits() {
        return topics.describeConfigs("").getConnectionLimitsList();
    }

    @Override
    public List<PartitionOutcome> electLeaders(ElectionKind kind, String topic, List<Integer> partitions) {
        String what = "elect leaders of topic " + topic;
        ElectLeadersResponse answer = ask(
                        what,
                        AdminServiceGrpc.getElectLeadersMethod(),
                        ElectLeadersRequest.newBuilder()
                                .setKind(kind)
                                .setTopic(topic)
                                .addAllPartitions(partitions)
                                .build(),
                        ElectLeadersResponse::getError)
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
        return answer.getOutcomesList();
    }

    @Override
    public Map<TopicPartition, Long> deleteRecords(Map<TopicPartition, Long> beforeOffsets) {
        return new RecordDeletion(metadata, connections).delete(beforeOffsets, timeoutMs);
    }

    @Override
    public void undeleteTopic(String name) {
        topics.undeleteTopic(UndeleteTopicRequest.newBuilder().setName(name).build());
    }

    @Override
    public void undeleteTopic(TopicListing topic, String name) {
        topics.undeleteTopic(UndeleteTopicRequest.newBuilder()
                .setName(topic.getName())
                .setTopicId(topic.getTopicId())
                .setNewName(name)
                .build());
    }

    @Override
    public void addPartitions(String topic, int partitionCount) {
        topics.addPartitions(topic, partitionCount);
    }

    @Override
    public List<PartitionOutcome> reassign(List<Reassignment> reassignments) {
        String what = "reassign partitions";
        AlterReassignmentsResponse answer = ask(
                        what,
                        AdminServiceGrpc.getAlterReassignmentsMethod(),
                        AlterReassignmentsRequest.newBuilder()
                                .addAllReassignments(reassignments)
                                .build(),
                        AlterReassignmentsResponse::getError)
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
        return answer.getOutcomesList();
    }

    @Override
    public List<Reassignment> planReassignments() {
        return plan(PlanReassignmentsRequest.getDefaultInstance());
    }

    @Override
    public List<Reassignment> planEvacuation(int brokerId) {
        return plan(PlanReassignmentsRequest.newBuilder().addLeaving(brokerId).build());
    }

    private List<Reassignment> plan(PlanReassignmentsRequest request) {
        return ask(
                        "plan moves",
                        AdminServiceGrpc.getPlanReassignmentsMethod(),
                        request,
                        answer -> ErrorCode.ERROR_CODE_UNSPECIFIED)
                .value()
                .getReassignmentsList();
    }

    @Override
    public void drainBroker(int brokerId, boolean draining) {
        String what = (draining ? "drain broker " : "cancel the drain of broker ") + brokerId;
        DrainBrokerResponse response = ask(
                        what,
                        AdminServiceGrpc.getDrainBrokerMethod(),
                        DrainBrokerRequest.newBuilder()
                                .setBrokerId(brokerId)
                                .setCancel(!draining)
                                .build(),
                        DrainBrokerResponse::getError)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
    }

    @Override
    public long alterBalancer(AlterBalancerRequest change) {
        String what = change.getDecommissionCount() > 0
                ? "decommission brokers " + change.getDecommissionList()
                : "change the balancer";
        AlterBalancerResponse response = ask(
                        what, AdminServiceGrpc.getAlterBalancerMethod(), change, AlterBalancerResponse::getError)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getMetadataIndex();
    }

    @Override
    public DescribeBalancerResponse describeBalancer() {
        return ask(
                        "describe the balancer",
                        AdminServiceGrpc.getDescribeBalancerMethod(),
                        DescribeBalancerRequest.getDefaultInstance(),
                        answer -> ErrorCode.ERROR_CODE_UNSPECIFIED)
                .value();
    }

    @Override
    public void unregisterBroker(int brokerId) {
        String what = "unregister broker " + brokerId;
        Answer<UnregisterBrokerResponse> answer = ask(
                what,
                AdminServiceGrpc.getUnregisterBrokerMethod(),
                UnregisterBrokerRequest.newBuilder().setBrokerId(brokerId).build(),
                UnregisterBrokerResponse::getError);
        boolean doneBefore =
                answer.isRepetition() && answer.value().getError() == ErrorCode.ERROR_CODE_BROKER_NOT_REGISTERED;
        if (!doneBefore) {
            AdminErrors.check(what, answer.value().getError(), answer.value().getErrorMessage());
        }
    }

    @Override
    public void recordBackups(List<BackupStatus> statuses) {
        new BackupStatusCalls(calls, timeoutMs).record(statuses);
    }

    @Override
    public String changeDrill(ChangeDrillRequest step) {
        return new BackupStatusCalls(calls, timeoutMs).changeDrill(step);
    }

    @Override
    public List<SharePartitionActivity> describeSharePartitions() {
        return new EveryBroker(calls, connections, timeoutMs).sharePartitions("");
    }

    @Override
    public List<DeadLetterProblem> describeDeadLetterProblems() {
        return new EveryBroker(calls, connections, timeoutMs).deadLetterProblems("");
    }

    @Override
    public DescribeBackupsResponse describeBackups() {
        return new BackupStatusCalls(calls, timeoutMs).describe();
    }

    @Override
    public DescribeQuorumResponse describeQuorum() {
        return describeQuorum(DescribeQuorumRequest.getDefaultInstance());
    }

    @Override
    public DescribeQuorumResponse checkQuorum() {
        return describeQuorum(
                DescribeQuorumRequest.newBuilder().setCheckReplication(true).build());
    }

    private DescribeQuorumResponse describeQuorum(DescribeQuorumRequest request) {
        return new QuorumSurvey(calls, metadata, connections, timeoutMs).describe(request);
    }

    @Override
    public List<QuorumVoter> changeQuorum(ChangeQuorumRequest change) {
        return submit("change the quorum", change).getVotersList();
    }

    @Override
    public int upgradeFeatures(int level) {
        var change = ChangeQuorumRequest.newBuilder().setUpgradeFeatures(level).build();
        return submit("raise the feature level", change).getFeatureLevel();
    }

    private ChangeQuorumResponse submit(String what, ChangeQuorumRequest change) {
        ChangeQuorumResponse answer = ask(
                        what, ControllerServiceGrpc.getChangeQuorumMethod(), change, ChangeQuorumResponse::getError)
                .value();
        AdminErrors.check(what, answer.getError(), answer.getErrorMessage());
        return answer;
    }

    @Override
    public void close() {
        metadata.close();
        connections.close();
    }

    private <Q, R> Answer<R> ask(
            String what, MethodDescriptor<Q, R> method, Q request, Function<R, ErrorCode> errorOf) {
        return calls.ask(new Question<>(what, method, request, errorOf), timeoutMs);
    }
}
