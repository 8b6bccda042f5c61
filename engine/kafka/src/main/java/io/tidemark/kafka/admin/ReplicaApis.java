// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.ClusterRequests;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AlterReassignmentsRequest;
import io.tidemark.v1.ElectLeadersRequest;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ElectLeaders, AlterPartitionReassignments and ListPartitionReassignments. */
final class ReplicaApis {
    private static final String TOO_FEW_RACKS =
            "the replicas span fewer racks than min.insync.racks; choose brokers in more racks, or lower it";

    private final AdminCalls calls;
    private final ClusterRequests cluster;

    ReplicaApis(AdminCalls calls) {
        this.calls = calls;
        this.cluster = calls.requests().cluster();
    }

    CompletableFuture<ElectLeadersResponseData> elect(KafkaCall call, ElectLeadersRequestData request) {
        calls.authorizer().require(call.context(), Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        boolean isUnclean = request.electionType() == ElectionType.UNCLEAN.value;
        if (!isUnclean && request.electionType() != ElectionType.PREFERRED.value) {
            throw Errors.INVALID_REQUEST.exception("unknown election type " + request.electionType());
        }
        Map<String, List<Integer>> wanted = new LinkedHashMap<>();
        if (request.topicPartitions() == null) {
            wanted.putAll(partitions(
                    calls.image(),
                    partition -> isUnclean
                            ? !partition.hasLeader()
                            : partition.leader() != partition.replicas().get(0)));
        } else {
            request.topicPartitions()
                    .forEach(topic -> wanted.computeIfAbsent(topic.topic(), absent -> new ArrayList<>())
                            .addAll(topic.partitions()));
        }
        // To the engine, an empty list means every partition.
        wanted.values().removeIf(List::isEmpty);
        return calls.each(
                        call,
                        wanted.keySet(),
                        topic -> elect(call, topic, wanted.getOrDefault(topic, List.of()), isUnclean))
                .thenApply(results ->
                        new ElectLeadersResponseData().setReplicaElectionResults(List.copyOf(results.values())));
    }

    private CompletableFuture<ReplicaElectionResult> elect(
            KafkaCall call, String topic, List<Integer> partitions, boolean isUnclean) {
        ElectLeadersRequest.Builder request = ElectLeadersRequest.newBuilder()
                .setTopic(Entries.boundedName(topic))
                .addAllPartitions(partitions);
        if (isUnclean) {
            request.setKind(ElectionKind.ELECTION_KIND_UNCLEAN);
        }
        return cluster.electLeaders(call.context(), request.build())
                .toCompletableFuture()
                .thenApply(done -> {
                    ReplicaElectionResult results = new ReplicaElectionResult().setTopic(topic);
                    for (int i = 0; i < partitions.size(); i++) {
                        Result result = Result.of(
                                i < done.getOutcomesCount()
                                        ? done.getOutcomes(i).getError()
                                        : done.getError(),
                                "");
                        if (!isUnclean) {
                            result = result.replacing(
                                    Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, Errors.PREFERRED_LEADER_NOT_AVAILABLE);
                        }
                        results.partitionResult()
                                .add(new PartitionResult()
                                        .setPartitionId(partitions.get(i))
                                        .setErrorCode(result.code())
                                        .setErrorMessage(null));
                    }
                    return results;
                });
    }

    CompletableFuture<AlterPartitionReassignmentsResponseData> reassign(
            KafkaCall call, AlterPartitionReassignmentsRequestData request) {
        if (request.allowReplicationFactorChange()) {
            return reassign(call, request, null);
        }
        calls.authorizer().require(call.context(), Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        ControlLimits.check(
                request.topics().stream()
                        .mapToLong(topic -> topic.partitions().size())
                        .sum(),
                ControlLimits.ENTRIES_MAX,
                "partitions");
        return calls.currentImage().thenCompose(image -> reassign(call, request, image));
    }

    /** @param factors has the replication factors that must not change; null if they may */
    private CompletableFuture<AlterPartitionReassignmentsResponseData> reassign(
            KafkaCall call, AlterPartitionReassignmentsRequestData request, @Nullable ClusterImage factors) {
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData()
                .setAllowReplicationFactorChange(factors == null)
                .setErrorMessage(null);
        AlterReassignmentsRequest.Builder changes = AlterReassignmentsRequest.newBuilder();
        List<ReassignablePartitionResponse> submitted = new ArrayList<>();
        for (ReassignableTopic topic : request.topics()) {
            ReassignableTopicResponse results = new ReassignableTopicResponse().setName(topic.name());
            response.responses().add(results);
            for (ReassignablePartition partition : topic.partitions()) {
                ReassignablePartitionResponse result = new ReassignablePartitionResponse()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorMessage(null);
                results.partitions().add(result);
                Result refusal = factors == null ? null : changeOfFactor(factors, topic.name(), partition);
                if (refusal != null) {
                    result.setErrorCode(refusal.code()).setErrorMessage(refusal.message());
                    continue;
                }
                // Kafka cancels with null, and the engine with an empty list. So an empty list becomes another invalid
                // one.
                List<Integer> replicas = partition.replicas();
                changes.addReassignmentsBuilder()
                        .setTopic(topic.name())
                        .setPartition(partition.partitionIndex())
                        .addAllReplicas(replicas == null ? List.of() : replicas.isEmpty() ? List.of(-1) : replicas);
                submitted.add(result);
            }
        }
        return calls.run(call, () -> cluster.alterReassignments(call.context(), changes.build()))
                .thenCompose(pending -> pending)
                .thenApply(done -> {
                    for (int i = 0; i < submitted.size(); i++) {
                        ErrorCode error = i < done.getOutcomesCount()
                                ? done.getOutcomes(i).getError()
                                : done.getError();
                        submitted
                                .get(i)
                                .setErrorCode(
                                        Result.of(error, "").ofAssignment(true).code())
                                .setErrorMessage(
                                        error == ErrorCode.ERROR_CODE_INVALID_CONFIG
                                                ? rackProblem(changes.getReassignments(i)
                                                        .getReplicasList())
                                                : null);
                    }
                    return response;
                });
    }

    /** KIP-860. As in Kafka, a running reassignment counts with its target, and a cancellation always passes. */
    private static @Nullable Result changeOfFactor(ClusterImage image, String name, ReassignablePartition wanted) {
        TopicImage topic = image.topic(name);
        int number = wanted.partitionIndex();
        if (topic == null || number < 0 || number >= topic.partitions().size()) {
            return new Result(Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
        }
        List<Integer> replicas = wanted.replicas();
        int factor = topic.partitions().get(number).target().size();
        if (replicas == null || replicas.size() == factor) {
            return null;
        }
        boolean isValid = !replicas.isEmpty()
                && new HashSet<>(replicas).size() == replicas.size()
                && image.brokers().keySet().containsAll(replicas);
        return isValid
                ? new Result(
                        Errors.INVALID_REPLICATION_FACTOR,
                        "the partition has " + factor + " replicas and would get " + replicas.size() + "; name "
                                + factor + " brokers, or allow a change of the replication factor")
                : new Result(Errors.INVALID_REPLICA_ASSIGNMENT, null);
    }

    private String rackProblem(List<Integer> replicas) {
        SiteLayout sites = Sites.layout(calls.image());
        String problem = sites == null ? null : sites.problem(replicas);
        return problem == null ? TOO_FEW_RACKS : problem + ", or 'tidemark partition reassign --force'";
    }

    CompletableFuture<ListPartitionReassignmentsResponseData> listReassignments(
            KafkaCall call, ListPartitionReassignmentsRequestData request) {
        calls.authorizer().require(call.context(), Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        Map<String, Set<Integer>> wanted = new HashMap<>();
        if (request.topics() != null) {
            request.topics().forEach(topic -> wanted.computeIfAbsent(topic.name(), absent -> new HashSet<>())
                    .addAll(topic.partitionIndexes()));
        }
        ClusterImage image = calls.image();
        ListPartitionReassignmentsResponseData response =
                new ListPartitionReassignmentsResponseData().setErrorMessage(null);
        partitions(
                        image,
                        partition -> !partition.adding().isEmpty()
                                || !partition.removing().isEmpty())
                .forEach((name, numbers) -> {
                    List<OngoingPartitionReassignment> ongoing = numbers.stream()
                            .filter(number -> request.topics() == null
                                    || wanted.getOrDefault(name, Set.of()).contains(number))
                            .map(number -> ongoing(Objects.requireNonNull(image.topic(name)), number))
                            .toList();
                    if (!ongoing.isEmpty()) {
                        response.topics()
                                .add(new OngoingTopicReassignment()
                                        .setName(name)
                                        .setPartitions(ongoing));
                    }
                });
        return CompletableFuture.completedFuture(response);
    }

    private static OngoingPartitionReassignment ongoing(TopicImage topic, int number) {
        PartitionImage partition = topic.partitions().get(number);
        return new OngoingPartitionReassignment()
                .setPartitionIndex(number)
                .setReplicas(partition.replicas())
                .setAddingReplicas(partition.adding())
                .setRemovingReplicas(partition.removing());
    }

    private static Map<String, List<Integer>> partitions(ClusterImage image, Predicate<PartitionImage> condition) {
        Map<String, List<Integer>> matches = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                if (!topic.isDeleted() && condition.test(topic.partitions().get(number))) {
                    matches.computeIfAbsent(topic.name(), absent -> new ArrayList<>())
                            .add(number);
                }
            }
        }
        return matches;
    }
}
