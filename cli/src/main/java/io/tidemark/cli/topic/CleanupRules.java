// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.Map;
import java.util.Set;

/**
 * The configs that decide which of a topic's records are deleted.
 *
 * @param retentionMs -1 if no record is deleted for its age
 * @param retentionBytes -1 if no record is deleted for its partition's size
 */
record CleanupRules(
        long retentionMs,
        long retentionBytes,
        boolean countsArrival,
        boolean compacts,
        long compactionLagMs,
        long tombstoneMs) {
    /** The names of those configs. */
    static final Set<String> CONFIGS = Set.of(
            TopicConfigs.RETENTION_MS.name(),
            TopicConfigs.RETENTION_BYTES.name(),
            KafkaTopicConfigs.RETENTION_BASIS,
            TopicConfigs.CLEANUP_POLICY.name(),
            TopicConfigs.MIN_COMPACTION_LAG_MS.name(),
            TopicConfigs.DELETE_RETENTION_MS.name());

    /** From a topic's effective configs, in their stored form. */
    static CleanupRules of(Map<String, String> configs) {
        String policy = value(configs, TopicConfigs.CLEANUP_POLICY);
        boolean deletes = policy.contains("delete");
        return new CleanupRules(
                deletes ? Long.parseLong(value(configs, TopicConfigs.RETENTION_MS)) : -1,
                deletes ? Long.parseLong(value(configs, TopicConfigs.RETENTION_BYTES)) : -1,
                !"timestamp".equals(configs.get(KafkaTopicConfigs.RETENTION_BASIS)),
                policy.contains("compact"),
                Long.parseLong(value(configs, TopicConfigs.MIN_COMPACTION_LAG_MS)),
                Long.parseLong(value(configs, TopicConfigs.DELETE_RETENTION_MS)));
    }

    private static String value(Map<String, String> configs, TopicConfigKey<?> key) {
        return configs.getOrDefault(key.name(), key.defaultText());
    }

    CleanupRules withoutRetention() {
        return new CleanupRules(-1, -1, countsArrival, compacts, compactionLagMs, tombstoneMs);
    }

    boolean expiresSoonerThan(CleanupRules before) {
        return isLower(retentionMs, before.retentionMs) || (retentionMs >= 0 && before.countsArrival && !countsArrival);
    }

    boolean keepsFewerBytesThan(CleanupRules before) {
        return isLower(retentionBytes, before.retentionBytes);
    }

    boolean compactsMoreThan(CleanupRules before) {
        return compacts
                && (!before.compacts || compactionLagMs < before.compactionLagMs || tombstoneMs < before.tombstoneMs);
    }

    boolean deletesMoreThan(CleanupRules before) {
        return expiresSoonerThan(before) || keepsFewerBytesThan(before) || compactsMoreThan(before);
    }

    private static boolean isLower(long limit, long before) {
        return limit >= 0 && (before < 0 || limit < before);
    }
}
