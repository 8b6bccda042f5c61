// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.text.Times;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Names the restored topics whose originals were deleted. No topic of the target has their later records. */
final class DeletedOriginals {
    private DeletedOriginals() {}

    /** Only the backed-up cluster shows a deletion that no backup has seen yet. */
    static List<String> find(RestorePlan plan, Catalog catalog, TargetState target, boolean isSameCluster) {
        Set<UUID> present = target.topics().stream()
                .map(topic -> TopicIds.of(topic.getTopicId()))
                .collect(Collectors.toSet());
        return plan.pending().stream()
                .filter(topic -> !present.contains(topic.sourceId()))
                .filter(topic -> isSameCluster
                        || catalog.topic(topic.sourceId())
                                .orElseThrow()
                                .latest()
                                .deleted())
                .map(TopicPlan::sourceName)
                .toList();
    }

    static List<PlanWarning> warnings(List<String> names, long timeMs) {
        if (names.isEmpty()) {
            return List.of();
        }
        return List.of(
                WarningCode.RECORDS_DELETED_WITH_TOPIC.of(
                        names,
                        "Any records that " + Names.brief(names) + " got between " + Times.format(timeMs)
                                + " and the deletion are not restored. Look for them in a standby's copy, which is NAME.diverged.N after its resync."));
    }
}
