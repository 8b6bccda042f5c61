// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.internal;

import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.internal.Tiers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The tier configs of one topic, each its own or the cluster's. The controller has validated every value. */
public record TierConfigs(Map<String, String> topic, Map<String, String> cluster) {
    public static final String LOCAL_RETENTION_MS = "local.retention.ms";
    public static final String LOCAL_RETENTION_BYTES = "local.retention.bytes";
    public static final String COPY_LAG_MS = "remote.copy.lag.ms";
    public static final String COPY_LAG_BYTES = "remote.copy.lag.bytes";
    public static final String COPY_DISABLE = "remote.log.copy.disable";
    public static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

    /** The local retention that equals the topic's retention. */
    public static final long AS_TOTAL = -2;

    /** Every tier config. Both protocols can set them. */
    public static final List<String> NAMES = List.of(
            Tiers.ENABLE,
            LOCAL_RETENTION_MS,
            LOCAL_RETENTION_BYTES,
            COPY_LAG_MS,
            COPY_LAG_BYTES,
            COPY_DISABLE,
            DELETE_ON_DISABLE);

    public boolean isEnabled() {
        return "true".equals(topic.get(Tiers.ENABLE));
    }

    public long localRetentionMs() {
        return Long.parseLong(value(LOCAL_RETENTION_MS));
    }

    public long localRetentionBytes() {
        return Long.parseLong(value(LOCAL_RETENTION_BYTES));
    }

    public long copyLagMs() {
        return Long.parseLong(value(COPY_LAG_MS));
    }

    public long copyLagBytes() {
        return Long.parseLong(value(COPY_LAG_BYTES));
    }

    public boolean isCopyDisabled() {
        return Boolean.parseBoolean(value(COPY_DISABLE));
    }

    boolean deletesOnDisable() {
        return Boolean.parseBoolean(value(DELETE_ON_DISABLE));
    }

    private String value(String name) {
        String builtIn = Objects.requireNonNull(KafkaTopicConfigs.key(name)).defaultText();
        return topic.getOrDefault(name, cluster.getOrDefault(name, builtIn));
    }

    /** Why a tiered topic cannot have these configs; null if it can. */
    @Nullable
    String problem() {
        TopicConfigs all = TopicConfigs.of(topic, cluster);
        if (all.get(TopicConfigs.CLEANUP_POLICY).contains("compact")) {
            return "a compacted topic cannot be tiered, because the uploaded objects would keep its replaced and deleted"
                    + " keys; use cleanup.policy=delete, or leave " + Tiers.ENABLE + " off";
        }
        String problem = problem(LOCAL_RETENTION_BYTES, localRetentionBytes(), all.retentionBytes());
        return problem != null ? problem : problem(LOCAL_RETENTION_MS, localRetentionMs(), all.retentionMs());
    }

    private @Nullable String problem(String name, long local, long total) {
        String totalName = name.substring("local.".length());
        if (local == AS_TOTAL || local == total) {
            return null;
        }
        if (total >= 0 && (local < 0 || local > total)) {
            return name + "=" + local + " exceeds " + totalName + "=" + total + "; lower the first or raise the second";
        }
        return isCopyDisabled()
                ? name + " must be -2 or equal " + totalName + " while " + COPY_DISABLE
                        + "=true, because new records are not uploaded"
                : null;
    }
}
