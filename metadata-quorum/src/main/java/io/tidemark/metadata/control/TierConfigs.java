// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.Tiers;
import java.util.List;
import java.util.Map;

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

    public boolean deletesOnDisable() {
        return Boolean.parseBoolean(value(DELETE_ON_DISABLE));
    }

    private String value(String name) {
        return topic.getOrDefault(name, cluster.getOrDefault(name, builtIn(name)));
    }

    /** The value of a config that neither the topic nor the cluster sets. */
    public static String builtIn(String name) {
        return switch (name) {
            case LOCAL_RETENTION_MS, LOCAL_RETENTION_BYTES -> String.valueOf(AS_TOTAL);
            case COPY_LAG_MS -> "0";
            case COPY_LAG_BYTES -> "-1";
            default -> "false";
        };
    }
}
