// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;

/**
 * What a {@link Story} sees of its group between two requests.
 *
 * @param members their names, with the partitions of those in a KIP-848 group
 * @param waiting the members whose JoinGroup or SyncGroup has no response
 */
record StoryView(boolean isConsumerGroup, String state, List<String> members, List<String> waiting) {
    static final String PREPARING = "PreparingRebalance";
    static final String CONVERTED = "Converted";
    static final StoryView NOTHING = new StoryView(false, "Dead", List.of(), List.of());

    /** Kafka and Tidemark may differ in whether a group that returns to the classic protocol needs a rebalance. */
    static StoryView of(Story story, StoryView before, List<StoryMember> callers) {
        StoryView described = describe(story.client, story.group, story.cast != Story.Cast.CLASSIC);
        boolean isConverted = before.isConsumerGroup && !before.members.isEmpty() && !described.isConsumerGroup;
        return new StoryView(
                described.isConsumerGroup,
                isConverted ? CONVERTED : described.state,
                described.members,
                callers.stream()
                        .filter(member -> member.waiting != null && !member.connection.hasResponse())
                        .map(StoryMember::waitingAs)
                        .sorted()
                        .toList());
    }

    private static StoryView describe(Client client, String group, boolean mayBeConsumerGroup) {
        if (mayBeConsumerGroup) {
            var modern = client.<ConsumerGroupDescribeResponseData>ask(
                            new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)))
                    .groups()
                    .get(0);
            if (modern.errorCode() == 0) {
                // Kafka computes a new assignment at the next heartbeat, so the state in between is its own.
                return new StoryView(
                        true,
                        modern.members().isEmpty() ? modern.groupState() : "Active",
                        modern.members().stream()
                                .map(member -> describe(client, member))
                                .sorted()
                                .toList(),
                        List.of());
            }
        }
        var classic = client.<DescribeGroupsResponseData>ask(new DescribeGroupsRequestData().setGroups(List.of(group)))
                .groups()
                .get(0);
        return new StoryView(
                false,
                classic.groupState(),
                classic.members().stream()
                        .map(member -> member.clientId())
                        .sorted()
                        .toList(),
                List.of());
    }

    private static String describe(Client client, ConsumerGroupDescribeResponseData.Member member) {
        return Objects.requireNonNullElse(member.instanceId(), member.memberId().substring(0, 2))
                + (member.memberEpoch() < 0 ? ":away" : "")
                + client.text(member.assignment().topicPartitions().stream()
                        .flatMap(topic -> topic.partitions().stream().map(partition -> topic.topicName() + partition))
                        .sorted()
                        .toList());
    }

    boolean has(StoryMember member) {
        return members.stream().anyMatch(name -> name.startsWith(member.name));
    }

    boolean isAway(StoryMember member) {
        return members.stream().anyMatch(name -> name.startsWith(member.name + ":away"));
    }

    /** False while a response is on its way, or a timer of no duration has yet to fire. */
    boolean isAtRest(StoryView before, boolean hasInitialDelay) {
        boolean isPreparing = state.equals(PREPARING);
        boolean wasEmpty = before.members.isEmpty() && !before.state.equals(PREPARING);
        boolean isDeserted = members.isEmpty() && !before.state.equals(PREPARING);
        // A rebalance that begins when the only member goes has no timeout, with or without an initial delay.
        boolean endsAtOnce = hasInitialDelay ? isDeserted && before.members.size() == 1 : wasEmpty || isDeserted;
        return !(isPreparing && endsAtOnce)
                && waiting.stream()
                                .map(each -> each.substring(0, 2))
                                .filter(members::contains)
                                .distinct()
                                .count()
                        == waiting.size()
                && waiting.stream()
                        .allMatch(each -> each.endsWith(":join") ? isPreparing : state.equals("CompletingRebalance"));
    }

    @Override
    public String toString() {
        return (isConsumerGroup ? "consumer:" : "classic:") + state + members + "waiting" + waiting;
    }
}
