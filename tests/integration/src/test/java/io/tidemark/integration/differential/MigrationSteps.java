// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A group that has classic and KIP-848 consumers at once, as during a rolling restart. Each step uses a group of its own. Epochs,
 * member ids and who gets which partition are the coordinator's choice.
 */
final class MigrationSteps {
    private final Client client;
    private final String topic;
    private final List<Member> members = new ArrayList<>();
    private int groups;
    private String group = "";

    private static final class Member {
        final @Nullable String instanceId;
        final boolean isClassic;
        final boolean isCooperative;
        String id = "";
        int epoch;
        List<Integer> owned = List.of();

        Member(@Nullable String instanceId, boolean isClassic, boolean isCooperative) {
            this.instanceId = instanceId;
            this.isClassic = isClassic;
            this.isCooperative = isCooperative;
        }
    }

    MigrationSteps(Client client) {
        this.client = client;
        this.topic = client.names.of("a");
    }

    /** Members of both protocols join, and then those of one leave. */
    void migrate(Dice dice) {
        group = client.names.of("mixed" + groups++);
        members.clear();
        boolean startsClassic = dice.oneIn(2);
        join(dice, new Member(dice.any("s0", null), startsClassic, dice.oneIn(2)));
        join(dice, new Member(dice.any("s1", null), !startsClassic, dice.oneIn(2)));
        Member replaced = members.get(dice.below(2));
        if (replaced.isClassic && replaced.instanceId != null) {
            members.remove(replaced);
            join(dice, new Member(replaced.instanceId, dice.oneIn(2), false));
        } else if (dice.oneIn(2)) {
            join(dice, new Member(null, dice.oneIn(2), dice.oneIn(2)));
        }
        members.forEach(member -> probe(dice, member));
        boolean keepsClassic = dice.oneIn(2);
        members.stream()
                .filter(member -> member.isClassic != keepsClassic)
                .toList()
                .forEach(member -> {
                    settle();
                    leave(member);
                });
        client.observe(
                "state",
                client.<DescribeGroupsResponseData>ask(new DescribeGroupsRequestData().setGroups(List.of(group)))
                        .groups()
                        .get(0)
                        .groupState());
        members.forEach(member -> client.call(classicHeartbeat(member)));
        List.copyOf(members).forEach(this::leave);
        client.call(new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
    }

    private void join(Dice dice, Member member) {
        members.add(member);
        if (!member.isClassic) {
            member.id = "c" + dice.below(1_000_000);
            client.<ConsumerGroupHeartbeatResponseData>call(
                    heartbeat(member).setRebalanceTimeoutMs(600_000).setSubscribedTopicNames(List.of(topic)),
                    client.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT),
                    response -> apply(member, response).setAssignment(null));
        } else if (joinClassic(member).errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
            joinClassic(member);
        }
        if (members.size() > 1) {
            settle();
        } else if (member.isClassic) {
            byte[] all = Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(partitions(existing()))));
            sync(
                    member,
                    List.of(new SyncGroupRequestAssignment()
                            .setMemberId(member.id)
                            .setAssignment(all)));
        }
    }

    private JoinGroupResponseData joinClassic(Member member) {
        return client.call(joinRequest(member), client.version(ApiKeys.JOIN_GROUP), response -> {
            member.id = response.memberId();
            member.epoch = response.generationId();
            response.setMemberId("").setGenerationId(0).members().forEach(each -> each.setMetadata(new byte[0]));
        });
    }

    private JoinGroupRequestData joinRequest(Member member) {
        member.owned = member.isCooperative ? member.owned : List.of();
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(member.id)
                .setGroupInstanceId(member.instanceId)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(600_000);
        Subscription subscription = new Subscription(List.of(topic), null, partitions(member.owned));
        request.protocols()
                .add(new JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription))));
        return request;
    }

    private List<TopicPartition> partitions(List<Integer> numbers) {
        return numbers.stream().map(number -> new TopicPartition(topic, number)).toList();
    }

    private List<Integer> existing() {
        return client
                .<MetadataResponseData>ask(new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic))))
                .topics()
                .stream()
                .flatMap(found -> found.partitions().stream())
                .map(partition -> partition.partitionIndex())
                .sorted()
                .toList();
    }

    private SyncGroupRequestData syncRequest(Member member) {
        return new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(member.id)
                .setGroupInstanceId(member.instanceId)
                .setGenerationId(member.epoch)
                .setProtocolType("consumer")
                .setProtocolName("range");
    }

    private void sync(Member member, List<SyncGroupRequestAssignment> assignments) {
        SyncGroupResponseData response = client.ask(syncRequest(member).setAssignments(assignments));
        if (response.errorCode() == 0) {
            member.owned =
                    ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment())).partitions().stream()
                            .map(TopicPartition::partition)
                            .toList();
        }
    }

    private HeartbeatRequestData classicHeartbeat(Member member) {
        return new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member.id)
                .setGroupInstanceId(member.instanceId)
                .setGenerationId(member.epoch);
    }

    private ConsumerGroupHeartbeatRequestData heartbeat(Member member) {
        var owned = new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                .setTopicId(client.names.id(topic))
                .setPartitions(member.owned);
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member.id)
                .setInstanceId(member.instanceId)
                .setMemberEpoch(member.epoch)
                .setTopicPartitions(member.owned.isEmpty() ? List.of() : List.of(owned));
    }

    private static ConsumerGroupHeartbeatResponseData apply(
            Member member, ConsumerGroupHeartbeatResponseData response) {
        member.epoch = response.memberEpoch();
        if (response.assignment() != null) {
            member.owned = response.assignment().topicPartitions().stream()
                    .flatMap(each -> each.partitions().stream())
                    .toList();
        }
        return response;
    }

    /** Lets the members follow the coordinator until they own every partition, and fails if one ever has two owners. */
    private void settle() {
        List<Integer> all = existing();
        client.await("the mixed group is stable", () -> {
            members.forEach(this::follow);
            return owned().equals(all)
                    && client.<ConsumerGroupDescribeResponseData>ask(
                                    new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)))
                            .groups()
                            .get(0)
                            .groupState()
                            .equals("Stable");
        });
    }

    private void follow(Member member) {
        if (!member.isClassic) {
            apply(member, client.ask(heartbeat(member)));
        } else {
            if (client.<HeartbeatResponseData>ask(classicHeartbeat(member)).errorCode() != 0) {
                member.epoch =
                        client.<JoinGroupResponseData>ask(joinRequest(member)).generationId();
            }
            sync(member, List.of());
        }
        if (Set.copyOf(owned()).size() < owned().size()) {
            throw new IllegalStateException("a partition has two owners");
        }
    }

    private List<Integer> owned() {
        return members.stream()
                .flatMap(member -> member.owned.stream())
                .sorted()
                .toList();
    }

    /** A request of the classic protocol, sometimes with a wrong generation or protocol. */
    private void probe(Dice dice, Member member) {
        int epoch = dice.oneIn(4) ? 1_000 : member.epoch;
        switch (dice.below(4)) {
            case 0 -> client.call(classicHeartbeat(member).setGenerationId(epoch));
            case 1 ->
                client.<SyncGroupResponseData>call(
                        syncRequest(member).setGenerationId(epoch).setProtocolName(dice.any("range", "other")),
                        client.version(ApiKeys.SYNC_GROUP),
                        response -> response.setAssignment(new byte[0]));
            case 2 ->
                client.call(
                        new OffsetFetchRequestData()
                                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                        .setGroupId(group)
                                        .setMemberId(member.id)
                                        .setMemberEpoch(epoch)
                                        .setTopics(null))),
                        (short) 9);
            default ->
                client.call(new GroupSteps(client)
                        .commitRequest(dice, group)
                        .setMemberId(member.id)
                        .setGenerationIdOrMemberEpoch(epoch));
        }
    }

    private void leave(Member member) {
        members.remove(member);
        client.call(
                member.isClassic
                        ? new LeaveGroupRequestData().setGroupId(group).setMemberId(member.id)
                        : heartbeat(member).setMemberEpoch(-1),
                (short) 1);
    }
}
