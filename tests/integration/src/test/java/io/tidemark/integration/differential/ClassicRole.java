// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.StoryMember.Need;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** What a member of a {@link Story} does in the classic protocol. */
final class ClassicRole {
    private final Story story;

    /** The member that must lead the next generation if it joins; null if any may. */
    private @Nullable String leader;

    private boolean hasArbitraryLeader;

    ClassicRole(Story story) {
        this.story = story;
    }

    boolean hasArbitraryLeader() {
        return hasArbitraryLeader;
    }

    void act(StoryMember member) {
        Dice dice = story.dice;
        int choice = dice.below(20);
        if (choice < 2) {
            leave(member);
        } else if (choice < 4 && (member.instanceId != null || !story.view().has(member))) {
            story.incarnate(member.name);
        } else if (member.waiting != null) {
            return;
        } else if (choice < 6) {
            story.commit(member);
        } else if (choice < 8 && !member.id.isEmpty()) {
            member.topics = dice.oneIn(2) && member.instanceId == null ? story.anyTopics() : member.topics;
            join(member);
        } else if (choice < 9 && !member.epochs.isEmpty()) {
            sync(member);
        } else if (member.need == Need.JOIN && (choice > 9 || member.epochs.isEmpty())) {
            join(member);
        } else if (member.need == Need.SYNC && choice > 9) {
            sync(member);
        } else {
            heartbeat(member);
        }
    }

    private void join(StoryMember member) {
        if (story.view().isConsumerGroup() && story.view().members().isEmpty()) {
            member.id = ""; // Kafka drops such a group even if it then refuses the member.
        }
        if (member.id.isEmpty()
                && member.instanceId == null
                && story.view().isConsumerGroup()
                && !story.view().members().isEmpty()) {
            member.id = story.newId(member); // Such a group accepts any id, and Kafka's own would not sort by name.
        }
        // Version 0 has no rebalance timeout. From version 4 a new member stays pending until its next turn.
        send(
                member,
                member.join(story.group),
                Math.max(story.dice.any(1, 5, 5), story.client.version(ApiKeys.JOIN_GROUP)));
    }

    private void sync(StoryMember member) {
        send(member, member.sync(story.group, Story.PARTITIONS), story.client.version(ApiKeys.SYNC_GROUP));
    }

    private void send(StoryMember member, ApiMessage request, int version) {
        member.waiting = request;
        member.waitingVersion = story.client.send(member.connection, request, (short) version);
    }

    void heartbeat(StoryMember member) {
        story.client.describeNext(member.name + " sends a heartbeat");
        onError(
                member,
                story.client
                        .<HeartbeatResponseData>call(member.classicHeartbeat(story.group))
                        .errorCode());
    }

    /** Also while it is pending or its JoinGroup waits. Kafka never answers the SyncGroup of a member that has left. */
    private void leave(StoryMember member) {
        if (member.id.isEmpty() || member.waiting instanceof SyncGroupRequestData) {
            return;
        }
        story.client.describeNext(member.name + " leaves");
        var identity = new LeaveGroupRequestData.MemberIdentity()
                .setMemberId(member.id)
                .setGroupInstanceId(member.instanceId);
        story.client.<LeaveGroupResponseData>call(
                new LeaveGroupRequestData().setGroupId(story.group).setMembers(List.of(identity)),
                (short) Math.max(3, story.client.version(ApiKeys.LEAVE_GROUP)),
                response -> response.members().forEach(each -> each.setMemberId(member.name)));
        if (story.dice.oneIn(2)) {
            story.incarnate(member.name);
        }
    }

    private static void onError(StoryMember member, short code) {
        Errors error = Errors.forCode(code);
        if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_INSTANCE_ID) {
            member.id = "";
            member.forgetMembership();
        } else if (error != Errors.NONE) {
            member.need = Need.JOIN;
        }
    }

    /** The first member leads for as long as it stays. After that, Kafka takes any. */
    void onView(StoryView after) {
        if (after.isConsumerGroup() || (leader != null && !after.members().contains(leader))) {
            leader = null;
        }
        if (!after.isConsumerGroup() && after.members().size() == 1) {
            leader = after.members().get(0);
        }
    }

    /** Reads the responses. Those to JoinGroup belong together, since they show whether there was a choice of leader. */
    void receive(List<StoryMember> answered) {
        Map<StoryMember, ApiMessage> responses = new LinkedHashMap<>();
        answered.forEach(member -> responses.put(
                member,
                Objects.requireNonNull(member.connection.receive(
                        ApiKeys.forId(Objects.requireNonNull(member.waiting).apiKey()), member.waitingVersion))));
        List<JoinGroupResponseData> joined = responses.values().stream()
                .flatMap(response -> response instanceof JoinGroupResponseData join && join.errorCode() == 0
                        ? Stream.of(join)
                        : Stream.empty())
                .toList();
        List<String> candidates = answered.stream()
                .filter(member -> responses.get(member) instanceof JoinGroupResponseData join && join.errorCode() == 0)
                .map(member -> member.name)
                .toList();
        if (!story.view().isConsumerGroup() && !joined.isEmpty() && !candidates.contains(leader)) {
            hasArbitraryLeader |= candidates.size() > 1;
            leader = candidates.size() == 1
                            && joined.get(0).leader().equals(joined.get(0).memberId())
                    ? candidates.get(0)
                    : leader;
        }
        responses.forEach((member, response) -> {
            if (response instanceof JoinGroupResponseData join) {
                onJoined(member, join);
            } else {
                onSynced(member, (SyncGroupResponseData) response);
            }
            story.client.describeNext(member.name + " has its response");
            story.client.record(Objects.requireNonNull(member.waiting), member.waitingVersion, response);
            member.waiting = null;
        });
    }

    private void onJoined(StoryMember member, JoinGroupResponseData response) {
        onError(member, response.errorCode());
        if (response.errorCode() == Errors.MEMBER_ID_REQUIRED.code()) {
            member.id = response.memberId();
        } else if (response.errorCode() == 0) {
            member.id = response.memberId();
            member.learnEpoch(response.generationId());
            member.protocol = response.protocolName();
            member.need = Need.SYNC;
            response.members().sort(Comparator.comparing(each -> nameOf(each.groupInstanceId(), each.memberId())));
            member.followers =
                    response.members().stream().map(each -> each.memberId()).toList();
        }
        if (story.cast != Story.Cast.CLASSIC) {
            // The epochs of a KIP-848 group, and the ids that it gives to static members, are the coordinator's choice.
            response.setGenerationId(0)
                    .setMemberId("")
                    .setLeader(response.leader().equals(member.id) ? member.name : "");

            response.members().clear();
        }
        if (hasArbitraryLeader) {
            response.setLeader("").members().clear();
        }
    }

    private static String nameOf(@Nullable String instanceId, String memberId) {
        return Objects.requireNonNullElse(instanceId, memberId);
    }

    private void onSynced(StoryMember member, SyncGroupResponseData response) {
        onError(member, response.errorCode());
        if (response.errorCode() == 0) {
            member.need = Need.HEARTBEAT;
            member.own(
                    response.assignment().length == 0
                            ? List.of()
                            : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment()))
                                    .partitions());
            response.setAssignment(Objects.requireNonNull(Batches.bytes(story.client.text(member.owned))));
        }
    }
}
