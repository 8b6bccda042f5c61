// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicNames;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * What a restore leaves to do on the clusters that mirror its target. A restored topic has a new id, so a link stops its copy
 * of that name. The target knows of a link only by its receipts, which begin when it copies and end with a deleted topic.
 */
final class Standbys {
    private static final int NAMES_SHOWN = 3;

    private record Link(String clusterId, String name) {}

    private Standbys() {}

    /** Whether a topic takes the place of the one that applications and links used. */
    static boolean isInPlace(TopicPlan topic) {
        return topic.destination().replaced() != null
                || topic.destination().name().equals(topic.sourceName());
    }

    /** One step for each link that is known to copy a replaced topic, and one for deleted topics if the cluster has a standby. */
    static List<PlanWarning> steps(
            List<TopicPlan> pending, List<String> deleted, TargetState state, RestoreTarget target) {
        List<TopicPlan> inPlace = pending.stream().filter(Standbys::isInPlace).toList();
        if (inPlace.isEmpty()) {
            return List.of();
        }
        Map<UUID, Link> links = new HashMap<>();
        for (BackupStatus status : target.recorded().getStatusesList()) {
            if (status.hasMirror()) {
                MirrorReceipt receipt = status.getMirror();
                links.put(TopicIds.of(status.getTopicId()), new Link(receipt.getClusterId(), receipt.getLink()));
            }
        }
        Map<Link, List<String>> mirrored = new LinkedHashMap<>();
        List<String> unknown = new ArrayList<>();
        for (TopicPlan plan : inPlace) {
            Destination topic = plan.destination();
            Destination.Replaced replaced = topic.replaced();
            // After an earlier restore without a resync, the receipt is that of the topic which it replaced.
            Link link = state.topics().stream()
                    .filter(held -> links.containsKey(TopicIds.of(held.getTopicId())))
                    .filter(held -> held.getName().equals(topic.name())
                            || held.getName().equals(TopicNames.replaced(topic.name(), TopicIds.of(held.getTopicId()))))
                    .findFirst()
                    .map(held -> links.get(TopicIds.of(held.getTopicId())))
                    .orElse(null);
            if (link != null) {
                mirrored.computeIfAbsent(link, key -> new ArrayList<>()).add(topic.name());
            } else if ((replaced == null || deleted.contains(plan.sourceName())) && !links.isEmpty()) {
                unknown.add(topic.name());
            }
        }
        List<PlanWarning> steps = new ArrayList<>();
        mirrored.forEach((link, names) -> steps.add(WarningCode.STANDBY_NEEDS_RESYNC.of(
                names,
                "Cluster " + link.clusterId() + " mirrors " + list(names) + remedy(link.name())
                        + " Do the same on any other standby.")));
        if (!unknown.isEmpty()) {
            steps.add(WarningCode.STANDBY_NEEDS_RESYNC.of(
                    unknown, "If another cluster has a mirror of " + list(unknown) + remedy("NAME")));
        }
        return List.copyOf(steps);
    }

    private static String remedy(String link) {
        return ": it keeps the old records, and copies no new ones, until you resync it after the restore, with 'tidemark backup finish --standby' here or 'tidemark mirror resync "
                + link + " --yes' there.";
    }

    private static String list(List<String> names) {
        return Names.some(names, NAMES_SHOWN) + (names.size() > NAMES_SHOWN ? " topics" : "");
    }
}
