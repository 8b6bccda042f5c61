// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * The groups that read a restored partition, but had committed no offset in it by the restored time. Kafka's clients would by default
 * skip every restored record, so a consumer group gets the partition's first offset. The groups that cannot get one are named.
 */
final class MissingOffsets {
    private static final int GROUPS_SHOWN = 50;

    /** Receives a group that reads a partition of a restored topic. */
    interface Readers {
        void add(String group, TopicPlan topic, int partition, boolean isShare);
    }

    private final RestorePlan plan;
    private final RestoreOptions options;
    private final SortedMap<String, SortedSet<TopicPartition>> missing = new TreeMap<>();
    private final List<PlanWarning> warnings = new ArrayList<>();
    private final SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets;

    /** The groups that cannot take a plain commit: share groups, and those with members. */
    private final Set<String> barred = new HashSet<>();

    MissingOffsets(RestorePlan plan, RestoreOptions options, Set<String> activeGroups) {
        this.offsets = new TreeMap<>(plan.groups());
        barred.addAll(activeGroups);
        barred.addAll(plan.shareStates().keySet());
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
                new LaterCommits(backup.catalog(), inPlace).forEach(backup, plan.timeMs(), this::addLater);
            } catch (BackupException e) {
                warnings.add(Warnings.accepted(WarningCode.GROUPS_UNKNOWN.of(
                        "Groups that first committed after the restored time may get no offsets, and the backup's later"
                                + " group offsets cannot be read to name them. " + e.getMessage())));
            }
        }
        if (target instanceof GroupTarget cluster) {
            findInTarget(cluster.groupAdmin(), inPlace);
        }
        if (!skipsGroups) {
            startAtFirstRecords(inPlace);
        }
        describe().forEach(warning -> warnings.add(Warnings.errorIf(!skipsGroups, warning)));
        warnOfUnreadPartitions(inPlace);
    }

    private void startAtFirstRecords(List<TopicPlan> topics) {
        Map<String, TopicPlan> byName = new HashMap<>();
        topics.forEach(topic -> byName.put(topic.destination().name(), topic));
        List<String> started =
                missing.keySet().stream().filter(id -> !barred.contains(id)).toList();
        for (String group : started) {
            SortedMap<TopicPartition, OffsetAndMetadata> all = new TreeMap<>(offsetsOf(group));
            for (TopicPartition partition : Objects.requireNonNull(missing.remove(group))) {
                TopicPlan topic = Objects.requireNonNull(byName.get(partition.topic()));
                all.put(
                        partition,
                        new OffsetAndMetadata(
                                topic.partitions().get(partition.partition()).startOffset()));
            }
            offsets.put(group, all);
        }
        if (!started.isEmpty()) {
            warnings.add(WarningCode.GROUP_STARTS_AT_BEGINNING.of(
                    started,
                    "These groups start at the oldest restored record where they had not committed by the restored time: "
                            + Names.brief(started) + ". 'tidemark group reset' sets another position."));
        }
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
            Set<String> listed = new HashSet<>();
            for (GroupListing group : admin.listGroups()) {
                listed.add(group.getGroupId());
                if (group.getProtocol().equals("share")) {
                    barred.add(group.getGroupId());
                }
                addReader(admin, group.getGroupId(), byId);
            }
            if (!listed.containsAll(missing.keySet()) && admin.hidesGroups()) {
                // This user may lack the right to commit for them.
                missing.keySet().stream()
                        .filter(id -> !listed.contains(id) && !offsets.containsKey(id))
                        .forEach(barred::add);
            }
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

    private void addLater(String group, TopicPlan topic, int number, boolean isShare) {
        if (isShare) {
            barred.add(group);
        }
        add(group, topic, number);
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
        return offsets.getOrDefault(group, Collections.emptySortedMap());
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
        plan.groups().forEach((group, restored) -> {
            Set<String> read =
                    restored.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
            Set<TopicPartition> named = missing.getOrDefault(group, Collections.emptySortedSet());
            // A share group reads the other partitions of its topics from their beginning.
            topics.stream()
                    .filter(topic -> read.contains(topic.destination().name())
                            && !plan.shareStates().containsKey(group))
                    .flatMap(MissingOffsets::withRecords)
                    .filter(partition -> !offsetsOf(group).containsKey(partition) && !named.contains(partition))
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

    /** The plan's offsets, and the first offsets that {@link #find} has added. */
    SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets() {
        return Collections.unmodifiableSortedMap(offsets);
    }

    SortedMap<String, SortedSet<TopicPartition>> byGroup() {
        return Collections.unmodifiableSortedMap(missing);
    }

    List<PlanWarning> warnings() {
        return warnings;
    }
}
