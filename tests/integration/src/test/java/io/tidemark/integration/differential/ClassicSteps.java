// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Three members of a classic group, of which the last is static. A step takes each rebalance to its end and sends other requests
 * in each phase, so the group is stable or empty between steps.
 */
final class ClassicSteps {
    private final Client client;
    private final GroupSteps groups;
    private final String group;
    private final List<Member> all;
    private int generation;
    private String leaderId = "";

    /** A member. Its id is empty while it is outside the group. */
    private static final class Member {
        final String name;
        final @Nullable String instanceId;
        final Connection connection;
        String id = "";
        JoinGroupRequestData join = new JoinGroupRequestData();
        short version;
        /** A restart has left Kafka with only the selected one of its protocols. */
        boolean hasForgottenProtocols;

        Member(Client client, String name, boolean isStatic) {
            this.name = name;
            this.instanceId = isStatic ? name : null;
            this.connection = new Connection(client.broker.address(), name);
        }
    }

    ClassicSteps(Client client, GroupSteps groups) {
        this.client = client;
        this.groups = groups;
        this.group = client.names.of("classic");
        this.all = List.of(
                new Member(client, "m0", false), new Member(client, "m1", false), new Member(client, "m2", true));
    }

    private List<Member> joined() {
        return all.stream().filter(member -> !member.id.isEmpty()).toList();
    }

    /** A member joins, rejoins, or restarts under its instance id. */
    void join(Dice dice) {
        Member member = all.get(dice.below(all.size()));
        JoinGroupRequestData before = member.join;
        boolean restarts = member.instanceId != null && !member.id.isEmpty() && dice.oneIn(2);
        boolean isUnchanged = restarts || (!member.id.isEmpty() && dice.oneIn(2));
        JoinGroupRequestData request = isUnchanged ? before.duplicate() : joinRequest(dice, member);
        request.setMemberId(restarts ? "" : dice.mostly(member.id, "stranger"));

        if (joined().stream()
                .anyMatch(each -> each.hasForgottenProtocols
                        && (each.equals(member) || request.protocols().find("range") == null))) {
            return;
        }
        send(member, request);
        if (request.memberId().isEmpty() && member.instanceId == null && member.version >= 4) {
            JoinGroupResponseData offer = receive(member);
            if (offer.errorCode() != Errors.MEMBER_ID_REQUIRED.code()) {
                return;
            }
            send(member, request.setMemberId(offer.memberId()));
        }
        List<Member> others =
                joined().stream().filter(other -> !other.equals(member)).toList();
        client.await(
                "the join is handled",
                () -> member.connection.hasResponse()
                        || (!others.isEmpty() && groups.state(group).equals("PreparingRebalance")));
        boolean waits = !member.connection.hasResponse();
        client.observe("join-waits", waits);
        if (waits) {
            rejoin(dice, others);
        }
        JoinGroupResponseData response = receive(member);
        if (response.errorCode() != 0) {
            member.join = before;
        }
        if (waits) {
            others.forEach(this::receive);
        }
        if (waits || response.errorCode() == 0) {
            sync(dice);
        }
    }

    /** All members prefer the same protocol, because a coordinator may break a tie either way. */
    private JoinGroupRequestData joinRequest(Dice dice, Member member) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId(member.instanceId)
                .setProtocolType(dice.mostly("consumer", "connect", ""))
                .setSessionTimeoutMs(dice.mostly(600_000, 5_999, 1_800_001, -1))
                .setRebalanceTimeoutMs(600_000);
        byte[] subscription = Utils.toArray(ConsumerProtocol.serializeSubscription(
                new Subscription(List.of(client.names.of(dice.any("a", "b")))), (short) dice.below(4)));
        for (String name : dice.mostly(
                dice.any(List.of("range", "sticky"), List.of("sticky")), List.of("range"), List.<String>of())) {
            request.protocols().add(new JoinGroupRequestProtocol().setName(name).setMetadata(subscription));
        }
        return request;
    }

    private void send(Member member, JoinGroupRequestData request) {
        member.join = request;
        member.version = client.send(member.connection, request, client.version(ApiKeys.JOIN_GROUP));
    }

    private JoinGroupResponseData receive(Member member) {
        JoinGroupResponseData response = client.receive(member.connection, member.join, member.version, any -> {});
        if (response.errorCode() == 0) {
            member.id = response.memberId();
            member.hasForgottenProtocols = false;
            generation = response.generationId();
            // An older client that takes over the leader's instance is given its predecessor's id as the leader's.
            leaderId = response.leader().startsWith(member.name) ? member.id : response.leader();
        }
        return response;
    }

    private void rejoin(Dice dice, List<Member> members) {
        probe(dice, members.get(dice.below(members.size())), true);
        members.forEach(member -> send(member, member.join.setMemberId(member.id)));
    }

    /** The followers ask for their assignments before the leader sends them. */
    private void sync(Dice dice) {
        List<Member> members = new ArrayList<>(joined());
        probe(dice, members.get(dice.below(members.size())), false);
        members.sort(Comparator.comparing(member -> member.id.equals(leaderId)));
        List<SyncGroupRequestData> requests = new ArrayList<>();
        for (Member member : members) {
            SyncGroupRequestData request = new SyncGroupRequestData()
                    .setGroupId(group)
                    .setMemberId(member.id)
                    .setGroupInstanceId(member.instanceId)
                    .setGenerationId(generation);
            if (member.id.equals(leaderId)) {
                members.stream().filter(any -> !dice.isOdd()).forEach(each -> request.assignments()
                        .add(new SyncGroupRequestAssignment()
                                .setMemberId(each.id)
                                .setAssignment((each.name + "@" + generation).getBytes(UTF_8))));
            }
            requests.add(request);
            member.version = client.send(member.connection, withProtocol(request), client.version(ApiKeys.SYNC_GROUP));
        }
        for (int i = 0; i < members.size(); i++) {
            client.receive(members.get(i).connection, requests.get(i), members.get(i).version, any -> {});
        }
    }

    private SyncGroupRequestData withProtocol(SyncGroupRequestData request) {
        boolean isRange =
                joined().stream().allMatch(member -> member.join.protocols().find("range") != null);
        return request.setProtocolType(
                        joined().isEmpty() ? "consumer" : joined().get(0).join.protocolType())
                .setProtocolName(isRange ? "range" : "sticky");
    }

    void leave(Dice dice) {
        Member member = all.get(dice.below(all.size()));
        if (member.id.equals(leaderId) && joined().size() > 2) {
            return; // Either of the others may become the leader.
        }
        short version = client.version(ApiKeys.LEAVE_GROUP);
        LeaveGroupRequestData request =
                new LeaveGroupRequestData().setGroupId(dice.oneIn(10) ? client.group("plain") : group);
        String id = dice.oneIn(4) ? dice.any("", "stranger") : member.id;
        LeaveGroupResponseData response = client.call(
                version < 3
                        ? request.setMemberId(id)
                        : request.setMembers(Collections.nCopies(
                                dice.mostly(1, 0, 2),
                                new MemberIdentity().setMemberId(id).setGroupInstanceId(member.instanceId))),
                version);
        if (response.errorCode() == 0
                && (version < 3 || response.members().stream().anyMatch(left -> left.errorCode() == 0))) {
            member.id = "";
            if (!joined().isEmpty()) {
                rejoin(dice, joined());
                joined().forEach(this::receive);
                sync(dice);
            }
        }
    }

    void probe(Dice dice) {
        probe(dice, all.get(dice.below(all.size())), true);
    }

    /** A request that leaves the members as they are, sometimes with a wrong identity or generation. */
    private void probe(Dice dice, Member member, boolean maySync) {
        String groupId = client.group("classic");
        String id = dice.mostly(member.id, "", "stranger");
        String instanceId = dice.oneIn(10) ? dice.any("m2", "other", null) : member.instanceId;
        int known = dice.oneIn(6) ? dice.any(-1, 0, generation - 1, generation + 1) : generation;
        switch (dice.below(maySync ? 4 : 3)) {
            case 0 ->
                client.call(new HeartbeatRequestData()
                        .setGroupId(groupId)
                        .setMemberId(id)
                        .setGroupInstanceId(instanceId)
                        .setGenerationId(known));
            case 1 ->
                client.call(groups.commitRequest(dice, groupId)
                        .setMemberId(id)
                        .setGroupInstanceId(instanceId)
                        .setGenerationIdOrMemberEpoch(known));
            case 2 -> client.call(new DescribeGroupsRequestData().setGroups(List.of(groupId)));
            default -> {
                SyncGroupRequestData request = withProtocol(new SyncGroupRequestData()
                        .setGroupId(groupId)
                        .setMemberId(id)
                        .setGroupInstanceId(instanceId)
                        .setGenerationId(known));
                client.call(dice.oneIn(8) ? request.setProtocolName(dice.any("other", null)) : request);
            }
        }
    }

    void onRestart() {
        joined().forEach(member ->
                member.hasForgottenProtocols = member.join.protocols().size() > 1);
        disconnect();
    }

    private void disconnect() {
        all.forEach(member -> member.connection.close());
    }

    void tearDown() {
        client.ask(new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(joined().stream()
                        .map(member -> new MemberIdentity().setMemberId(member.id))
                        .toList()));
        disconnect();
    }
}
