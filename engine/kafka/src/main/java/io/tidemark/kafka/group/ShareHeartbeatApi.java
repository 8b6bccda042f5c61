// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ShareGroupHeartbeat (KIP-932). */
final class ShareHeartbeatApi {
    private final KafkaGroupRequests groups;
    private final ShareRequests shares;
    private final Authorizer authorizer;

    ShareHeartbeatApi(BrokerContext broker) {
        this.groups = broker.groups().kafka();
        this.shares = broker.groups().part(ShareRequests.class);
        this.authorizer = broker.dataPath().authorizer();
    }

    CompletableFuture<ShareGroupHeartbeatResponseData> heartbeat(
            KafkaCall call, ShareGroupHeartbeatRequestData request) {
        RequestContext context = call.context();
        Outcome refusal = check(context, request);
        if (refusal != null) {
            return CompletableFuture.completedFuture(response(request, refusal));
        }
        KafkaGroupRequest.MemberUpdate update = new KafkaGroupRequest.MemberUpdate(
                context.clientId(),
                MemberFields.clientHost(context),
                request.rackId(),
                -1,
                request.subscribedTopicNames() == null ? null : new TreeSet<>(request.subscribedTopicNames()),
                null,
                null);
        KafkaGroupRequest heartbeat = new KafkaGroupRequest.ShareHeartbeat(
                request.groupId(), request.memberId(), request.memberEpoch(), update, shares.maxMembers());
        return Outcome.of(request.groupId(), () -> groups.submit(context, heartbeat))
                .thenApplyAsync(outcome -> response(request, outcome), call.responseExecutor());
    }

    /** In Kafka's order. The engine checks the rest. */
    private @Nullable Outcome check(RequestContext context, ShareGroupHeartbeatRequestData request) {
        if (authorizer.check(context, Permission.GROUP_READ, request.groupId()) != null) {
            return new Outcome(null, Errors.GROUP_AUTHORIZATION_FAILED, null);
        } else if (request.subscribedTopicNames() != null
                && request.subscribedTopicNames().stream()
                        .anyMatch(topic -> authorizer.check(context, Permission.TOPIC_DESCRIBE, topic) != null)) {
            return new Outcome(null, Errors.TOPIC_AUTHORIZATION_FAILED, null);
        }
        return request.groupId().isBlank()
                        || request.memberId().isBlank()
                        || (request.rackId() != null && request.rackId().isBlank())
                ? new Outcome(
                        null, Errors.INVALID_REQUEST, "the group id, the member id and the rack must not be empty")
                : null;
    }

    private ShareGroupHeartbeatResponseData response(ShareGroupHeartbeatRequestData request, Outcome outcome) {
        ShareGroupHeartbeatResponseData response = new ShareGroupHeartbeatResponseData();
        if (!(outcome.reply() instanceof GroupReply.Reconciled member)) {
            return response.setErrorCode(outcome.code()).setErrorMessage(outcome.message());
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
        return response.setMemberId(request.memberId())
                .setMemberEpoch(member.memberEpoch())
                .setHeartbeatIntervalMs(
                        member.memberEpoch() < 0
                                ? 0
                                : shares.settingsOf(request.groupId()).heartbeatIntervalMs());
    }
}
