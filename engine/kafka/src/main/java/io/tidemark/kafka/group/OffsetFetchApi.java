// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/** OffsetFetch. A partition without a committed offset, known or not, has offset -1 and no error. With {@code require_stable}, one that an open transaction may still change has UNSTABLE_OFFSET_COMMIT (KIP-447). */
final class OffsetFetchApi {
    private static final int GROUP_ERROR_VERSION = 2;
    private static final int BATCHED_VERSION = 8;
    private static final CommittedOffset NONE = new CommittedOffset(-1, -1, "", -1);

    private final KafkaGroupRequests groups;
    private final DataPath path;

    OffsetFetchApi(KafkaGroupRequests groups, DataPath path) {
        this.groups = groups;
        this.path = path;
    }

    CompletableFuture<OffsetFetchResponseData> fetch(KafkaCall call, OffsetFetchRequestData request) {
        boolean isBatched = call.version() >= BATCHED_VERSION;
        Map<String, OffsetFetchRequestGroup> wanted = new LinkedHashMap<>();
        (isBatched ? request.groups() : List.of(batched(request)))
                .forEach(group -> wanted.putIfAbsent(group.groupId(), group));
        return Outcome.ofEach(call, wanted.keySet(), groups::describe).thenApply(outcomes -> {
            List<OffsetFetchResponseGroup> results = new ArrayList<>();
            outcomes.forEach((id, outcome) -> results.add(
                    result(call, Objects.requireNonNull(wanted.get(id)), outcome, request.requireStable())));
            return isBatched ? new OffsetFetchResponseData().setGroups(results) : single(results.get(0));
        });
    }

    private OffsetFetchResponseGroup result(
            KafkaCall call, OffsetFetchRequestGroup wanted, Outcome outcome, boolean requireStable) {
        // As in Kafka, a share group has no offsets for a consumer.
        Group found = outcome.group();
        Group group = found == null || found.isShare() ? null : found;
        short error = group == null
                ? outcome.code(Errors.GROUP_ID_NOT_FOUND, Errors.NONE)
                : checkMember(group, wanted).code();
        OffsetFetchResponseGroup result =
                new OffsetFetchResponseGroup().setGroupId(wanted.groupId()).setErrorCode(error);
        if (error != Errors.NONE.code() && call.version() >= GROUP_ERROR_VERSION) {
            return result;
        }
        Map<PartitionKey, CommittedOffset> offsets = group == null ? Map.of() : group.offsets();
        ClusterImage image = path.image().get();
        // Repeating a partition must not multiply its metadata.
        Set<PartitionKey> seen = new HashSet<>();
        for (OffsetFetchRequestTopics topic : wanted.topics() == null ? all(call, offsets, image) : wanted.topics()) {
            boolean isVisible = wanted.topics() == null
                    || path.authorizer().check(call.context(), Permission.TOPIC_DESCRIBE, topic.name()) == null;
            // Version 1 has only the partitions to carry the group's error.
            short partitionError =
                    isVisible || error != Errors.NONE.code() ? error : Errors.TOPIC_AUTHORIZATION_FAILED.code();
            UUID topicId = isVisible ? image.topicIds().get(topic.name()) : null;
            OffsetFetchResponseTopics partitions = new OffsetFetchResponseTopics().setName(topic.name());
            for (int partition : topic.partitionIndexes()) {
                PartitionKey key = topicId == null ? null : new PartitionKey(topicId, partition);
                if (key == null || seen.add(key)) {
                    boolean isUnstable = requireStable && group != null && key != null && group.isPending(key);
                    CommittedOffset offset = key == null || isUnstable ? NONE : offsets.getOrDefault(key, NONE);
                    partitions
                            .partitions()
                            .add(new OffsetFetchResponsePartitions()
                                    .setPartitionIndex(partition)
                                    .setCommittedOffset(offset.offset())
                                    .setCommittedLeaderEpoch(Math.max(-1, offset.leaderEpoch()))
                                    .setMetadata(offset.metadata())
                                    .setErrorCode(isUnstable ? Errors.UNSTABLE_OFFSET_COMMIT.code() : partitionError));
                }
            }
            result.topics().add(partitions);
        }
        return result;
    }

    private static Errors checkMember(Group group, OffsetFetchRequestGroup wanted) {
        if (!group.usesConsumerProtocol() || (wanted.memberId() == null && wanted.memberEpoch() < 0)) {
            return Errors.NONE;
        } else if (wanted.memberId() == null || !group.members().containsKey(wanted.memberId())) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return group.current(wanted.memberId()).memberEpoch() == wanted.memberEpoch()
                ? Errors.NONE
                : Objects.requireNonNull(group.members().get(wanted.memberId())).isClassic()
                        ? Errors.ILLEGAL_GENERATION
                        : Errors.STALE_MEMBER_EPOCH;
    }

    private List<OffsetFetchRequestTopics> all(
            KafkaCall call, Map<PartitionKey, CommittedOffset> offsets, ClusterImage image) {
        List<OffsetFetchRequestTopics> topics = new ArrayList<>();
        MemberFields.byTopic(offsets.keySet()).forEach((topicId, partitions) -> {
            TopicImage topic = image.topics().get(topicId);
            if (topic != null && !topic.isDeleted() && isVisible(call, topic.name())) {
                topics.add(new OffsetFetchRequestTopics().setName(topic.name()).setPartitionIndexes(partitions));
            }
        });
        return topics;
    }

    private boolean isVisible(KafkaCall call, String topic) {
        return path.authorizer().allows(call.context(), Permission.TOPIC_DESCRIBE, topic);
    }

    private static OffsetFetchRequestGroup batched(OffsetFetchRequestData request) {
        List<OffsetFetchRequestTopics> topics = request.topics() == null
                ? null
                : request.topics().stream()
                        .map(topic -> new OffsetFetchRequestTopics()
                                .setName(topic.name())
                                .setPartitionIndexes(topic.partitionIndexes()))
                        .toList();
        return new OffsetFetchRequestGroup().setGroupId(request.groupId()).setTopics(topics);
    }

    private static OffsetFetchResponseData single(OffsetFetchResponseGroup group) {
        OffsetFetchResponseData response = new OffsetFetchResponseData().setErrorCode(group.errorCode());
        for (OffsetFetchResponseTopics topic : group.topics()) {
            List<OffsetFetchResponsePartition> partitions = topic.partitions().stream()
                    .map(partition -> new OffsetFetchResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setCommittedOffset(partition.committedOffset())
                            .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                            .setMetadata(partition.metadata())
                            .setErrorCode(partition.errorCode()))
                    .toList();
            response.topics()
                    .add(new OffsetFetchResponseTopic().setName(topic.name()).setPartitions(partitions));
        }
        return response;
    }
}
