// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.text.Times;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Accounts for the topics that existed at a restore's time, although the backup's listings do not show them for it. */
record UnlistedTopics(Catalog catalog, RestoreOptions options, long timeMs) {
    /** The new topics that had no record yet, so that the backup has all of their state. */
    List<TopicHistory> empty() {
        return atTheTime()
                .filter(missed -> missed.cause() == MissedTopic.Cause.NEW)
                .flatMap(missed -> Optional.ofNullable(missed.id()).flatMap(catalog::topic).stream())
                .filter(topic -> Math.max(topic.notBeforeMs(), topic.prunedBeforeMs()) <= timeMs
                        && timeMs < topic.versions().get(0).seenMs()
                        && !catalog.mayHaveExisted(topic, timeMs))
                .toList();
    }

    /** Names those that were asked for and are not restored, or says that they are unknown. */
    void report(Set<String> restoredNames, Set<UUID> restoredIds, PlanFindings findings) {
        boolean hasAll = !options.filters().isEmpty()
                && options.filters().stream()
                        .allMatch(filter ->
                                restoredNames.contains(filter.pattern().replace("\\.", ".")));
        for (MissedTopic missed : atTheTime().toList()) {
            UUID id = missed.id();
            if (id == null && !hasAll) {
                reportUnknown(missed, findings);
            } else if (id != null && !restoredIds.contains(id) && isWanted(missed)) {
                findings.add(WarningCode.TOPIC_NEVER_READ.of(
                        missed.names(),
                        "Topic " + String.join(", later named ", missed.names()) + " existed at "
                                + Times.format(timeMs)
                                + ", and this restore lacks it: "
                                + (missed.cause() == MissedTopic.Cause.NEW
                                        ? "the backup found it only at "
                                                + Times.format(missed.times().lastMs())
                                                + ". Choose that time or a later one."
                                        : "it was deleted at "
                                                + Times.format(missed.times().lastMs())
                                                + ", before a backup had read it.")));
            }
        }
    }

    /** The deleted topics that were not asked for. Nothing shows whether transactions wrote to them. */
    List<String> unwanted() {
        return atTheTime()
                .filter(missed ->
                        missed.cause() == MissedTopic.Cause.DELETED || missed.cause() == MissedTopic.Cause.UNSELECTED)
                .filter(missed -> !isWanted(missed))
                .map(missed -> missed.names().isEmpty()
                        ? "topics whose names are unknown"
                        : missed.names().get(0))
                .toList();
    }

    private void reportUnknown(MissedTopic missed, PlanFindings findings) {
        String text =
                "The restore cannot know whether it lacks a topic that was created and deleted between two backups: ";
        if (missed.cause() == MissedTopic.Cause.UNRECORDED) {
            findings.caveat(Warnings.accepted(WarningCode.TOPICS_UNKNOWN.of(
                    text + "at that time, the cluster was below feature level 11, and recorded no deletions.")));
        } else if (missed.cause() == MissedTopic.Cause.DELETED) {
            findings.add(WarningCode.TOPICS_UNKNOWN.of(
                    text + "too many were deleted, or the quorum lost their record, until "
                            + Times.format(missed.times().lastMs())
                            + ". Choose a later time, or name each topic with --topic."));
        }
    }

    private boolean isWanted(MissedTopic missed) {
        return missed.cause() != MissedTopic.Cause.UNSELECTED
                && missed.names().stream().anyMatch(options::selects);
    }

    private Stream<MissedTopic> atTheTime() {
        return catalog.missed().stream().filter(missed -> missed.times().contains(timeMs));
    }
}
