// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.internal;

import io.tidemark.metadata.image.internal.GroupConfigs;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.MirrorLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Compares the configs of a link's groups. The source's configs replace this cluster's for a group whose offsets the link follows.
 * For any other group, the link changes only what it has copied itself, or adds configs while the group is unused here.
 */
public final class GroupConfigSync {
    private final LinkFilter filter;
    private final boolean hasAcls;
    private final List<ChangeGroupConfigs> changes = new ArrayList<>();
    private final SortedMap<String, String> problems = new TreeMap<>();

    /**
     * Decides the changes.
     *
     * @param isUnusedHere whether a group has neither members nor commits of its own in this cluster; called only if that matters
     * @param hasAcls whether this cluster has an authorizer
     */
    public GroupConfigSync(
            MirrorLink link,
            ListGroupConfigsResponse source,
            Map<String, GroupConfigRecord> local,
            Set<String> followed,
            Predicate<String> isUnusedHere,
            boolean hasAcls) {
        this.hasAcls = hasAcls;
        String name = link.getSpec().getName();
        filter = new LinkFilter(link);
        Set<String> listed = new HashSet<>(source.getHiddenGroupIdsList());
        for (GroupConfigRecord row : source.getGroupsList()) {
            String groupId = row.getGroupId();
            listed.add(groupId);
            if (filter.selectsGroup(groupId)) {
                GroupConfigRecord present = local.getOrDefault(groupId, GroupConfigRecord.getDefaultInstance());
                GroupConfigRecord wanted = copyOf(row, name);
                boolean isOurs =
                        present.getConfigsCount() == 0 || present.getMirror().equals(name);
                // Links from two clusters must not keep replacing each other's copy.
                boolean replaces = followed.contains(groupId)
                        && (isOurs || present.getMirror().isEmpty());
                // Equal configs are taken over too, or their later removal would not come back after a switch.
                boolean takesOver = present.getConfigsCount() > 0 && !isOurs;
                if ((takesOver || differ(wanted, present)) && (replaces || (isOurs && isUnusedHere.test(groupId)))) {
                    replace(wanted);
                }
            }
        }
        // A followed group is never hidden altogether.
        local.forEach((groupId, present) -> {
            boolean isRemoved = source.getSupported()
                    && !listed.contains(groupId)
                    && (followed.contains(groupId) || !source.getMayHideGroups());
            if (isRemoved
                    && present.getMirror().equals(name)
                    && filter.selectsGroup(groupId)
                    && (followed.contains(groupId) || isUnusedHere.test(groupId))) {
                replace(GroupConfigRecord.newBuilder().setGroupId(groupId).build());
            }
        });
    }

    private GroupConfigRecord copyOf(GroupConfigRecord row, String link) {
        GroupConfigRecord.Builder copy =
                GroupConfigRecord.newBuilder().setGroupId(row.getGroupId()).setMirror(link);
        new TreeMap<>(row.getConfigsMap()).forEach((name, value) -> {
            String problem = GroupConfigs.problem(name, value);
            if (problem == null) {
                copy.putConfigs(name, value);
            } else {
                problems.putIfAbsent(row.getGroupId(), problem);
            }
        });
        String topic = row.getConfigsOrDefault(GroupConfigs.DEAD_LETTER_TOPIC.name(), "");
        boolean isMirrored =
                filter.selectsTopic(topic) && filter.localName(topic).equals(topic);
        // Without an author, the brokers write with their own rights, which must not reach beyond the link's topics.
        if (hasAcls && row.getDeadLetterAuthorsCount() == 0 && !topic.isEmpty() && !isMirrored) {
            copy.removeConfigs(GroupConfigs.DEAD_LETTER_TOPIC.name());
            problems.putIfAbsent(
                    row.getGroupId(),
                    "the source names no user whose rights the dead letters could use, and the link does not copy their"
                            + " topic \"" + topic + "\" under that name; add it to the link, or set "
                            + GroupConfigs.DEAD_LETTER_TOPIC.name() + " after the switch");
        }
        row.getDeadLetterAuthorsList()
                .forEach(author -> copy.addDeadLetterAuthors(author.toBuilder().setProvisional(true)));
        return copy.build();
    }

    private static boolean differ(GroupConfigRecord wanted, GroupConfigRecord present) {
        boolean hasDeadLetters = wanted.getConfigsMap().keySet().stream().anyMatch(GroupConfigs::concernsDeadLetters);
        return !wanted.getConfigsMap().equals(present.getConfigsMap())
                || (hasDeadLetters && !wanted.getDeadLetterAuthorsList().equals(present.getDeadLetterAuthorsList()));
    }

    private void replace(GroupConfigRecord wanted) {
        changes.add(
                ChangeGroupConfigs.newBuilder().setSet(wanted).setReplace(true).build());
    }

    public List<ChangeGroupConfigs> changes() {
        return changes;
    }

    /** By group id, why one of its configs is left out. */
    public SortedMap<String, String> problems() {
        return problems;
    }
}
