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
 * @param readOnly whether clients could only read it at the requested time
 */
public record TopicPlan(
        UUID sourceId,
        String sourceName,
        Destination destination,
        int replicationFactor,
        Map<String, String> configs,
        List<LogRange> partitions,
        boolean readOnly) {
    /**
     * A writable topic.
     *
     * @deprecated use the canonical constructor
     */
    @Deprecated(since = "0.5.0")
    @SuppressWarnings("InlineMeSuggester")
    public TopicPlan(
            UUID sourceId,
            String sourceName,
            Destination destination,
            int replicationFactor,
            Map<String, String> configs,
            List<LogRange> partitions) {
        this(sourceId, sourceName, destination, replicationFactor, configs, partitions, false);
    }

    /** The approximate size of one replica. */
    public long bytes() {
        return partitions.stream().mapToLong(LogRange::bytes).sum();
    }
}
