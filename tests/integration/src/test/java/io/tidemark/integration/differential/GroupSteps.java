// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Offsets and administration of three groups: a classic one, one of KIP-848 consumers, and one without members. */
final class GroupSteps {
    private final Client client;

    GroupSteps(Client client) {
        this.client = client;
    }

    void awaitCoordinator() {
        client.await("the coordinator is loaded", () -> {
            FindCoordinatorResponseData found =
                    client.ask(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("any")));
            return found.coordinators().stream().anyMatch(coordinator -> coordinator.errorCode() == 0)
                    && client
                            .<DeleteGroupsResponseData>ask(new DeleteGroupsRequestData().setGroupsNames(List.of("any")))
                            .results()
                            .stream()
                            .anyMatch(result -> result.errorCode() == Errors.GROUP_ID_NOT_FOUND.code());
        });
    }

    void tearDown() {
        List<String> groups = client.<ListGroupsResponseData>ask(new ListGroupsRequestData()).groups().stream()
                .map(group -> group.groupId())
                .filter(client::ownsGroup)
                .toList();
        client.ask(new DeleteGroupsRequestData().setGroupsNames(groups));
    }

    /** Kafka removes a group that has neither members nor offsets at its next periodic check. This does it at a fixed time. */
    void removeUnused() {
        var listed =
                client.<ListGroupsResponseData>ask(new ListGroupsRequestData()).groups();
        // A refused commit creates a group that Kafka lists only after the next write to any group.
        client.ask(new DeleteGroupsRequestData()
                .setGroupsNames(Stream.concat(
                                client.oddGroups(),
                                Stream.of("classic", "consumer", "plain").map(client.names::of))
                        .filter(id -> listed.stream()
                                .noneMatch(group -> group.groupId().equals(id)))
                        .toList()));
        for (var group : listed) {
            if (group.protocolType().isEmpty() && client.ownsGroup(group.groupId())) {
                OffsetFetchResponseData offsets = client.ask(new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestGroup()
                                .setGroupId(group.groupId())
                                .setTopics(null))));
                if (offsets.groups().get(0).topics().isEmpty()) {
                    client.ask(new DeleteGroupsRequestData().setGroupsNames(List.of(group.groupId())));
                }
            }
        }
    }

    private String anyGroup(Dice dice) {
        return client.group(dice.any("classic", "consumer", "plain"));
    }

    void findCoordinator(Dice dice) {
        short version = client.version(ApiKeys.FIND_COORDINATOR);
        FindCoordinatorRequestData request = new FindCoordinatorRequestData();
        client.call(
                version < 4
                        ? request.setKey(anyGroup(dice))
                        : request.setCoordinatorKeys(dice.few(() -> anyGroup(dice))),
                version);
    }

    /** Commits without being a member. */
    void commit(Dice dice) {
        client.call(commitRequest(dice, dice.oneIn(2) ? client.group("plain") : anyGroup(dice))
                .setGenerationIdOrMemberEpoch(dice.mostly(-1, 0, 5, -2))
                .setMemberId(dice.mostly("", "stranger"))
                .setRetentionTimeMs(dice.mostly(-1L, 86_400_000L)));
    }

    OffsetCommitRequestData commitRequest(Dice dice, String group) {
        OffsetCommitRequestData request = new OffsetCommitRequestData().setGroupId(group);
        for (String topic : dice.few(client::topic)) {
            request.topics()
                    .add(new OffsetCommitRequestTopic()
                            .setName(topic)
                            .setTopicId(client.names.id(topic))
                            .setPartitions(dice.few(client::partition).stream()
                                    .map(partition -> new OffsetCommitRequestPartition()
                                            .setPartitionIndex(partition)
                                            .setCommittedOffset(
                                                    dice.mostly((long) dice.below(50), -1L, -2L, Long.MAX_VALUE))
                                            .setCommittedLeaderEpoch(dice.mostly(dice.any(-1, 0), 100))
                                            .setCommittedMetadata(
                                                    dice.orNull("m".repeat(dice.mostly(dice.below(3), 4_096, 4_097)))))
                                    .toList()));
        }
        return request;
    }

    void fetchOffsets(Dice dice) {
        short version = client.version(ApiKeys.OFFSET_FETCH);
        OffsetFetchRequestData request = new OffsetFetchRequestData().setRequireStable(version >= 7 && dice.oneIn(2));
        boolean isAll = version >= 2 && dice.oneIn(3);
        if (version < 8) {
            request.setGroupId(anyGroup(dice))
                    .setTopics(
                            isAll
                                    ? null
                                    : dice.few(client::topic).stream()
                                            .map(topic -> new OffsetFetchRequestTopic()
                                                    .setName(topic)
                                                    .setPartitionIndexes(dice.few(client::partition)))
                                            .toList());
        } else {
            dice.few(() -> anyGroup(dice)).forEach(group -> request.groups()
                    .add(new OffsetFetchRequestGroup()
                            .setGroupId(group)
                            .setTopics(
                                    isAll
                                            ? null
                                            : dice.few(client::topic).stream()
                                                    .map(topic -> new OffsetFetchRequestTopics()
                                                            .setName(topic)
                                                            .setTopicId(client.names.id(topic))
                                                            .setPartitionIndexes(dice.few(client::partition)))
                                                    .toList())));
        }
        client.call(request, version);
    }

    void deleteOffsets(Dice dice) {
        OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId(anyGroup(dice));
        dice.few(client::topic).forEach(topic -> request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(dice.few(client::partition).stream()
                                .map(partition -> new OffsetDeleteRequestPartition().setPartitionIndex(partition))
                                .toList())));
        client.call(request);
    }

    void describe(Dice dice) {
        List<String> groups = dice.few(() -> anyGroup(dice));
        if (dice.oneIn(2)) {
            client.call(
                    new DescribeGroupsRequestData().setGroups(groups).setIncludeAuthorizedOperations(dice.oneIn(4)));
            return;
        }
        expectHiddenSubscriptions(client, groups);
        // Which member gets which partition is the assignor's choice, and when is the coordinator's. ConsumerSteps
        // checks both.
        client.<ConsumerGroupDescribeResponseData>call(
                new ConsumerGroupDescribeRequestData()
                        .setGroupIds(groups)
                        .setIncludeAuthorizedOperations(dice.oneIn(4)),
                client.version(ApiKeys.CONSUMER_GROUP_DESCRIBE),
                response -> response.groups().forEach(group -> group.setGroupState(consumerState(group.groupState()))
                        .members()
                        .forEach(member -> {
                            member.assignment().topicPartitions().clear();
                            member.targetAssignment().topicPartitions().clear();
                        })));
    }

    /** Declares the members that subscribe to topics which the caller may not describe. */
    static void expectHiddenSubscriptions(Client client, List<String> groups) {
        if (!client.hasTag(Client.AS_USER)) {
            return;
        }
        ConsumerGroupDescribeResponseData all = client.ask(new ConsumerGroupDescribeRequestData().setGroupIds(groups));
        all.groups().forEach(group -> group.members().forEach(member -> {
            List<String> visible = member.subscribedTopicNames().stream()
                    .filter(topic -> !AclSteps.isHidden(client, topic))
                    .toList();
            client.expect(
                    "hidden-subscription",
                    Map.of(
                            "member", client.text(group.groupId() + "/" + member.memberId()),
                            "all", Fields.text(member.subscribedTopicNames(), client.names),
                            "visible", visible.isEmpty() ? "none" : Fields.text(visible, client.names)));
        }));
    }

    static String consumerState(String state) {
        return state.equals("Assigning") || state.equals("Reconciling") ? "Stable" : state;
    }

    /** The state of a classic group. It is not recorded. */
    String state(String group) {
        return client.<DescribeGroupsResponseData>ask(new DescribeGroupsRequestData().setGroups(List.of(group)))
                .groups()
                .get(0)
                .groupState();
    }

    /** Listing reassignments needs that permission and no other. */
    private boolean mayDescribeCluster() {
        return client.<ListPartitionReassignmentsResponseData>ask(
                                client.caller(), new ListPartitionReassignmentsRequestData().setTopics(List.of()))
                        .errorCode()
                == 0;
    }

    void list(Dice dice) {
        if (client.hasTag(Client.AS_USER) && mayDescribeCluster()) {
            return; // Only Kafka then lists all groups.
        }
        ListGroupsRequestData request = new ListGroupsRequestData();
        if (dice.oneIn(3)) {
            request.setStatesFilter(List.of(dice.any("Empty", "empty", " Empty ", "Dead", "other")));
        }
        if (dice.oneIn(3)) {
            request.setTypesFilter(List.of(dice.any("classic", "Consumer", "share", "other")));
        }
        client.<ListGroupsResponseData>call(request, client.version(ApiKeys.LIST_GROUPS), response -> {
            // A story's group can outlast it by a rebalance.
            response.groups()
                    .removeIf(group -> !client.ownsGroup(group.groupId())
                            || group.groupId().contains(Story.PREFIX));
            response.groups().forEach(group -> group.setGroupState(consumerState(group.groupState())));
        });
    }

    void delete(Dice dice) {
        client.call(new DeleteGroupsRequestData().setGroupsNames(dice.few(() -> anyGroup(dice))));
    }
}
