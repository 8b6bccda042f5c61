// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.log.DiskHeadroom;
import io.tidemark.engine.observe.BrokerSnapshot;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.AlterBalancerResponse;
import io.tidemark.v1.AlterReassignmentsRequest;
import io.tidemark.v1.AlterReassignmentsResponse;
import io.tidemark.v1.CorruptReplica;
import io.tidemark.v1.DescribeBalancerRequest;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeReplicasRequest;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.DrainBrokerRequest;
import io.tidemark.v1.DrainBrokerResponse;
import io.tidemark.v1.ElectLeadersRequest;
import io.tidemark.v1.ElectLeadersResponse;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.PlanReassignmentsRequest;
import io.tidemark.v1.PlanReassignmentsResponse;
import io.tidemark.v1.UnregisterBrokerRequest;
import io.tidemark.v1.UnregisterBrokerResponse;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Operations on brokers, leaders and replica assignments. See {@link AdminRequests}. */
public final class ClusterRequests {
    private static final int CORRUPT_REPLICAS_MAX = 100;

    private static final int BROKERS_MAX = 1_000;

    private final AdminBackend backend;
    private final Authorizer authorizer;

    ClusterRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    /** Describes the brokers and the controller. Needs no ACL, because every client routes its requests with it. */
    public DescribeClusterResponse describeCluster(RequestContext context, DescribeClusterRequest request) {
        boolean isStarting = backend.isStarting();
        ClusterImage image = backend.metadata().image();
        DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder()
                .setClusterId(backend.clusterId())
                .setControllerId(backend.metadata().controllerId())
                .setMetadataIndex(image.index())
                .setStarting(isStarting)
                .setPrimaryRack(Objects.requireNonNullElse(Sites.primary(image), ""))
                .setMaxMessageBytes(Integer.parseInt(image.clusterConfigs()
                        .getOrDefault("max.message.bytes", String.valueOf(backend.maxMessageBytes()))));
        for (BrokerImage broker : image.brokers().values()) {
            Endpoint address = context.network().isEmpty()
                    ? broker.endpoint()
                    : BrokerListeners.orUnreachable(image, broker.brokerId(), context.network());
            response.addBrokers(Descriptions.of(broker, address, Demotion.of(image, broker.brokerId())).toBuilder()
                    .setDecommissioned(BalancerCommands.isDecommissioned(image, broker.brokerId())));
        }
        return response.build();
    }

    /** Describes the replicas on this broker by topic name. So it leaves out deleted topics, whose names may be in use again. */
    public DescribeReplicasResponse describeReplicas(RequestContext context, DescribeReplicasRequest request) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        BrokerSnapshot snapshot = backend.snapshot().get();
        DescribeReplicasResponse.Builder response = DescribeReplicasResponse.newBuilder()
                .setBrokerId(backend.identity().brokerId())
                .setWallTimeMs(snapshot.wallMs())
                .setDiskUsableBytes(snapshot.diskUsableBytes())
                .setDiskTotalBytes(snapshot.diskTotalBytes())
                .setDiskHeadroomBytes(DiskHeadroom.bytes(Math.max(0, snapshot.diskTotalBytes())))
                .addAllTierDeletionFailures(snapshot.tierDeletionFailures())
                .addAllRemovedTierReplicas(snapshot.removedTierReplicas());
        ClusterImage image = backend.metadata().image();
        var live = snapshot.partitions().stream()
                .filter(replica -> image.isLive(replica.topicId()))
                .toList();
        live.stream()
                .filter(replica -> replica.corruption() != null)
                .limit(CORRUPT_REPLICAS_MAX)
                .forEach(replica -> response.addCorruptReplicas(CorruptReplica.newBuilder()
                        .setTopic(replica.topic())
                        .setPartition(replica.partition())
                        .setProblem(String.valueOf(replica.corruption()))));
        snapshot.losses().stream()
                .limit(CORRUPT_REPLICAS_MAX - response.getCorruptReplicasCount())
                .forEach(response::addCorruptReplicas);
        live.stream()
                .filter(replica ->
                        request.getTopicsCount() == 0 || request.getTopicsList().contains(replica.topic()))
                .forEach(replica -> response.addReplicas(Descriptions.of(replica, image)));
        return response.build();
    }

    /** Runs preferred or unclean elections for partitions of one topic. */
    public CompletionStage<ElectLeadersResponse> electLeaders(RequestContext context, ElectLeadersRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        ControlLimits.check(request.getPartitionsCount(), ControlLimits.ENTRIES_MAX, "partitions");
        TopicImage topic = backend.metadata().image().topic(request.getTopic());
        CompletionStage<CommandAnswer> done = topic == null
                ? AdminBackend.noSuchTopic(request.getTopic())
                : backend.submit(context, request, election(topic, request));
        return done.thenApply(answer -> ElectLeadersResponse.newBuilder()
                .setError(answer.error())
                .setErrorMessage(answer.message())
                .addAllOutcomes(
                        answer.partitions().stream().map(Descriptions::of).toList())
                .build());
    }

    private static ClusterCommand election(TopicImage topic, ElectLeadersRequest request) {
        Stream<Integer> numbers = request.getPartitionsCount() == 0
                ? IntStream.range(0, topic.partitions().size()).boxed()
                : request.getPartitionsList().stream();
        return new ClusterCommand.ElectLeaders(
                request.getKind() == ElectionKind.ELECTION_KIND_UNCLEAN
                        ? ClusterCommand.ElectionKind.UNCLEAN
                        : ClusterCommand.ElectionKind.PREFERRED,
                numbers.map(number -> new PartitionKey(topic.topicId(), number)).toList());
    }

    /** Starts or cancels reassignments. */
    public CompletionStage<AlterReassignmentsResponse> alterReassignments(
            RequestContext context, AlterReassignmentsRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        ControlLimits.check(request.getReassignmentsCount(), ControlLimits.ENTRIES_MAX, "partitions");
        return backend.submit(
                        context,
                        request,
                        TopicChanges.reassign(backend.metadata().image(), request))
                .thenApply(answer -> AlterReassignmentsResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .addAllOutcomes(answer.partitions().stream()
                                .map(Descriptions::of)
                                .toList())
                        .build());
    }

    /** Proposes reassignments without starting them. */
    public PlanReassignmentsResponse planReassignments(RequestContext context, PlanReassignmentsRequest request) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        return TopicChanges.plan(backend.metadata().image(), request.getLeavingList());
    }

    /** Moves leadership off a broker, or cancels that. */
    public CompletionStage<DrainBrokerResponse> drainBroker(RequestContext context, DrainBrokerRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        return backend.submit(
                        context,
                        request,
                        new ClusterCommand.DrainBroker(registration(request.getBrokerId()), !request.getCancel()))
                .thenApply(answer -> DrainBrokerResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    /** Changes the balancer's settings, or decommissions brokers. */
    public CompletionStage<AlterBalancerResponse> alterBalancer(RequestContext context, AlterBalancerRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        ControlLimits.check(
                Math.max(request.getDecommissionCount(), request.getRecommissionCount()), BROKERS_MAX, "brokers");
        ControlLimits.check(request.getTierCheckedCount(), BROKERS_MAX, "brokers");
        return backend.submit(context, request, new BalancerCommands.Alter(request))
                .thenApply(answer -> AlterBalancerResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .setMetadataIndex(answer.index())
                        .build());
    }

    /** Describes the balancer's moves and why others wait. Names only the topics that the caller may describe. */
    public DescribeBalancerResponse describeBalancer(RequestContext context, DescribeBalancerRequest request) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        return BalancerDescription.of(
                        backend.metadata().image(),
                        topic -> authorizer.allows(context, Permission.TOPIC_DESCRIBE, topic))
                .setHasController(backend.metadata().controllerId() >= 0)
                .build();
    }

    /** Removes a fenced broker from the cluster. */
    public CompletionStage<UnregisterBrokerResponse> unregisterBroker(
            RequestContext context, UnregisterBrokerRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        return backend.submit(
                        context, request, new ClusterCommand.UnregisterBroker(registration(request.getBrokerId())))
                .thenApply(answer -> UnregisterBrokerResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    private ClusterCommand.BrokerLife registration(int brokerId) {
        BrokerImage broker = backend.metadata().image().brokers().get(brokerId);
        return new ClusterCommand.BrokerLife(brokerId, broker == null ? -1 : broker.brokerEpoch());
    }
}
