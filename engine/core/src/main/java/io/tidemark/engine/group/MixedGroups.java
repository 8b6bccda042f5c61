// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.engine.group.KafkaGroupRequest.ClassicHeartbeat;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.group.KafkaGroupRequest.Join;
import io.tidemark.engine.group.KafkaGroupRequest.Sync;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Serves classic consumers in a KIP-848 group. JoinGroup reports the owned partitions and moves the member towards its target,
 * SyncGroup returns its assignment, and a heartbeat asks it to rejoin when that has to change. No request waits.
 */
final class MixedGroups {
    private static final int MEMBER_ID_MAX_CHARS = 255;

    private final GroupSettings settings;
    private final Membership membership;

    MixedGroups(GroupSettings settings, Membership membership) {
        this.settings = settings;
        this.membership = membership;
    }

    /** A group of only native members refuses classic ones. */
    static boolean handles(Group group, GroupRequest request) {
        return (request instanceof Join || request instanceof Sync || request instanceof ClassicHeartbeat)
                && group.members().values().stream().anyMatch(member -> member.kafka() != null);
    }

    /** The draft must be dropped if the request fails. */
    GroupReply decide(GroupDraft draft, GroupRequest request, GroupTopics topics, long wallMs) {
        if (request instanceof Join join) {
            return join(draft, join, topics, wallMs);
        }
        return request instanceof Sync sync
                ? sync(draft.group(), sync, topics)
                : heartbeat(draft.group(), ((ClassicHeartbeat) request).caller());
    }

    /** Renews the caller's session, unless its SyncGroup failed. A member that must rejoin has its rebalance timeout to do so. */
    static void renew(Sessions sessions, Group group, GroupRequest request, GroupReply reply, long nowMs) {
        if (reply instanceof GroupReply.Joined joined) {
            sessions.rejoined(group, joined.memberId(), nowMs);
        } else if (!(request instanceof Join)) {
            Identity caller = request instanceof Sync sync ? sync.caller() : ((ClassicHeartbeat) request).caller();
            if (reply.equals(Membership.failed(GroupError.REBALANCE_IN_PROGRESS))) {
                if (request instanceof ClassicHeartbeat) {
                    sessions.heard(group, caller.memberId(), nowMs);
                }
                sessions.awaitRejoin(group, caller.memberId(), nowMs);
            } else if (reply instanceof GroupReply.Synced) {
                sessions.synced(group, caller.memberId(), nowMs);
            } else if (!(reply instanceof GroupReply.Failed)) {
                sessions.heard(group, caller.memberId(), nowMs);
            }
        }
    }

    private GroupReply join(GroupDraft draft, Join request, GroupTopics topics, long wallMs) {
        Group group = draft.group();
        ClassicMember classic = request.member();
        GroupError error = check(group, request);
        if (error != GroupError.NONE) {
            return Membership.failed(error);
        }
        boolean isFirstAttempt = request.memberId().isEmpty();
        String memberId = isFirstAttempt ? request.newMemberId() : request.memberId();
        String holder = group.memberOf(classic.instanceId());
        if (isFirstAttempt && request.confirmsMemberId() && !classic.isStatic()) {
            return new GroupReply.MemberIdRequired(memberId);
        }
        ConsumerProtocol.Subscription subscription = ConsumerProtocol.subscription(classic, topics);
        if (subscription == null) {
            return Membership.failed(GroupError.INCONSISTENT_PROTOCOL);
        } else if (isFirstAttempt && holder != null) {
            draft.current(holder, group.current(holder).leftForNow());
        }
        Member member = ProtocolMigration.toMember(classic, subscription);
        GroupReply reply = membership.heartbeat(
                draft, new GroupRequest.Heartbeat(group.groupId(), memberId, 0, member, -1, -1, 0), topics, wallMs);
        if (reply instanceof GroupReply.Failed) {
            return reply;
        }
        CurrentAssignment current = draft.group().current(memberId);
        while (Collections.disjoint(subscription.owned(), current.revoking())
                && draft.reconcile(memberId, current.version())) {
            current = draft.group().current(memberId);
        }
        return new GroupReply.Joined(
                memberId,
                current.memberEpoch(),
                ConsumerProtocol.TYPE,
                classic.protocolNames().get(0),
                "",
                false,
                Collections.emptySortedMap());
    }

    private GroupError check(Group group, Join request) {
        ClassicMember member = request.member();
        if (member.sessionTimeoutMs() < settings.classic().minSessionTimeoutMs()
                || member.sessionTimeoutMs() > settings.classic().maxSessionTimeoutMs()) {
            return GroupError.INVALID_SESSION_TIMEOUT;
        }
        // The classic members need a shared protocol to return to.
        Set<String> shared = new TreeSet<>(member.protocolNames());
        group.members().values().stream()
                .filter(Member::isClassic)
                .forEach(other -> shared.retainAll(other.asClassic().protocolNames()));
        boolean mayMix = settings.classic().allowsUpgrade()
                || settings.classic().allowsDowngrade()
                || group.members().containsKey(request.memberId());
        if (!mayMix || shared.isEmpty() || !request.protocolType().equals(ConsumerProtocol.TYPE)) {
            return GroupError.INCONSISTENT_PROTOCOL;
        } else if (request.memberId().length() > MEMBER_ID_MAX_CHARS) {
            return GroupError.UNKNOWN_MEMBER;
        }
        return member.isStatic() && !request.memberId().isEmpty()
                ? KafkaConsumers.identify(group, request.memberId(), member.instanceId())
                : GroupError.NONE;
    }

    private static GroupReply sync(Group group, Sync request, GroupTopics topics) {
        GroupError error = identify(group, request.caller());
        if (error != GroupError.NONE) {
            return Membership.failed(error);
        }
        ClassicMember member = Objects.requireNonNull(
                        group.members().get(request.caller().memberId()))
                .asClassic();
        String protocol = member.protocolNames().get(0);
        CurrentAssignment current = group.current(request.caller().memberId());
        if (!requireNonNullElse(request.protocolType(), ConsumerProtocol.TYPE).equals(ConsumerProtocol.TYPE)
                || !requireNonNullElse(request.protocolName(), protocol).equals(protocol)) {
            return Membership.failed(GroupError.INCONSISTENT_PROTOCOL);
        } else if (current.memberEpoch() < group.groupEpoch()
                && current.revoking().isEmpty()) {
            return Membership.failed(GroupError.REBALANCE_IN_PROGRESS);
        }
        return new GroupReply.Synced(
                ConsumerProtocol.TYPE, protocol, ConsumerProtocol.assignment(member, current.assigned(), topics));
    }

    private static GroupReply heartbeat(Group group, Identity caller) {
        GroupError error = identify(group, caller);
        if (error != GroupError.NONE) {
            return Membership.failed(error);
        }
        CurrentAssignment current = group.current(caller.memberId());
        boolean hasNews = !Reconciliation.next(group, caller.memberId(), -1).equals(current);
        // A rejoin interrupts the member, so within an epoch it waits until all of its new partitions are free.
        boolean mustRejoin = hasNews
                && (current.memberEpoch() != group.groupEpoch()
                        || Collections.disjoint(
                                group.target(caller.memberId()), group.ownedByOthers(caller.memberId())));
        return current.revoking().isEmpty() && !mustRejoin
                ? new GroupReply.Done()
                : Membership.failed(GroupError.REBALANCE_IN_PROGRESS);
    }

    private static GroupError identify(Group group, Identity caller) {
        GroupError error = KafkaConsumers.identify(group, caller.memberId(), caller.instanceId());
        Member member = group.members().get(caller.memberId());
        if (error != GroupError.NONE) {
            return error;
        } else if (member == null || !member.isClassic()) {
            return GroupError.UNKNOWN_MEMBER;
        }
        return caller.epoch() == group.current(caller.memberId()).memberEpoch()
                ? GroupError.NONE
                : GroupError.ILLEGAL_GENERATION;
    }
}
