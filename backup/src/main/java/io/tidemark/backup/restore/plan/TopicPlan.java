// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One topic to restore.
 *
 * @param sourceName its name in the backup at the requested time
 * @param partitions by partition number
 */
public record TopicPlan(
        UUID sourceId,
        String sourceName,
        Destination destination,
        int replicationFactor,
        Map<String, String> configs,
        List<LogRange> partitions) {
    /** The approximate size of one replica. */
    public long bytes() {
        return partitions.stream().mapToLong(LogRange::bytes).sum();
    }
}
