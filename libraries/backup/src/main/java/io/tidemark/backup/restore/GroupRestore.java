// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of a restore that concerns share groups and group configs. */
final class GroupRestore {
    private static final int NAMES_SHOWN = 5;
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    /** Stands for a backup's unknown author, so that the restoring user's rights alone never suffice. */
    private static final DeadLetterAuthor UNKNOWN =
            DeadLetterAuthor.newBuilder().setUser("ANONYMOUS").build();

    private final @Nullable GroupTarget cluster;
    private final @Nullable GroupAdmin admin;

    /** By group id, the users that configured its dead letters. */
    private final Map<String, List<DeadLetterAuthor>> authors = new HashMap<>();

    GroupRestore(RestoreTarget target) {
        this.cluster = target instanceof GroupTarget groups ? groups : null;
        this.admin = cluster == null ? null : cluster.groupAdmin();
    }

    /**
     * Adds the configs to a plan, and removes the groups that the target cannot take.
     *
     * @param saved the configs of all groups at the plan's time
     * @param wholeCluster whether groups without restored offsets get their configs too
     */
    RestorePlan complete(RestorePlan plan, TargetState target, ListGroupConfigsResponse saved, boolean wholeCluster) {
        SortedMap<String, Map<String, String>> configs = new TreeMap<>();
        saved.getGroupsList().stream()
                .filter(row -> wholeCluster || plan.groups().containsKey(row.getGroupId()))
                .forEach(row -> configs.put(row.getGroupId(), row.getConfigsMap()));
        saved.getGroupsList().forEach(row -> authors.put(row.getGroupId(), authorsOf(row)));
        SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> groups = new TreeMap<>(plan.groups());
        SortedMap<String, SortedMap<TopicPartition, ShareState>> states = new TreeMap<>(plan.shareStates());
        List<PlanWarning> refusals = new ArrayList<>(plan.refusals());
        List<PlanWarning> warnings = new ArrayList<>(plan.findings());
        if (admin != null && !(groups.isEmpty() && configs.isEmpty())) {
            ListGroupConfigsResponse present = admin.listGroupConfigs();
            Map<String, Map<String, String>> inForce = new TreeMap<>();
            Map<String, GroupListing> existing = new HashMap<>();
            admin.listGroups().forEach(group -> existing.put(group.getGroupId(), group));
            checkTypes(groups.keySet(), states.keySet(), existing, refusals);
            mention(
                    warnings,
                    WarningCode.GROUP_CONFIGS_KEPT,
                    false,
                    keepPresent(configs, present, existing, groups.keySet()),
                    "keep the configs that they have in this cluster, which may differ from those in the backup.");
            leaveOutDenied(configs, groups.keySet(), warnings);
            warnOfAuthors(configs, warnings);
            present.getGroupsList().stream()
                    .filter(row -> groups.containsKey(row.getGroupId()))
                    .forEach(row -> inForce.put(row.getGroupId(), row.getConfigsMap()));
            inForce.putAll(configs);
            reportDeadLetterTopics(plan, target, inForce, warnings);
        } else {
            mention(
                    warnings,
                    WarningCode.GROUP_CONFIGS_NOT_RESTORED,
                    true,
                    Stream.concat(states.keySet().stream(), configs.keySet().stream()),
                    "lose their share state and configs, which this target cannot store.");
            groups.keySet().removeAll(states.keySet());
            states.clear();
            configs.clear();
        }
        if (saved.getMayHideGroups() && !groups.isEmpty()) {
            warnOfHiddenConfigs(warnings);
        }
        return new RestorePlan(
                plan.timeMs(),
                plan.topics(),
                Collections.unmodifiableSortedMap(groups),
                refusals,
                warnings,
                Collections.unmodifiableSortedMap(states),
                Collections.unmodifiableSortedMap(configs));
    }

    private static void warnOfHiddenConfigs(List<PlanWarning> warnings) {
        warnings.add(WarningCode.GROUP_CONFIGS_NOT_RESTORED.of(
                "The backup lacks the configs of some groups, because its user had no DescribeConfigs on them or"
                        + " their snapshot is corrupt. Check 'tidemark group configs' before the groups start."));
    }

    private void warnOfAuthors(Map<String, Map<String, String>> configs, List<PlanWarning> warnings) {
        List<String> writers = configs.entrySet().stream()
                .filter(group ->
                        !group.getValue().getOrDefault(DEAD_LETTER_TOPIC, "").isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        if (!writers.isEmpty() && Objects.requireNonNull(cluster).enforcesAcls()) {
            mention(
                    warnings,
                    WarningCode.DEAD_LETTER_RIGHTS_NEEDED,
                    false,
                    writers.stream(),
                    "write dead letters with the rights of the users who configured them. Rejected records stay unfinished"
                            + " until those users have their rights here, or " + DEAD_LETTER_TOPIC + " is set again.");
        }
    }

    /** A missing dead-letter topic is an omission for a group that the restore gives offsets. */
    private static void reportDeadLetterTopics(
            RestorePlan plan,
            TargetState target,
            Map<String, Map<String, String>> configs,
            List<PlanWarning> warnings) {
        Set<String> available = Stream.concat(
                        plan.topics().stream().map(topic -> topic.destination().name()),
                        target.topics().stream().map(TopicDescription::getName))
                .collect(Collectors.toSet());
        Map<String, List<String>> groupsByTopic = new TreeMap<>();
        configs.forEach((group, set) -> groupsByTopic
                .computeIfAbsent(set.getOrDefault(DEAD_LETTER_TOPIC, ""), unused -> new ArrayList<>())
                .add(group));
        groupsByTopic.keySet().removeIf(topic -> topic.isEmpty() || available.contains(topic));
        groupsByTopic.forEach(
                (topic, groups) -> mention(
                        warnings,
                        WarningCode.DEAD_LETTER_TOPIC_MISSING,
                        groups.stream().anyMatch(group -> plan.groups().containsKey(group)),
                        groups.stream(),
                        "have a dead-letter topic that is neither in this cluster nor restored under its name: " + topic
                                + ". Restore or create it before the groups start, or it gets none of their rejected records."));
    }

    private static List<DeadLetterAuthor> authorsOf(GroupConfigRecord row) {
        return row.getDeadLetterAuthorsCount() == 0 ? List.of(UNKNOWN) : row.getDeadLetterAuthorsList();
    }

    /** Configs that the user may not set must not keep it from the records. They are an omission for a group that it restores. */
    private void leaveOutDenied(
            Map<String, Map<String, String>> configs, Set<String> restored, List<PlanWarning> warnings) {
        List<String> denied = configs.keySet().stream().filter(this::isDenied).toList();
        configs.keySet().removeAll(Set.copyOf(denied));
        String text =
                "do not get their configs, because this user lacks AlterConfigs on them. Grant it before the restore,"
                        + " or set them with 'tidemark group alter' before the groups start.";
        mention(
                warnings,
                WarningCode.GROUP_CONFIGS_NOT_RESTORED,
                true,
                denied.stream().filter(restored::contains),
                text);
        mention(
                warnings,
                WarningCode.GROUP_CONFIGS_NOT_RESTORED,
                false,
                denied.stream().filter(group -> !restored.contains(group)),
                text);
    }

    private boolean isDenied(String group) {
        try {
            Objects.requireNonNull(admin).alterGroupConfigs(group, Map.of(), List.of());
            return false;
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw e;
            }
            return true;
        }
    }

    private static void checkTypes(
            Set<String> groups,
            Set<String> shareGroups,
            Map<String, GroupListing> existing,
            List<PlanWarning> refusals) {
        List<String> retyped = groups.stream()
                .filter(group -> hasOtherType(existing.get(group), shareGroups.contains(group)))
                .toList();
        if (!retyped.isEmpty()) {
            refusals.add(
                    WarningCode.GROUP_TYPE_DIFFERS.of(
                            retyped,
                            sentence(
                                    retyped,
                                    "have another type in this cluster than in the backup. Delete them, or pass --skip-groups.")));
        }
    }

    private static boolean hasOtherType(@Nullable GroupListing existing, boolean isShare) {
        return existing != null && existing.getProtocol().equals("share") != isShare;
    }

    /** Removes the groups that are configured or in other use here. Returns those whose configs would have changed. */
    private static Stream<String> keepPresent(
            Map<String, Map<String, String>> configs,
            ListGroupConfigsResponse present,
            Map<String, GroupListing> existing,
            Set<String> restored) {
        Set<String> kept = new TreeSet<>(present.getHiddenGroupIdsList());
        existing.keySet().stream().filter(group -> !restored.contains(group)).forEach(kept::add);
        for (GroupConfigRecord row : present.getGroupsList()) {
            configs.remove(row.getGroupId(), row.getConfigsMap());
            kept.add(row.getGroupId());
        }
        kept.retainAll(configs.keySet());
        configs.keySet().removeAll(kept);
        return kept.stream();
    }

    private static void mention(
            List<PlanWarning> warnings, WarningCode code, boolean isError, Stream<String> groups, String text) {
        List<String> ids = groups.distinct().sorted().toList();
        if (!ids.isEmpty()) {
            warnings.add(Warnings.errorIf(isError, code.of(ids, sentence(ids, text))));
        }
    }

    private static String sentence(List<String> groups, String text) {
        return "The groups " + Names.some(groups, NAMES_SHOWN) + " " + text;
    }

    /** Sets the plan's configs. A group that ran without them could skip records or read aborted ones, so a refusal stops the restore. */
    void configure(RestorePlan plan) {
        plan.groupConfigs().forEach((group, configs) -> {
            try {
                Objects.requireNonNull(admin)
                        .alterGroupConfigs(AlterGroupConfigsRequest.newBuilder()
                                .setGroupId(group)
                                .putAllSet(configs)
                                .addAllDeadLetterAuthors(Objects.requireNonNull(authors.get(group)))
                                .build());
            } catch (TidemarkException e) {
                if (e.code() != ErrorCode.ERROR_CODE_INVALID_CONFIG
                        && e.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                    throw e;
                }
                throw new BackupException(
                        BackupException.Kind.REFUSED,
                        List.of(WarningCode.GROUP_CONFIGS_REJECTED.of(
                                group,
                                "Cannot " + e.getMessage()
                                        + ". Correct that, or set the group's configs yourself with 'tidemark group"
                                        + " alter', then resume the restore. The backup has " + new TreeMap<>(configs)
                                        + ".")),
                        e);
            }
        });
    }

    /** Sets a share group's state under the topics' working names. Returns whether reading it back gives the same. */
    boolean commit(RestorePlan plan, String group, Map<String, String> workingNames) {
        Map<TopicPartition, ShareState> states =
                Objects.requireNonNull(plan.shareStates().get(group));
        List<OffsetToCommit> offsets = new ArrayList<>();
        Objects.requireNonNull(plan.groups().get(group))
                .forEach((partition, offset) -> offsets.add(position(
                        Objects.requireNonNull(workingNames.get(partition.topic())),
                        partition.partition(),
                        offset.offset(),
                        states.getOrDefault(partition, ShareState.getDefaultInstance()))));
        Objects.requireNonNull(admin).alterShareGroupOffsets(group, offsets);
        return admin.describeGroup(group).getOffsetsList().stream()
                .filter(CommittedOffset::hasShare)
                .map(each -> position(each.getTopic(), each.getPartition(), each.getOffset(), each.getShare()))
                .collect(Collectors.toSet())
                .containsAll(offsets);
    }

    private static OffsetToCommit position(String topic, int partition, long offset, ShareState state) {
        return OffsetToCommit.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setOffset(offset)
                .setShare(state)
                .build();
    }
}
