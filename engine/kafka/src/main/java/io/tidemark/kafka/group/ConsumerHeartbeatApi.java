// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import io.tidemark.engine.group.Assignors;
import io.tidemark.engine.group.CurrentAssignment;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ConsumerGroupHeartbeat (KIP-848). */
final class ConsumerHeartbeatApi {
    private final KafkaGroupRequests groups;
    private final Authorizer authorizer;

    ConsumerHeartbeatApi(KafkaGroupRequests groups, Authorizer authorizer) {
        this.groups = groups;
        this.authorizer = authorizer;
    }

    CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
            KafkaCall call, ConsumerGroupHeartbeatRequestData request) {
        RequestContext context = call.context();
        Predicate<String> isVisible = topic -> authorizer.allows(context, Permission.TOPIC_DESCRIBE, topic);
        try {
            validate(request, topic -> authorizer.check(context, Permission.TOPIC_DESCRIBE, topic) == null);
        } catch (ApiException invalid) {
            Outcome refusal = authorizer.check(context, Permission.GROUP_READ, request.groupId()) == null
                    ? new Outcome(null, Errors.forException(invalid), invalid.getMessage())
                    : new Outcome(null, Errors.GROUP_AUTHORIZATION_FAILED, null);
            return CompletableFuture.completedFuture(response(refusal, request.groupId(), ""));
        }
        // From version 1, the client chooses its id.
        String memberId = call.version() == 0
                        && request.memberEpoch() == 0
                        && request.memberId().isEmpty()
                ? Uuid.randomUuid().toString()
                : request.memberId();
        KafkaGroupRequest.MemberUpdate update = new KafkaGroupRequest.MemberUpdate(
                context.clientId(),
                MemberFields.clientHost(context),
                request.rackId(),
                request.rebalanceTimeoutMs(),
                request.subscribedTopicNames() == null ? null : new TreeSet<>(request.subscribedTopicNames()),
                request.subscribedTopicRegex(),
                request.serverAssignor());
        KafkaGroupRequest heartbeat = new KafkaGroupRequest.ConsumerHeartbeat(
                request.groupId(),
                MemberFields.identity(memberId, request.instanceId(), request.memberEpoch()),
                update,
                owned(request),
                regex -> TopicRegex.compile(regex).and(isVisible));
        return Outcome.of(request.groupId(), () -> groups.submit(context, heartbeat))
                .thenApplyAsync(outcome -> response(outcome, request.groupId(), memberId), call.responseExecutor());
    }

    private static void validate(ConsumerGroupHeartbeatRequestData request, Predicate<String> isVisible) {
        require(!request.groupId().isBlank(), "the group id must not be empty");
        require(request.instanceId() == null || !request.instanceId().isBlank(), "the instance id must not be empty");
        require(request.rackId() == null || !request.rackId().isBlank(), "the rack must not be empty");
        require(request.memberEpoch() >= CurrentAssignment.AWAY, "the member epoch must be at least -2");
        require(
                request.memberEpoch() != CurrentAssignment.AWAY || request.instanceId() != null,
                "epoch -2 needs an instance id");
        if (request.memberEpoch() == 0) {
            require(request.rebalanceTimeoutMs() >= 0, "a joining member must send its rebalance timeout");
            require(
                    request.topicPartitions() != null
                            && request.topicPartitions().isEmpty(),
                    "a joining member must send an empty list of owned partitions");
            require(
                    request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null,
                    "a joining member must send topic names or a regex");
        }
        if (request.serverAssignor() != null
                && (request.serverAssignor().isEmpty() || !Assignors.isKnown(request.serverAssignor()))) {
            throw Errors.UNSUPPORTED_ASSIGNOR.exception("group.remote.assignor must be uniform or range");
        }
        if (request.subscribedTopicNames() != null
                && !request.subscribedTopicNames().stream().allMatch(isVisible)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
        }
        if (request.subscribedTopicRegex() != null
                && !request.subscribedTopicRegex().isEmpty()) {
            var unused = TopicRegex.compile(request.subscribedTopicRegex());
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw Errors.INVALID_REQUEST.exception(message);
        }
    }

    private static @Nullable SortedSet<PartitionKey> owned(ConsumerGroupHeartbeatRequestData request) {
        if (request.topicPartitions() == null) {
            return null;
        }
        SortedSet<PartitionKey> owned = new TreeSet<>();
        for (var topic : request.topicPartitions()) {
            UUID topicId = KafkaIds.fromKafka(topic.topicId());
            topic.partitions().forEach(partition -> owned.add(new PartitionKey(topicId, partition)));
        }
        return owned;
    }

    private ConsumerGroupHeartbeatResponseData response(Outcome outcome, String groupId, String memberId) {
        ConsumerGroupHeartbeatResponseData response = new ConsumerGroupHeartbeatResponseData();
        if (!(outcome.reply() instanceof GroupReply.Reconciled member)) {
            return response.setErrorCode(outcome.code(Errors.INCONSISTENT_GROUP_PROTOCOL, Errors.GROUP_ID_NOT_FOUND))
                    .setErrorMessage(outcome.message());
        }
        SortedSet<PartitionKey> assigned = member.assignment();
        if (assigned != null) {
            List<TopicPartitions> topics = new ArrayList<>();
            MemberFields.byTopic(assigned)
                    .forEach((topicId, partitions) -> topics.add(new TopicPartitions()
                            .setTopicId(KafkaIds.toKafka(topicId))
                            .setPartitions(partitions)));
            response.setAssignment(new Assignment().setTopicPartitions(topics));
        }
        return response.setMemberId(memberId)
                .setMemberEpoch(member.memberEpoch())
                .setHeartbeatIntervalMs(member.memberEpoch() < 0 ? 0 : groups.heartbeatIntervalMs(groupId));
    }
}
