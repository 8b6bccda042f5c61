// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.warning.WarningCode;
import java.util.Map;

/** How tiered storage changes the configs of a restored topic and the disk space that it needs. */
final class TieredTopics {
    private static final String ENABLE = "remote.storage.enable";

    /** A broker whose disk fills deletes what it has uploaded, so a partition needs room only for what waits for its upload. */
    private static final long PARTITION_BYTES_MAX = 64 << 20;

    private TieredTopics() {}

    /** Removes the configs of tiered storage if the target has none. */
    static void fit(String topic, Map<String, String> configs, TargetState target, PlanFindings findings) {
        if (!target.hasTier() && Boolean.parseBoolean(configs.get(ENABLE))) {
            configs.keySet().removeIf(name -> name.startsWith("remote.") || name.startsWith("local.retention."));
            findings.add(WarningCode.SETTINGS_DIFFER.of(
                    topic,
                    "Topic " + topic + " was tiered, but this cluster has no tiered storage, so its disks get all"
                            + " records. To keep it tiered, set remote.log.storage.url first."));
        }
    }

    /** The disk space for one replica. */
    static long diskBytes(TopicPlan topic) {
        boolean uploads = Boolean.parseBoolean(topic.configs().get(ENABLE))
                && !Boolean.parseBoolean(topic.configs().get("remote.log.copy.disable"));
        return topic.partitions().stream()
                .mapToLong(range -> uploads ? Math.min(range.bytes(), PARTITION_BYTES_MAX) : range.bytes())
                .sum();
    }
}
