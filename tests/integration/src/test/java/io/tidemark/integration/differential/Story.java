// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.integration.differential.StoryMember.Need;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;

/**
 * The life of one group, in which four consumers arrive, wait and leave in any order. Unlike the other group steps, a story does not
 * complete a rebalance: any member may act in any phase. After each request it compares the group and the requests that still wait.
 */
final class Story implements AutoCloseable {
    static final int PARTITIONS = 4;

    /** The start of the groups' names. */
    static final String PREFIX = "story";

    private static final List<String> NAMES = List.of("a0", "a1", "m2", "m3");

    final Client client;
    final Dice dice;
    final String group;
    final Cast cast;
    final List<String> topics;

    private final StorySteps.Timeouts timeouts;
    private final Map<String, StoryMember> current = new TreeMap<>();

    /** Also the replaced incarnations, which may still wait for a response. */
    private final List<StoryMember> all = new ArrayList<>();

    private final ClassicRole classic = new ClassicRole(this);
    private final ConsumerRole consumer = new ConsumerRole(this);
    private StoryView view = StoryView.NOTHING;
    private int incarnations;
    private boolean wasStable;
    private boolean isOver;

    /** The protocols of the members. */
    enum Cast {
        CLASSIC,
        CONSUMER,
        MIXED
    }

    Story(Client client, Dice dice, String group, Cast cast, List<String> topics, StorySteps.Timeouts timeouts) {
        this.client = client;
        this.dice = dice;
        this.group = group;
        this.cast = cast;
        this.topics = topics;
        this.timeouts = timeouts;
        NAMES.forEach(this::incarnate);
    }

    StoryView view() {
        return view;
    }

    boolean isTimed() {
        return timeouts.isShort();
    }

    /** Whether the rest would depend on a choice of the coordinator, such as that of a leader. */
    boolean isOver() {
        return isOver || classic.hasArbitraryLeader();
    }

    /** A conversion starts from the last assignment, which Kafka drops as soon as a rebalance is interrupted. */
    boolean mayConvert() {
        return view.isConsumerGroup()
                || (view.members().isEmpty() ? !view.state().equals(StoryView.PREPARING) : wasStable);
    }

    /** Starts the member's process again. A static one keeps its topics. */
    StoryMember incarnate(String name) {
        StoryMember member = new StoryMember(
                client.broker.address(), name, cast == Cast.MIXED ? dice.oneIn(2) : cast == Cast.CLASSIC);
        StoryMember before = current.put(name, member);
        member.topics = before == null ? anyTopics() : before.topics;
        member.isCooperative = dice.oneIn(2);
        member.protocols = cast == Cast.CLASSIC && dice.oneIn(3)
                ? dice.any(List.of("range", "sticky"), List.of("sticky"))
                : member.protocols;
        member.sessionTimeoutMs = dice.anyOf(timeouts.sessionsMs());
        member.rebalanceTimeoutMs = timeouts.anyRebalanceMs(dice, member.isClassic);
        all.add(member);
        // A request on a connection that the broker has not accepted yet could be overtaken.
        client.ask(member.connection, new HeartbeatRequestData().setGroupId(group));
        return member;
    }

    List<String> anyTopics() {
        return dice.oneIn(4) ? topics : topics.subList(0, 1);
    }

    /** An id in the form of a classic group's, which sorts by the member's name. */
    String newId(StoryMember member) {
        return member.name + "-" + new UUID(0, ++incarnations);
    }

    /** One request of any member, or of an administrator. */
    void act() {
        StoryMember member = current.get(dice.anyOf(NAMES));
        int recorded = client.transcript.size();
        boolean wasWaiting = member.waiting != null;
        if (dice.oneIn(15)) {
            administer(member);
        } else if (member.isClassic) {
            classic.act(member);
        } else {
            consumer.act(member);
        }
        if (client.transcript.size() > recorded || (!wasWaiting && member.waiting != null)) {
            settle();
        }
    }

    /** Renews the sessions of most members. */
    void keepAlive() {
        for (StoryMember member : List.copyOf(current.values())) {
            if (!dice.oneIn(3) && view.has(member) && member.waiting == null && !member.epochs.isEmpty() && !isOver()) {
                if (member.isClassic) {
                    classic.heartbeat(member);
                } else {
                    consumer.heartbeat(member, dice.oneIn(2));
                }
            }
        }
    }

    private void administer(StoryMember member) {
        switch (dice.below(3)) {
            case 0 -> {
                // Kafka never answers the SyncGroup of a member that it has removed.
                if (member.instanceId != null && view.waiting().stream().noneMatch((member.name + ":sync")::equals)) {
                    client.call(
                            new LeaveGroupRequestData()
                                    .setGroupId(group)
                                    .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity()
                                            .setGroupInstanceId(member.instanceId))),
                            (short) 3);
                }
            }
            case 1 -> client.call(new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
            default -> client.call(commitRequest(0));
        }
    }

    /** Commits in the current epoch or an earlier one, a partition that the member may or may not own. */
    void commit(StoryMember member) {
        if (member.epochs.isEmpty()) {
            return;
        }
        int back = dice.oneIn(2) ? 0 : dice.below(Math.min(3, member.epochs.size()));
        int partition = dice.below(PARTITIONS);
        client.describeNext(member.name + " commits partition " + partition + ", " + back + " epochs back");
        client.call(
                commitRequest(partition)
                        .setMemberId(member.id)
                        .setGroupInstanceId(member.instanceId)
                        .setGenerationIdOrMemberEpoch(member.epochs.get(member.epochs.size() - 1 - back)),
                (short) 9);
    }

    private OffsetCommitRequestData commitRequest(int partition) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topics.get(0))
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setPartitionIndex(partition)))));
    }

    /** Compares the group, and reads the responses that have arrived. */
    void settle() {
        StoryView before = view;
        if (isTimed()) {
            view = look(before); // Waiting for Kafka's view would hide a timer that fires late.
            client.observe("group", view);
        } else {
            view = client.observeSettled("group", () -> look(before));
        }
        classic.onView(view);
        classic.receive(all.stream()
                .filter(member -> member.waiting != null && member.connection.hasResponse())
                .toList());
        wasStable = view.state().equals(StoryView.PREPARING)
                ? wasStable
                : view.state().equals("Stable");
        isOver |= view.state().equals(StoryView.CONVERTED);
        // Kafka can count an arrival during one initial delay towards the group's next one.
        isOver |= isTimed()
                && !view.isConsumerGroup()
                && view.state().equals("Empty")
                && !before.members().isEmpty();
        if (cast == Cast.MIXED
                && view.isConsumerGroup()
                && !view.members().isEmpty()
                && view.members().size() < before.members().size()) {
            // Kafka tells classic members of a departure only once a KIP-848 heartbeat has computed the new assignment.
            current.values().stream()
                    .filter(member -> !member.isClassic && member.need != Need.JOIN && view.has(member))
                    .findFirst()
                    .ifPresentOrElse(member -> consumer.heartbeat(member, false), () -> isOver = true);
        }
    }

    /** A request that has no response may not have been handled yet, so the view must first stay the same for a few looks. */
    private StoryView look(StoryView before) {
        List<StoryView> looks = new ArrayList<>();
        int needed = all.stream().anyMatch(member -> member.waiting != null) ? 3 : 1;
        client.await("the group is at rest", () -> {
            StoryView found = StoryView.of(this, before, all);
            if (!looks.contains(found)) {
                looks.clear();
            }
            looks.add(found);
            return looks.size() >= needed && found.isAtRest(before, isTimed());
        });
        return looks.get(0);
    }

    /** Removes the members by the ids that the coordinator lists, and then the group. */
    @Override
    public void close() {
        List<String> ids = new ArrayList<>();
        client.<DescribeGroupsResponseData>ask(new DescribeGroupsRequestData().setGroups(List.of(group)))
                .groups()
                .get(0)
                .members()
                .forEach(member -> ids.add(member.memberId()));
        all.forEach(member -> ids.add(member.id));
        for (String id : ids.stream().filter(each -> !each.isEmpty()).distinct().toList()) {
            client.ask(new LeaveGroupRequestData()
                    .setGroupId(group)
                    .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(id))));
        }
        all.forEach(member -> member.connection.close());
        client.ask(new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
    }
}
