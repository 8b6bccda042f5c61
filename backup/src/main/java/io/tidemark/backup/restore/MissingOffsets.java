// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.backup.source.TopicIds;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.text.internal.Names;
import io.tidemark.text.internal.WarningCode;
import io.tidemark.text.internal.Warnings;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PlanWarning;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The groups that read a restored partition and get no offset in it, because they had committed none by the restored time. Such a
 * group starts where its client's settings say, which by default skips every restored record.
 */
final class MissingOffsets {
    private static final int GROUPS_SHOWN = 50;

    /** Receives a group that reads a partition of a restored topic. */
    interface Readers {
        void add(String group, TopicPlan topic, int partition);
    }

    private final RestorePlan plan;
    private final RestoreOptions options;
    private final SortedMap<String, SortedSet<TopicPartition>> missing = new TreeMap<>();
    private final List<PlanWarning> warnings = new ArrayList<>();

    MissingOffsets(RestorePlan plan, RestoreOptions options) {
        this.plan = plan;
        this.options = options;
    }

    /** Looks for readers in the rest of the backup, and in the target. */
    void find(BackupContents backup, RestoreTarget target) {
        // No application continues from a drill, or from a copy beside its topic.
        List<TopicPlan> inPlace =
                plan.pending().stream().filter(Standbys::isInPlace).toList();
        if (inPlace.isEmpty() || !options.scratchPrefix().isEmpty()) {
            return;
        }
        boolean skipsGroups = options.has(Flag.SKIP_GROUPS);
        // The plan already says that a backup without group offsets gives no group any.
        boolean lacksAll = inPlace.stream()
                .flatMap(topic -> backup.catalog().topic(topic.sourceId()).stream())
                .anyMatch(topic -> topic.versionAt(plan.timeMs()).settings().groupsHidden() != null);
        if (!skipsGroups && !lacksAll) {
            try {
                new LaterCommits(backup.catalog(), inPlace).forEach(backup, plan.timeMs(), this::add);
            } catch (BackupException e) {
                warnings.add(Warnings.accepted(WarningCode.GROUPS_UNKNOWN.of(
                        "Groups that first committed after the restored time may get no offsets, and the backup's later"
                                + " group offsets cannot be read to name them. " + e.getMessage())));
            }
        }
        if (target instanceof GroupTarget cluster) {
            findInTarget(cluster.groupAdmin(), inPlace);
        }
        describe().forEach(warning -> warnings.add(Warnings.errorIf(!skipsGroups, warning)));
        warnOfUnreadPartitions(inPlace);
    }

    /** A group has offsets by topic id, so it also has them in a topic that was deleted or is about to be replaced. */
    private void findInTarget(GroupAdmin admin, List<TopicPlan> topics) {
        Map<ByteString, TopicPlan> byId = new HashMap<>();
        for (TopicPlan topic : topics) {
            Destination.Replaced replaced = topic.destination().replaced();
            byId.put(TopicIds.bytes(replaced == null ? topic.sourceId() : replaced.topicId()), topic);
        }
        boolean replaces = topics.stream().anyMatch(topic -> topic.destination().replaced() != null);
        String unknown = "The restore cannot name all groups that it leaves without offsets";
        try {
            admin.listGroups().forEach(group -> addReader(admin, group.getGroupId(), byId));
            if (replaces && admin.hidesGroups()) {
                String text = unknown + ", because this user lacks Describe on some groups. Check the offsets of"
                        + " the topics' groups before they start.";
                warnings.add(Warnings.errorIf(!options.has(Flag.SKIP_GROUPS), WarningCode.GROUPS_UNKNOWN.of(text)));
            }
        } catch (TidemarkException e) {
            // Without groups, a restore must not need every broker.
            if (!options.has(Flag.SKIP_GROUPS)) {
                throw e;
            }
            warnings.add(Warnings.accepted(WarningCode.GROUPS_UNKNOWN.of(unknown + ": " + e.getMessage())));
        }
    }

    private void addReader(GroupAdmin admin, String groupId, Map<ByteString, TopicPlan> topics) {
        DescribeGroupResponse group;
        try {
            group = admin.describeGroup(groupId);
        } catch (TidemarkException e) {
            if (e.code() == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND || e.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                return;
            }
            throw e;
        }
        for (CommittedOffset offset : group.getOffsetsList()) {
            TopicPlan topic = topics.get(offset.getTopicId());
            if (topic != null && offset.getOffset() >= 0) {
                add(groupId, topic, offset.getPartition());
            }
        }
        group.getMembersList().stream()
                .flatMap(member -> member.getAssignmentList().stream())
                .forEach(assigned -> Optional.ofNullable(topics.get(assigned.getTopicId()))
                        .ifPresent(
                                topic -> assigned.getPartitionsList().forEach(number -> add(groupId, topic, number))));
    }

    private void add(String group, TopicPlan topic, int number) {
        TopicPartition partition = new TopicPartition(topic.destination().name(), number);
        if (number >= 0
                && number < topic.partitions().size()
                && !offsetsOf(group).containsKey(partition)) {
            missing.computeIfAbsent(group, unused -> new TreeSet<>()).add(partition);
        }
    }

    private SortedMap<TopicPartition, OffsetAndMetadata> offsetsOf(String group) {
        return plan.groups().getOrDefault(group, Collections.emptySortedMap());
    }

    private List<PlanWarning> describe() {
        List<PlanWarning> lines = new ArrayList<>();
        missing.entrySet().stream()
                .limit(GROUPS_SHOWN)
                .forEach(group -> lines.add(WarningCode.GROUP_WITHOUT_OFFSET.of(
                        group.getKey(),
                        "Group " + Names.brief(List.of(group.getKey())) + " gets no offset in "
                                + Names.brief(group.getValue().stream()
                                        .map(TopicPartition::toString)
                                        .toList())
                                + ", so it may skip or repeat the restored records. Before it starts, give it a position with"
                                + " 'tidemark group reset'.")));
        if (missing.size() > GROUPS_SHOWN) {
            lines.add(WarningCode.GROUP_WITHOUT_OFFSET.of(
                    missing.keySet().stream().skip(GROUPS_SHOWN).toList(),
                    (missing.size() - GROUPS_SHOWN) + " more groups get no offsets; '-o json' lists all."));
        }
        return lines;
    }

    /** Nothing shows that the group reads such a partition, and it had no offset there in the source either. */
    private void warnOfUnreadPartitions(List<TopicPlan> topics) {
        List<String> unread = new ArrayList<>();
        Set<String> groups = new TreeSet<>();
        plan.groups().forEach((group, offsets) -> {
            Set<String> read =
                    offsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
            Set<TopicPartition> named = missing.getOrDefault(group, Collections.emptySortedSet());
            // A share group reads the other partitions of its topics from their beginning.
            topics.stream()
                    .filter(topic -> read.contains(topic.destination().name())
                            && !plan.shareStates().containsKey(group))
                    .flatMap(MissingOffsets::withRecords)
                    .filter(partition -> !offsets.containsKey(partition) && !named.contains(partition))
                    .limit(GROUPS_SHOWN)
                    .forEach(partition -> {
                        groups.add(group);
                        unread.add(group + " in " + partition);
                    });
        });
        if (!unread.isEmpty()) {
            warnings.add(
                    WarningCode.GROUP_NEVER_COMMITTED.of(
                            groups,
                            "These groups have never committed in a partition of their topics that has records: "
                                    + Names.brief(unread)
                                    + ". With auto.offset.reset=latest they skip them; 'tidemark group reset' sets a position."));
        }
    }

    private static Stream<TopicPartition> withRecords(TopicPlan topic) {
        return IntStream.range(0, topic.partitions().size())
                .filter(number -> topic.partitions().get(number).startOffset()
                        < topic.partitions().get(number).endOffset())
                .mapToObj(number -> new TopicPartition(topic.destination().name(), number));
    }

    SortedMap<String, SortedSet<TopicPartition>> byGroup() {
        return Collections.unmodifiableSortedMap(missing);
    }

    List<PlanWarning> warnings() {
        return warnings;
    }
}
