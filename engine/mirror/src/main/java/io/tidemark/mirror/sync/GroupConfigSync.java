// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares the configs of a link's groups. The source's configs replace this cluster's for a group whose offsets the link follows.
 * For any other group, the link changes only what it has copied itself, or adds configs while the group is unused here.
 */
public final class GroupConfigSync {
    private final LinkFilter filter;
    private final MirrorLink link;
    private final Target target;
    private final List<ChangeGroupConfigs> changes = new ArrayList<>();
    private final SortedMap<String, String> problems = new TreeMap<>();

    /**
     * What this cluster protects from the source.
     *
     * @param hasAcls whether it has an authorizer
     * @param hasTopic whether it has a topic of that name
     * @param copies the {@link GroupConfigs#topicIdOf ids} of the link's topics, by name
     */
    public record Target(boolean hasAcls, Predicate<String> hasTopic, Map<String, ByteString> copies) {}

    /**
     * Decides the changes.
     *
     * @param isUnusedHere whether a group has neither members nor commits of its own in this cluster; called only if that matters
     */
    public GroupConfigSync(
            MirrorLink link,
            ListGroupConfigsResponse source,
            Map<String, GroupConfigRecord> local,
            Set<String> followed,
            Predicate<String> isUnusedHere,
            Target target) {
        this.link = link;
        this.target = target;
        String name = link.getSpec().getName();
        filter = new LinkFilter(link);
        Set<String> listed = new HashSet<>(source.getHiddenGroupIdsList());
        for (GroupConfigRecord row : source.getGroupsList()) {
            String groupId = row.getGroupId();
            listed.add(groupId);
            if (filter.selectsGroup(groupId)) {
                GroupConfigRecord present = local.getOrDefault(groupId, GroupConfigRecord.getDefaultInstance());
                GroupConfigRecord wanted = copyOf(row, present);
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

    private GroupConfigRecord copyOf(GroupConfigRecord row, GroupConfigRecord present) {
        GroupConfigRecord.Builder copy = GroupConfigRecord.newBuilder()
                .setGroupId(row.getGroupId())
                .setMirror(link.getSpec().getName());
        new TreeMap<>(row.getConfigsMap()).forEach((name, value) -> {
            String problem = GroupConfigs.problem(name, value);
            if (problem == null) {
                copy.putConfigs(name, value);
            } else {
                problems.putIfAbsent(row.getGroupId(), "a config is not copied: " + problem);
            }
        });
        addAuthors(copy, row, present);
        return copy.build();
    }

    /** The source can name any user and any topic. Letters that it may not cause wait, because removing their topic would drop them. */
    private void addAuthors(GroupConfigRecord.Builder copy, GroupConfigRecord row, GroupConfigRecord present) {
        String topic = row.getConfigsOrDefault(GroupConfigs.DEAD_LETTER_TOPIC.name(), "");
        List<DeadLetterAuthor> authors = row.getDeadLetterAuthorsList();
        boolean isUnlimited = !target.hasAcls() || topic.isEmpty() || isGranted(topic, authors);
        // The source controls the records of a copied topic anyway, so its authors can only restrict the letters.
        ByteString topicId = isSelected(topic) ? target.copies().get(topic) : null;
        if ((isUnlimited || topicId != null) && !GroupConfigs.isUnconfirmed(authors)) {
            authors.forEach(
                    author -> copy.addDeadLetterAuthors(author.toBuilder().setProvisional(true)));
            if (!isUnlimited && topicId != null) {
                copy.setDeadLetterTopicId(topicId);
            }
        } else if (isConfirmedHere(row, present)) {
            copy.addAllDeadLetterAuthors(present.getDeadLetterAuthorsList());
        } else {
            copy.addDeadLetterAuthors(GroupConfigs.UNCONFIRMED_AUTHOR);
            // A topic that the source has yet to create is no fault of the link.
            if (!isSelected(topic) || target.hasTopic().test(topic)) {
                problems.putIfAbsent(
                        row.getGroupId(),
                        "its dead letters will wait after a switch, because the source may not write to topic \""
                                + topic
                                + "\" of this cluster; copy that topic under the same name, or set "
                                + GroupConfigs.DEAD_LETTER_TOPIC.name() + " after the switch");
            }
        }
    }

    /** Whether the link copies a topic of this name, and keeps the name. */
    private boolean isSelected(String topic) {
        return link.getSpec().getPrefix().isEmpty() && filter.selectsTopic(link.getSourcePrefix() + topic);
    }

    /** Whether the link carries every author, and may grant them this topic. */
    private boolean isGranted(String topic, List<DeadLetterAuthor> authors) {
        MirrorAccess access = link.getSpec().getAccess();
        List<String> prefixes = access.getAclPrefixesCount() == 0 ? List.of("") : access.getAclPrefixesList();
        return access.getAcls()
                && prefixes.stream()
                        .anyMatch(prefix -> topic.startsWith(link.getSpec().getPrefix() + prefix))
                && !authors.isEmpty()
                && authors.stream().allMatch(author -> link.getCarriedList().contains(Carried.key(author.getUser())));
    }

    /** Whether a user of this cluster has set the same dead-letter configs, as on the old source in a failback. */
    private static boolean isConfirmedHere(GroupConfigRecord row, GroupConfigRecord present) {
        return present.getDeadLetterAuthorsCount() > 0
                && present.getDeadLetterAuthorsList().stream().noneMatch(DeadLetterAuthor::getProvisional)
                && Stream.of(GroupConfigs.DEAD_LETTER_TOPIC, GroupConfigs.DEAD_LETTER_COPY_RECORD)
                        .allMatch(key -> row.getConfigsOrDefault(key.name(), "")
                                .equals(present.getConfigsOrDefault(key.name(), "")));
    }

    private static boolean differ(GroupConfigRecord wanted, GroupConfigRecord present) {
        boolean hasDeadLetters = wanted.getConfigsMap().keySet().stream().anyMatch(GroupConfigs::concernsDeadLetters);
        return !wanted.getConfigsMap().equals(present.getConfigsMap())
                || !wanted.getDeadLetterTopicId().equals(present.getDeadLetterTopicId())
                || (hasDeadLetters && !wanted.getDeadLetterAuthorsList().equals(present.getDeadLetterAuthorsList()));
    }

    private void replace(GroupConfigRecord wanted) {
        changes.add(
                ChangeGroupConfigs.newBuilder().setSet(wanted).setReplace(true).build());
    }

    public List<ChangeGroupConfigs> changes() {
        return changes;
    }

    /** By group id, why one of its configs is left out or will not take effect. */
    public SortedMap<String, String> problems() {
        return problems;
    }
}
