// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.restore.plan.TopicNames;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reports what ACLs and deletions keep out of one run's listings, and records for restores what is hidden. */
final class HiddenTopics {
    /** Only a user who sees every name sees this arbitrary one. */
    private static final String ANY_NAME = new UUID(0, 0).toString();

    private final BackupSource source;
    private final BackupOptions options;

    /** The topics of the catalog that are missing from the listings, and that this run has examined. */
    private final Set<UUID> examined = new HashSet<>();

    private boolean hidesGroups;
    private @Nullable Boolean hidesNames;

    HiddenTopics(BackupSource source, BackupOptions options) {
        this.source = source;
        this.options = options;
    }

    void onGroupsHidden() {
        hidesGroups = true;
    }

    /** Takes a listing before the catalog does. Returns it with what was hidden from it. */
    Map<UUID, TopicSettings> onListing(Catalog catalog, Map<UUID, TopicSettings> listed) {
        long groupLogs = listed.values().stream()
                .filter(topic -> topic.name().equals(TopicSettings.GROUP_OFFSETS))
                .count();
        if (hidesNames == null) {
            hidesNames = source.isHidden(ANY_NAME);
            boolean neverSawOne = listed.size() == groupLogs
                    && catalog.topics().stream().allMatch(topic -> topic.name().equals(TopicSettings.GROUP_OFFSETS));
            if (hidesNames && options.topics.isEmpty() && neverSawOne) {
                options.listener.onFinding(WarningCode.NO_TOPIC_VISIBLE.of(
                        "This user sees no topic, but ACLs may hide some. Grant Read on the topics to back up."));
            }
        }
        boolean othersHidden = hidesNames;
        reportMissing(catalog, listed, othersHidden);
        Map<UUID, TopicSettings> marked = new LinkedHashMap<>();
        listed.forEach((id, topic) -> marked.put(
                id,
                new TopicSettings(
                        topic.name(),
                        topic.partitionCount(),
                        topic.replicationFactor(),
                        topic.configs(),
                        topic.inheritedConfigs(),
                        topic.readOnly(),
                        topic.mirror(),
                        topic.truncatedMs(),
                        hidesGroups && groupLogs == 0,
                        othersHidden,
                        topic.failoversMs(),
                        topic.fencedSinceMs(),
                        topic.offsetGaps())));
        return marked;
    }

    /** A rename to a hidden name looks like a deletion. Every run reports it, for as long as the topic is left out. */
    private void reportMissing(Catalog catalog, Map<UUID, TopicSettings> listed, boolean othersHidden) {
        examined.removeAll(listed.keySet());
        List<TopicHistory> missing = catalog.topics().stream()
                .filter(topic -> topic.selected() && options.selects(topic.name()))
                .filter(topic -> !listed.containsKey(topic.id()) && !examined.contains(topic.id()))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        Optional<Set<UUID>> existing = source.backedUpTopics();
        for (TopicHistory topic : missing) {
            boolean mayBeHidden = false;
            if (existing.map(ids -> ids.contains(topic.id())).orElse(true)) {
                String replaced = TopicNames.replaced(topic.name(), topic.id());
                boolean hidesReplaced = source.isHidden(replaced);
                mayBeHidden = hidesReplaced || othersHidden;
                if (mayBeHidden) {
                    report(
                            topic,
                            replaced,
                            existing.isPresent() || (hidesReplaced && lostName(topic, catalog, listed)));
                }
            }
            if (!mayBeHidden
                    && topic.isActive()
                    && !Boolean.TRUE.equals(topic.latest().settings().readOnly())) {
                reportDeleted(topic.name());
            }
            examined.add(topic.id());
        }
    }

    /** It is no error, because the cluster does not record where the logs of a deleted topic ended. */
    private void reportDeleted(String name) {
        options.listener.onFinding(WarningCode.TOPIC_DELETED.of(
                name,
                "Topic " + name + " was deleted, with any records that the backup had not read yet."
                        + " 'tidemark backup list' shows where its copy ends."));
    }

    private void report(TopicHistory topic, String replaced, boolean isOmission) {
        String message =
                "Topic " + topic.name() + " counts as deleted, but it may have been renamed to a name that this"
                        + " user cannot see. Its latest records may not be backed up, and a prune removes its backup. Grant Read"
                        + " on its new name; after a restore with --replace, that is " + replaced;
        if (isOmission || topic.isActive()) {
            options.listener.onFinding(
                    Warnings.errorIf(isOmission, WarningCode.TOPIC_MAY_BE_HIDDEN.of(topic.name(), message)));
        }
    }

    /** Whether another topic had its name in the first listing that lacked it, as after a restore with --replace. */
    private static boolean lostName(TopicHistory topic, Catalog catalog, Map<UUID, TopicSettings> listed) {
        if (topic.isActive()) {
            return listed.values().stream().anyMatch(other -> other.name().equals(topic.name()));
        }
        return catalog.topics().stream()
                .map(other -> other.versions().get(0))
                .anyMatch(first -> !first.deleted()
                        && first.seenMs() == topic.latest().seenMs()
                        && first.settings().name().equals(topic.name()));
    }
}
