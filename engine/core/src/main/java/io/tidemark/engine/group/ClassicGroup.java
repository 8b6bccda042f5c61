// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The stored state of Kafka's classic group protocol. Immutable.
 *
 * @param state null if the group does not use this protocol
 * @param members members by id
 * @param assignments the leader's latest assignment by member id; valid only while the group is stable
 */
public record ClassicGroup(
        @Nullable ClassicState state,
        TreePMap<String, ClassicMember> members,
        TreePMap<String, ByteString> assignments) {
    static final ClassicGroup NONE = new ClassicGroup(null, TreePMap.empty(), TreePMap.empty());

    /** Progress of the latest rebalance. */
    public ClassicState.Phase phase() {
        return state == null ? ClassicState.Phase.EMPTY : state.phase();
    }

    /** The kind of application; empty if the group does not use this protocol. */
    public String protocolType() {
        return state == null ? "" : state.protocolType();
    }

    /** A member's assignment; empty during a rebalance. */
    public ByteString assignment(String memberId) {
        return phase() == ClassicState.Phase.STABLE ? lastAssignment(memberId) : ByteString.EMPTY;
    }

    /** Also during a rebalance, since a conversion to KIP-848 must know who may still be reading a partition. */
    ByteString lastAssignment(String memberId) {
        return assignments.getOrDefault(memberId, ByteString.EMPTY);
    }

    String leaderId() {
        return state == null ? "" : state.leaderId();
    }

    boolean isNothing() {
        return state == null && members.isEmpty() && assignments.isEmpty();
    }

    /** The id of the member that holds an instance id, or null. */
    @Nullable
    String memberOf(String instanceId) {
        return instanceId.isEmpty()
                ? null
                : members.entrySet().stream()
                        .filter(member -> member.getValue().instanceId().equals(instanceId))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(null);
    }

    /** Checks that a caller is a member and still holds its instance id, if it names one. */
    GroupError identify(String memberId, String instanceId) {
        ClassicMember member = members.get(memberId);
        if (member != null && (instanceId.isEmpty() || instanceId.equals(member.instanceId()))) {
            return GroupError.NONE;
        }
        return memberOf(instanceId) == null ? GroupError.UNKNOWN_MEMBER : GroupError.FENCED_INSTANCE;
    }

    /** Whether a joining member shares the protocol type and at least one protocol with all members. */
    boolean supports(String type, ClassicMember joining) {
        return !type.isEmpty()
                && (phase() == ClassicState.Phase.EMPTY || type.equals(protocolType()))
                && !sharedProtocols(joining).isEmpty();
    }

    /** The shared protocol that most members prefer. The group must have members. */
    String selectProtocol() {
        Set<String> shared = sharedProtocols(members.values().iterator().next());
        SortedMap<String, Integer> votes = new TreeMap<>();
        for (ClassicMember member : members.values()) {
            member.protocolNames().stream()
                    .filter(shared::contains)
                    .findFirst()
                    .ifPresent(name -> votes.merge(name, 1, Integer::sum));
        }
        return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    private Set<String> sharedProtocols(ClassicMember with) {
        Set<String> shared = new TreeSet<>(with.protocolNames());
        members.values().forEach(member -> shared.retainAll(member.protocolNames()));
        return shared;
    }

    int rebalanceTimeoutMs() {
        return members.values().stream()
                .mapToInt(ClassicMember::rebalanceTimeoutMs)
                .max()
                .orElse(0);
    }

    ClassicGroup with(ClassicRecord record) {
        if (record instanceof ClassicRecord.State it) {
            return new ClassicGroup(it.value(), members, assignments);
        } else if (record instanceof ClassicRecord.Joined it) {
            return new ClassicGroup(state, Group.put(members, it.memberId(), it.value()), assignments);
        }
        ClassicRecord.Assignment it = (ClassicRecord.Assignment) record;
        return new ClassicGroup(state, members, Group.put(assignments, it.memberId(), it.value()));
    }
}
