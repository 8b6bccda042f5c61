// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.SiteMoves;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The groups that read only topics whose clients are redirected. Their members never leave, and would keep a reversed link from
 * copying the group's offsets, and delay the group's return. So the coordinator removes them, and refuses Kafka heartbeats, which
 * makes a client look for its coordinator again. A client may still join, because many learn of the redirect only by fetching.
 */
final class MovedGroups {
    /** How long a member that joins after the move has to fetch. */
    private static final long GRACE_MS = 10_000;

    /** By group, when its members are removed; the highest value once they are. It holds only groups that exist. */
    private final SortedMap<String, Long> removalMs = new TreeMap<>();

    private SortedSet<String> moved = new TreeSet<>();

    /** Makes the removal of members due at once if other topics have moved. */
    void onTopics(Groups groups, GroupTopics topics, long nowMs) {
        if (!topics.moved().equals(moved)) {
            moved = topics.moved();
            removalMs
                    .keySet()
                    .removeIf(
                            groupId -> moved.isEmpty() || groups.group(groupId).isNothing());
            groups.byId().values().stream()
                    .filter(group -> group.hasMembers() && isMoved(group, topics))
                    .forEach(group -> removalMs.put(group.groupId(), nowMs));
        }
    }

    /** Whether to send the request's client to another coordinator. */
    boolean refuses(GroupRequest request, Group group, GroupTopics topics, long nowMs) {
        boolean isMemberHeartbeat = request instanceof KafkaGroupRequest.ClassicHeartbeat
                || (request instanceof KafkaGroupRequest.ShareHeartbeat share && share.memberEpoch() > 0)
                || (request instanceof KafkaGroupRequest.ConsumerHeartbeat heartbeat
                        && heartbeat.caller().epoch() > 0);
        if (!isMemberHeartbeat) {
            return false;
        } else if (!isMoved(group, topics)) {
            removalMs.remove(group.groupId());
            return false;
        }
        if (group.hasMembers()) {
            removalMs.merge(group.groupId(), nowMs + GRACE_MS, Math::min);
        }
        return true;
    }

    /** The groups whose members are to be removed now. */
    List<Group> takeDue(Groups groups, GroupTopics topics, long nowMs) {
        List<Group> due = new ArrayList<>();
        removalMs.keySet().removeIf(groupId -> groups.group(groupId).isNothing());
        removalMs.replaceAll((groupId, dueMs) -> {
            if (dueMs <= nowMs && isMoved(groups.group(groupId), topics)) {
                due.add(groups.group(groupId));
            }
            return dueMs <= nowMs ? Long.MAX_VALUE : dueMs;
        });
        return due;
    }

    long nextDueMs() {
        return removalMs.values().stream().mapToLong(dueMs -> dueMs).min().orElse(Long.MAX_VALUE);
    }

    private boolean isMoved(Group group, GroupTopics topics) {
        if (topics.moved().isEmpty()) {
            return false;
        } else if (!group.hasMembers()) {
            return removalMs.containsKey(group.groupId()) || hasOnlyMovedOffsets(group, topics);
        }
        ClassicGroup classic = group.classic();
        boolean isPinned = Stream.concat(
                        group.members().values().stream().map(Member::clientId),
                        classic.members().values().stream().map(ClassicMember::clientId))
                .anyMatch(SiteMoves::isPinned);
        if (isPinned || !(classic.members().isEmpty() || classic.protocolType().equals(ConsumerProtocol.TYPE))) {
            return false;
        }
        List<String> read = Stream.concat(
                        group.members().values().stream().map(Member::topics),
                        classic.members().values().stream().map(member -> ConsumerProtocol.topics(member, any -> true)))
                .flatMap(Set::stream)
                .filter(name -> topics.byName().containsKey(name))
                .toList();
        return !read.isEmpty() && topics.moved().containsAll(read);
    }

    private static boolean hasOnlyMovedOffsets(Group group, GroupTopics topics) {
        Set<UUID> read = new TreeSet<>();
        group.offsets().keySet().forEach(key -> read.add(key.topicId()));
        List<String> names = topics.byName().entrySet().stream()
                .filter(topic -> read.contains(topic.getValue().topicId()))
                .map(Map.Entry::getKey)
                .toList();
        return !names.isEmpty() && topics.moved().containsAll(names);
    }
}
