// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/** Three members join and leave a new KIP-848 group, which may have room for fewer. They subscribe by name, by regex or both. */
final class SubscriptionSteps {
    private static final int ACTIONS = 8;

    /** Kafka resolves the new expressions of a group at most every ten seconds. */
    private static final long RESOLUTION_NS = TimeUnit.SECONDS.toNanos(60);

    /** Each expression, in which % stands for the sequence's prefix, and the topics that it matches. */
    private static final Map<String, List<String>> REGEXES = new TreeMap<>(Map.of(
            "%.*", List.of("a", "b"),
            "%a", List.of("a"),
            "%(b|missing)", List.of("b"),
            "(?i)%A", List.of("a"),
            "^%[[:alpha:]]$", List.of("a", "b"),
            "%", List.of(),
            "", List.of(),
            "%(?=a).", List.of(),
            "%(a)\\1", List.of()));

    private final Client client;
    private final String group;
    private final Map<String, Member> joined = new TreeMap<>();

    private static final class Member {
        int epoch;
        List<TopicPartitions> owned = List.of();
        List<String> topics = List.of();
    }

    SubscriptionSteps(Client client, Dice dice) {
        this.client = client;
        this.group = client.names.of("subscribers" + dice.seed());
    }

    void run(Dice dice) {
        List<String> all = List.copyOf(REGEXES.keySet());
        List<String> regexes = List.of(dice.anyOf(all), dice.anyOf(all), "");
        for (int action = 0; action < ACTIONS; action++) {
            String id = "s" + dice.below(3);
            if (joined.containsKey(id) && dice.oneIn(3)) {
                leave(id);
            } else {
                subscribe(id, dice.any(List.of(), List.of(), List.of("b")), dice.anyOf(regexes));
            }
            settle();
        }
        List.copyOf(joined.keySet()).forEach(this::leave);
    }

    private void leave(String id) {
        client.call(heartbeat(id, joined.remove(id)).setMemberEpoch(-1), (short) 1);
    }

    private void subscribe(String id, List<String> names, String regex) {
        Member member = joined.getOrDefault(id, new Member());
        ConsumerGroupHeartbeatRequestData request = heartbeat(id, member)
                .setRebalanceTimeoutMs(600_000)
                .setSubscribedTopicNames(names.stream().map(client.names::of).toList())
                .setSubscribedTopicRegex(regex.replace("%", client.names.of("")));
        client.<ConsumerGroupHeartbeatResponseData>call(request, (short) 1, response -> {
            if (response.errorCode() == 0) {
                member.topics = Stream.concat(names.stream(), REGEXES.getOrDefault(regex, List.of()).stream())
                        .toList();
                joined.put(id, member);
                apply(member, response);
            }
            response.setAssignment(null);
        });
    }

    private ConsumerGroupHeartbeatRequestData heartbeat(String id, Member member) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(member.epoch)
                .setTopicPartitions(member.owned);
    }

    private static void apply(Member member, ConsumerGroupHeartbeatResponseData response) {
        member.epoch = response.errorCode() == 0 ? response.memberEpoch() : member.epoch;
        if (response.assignment() != null) {
            member.owned = response.assignment().topicPartitions().stream()
                    .map(topic ->
                            new TopicPartitions().setTopicId(topic.topicId()).setPartitions(topic.partitions()))
                    .toList();
        }
    }

    private void settle() {
        if (joined.isEmpty()) {
            return;
        }
        client.await("the members own exactly the partitions that they subscribe to", RESOLUTION_NS, () -> {
            joined.forEach((id, member) -> apply(member, client.ask(heartbeat(id, member))));
            return isAssigned();
        });
        client.observe(
                "subscriptions",
                client
                        .<ConsumerGroupDescribeResponseData>ask(
                                new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)))
                        .groups()
                        .get(0)
                        .members()
                        .stream()
                        .map(each -> each.memberId() + each.subscribedTopicNames() + each.subscribedTopicRegex())
                        .sorted()
                        .toList());
    }

    /** Both topics have two partitions. */
    private boolean isAssigned() {
        List<String> owned = new ArrayList<>();
        for (Member member : joined.values()) {
            for (TopicPartitions topic : member.owned) {
                String name = client.names.withoutPrefix(client.names.topicOf(topic.topicId()));
                if (!member.topics.contains(name)) {
                    return false;
                }
                topic.partitions().forEach(partition -> owned.add(name + partition));
            }
        }
        return owned.stream()
                .sorted()
                .toList()
                .equals(joined.values().stream()
                        .flatMap(member -> member.topics.stream())
                        .distinct()
                        .sorted()
                        .flatMap(name -> Stream.of(name + 0, name + 1))
                        .toList());
    }
}
