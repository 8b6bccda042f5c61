// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Three members of a KIP-848 group, of which the last is static. Epochs, and who gets which partition, are the coordinator's
 * choice. So each step lets the group settle, and compares what the members own together.
 */
final class ConsumerSteps {
    /** A third of a session, which lasts 45 s in both systems. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(15);

    private final Client client;
    private final GroupSteps groups;
    private final String group;
    private final List<Member> all =
            List.of(new Member("c0", null), new Member("c1", null), new Member("c2", "static"));
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();
    private long settledNs = System.nanoTime();

    /** A member. Its epoch is 0 while it is outside the group. */
    private static final class Member {
        final String id;
        final @Nullable String instanceId;
        int epoch;
        List<TopicPartitions> owned = List.of();

        Member(String id, @Nullable String instanceId) {
            this.id = id;
            this.instanceId = instanceId;
        }
    }

    ConsumerSteps(Client client, GroupSteps groups) {
        this.client = client;
        this.groups = groups;
        this.group = client.names.of("consumer");
        var unused = background.scheduleWithFixedDelay(this::keepAlive, 1, 1, TimeUnit.SECONDS);
    }

    /** Sends heartbeats while the sequence is held up, for example by the other broker's restart, so that no session ends. */
    private synchronized void keepAlive() {
        if (background.isShutdown() || System.nanoTime() - settledNs < SILENCE_NS) {
            return;
        }
        try (Connection own = new Connection(client.broker.address(), "test")) {
            joined().forEach(member -> renew(own, member));
        } catch (IllegalStateException unanswered) {
            // The next attempt follows, and the next step reports a broker that stays silent.
        }
    }

    /** A broker that is down yields an empty response, which must not pass for the member's departure. */
    private void renew(Connection over, Member member) {
        ConsumerGroupHeartbeatResponseData response = client.ask(over, heartbeat(member));
        if (response.memberEpoch() > 0) {
            apply(member, response);
        }
    }

    /** Starts a session that nothing renews, in a group of its own. */
    void addSilentMember() {
        client.ask(heartbeat(new Member("silent", null))
                .setGroupId(group + "-silent")
                .setRebalanceTimeoutMs(600_000)
                .setSubscribedTopicNames(List.of()));
        client.observe("silent", describe(group + "-silent").members().size());
    }

    void awaitEndOfSilentMember() {
        client.await(
                "the silent member is removed",
                () -> describe(group + "-silent").members().isEmpty());
    }

    private DescribedGroup describe(String groupId) {
        return client.<ConsumerGroupDescribeResponseData>ask(
                        new ConsumerGroupDescribeRequestData().setGroupIds(List.of(groupId)))
                .groups()
                .get(0);
    }

    private List<Member> joined() {
        return all.stream().filter(member -> member.epoch > 0).toList();
    }

    private ConsumerGroupHeartbeatRequestData heartbeat(Member member) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member.id)
                .setInstanceId(member.instanceId)
                .setMemberEpoch(member.epoch)
                .setTopicPartitions(member.owned);
    }

    /** A member joins or changes its subscription. */
    synchronized void join(Dice dice) {
        Member member = all.get(dice.below(all.size()));
        ConsumerGroupHeartbeatRequestData request = heartbeat(member)
                .setRebalanceTimeoutMs(dice.mostly(600_000, -1))
                .setSubscribedTopicNames(dice.isOdd() ? null : dice.few(client::topic))
                .setServerAssignor(dice.oneIn(4) ? dice.mostly("range", "other", "") : null)
                .setRackId(dice.oneIn(4) ? dice.mostly("rack", "") : null);
        if (dice.isOdd()) {
            request.setSubscribedTopicRegex("(");
        } else if (dice.isOdd()) {
            request.setTopicPartitions(null);
        }
        send(member, request);
        settle();
    }

    /** A static member may also leave temporarily. It then returns at once, so that its partitions have an owner. */
    synchronized void leave(Dice dice) {
        Member member = all.get(dice.below(all.size()));
        boolean returns = dice.oneIn(member.instanceId == null ? 10 : 2);
        send(member, heartbeat(member).setMemberEpoch(returns ? -2 : -1));
        if (returns) {
            send(
                    member,
                    heartbeat(member)
                            .setRebalanceTimeoutMs(600_000)
                            .setSubscribedTopicNames(List.of(client.names.of("a"))));
        }
        settle();
    }

    synchronized void probe(Dice dice) {
        settle();
        Member member = all.get(dice.below(all.size()));
        String groupId = client.group("consumer");
        String id = dice.oneIn(10) ? dice.any("", "stranger") : member.id;
        int epoch = dice.oneIn(5) ? 1_000 : Math.max(1, member.epoch);
        switch (dice.below(4)) {
            case 0 ->
                client.call(
                        groups.commitRequest(dice, groupId).setMemberId(id).setGenerationIdOrMemberEpoch(epoch),
                        dice.oneIn(5) ? client.version(ApiKeys.OFFSET_COMMIT) : 9);
            case 1 ->
                client.call(
                        new OffsetFetchRequestData()
                                .setGroups(List.of(new OffsetFetchRequestGroup()
                                        .setGroupId(groupId)
                                        .setMemberId(id)
                                        .setMemberEpoch(dice.mostly(epoch, -1))
                                        .setTopics(null))),
                        (short) 9);
            case 2 ->
                client.call(new HeartbeatRequestData()
                        .setGroupId(groupId)
                        .setMemberId(id)
                        .setGenerationId(epoch));
            default ->
                send(
                        member,
                        heartbeat(member)
                                .setGroupId(groupId)
                                .setMemberId(id)
                                .setMemberEpoch(dice.mostly(epoch, -3))
                                .setInstanceId(dice.mostly(member.instanceId, "static", "other", "")));
        }
    }

    private void send(Member member, ConsumerGroupHeartbeatRequestData request) {
        client.<ConsumerGroupHeartbeatResponseData>call(
                request, client.version(ApiKeys.CONSUMER_GROUP_HEARTBEAT), response -> {
                    apply(member, response);
                    response.setAssignment(null);
                });
    }

    private static void apply(Member member, ConsumerGroupHeartbeatResponseData response) {
        if (response.errorCode() != 0) {
            return;
        }
        member.epoch = Math.max(0, response.memberEpoch());
        if (member.epoch == 0) {
            member.owned = List.of();
        } else if (response.assignment() != null) {
            member.owned = response.assignment().topicPartitions().stream()
                    .map(topic ->
                            new TopicPartitions().setTopicId(topic.topicId()).setPartitions(topic.partitions()))
                    .toList();
        }
    }

    private void settle() {
        if (joined().isEmpty()) {
            return;
        }
        client.await("every partition of the subscriptions is assigned", () -> {
            joined().forEach(member -> apply(member, client.ask(heartbeat(member))));
            DescribedGroup described = describe(group);
            return described.groupState().equals("Stable") && isCurrent(described);
        });
        settledNs = System.nanoTime();
        client.observe(
                "owned",
                joined().stream()
                        .flatMap(member -> member.owned.stream())
                        .flatMap(topic -> topic.partitions().stream()
                                .map(partition -> client.names.describe(topic.topicId()) + partition))
                        .sorted()
                        .toList());
    }

    /** A coordinator may notice a new or grown topic a moment later than the broker. */
    private boolean isCurrent(DescribedGroup described) {
        List<MetadataRequestTopic> subscribed = described.members().stream()
                .flatMap(member -> member.subscribedTopicNames().stream())
                .distinct()
                .map(name -> new MetadataRequestTopic().setName(name))
                .toList();
        Map<Uuid, Integer> missing = new HashMap<>();
        client.<MetadataResponseData>ask(
                        new MetadataRequestData().setTopics(subscribed).setAllowAutoTopicCreation(false))
                .topics()
                .forEach(
                        topic -> missing.put(topic.topicId(), topic.partitions().size()));
        joined().forEach(member -> member.owned.forEach(
                topic -> missing.merge(topic.topicId(), -topic.partitions().size(), Integer::sum)));
        return missing.values().stream().allMatch(count -> count == 0);
    }

    synchronized void tearDown() {
        background.shutdown();
        joined().forEach(member -> client.ask(heartbeat(member).setMemberEpoch(-1)));
    }
}
