// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.kafka.api.AuthorizedOperations;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** DescribeTopicPartitions (KIP-966): pages through partitions in order of topic name, with their eligible leader replicas. */
final class TopicPartitionsApi {
    private static final int PAGE_MAX_PARTITIONS = 2_000;

    private final AdminCalls calls;
    private final KafkaEndpoints endpoints;

    TopicPartitionsApi(AdminCalls calls, KafkaEndpoints endpoints) {
        this.calls = calls;
        this.endpoints = endpoints;
    }

    CompletableFuture<DescribeTopicPartitionsResponseData> describe(
            KafkaCall call, DescribeTopicPartitionsRequestData request) {
        var cursor = Objects.requireNonNullElse(request.cursor(), new DescribeTopicPartitionsRequestData.Cursor());
        if (cursor.partitionIndex() < 0) {
            throw Errors.INVALID_REQUEST.exception("the cursor's partition must not be negative");
        }
        if (request.cursor() != null
                && !request.topics().isEmpty()
                && request.topics().stream().noneMatch(topic -> topic.name().equals(cursor.topicName()))) {
            throw Errors.INVALID_REQUEST.exception("the cursor must name one of the requested topics");
        }
        ClusterImage image = calls.image();
        Set<Integer> live =
                endpoints.of(call).live(image).stream().map(Node::id).collect(Collectors.toSet());
        DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        int room = Math.max(1, Math.min(PAGE_MAX_PARTITIONS, request.responsePartitionLimit()));
        NavigableSet<String> names = names(call, request, image).tailSet(cursor.topicName(), true);
        // As in Kafka, every page reports the denied topics.
        for (String name : request.topics().isEmpty() ? List.<String>of() : List.copyOf(names)) {
            if (calls.authorizer().check(call.context(), Permission.TOPIC_DESCRIBE, name) != null) {
                names.remove(name);
                response.topics().add(absent(name, Errors.TOPIC_AUTHORIZATION_FAILED));
            }
        }
        for (String name : names) {
            if (room == 0) {
                response.setNextCursor(new DescribeTopicPartitionsResponseData.Cursor().setTopicName(name));
                break;
            }
            TopicImage topic = image.topic(name);
            if (topic == null) {
                boolean isValid = TopicName.problem(name) == null;
                response.topics()
                        .add(absent(
                                name, isValid ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION));
                continue;
            }
            int next = name.equals(cursor.topicName()) ? cursor.partitionIndex() : 0;
            DescribeTopicPartitionsResponseTopic described = topic(call, topic);
            for (; next < topic.partitions().size() && room > 0; next++, room--) {
                var partition = partition(topic.partitions().get(next), live).setPartitionIndex(next);
                if (calls.hasWithdrawnFrom(new PartitionKey(topic.topicId(), next))) {
                    partition.setLeaderId(PartitionImage.NO_LEADER);
                }
                described.partitions().add(partition);
            }
            response.topics().add(described);
            if (next < topic.partitions().size()) {
                response.setNextCursor(new DescribeTopicPartitionsResponseData.Cursor()
                        .setTopicName(name)
                        .setPartitionIndex(next));
                break;
            }
        }
        return CompletableFuture.completedFuture(response);
    }

    private NavigableSet<String> names(KafkaCall call, DescribeTopicPartitionsRequestData request, ClusterImage image) {
        Stream<String> names = request.topics().isEmpty()
                ? image.topicIds().keySet().stream().filter(name -> isVisible(call, name))
                : request.topics().stream().map(DescribeTopicPartitionsRequestData.TopicRequest::name);
        return names.collect(Collectors.toCollection(TreeSet::new));
    }

    private static DescribeTopicPartitionsResponseTopic absent(String name, Errors error) {
        return new DescribeTopicPartitionsResponseTopic().setName(name).setErrorCode(error.code());
    }

    private DescribeTopicPartitionsResponseTopic topic(KafkaCall call, TopicImage topic) {
        return new DescribeTopicPartitionsResponseTopic()
                .setName(topic.name())
                .setTopicId(KafkaIds.toKafka(topic.topicId()))
                .setIsInternal(TopicAccess.isInternal(topic.name()))
                .setTopicAuthorizedOperations(AuthorizedOperations.of(
                        calls.authorizer(), call.context(), Permission.Resource.TOPIC, topic.name()));
    }

    private static DescribeTopicPartitionsResponsePartition partition(PartitionImage partition, Set<Integer> live) {
        return new DescribeTopicPartitionsResponsePartition()
                .setLeaderId(live.contains(partition.leader()) ? partition.leader() : PartitionImage.NO_LEADER)
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicaNodes(partition.replicas())
                .setIsrNodes(partition.isr())
                .setEligibleLeaderReplicas(partition.elr())
                .setLastKnownElr(partition.lastKnownElr())
                .setOfflineReplicas(partition.replicas().stream()
                        .filter(id -> !live.contains(id))
                        .toList());
    }

    private boolean isVisible(KafkaCall call, String topic) {
        return calls.authorizer().allows(call.context(), Permission.TOPIC_DESCRIBE, topic);
    }
}
