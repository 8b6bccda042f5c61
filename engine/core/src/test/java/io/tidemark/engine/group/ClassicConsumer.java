// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A model of a consumer of the topic {@code a} in the classic protocol, with eager or cooperative rebalancing (KIP-429). */
final class ClassicConsumer {
    private static final GroupTopics TOPICS = new TestTopics().with("a", 6).build();

    /** Longer than any run, because the protocol lets a generation start without a static member that is still reading. */
    private static final int REBALANCE_MS = 1_000_000;

    private final CoordinatorRig rig;
    private final String instanceId;
    private final boolean isCooperative;
    private String memberId = "";
    private GroupReply.@Nullable Joined joined;
    private boolean isSynced;
    private boolean wasRemoved;
    private Set<PartitionKey> owned = Set.of();
    private Set<PartitionKey> assigned = Set.of();

    ClassicConsumer(CoordinatorRig rig, String instanceId, boolean isCooperative) {
        this.rig = rig;
        this.instanceId = instanceId;
        this.isCooperative = isCooperative;
    }

    /** What it reads; nothing from its removal until its next assignment. Call it after every change of the group. */
    Set<PartitionKey> reading() {
        wasRemoved |= rig.takeReadmission(memberId);
        wasRemoved |= !rig.group().members().containsKey(memberId)
                && !rig.group().classic().members().containsKey(memberId);
        return wasRemoved ? Set.of() : owned;
    }

    GroupRequest next() {
        if (joined == null) {
            owned = isCooperative ? assigned : Set.of();
            assigned = owned;
            ClassicMember member = new ClassicMember(
                    instanceId,
                    "client",
                    "/host",
                    CoordinatorRig.SESSION_MS,
                    REBALANCE_MS,
                    ProtocolMigrationTest.member(owned).protocols());
            String newId = rig.join("", "", true, "range").newMemberId();
            return new KafkaGroupRequest.Join("g", memberId, newId, ConsumerProtocol.TYPE, member, true, true);
        }
        Identity caller = new Identity(memberId, instanceId, joined.generation());
        return isSynced
                ? new KafkaGroupRequest.ClassicHeartbeat("g", caller)
                : new KafkaGroupRequest.Sync("g", caller, null, null, assign(joined.members()));
    }

    /** In turns, leaving out the partitions that another member has reported. */
    private static Map<String, ByteString> assign(Map<String, ClassicMember> members) {
        List<String> ids = List.copyOf(members.keySet());
        Map<String, ByteString> assignments = new TreeMap<>();
        members.forEach((id, member) -> {
            Set<PartitionKey> share = new TreeSet<>(Subscribed.partitions(TOPICS, "a"));
            share.removeIf(key -> key.partition() % ids.size() != ids.indexOf(id));
            members.forEach((otherId, other) -> {
                if (!otherId.equals(id)) {
                    share.removeAll(requireNonNull(ConsumerProtocol.subscription(other, TOPICS))
                            .owned());
                }
            });
            assignments.put(id, ConsumerProtocol.assignment(member, share, TOPICS));
        });
        return assignments;
    }

    void onReply(GroupReply reply) {
        if (reply instanceof GroupReply.MemberIdRequired offer) {
            memberId = offer.memberId();
        } else if (reply instanceof GroupReply.Joined it) {
            joined = it;
            memberId = it.memberId();
        } else if (reply instanceof GroupReply.Synced it) {
            assigned = requireNonNull(ConsumerProtocol.plainAssignment(it.assignment(), TOPICS));
            isSynced = assigned.containsAll(owned);
            joined = isSynced ? joined : null;
            // It reads the revoked partitions until it rejoins, unless they were lost with its membership.
            owned = new TreeSet<>(wasRemoved ? Set.of() : owned);
            owned.addAll(assigned);
            wasRemoved = false;
        } else if (reply instanceof GroupReply.Failed it) {
            onError(it.error());
        }
    }

    private void onError(GroupError error) {
        if (error == GroupError.REBALANCE_IN_PROGRESS || (error == GroupError.NOT_COORDINATOR && !isSynced)) {
            joined = null;
            isSynced = false;
        } else if (error != GroupError.NOT_COORDINATOR) {
            restart(error == GroupError.ILLEGAL_GENERATION);
        }
    }

    /** Drops the assignment and returns the request with which it would leave. */
    GroupRequest restart(boolean keepsId) {
        GroupRequest leave = new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity(memberId, "", -1)));
        memberId = keepsId ? memberId : "";
        joined = null;
        isSynced = false;
        owned = Set.of();
        assigned = owned;
        return leave;
    }
}
