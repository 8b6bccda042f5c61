// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.kafka.api.AuthorizedOperations;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.text.HostPort;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.DescribeReplicasRequest;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.VoterReplication;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/** DescribeCluster, DescribeLogDirs and DescribeQuorum. */
final class ClusterApis {
    private static final byte BROKER_ENDPOINTS = 1;
    private static final int QUORUM_NODES_VERSION = 2;
    private static final String METADATA_TOPIC = "__cluster_metadata";

    private final BrokerContext broker;
    private final AdminCalls calls;
    private final KafkaEndpoints endpoints;

    ClusterApis(BrokerContext broker, AdminCalls calls, KafkaEndpoints endpoints) {
        this.broker = broker;
        this.calls = calls;
        this.endpoints = endpoints;
    }

    CompletableFuture<DescribeClusterResponseData> describe(KafkaCall call, DescribeClusterRequestData request) {
        if (request.endpointType() != BROKER_ENDPOINTS) {
            Errors error = request.endpointType() == EndpointType.CONTROLLER.id()
                    ? Errors.MISMATCHED_ENDPOINT_TYPE
                    : Errors.UNSUPPORTED_ENDPOINT_TYPE;
            throw error.exception("this is a broker's listener; use bootstrap.servers");
        }
        ClusterImage image = calls.image();
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(image.clusterId())
                .setControllerId(endpoints.of(call).controllerId(image));
        for (int brokerId : image.brokers().keySet()) {
            Node node = endpoints.of(call).node(image, brokerId);
            if (node != null && (!node.isFenced() || request.includeFencedBrokers())) {
                response.brokers()
                        .add(new DescribeClusterBroker()
                                .setBrokerId(brokerId)
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack())
                                .setIsFenced(node.isFenced()));
            }
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(AuthorizedOperations.of(
                    calls.authorizer(), call.context(), Permission.Resource.CLUSTER, Authorizer.CLUSTER));
        }
        return CompletableFuture.completedFuture(response);
    }

    CompletableFuture<DescribeLogDirsResponseData> logDirs(KafkaCall call, DescribeLogDirsRequestData request) {
        return calls.run(call, () -> {
            DescribeReplicasResponse local = calls.requests()
                    .cluster()
                    .describeReplicas(call.context(), DescribeReplicasRequest.getDefaultInstance());
            Map<String, DescribeLogDirsTopic> topics = new TreeMap<>();
            for (ReplicaDescription replica : local.getReplicasList()) {
                if (isWanted(request, replica)) {
                    topics.computeIfAbsent(replica.getTopic(), name -> new DescribeLogDirsTopic().setName(name))
                            .partitions()
                            .add(new DescribeLogDirsPartition()
                                    .setPartitionIndex(replica.getPartition())
                                    .setPartitionSize(replica.getSizeBytes()));
                }
            }
            return new DescribeLogDirsResponseData()
                    .setResults(List.of(new DescribeLogDirsResult()
                            .setLogDir(LogDirMoves.directoryOf(broker))
                            .setTopics(List.copyOf(topics.values()))
                            .setTotalBytes(local.getDiskTotalBytes())
                            .setUsableBytes(local.getDiskUsableBytes())));
        });
    }

    private static boolean isWanted(DescribeLogDirsRequestData request, ReplicaDescription replica) {
        if (request.topics() == null) {
            return true;
        }
        DescribableLogDirTopic topic = request.topics().find(replica.getTopic());
        return topic != null && topic.partitions().contains(replica.getPartition());
    }

    CompletableFuture<DescribeQuorumResponseData> quorum(KafkaCall call, DescribeQuorumRequestData request) {
        calls.authorizer().require(call.context(), Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        if (!request.equals(DescribeQuorumRequest.singletonRequest(new TopicPartition(METADATA_TOPIC, 0)))) {
            return CompletableFuture.completedFuture(
                    DescribeQuorumRequest.getPartitionLevelErrorResponse(request, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        return broker.metadata().describeQuorum().toCompletableFuture().handle((quorum, failure) -> {
            if (failure != null || quorum.getController().getNodeId() < 0) {
                throw Errors.REQUEST_TIMED_OUT.exception("no active controller is reachable; retry");
            }
            DescribeQuorumResponseData response = described(quorum, call.version() >= QUORUM_NODES_VERSION);
            if (call.isNamedListener()) {
                response.nodes().forEach(node -> node.listeners().clear());
            }
            return response;
        });
    }

    /** Raft indexes are inclusive, and Kafka's offsets exclusive. Brokers do not copy the log, so there are no observers. */
    private DescribeQuorumResponseData described(DescribeQuorumResponse quorum, boolean withNodes) {
        PartitionData log = new PartitionData()
                .setLeaderId(quorum.getController().getNodeId())
                .setLeaderEpoch((int) quorum.getTerm())
                .setHighWatermark(quorum.getAppliedIndex() + 1);
        DescribeQuorumResponseData response = new DescribeQuorumResponseData()
                .setTopics(List.of(new TopicData().setTopicName(METADATA_TOPIC).setPartitions(List.of(log))));
        long wallMs = broker.clock().wallMs();
        for (QuorumVoter voter : quorum.getVotersList()) {
            ReplicaState state =
                    new ReplicaState().setReplicaId(voter.getNodeId()).setLogEndOffset(-1);
            for (VoterReplication progress : quorum.getReplicationList()) {
                if (progress.getNodeId() == voter.getNodeId() && progress.getMatchIndex() >= 0) {
                    long caughtUpMs = progress.getReplicating() ? wallMs : -1;
                    state.setLogEndOffset(progress.getMatchIndex() + 1)
                            .setLastFetchTimestamp(caughtUpMs)
                            .setLastCaughtUpTimestamp(caughtUpMs);
                }
            }
            log.currentVoters().add(state);
            if (withNodes) {
                state.setReplicaDirectoryId(KafkaIds.toKafka(voter.getDirectoryId()));
                HostPort raft = HostPort.parse(voter.getRaftAddress());
                var node = new DescribeQuorumResponseData.Node().setNodeId(voter.getNodeId());
                node.listeners()
                        .add(new DescribeQuorumResponseData.Listener()
                                .setName("CONTROLLER")
                                .setHost(raft.host())
                                .setPort(raft.port()));
                response.nodes().add(node);
            }
        }
        return response;
    }
}
