// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.StoryMember.Need;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** What a member of a {@link Story} does in the KIP-848 protocol. The range assignor makes the assignments comparable. */
final class ConsumerRole {
    private final Story story;

    ConsumerRole(Story story) {
        this.story = story;
    }

    void act(StoryMember member) {
        Dice dice = story.dice;
        int choice = dice.below(20);
        if (choice < 2 && (member.instanceId != null || !story.view().has(member))) {
            story.incarnate(member.name);
        } else if (member.need == Need.JOIN || choice < 3) {
            join(member);
        } else if (choice < 5) {
            leave(member, member.instanceId != null && dice.oneIn(2) ? -2 : -1);
        } else if (choice < 9) {
            story.commit(member);
        } else if (choice < 11) {
            member.topics = story.anyTopics();
            send(member, "subscribes", request(member).setSubscribedTopicNames(member.topics), true);
        } else if (choice < 12) {
            send(member, "loses a response", request(member), false);
            send(member, "repeats everything", full(member), true);
        } else {
            heartbeat(member, choice > 13);
        }
    }

    /** One that does not confirm leaves out its partitions, as a client does while it is still revoking them. */
    void heartbeat(StoryMember member, boolean confirms) {
        send(
                member,
                confirms ? "confirms" : "does not confirm",
                confirms ? request(member) : request(member).setTopicPartitions(null),
                true);
    }

    private ConsumerGroupHeartbeatRequestData request(StoryMember member) {
        return member.heartbeat(story.group, story.client.names);
    }

    private ConsumerGroupHeartbeatRequestData full(StoryMember member) {
        return request(member)
                .setRebalanceTimeoutMs(member.rebalanceTimeoutMs)
                .setSubscribedTopicNames(member.topics)
                .setServerAssignor("range");
    }

    private void join(StoryMember member) {
        if (!story.mayConvert()) {
            return;
        }
        // Only Tidemark lets a static member that has not left join again under its id.
        boolean isUnreleased = member.instanceId != null
                && story.view().has(member)
                && !story.view().isAway(member);
        member.id = member.id.isEmpty() || isUnreleased ? story.newId(member) : member.id;
        member.forgetMembership();
        send(member, "joins", full(member).setMemberEpoch(0), true);
    }

    private void leave(StoryMember member, int epoch) {
        send(member, "leaves with " + epoch, request(member).setMemberEpoch(epoch), true);
        member.forgetMembership();
    }

    private void send(StoryMember member, String what, ConsumerGroupHeartbeatRequestData request, boolean arrives) {
        Client client = story.client;
        client.describeNext(member.name + " " + what);
        client.<ConsumerGroupHeartbeatResponseData>call(
                request, client.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT), response -> {
                    if (arrives) {
                        apply(member, response);
                    }
                    response.setAssignment(null);
                });
        client.observe(member.name + "/owns", member.owned);
    }

    private void apply(StoryMember member, ConsumerGroupHeartbeatResponseData response) {
        if (response.errorCode() != 0) {
            member.forgetMembership();
        } else if (response.memberEpoch() > 0) {
            member.learnEpoch(response.memberEpoch());
            member.need = Need.HEARTBEAT;
        }
        if (response.assignment() != null) {
            member.own(response.assignment().topicPartitions().stream()
                    .flatMap(topic -> topic.partitions().stream()
                            .map(number -> new TopicPartition(story.client.names.topicOf(topic.topicId()), number)))
                    .toList());
        }
    }
}
