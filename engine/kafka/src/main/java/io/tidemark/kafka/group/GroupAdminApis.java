// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import static io.tidemark.kafka.group.MemberFields.nullIfEmpty;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ConsumerProtocol;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.KafkaMember;
import io.tidemark.engine.group.Member;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.kafka.api.AuthorizedOperations;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Lists, describes and deletes groups. A native group appears as a KIP-848 group, and one with only offsets as classic. */
final class GroupAdminApis {
    private static final int NOT_FOUND_VERSION = 6;
    private static final String DEFAULT_ASSIGNOR = "uniform";
    private static final String SHARE_ASSIGNOR = "simple";
    private static final byte CLASSIC_MEMBER = 0;
    private static final byte CONSUMER_MEMBER = 1;

    private final KafkaGroupRequests groups;
    private final DataPath path;

    GroupAdminApis(KafkaGroupRequests groups, DataPath path) {
        this.groups = groups;
        this.path = path;
    }

    CompletableFuture<ListGroupsResponseData> list(KafkaCall call, ListGroupsRequestData request) {
        Predicate<String> states = filter(request.statesFilter());
        Predicate<String> types = filter(request.typesFilter());
        return groups.list(call.context())
                .toCompletableFuture()
                .thenApplyAsync(
                        reply -> {
                            if (!(reply instanceof GroupReply.Described all)) {
                                return new ListGroupsResponseData()
                                        .setErrorCode(Outcome.of(reply)
                                                .code(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE));
                            }
                            return new ListGroupsResponseData()
                                    .setGroups(all.groups().stream()
                                            .map(GroupAdminApis::listing)
                                            .filter(group ->
                                                    states.test(group.groupState()) && types.test(group.groupType()))
                                            .toList());
                        },
                        call.responseExecutor());
    }

    private static Predicate<String> filter(List<String> names) {
        Set<String> wanted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.forEach(name -> wanted.add(name.trim()));
        return name -> wanted.isEmpty() || wanted.contains(name);
    }

    private static ListedGroup listing(Group group) {
        ListedGroup listed = new ListedGroup().setGroupId(group.groupId()).setGroupState(state(group));
        if (group.isShare()) {
            return listed.setGroupType("share").setProtocolType("share");
        }
        boolean isConsumer = group.usesConsumerProtocol();
        return listed.setGroupType(isConsumer ? "consumer" : "classic")
                .setProtocolType(
                        isConsumer ? ConsumerProtocol.TYPE : group.classic().protocolType());
    }

    private static String state(Group group) {
        return switch (group.phase()) {
            case EMPTY -> "Empty";
            case STABLE -> "Stable";
            case RECONCILING ->
                switch (group.classic().phase()) {
                    case PREPARING -> "PreparingRebalance";
                    case COMPLETING -> "CompletingRebalance";
                    case EMPTY, STABLE -> "Reconciling";
                };
        };
    }

    CompletableFuture<DeleteGroupsResponseData> delete(KafkaCall call, DeleteGroupsRequestData request) {
        return Outcome.ofEach(call, request.groupsNames(), groups::delete).thenApply(outcomes -> {
            DeleteGroupsResponseData response = new DeleteGroupsResponseData();
            outcomes.forEach((id, outcome) -> response.results()
                    .add(new DeletableGroupResult().setGroupId(id).setErrorCode(outcome.code())));
            return response;
        });
    }

    CompletableFuture<DescribeGroupsResponseData> describeClassic(KafkaCall call, DescribeGroupsRequestData request) {
        return Outcome.ofEach(call, request.groups(), groups::describe).thenApply(outcomes -> {
            DescribeGroupsResponseData response = new DescribeGroupsResponseData();
            outcomes.forEach((id, outcome) -> response.groups()
                    .add(classic(call, id, outcome)
                            .setAuthorizedOperations(operations(call, id, request.includeAuthorizedOperations()))));
            return response;
        });
    }

    private static DescribeGroupsResponseData.DescribedGroup classic(KafkaCall call, String groupId, Outcome outcome) {
        var described = new DescribeGroupsResponseData.DescribedGroup().setGroupId(groupId);
        Group group = outcome.group();
        if (group == null && outcome.error() != Errors.GROUP_ID_NOT_FOUND) {
            return described.setErrorCode(outcome.code());
        } else if (group == null || group.usesConsumerProtocol() || group.isShare()) {
            described.setGroupState("Dead");
            return call.version() < NOT_FOUND_VERSION
                    ? described
                    : described
                            .setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                            .setErrorMessage(notFound(groupId, group, "classic"));
        }
        String protocol = group.phase() == Group.Phase.STABLE ? group.assignor() : "";
        group.classic().members().forEach((id, member) -> described
                .members()
                .add(new DescribedGroupMember()
                        .setMemberId(id)
                        .setGroupInstanceId(nullIfEmpty(member.instanceId()))
                        .setClientId(member.clientId())
                        .setClientHost(member.clientHost())
                        .setMemberMetadata(member.metadata(protocol).toByteArray())
                        .setMemberAssignment(group.classic()
                                .assignments()
                                .getOrDefault(id, ByteString.EMPTY)
                                .toByteArray())));
        return described
                .setGroupState(state(group))
                .setProtocolType(group.classic().protocolType())
                .setProtocolData(protocol);
    }

    CompletableFuture<ConsumerGroupDescribeResponseData> describeConsumer(
            KafkaCall call, ConsumerGroupDescribeRequestData request) {
        return Outcome.ofEach(call, request.groupIds(), groups::describe).thenApply(outcomes -> {
            ConsumerGroupDescribeResponseData response = new ConsumerGroupDescribeResponseData();
            outcomes.forEach((id, outcome) -> response.groups()
                    .add(consumer(call, id, outcome)
                            .setAuthorizedOperations(operations(call, id, request.includeAuthorizedOperations()))));
            return response;
        });
    }

    private ConsumerGroupDescribeResponseData.DescribedGroup consumer(KafkaCall call, String groupId, Outcome outcome) {
        var described = new ConsumerGroupDescribeResponseData.DescribedGroup().setGroupId(groupId);
        Group group = outcome.group();
        if (groupId.isEmpty() && outcome.error() != Errors.GROUP_AUTHORIZATION_FAILED) {
            return described.setErrorCode(Errors.INVALID_GROUP_ID.code());
        } else if (group == null && outcome.error() != Errors.GROUP_ID_NOT_FOUND) {
            return described.setErrorCode(outcome.code()).setErrorMessage(outcome.message());
        } else if (group == null || !group.usesConsumerProtocol()) {
            // Clients fall back to DescribeGroups.
            return described
                    .setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                    .setErrorMessage(notFound(groupId, group, "consumer"));
        }
        if (hasHiddenAssignment(call, group)) {
            return described
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .setErrorMessage("the group reads a topic that the caller may not describe");
        }
        group.members().forEach((id, member) -> described.members().add(member(call, group, id, member)));
        return described
                .setGroupState(state(group))
                .setGroupEpoch(group.groupEpoch())
                .setAssignmentEpoch(group.groupEpoch())
                .setAssignorName(group.members().isEmpty() ? DEFAULT_ASSIGNOR : group.assignor());
    }

    CompletableFuture<ShareGroupDescribeResponseData> describeShare(
            KafkaCall call, ShareGroupDescribeRequestData request) {
        return Outcome.ofEach(call, request.groupIds(), groups::describe).thenApply(outcomes -> {
            ShareGroupDescribeResponseData response = new ShareGroupDescribeResponseData();
            outcomes.forEach((id, outcome) -> response.groups()
                    .add(share(call, id, outcome)
                            .setAuthorizedOperations(operations(call, id, request.includeAuthorizedOperations()))));
            return response;
        });
    }

    private ShareGroupDescribeResponseData.DescribedGroup share(KafkaCall call, String groupId, Outcome outcome) {
        var described = new ShareGroupDescribeResponseData.DescribedGroup().setGroupId(groupId);
        Group group = outcome.group();
        if (groupId.isEmpty() && outcome.error() != Errors.GROUP_AUTHORIZATION_FAILED) {
            return described.setErrorCode(Errors.INVALID_GROUP_ID.code());
        } else if (group == null && outcome.error() != Errors.GROUP_ID_NOT_FOUND) {
            return described.setErrorCode(outcome.code()).setErrorMessage(outcome.message());
        } else if (group == null || !group.isShare()) {
            return described
                    .setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                    .setErrorMessage(notFound(groupId, group, "share"));
        } else if (hasHiddenAssignment(call, group)) {
            return described
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .setErrorMessage("the group reads a topic that the caller may not describe");
        }
        group.members().forEach((id, member) -> described.members().add(shareMember(member(call, group, id, member))));
        return described
                .setGroupState(group.members().isEmpty() ? "Empty" : "Stable")
                .setGroupEpoch(group.groupEpoch())
                .setAssignmentEpoch(group.groupEpoch())
                .setAssignorName(SHARE_ASSIGNOR);
    }

    private static ShareGroupDescribeResponseData.Member shareMember(ConsumerGroupDescribeResponseData.Member member) {
        return new ShareGroupDescribeResponseData.Member()
                .setMemberId(member.memberId())
                .setMemberEpoch(member.memberEpoch())
                .setRackId(member.rackId())
                .setClientId(member.clientId())
                .setClientHost(member.clientHost())
                .setSubscribedTopicNames(member.subscribedTopicNames())
                .setAssignment(new ShareGroupDescribeResponseData.Assignment()
                        .setTopicPartitions(member.assignment().topicPartitions().stream()
                                .map(topic -> new ShareGroupDescribeResponseData.TopicPartitions()
                                        .setTopicId(topic.topicId())
                                        .setTopicName(topic.topicName())
                                        .setPartitions(topic.partitions()))
                                .toList()));
    }

    private boolean hasHiddenAssignment(KafkaCall call, Group group) {
        return group.members().keySet().stream()
                .flatMap(id -> Stream.concat(owned(group, id), group.target(id).stream()))
                .map(PartitionKey::topicId)
                .distinct()
                .map(path.image().get().topics()::get)
                .filter(topic -> topic != null && !topic.isDeleted())
                .anyMatch(topic ->
                        path.authorizer().check(call.context(), Permission.TOPIC_DESCRIBE, topic.name()) != null);
    }

    private ConsumerGroupDescribeResponseData.Member member(
            KafkaCall call, Group group, String memberId, Member member) {
        KafkaMember kafka = Objects.requireNonNullElse(member.kafka(), new KafkaMember("", member.topics(), ""));
        return new ConsumerGroupDescribeResponseData.Member()
                .setMemberId(memberId)
                .setMemberType(member.isClassic() ? CLASSIC_MEMBER : CONSUMER_MEMBER)
                .setMemberEpoch(group.current(memberId).memberEpoch())
                .setInstanceId(nullIfEmpty(member.instanceId()))
                .setRackId(nullIfEmpty(member.rack()))
                .setClientId(member.clientId())
                .setClientHost(kafka.clientHost())
                .setSubscribedTopicNames(kafka.topicNames().stream()
                        .filter(topic -> isVisible(call, topic))
                        .toList())
                .setSubscribedTopicRegex(kafka.topicRegex())
                .setAssignment(assignment(call, owned(group, memberId).toList()))
                .setTargetAssignment(assignment(call, group.target(memberId)));
    }

    /** A member still reads the partitions that it is revoking. */
    private static Stream<PartitionKey> owned(Group group, String memberId) {
        return Stream.concat(group.current(memberId).assigned().stream(), group.current(memberId).revoking().stream())
                .sorted();
    }

    private Assignment assignment(KafkaCall call, Collection<PartitionKey> keys) {
        List<TopicPartitions> topics = new ArrayList<>();
        MemberFields.byTopic(keys).forEach((topicId, partitions) -> {
            TopicImage topic = path.image().get().topics().get(topicId);
            if (topic != null && !topic.isDeleted() && isVisible(call, topic.name())) {
                topics.add(new TopicPartitions()
                        .setTopicId(KafkaIds.toKafka(topicId))
                        .setTopicName(topic.name())
                        .setPartitions(partitions));
            }
        });
        return new Assignment().setTopicPartitions(topics);
    }

    private static String notFound(String groupId, @Nullable Group group, String type) {
        return "Group " + groupId + (group == null ? " not found." : " is not a " + type + " group.");
    }

    private boolean isVisible(KafkaCall call, String topic) {
        return path.authorizer().allows(call.context(), Permission.TOPIC_DESCRIBE, topic);
    }

    private int operations(KafkaCall call, String groupId, boolean isRequested) {
        return isRequested
                ? AuthorizedOperations.of(path.authorizer(), call.context(), Permission.Resource.GROUP, groupId)
                : Integer.MIN_VALUE;
    }
}
