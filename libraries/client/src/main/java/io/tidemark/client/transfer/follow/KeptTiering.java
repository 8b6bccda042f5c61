// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.text.Durations;
import io.tidemark.text.Sizes;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A topic that replaces a tiered one is tiered in the same way, because its records may not fit on the disks. */
public final class KeptTiering {
    private static final String LOCAL = "local.";
    private static final String RETENTION_MS = "retention.ms";

    private KeptTiering() {}

    /**
     * The new topic's configs with the tier configs of the replaced one. A compacted topic cannot be tiered, and a local retention
     * cannot exceed the new total.
     *
     * @param defaults those of the cluster that has both topics
     */
    public static Map<String, String> apply(
            Map<String, String> replaced, Map<String, String> configs, Map<String, String> defaults) {
        Map<String, String> kept = new TreeMap<>(configs);
        Map<String, String> effective = new TreeMap<>(defaults);
        effective.putAll(configs);
        if (!Boolean.parseBoolean(replaced.get("remote.storage.enable"))
                || effective.getOrDefault("cleanup.policy", "").contains("compact")) {
            return kept;
        }
        kept.keySet().removeIf(KeptTiering::isOfTier);
        replaced.forEach((key, value) -> {
            if (isOfTier(key) && !exceedsTotal(key, value, effective)) {
                kept.put(key, value);
                if (exceedsTotal(key, value, configs)) {
                    // The default may be a broker's, which the controller does not know.
                    kept.put(totalOf(key), Objects.requireNonNull(effective.get(totalOf(key))));
                }
            }
        });
        return kept;
    }

    /** The number in {@code retention.ms} or {@code retention.bytes}, given its text or null for the built-in one; -1 for no limit. */
    public static long limit(String key, @Nullable String text) {
        String builtIn = key.equals(RETENTION_MS) ? "604800000" : "-1";
        String value = (text == null ? builtIn : text).strip();
        if (value.startsWith("-")) {
            return Long.parseLong(value);
        }
        return key.equals(RETENTION_MS) ? Durations.parseMillis(value, 1) : Sizes.parseBytes(value);
    }

    private static boolean exceedsTotal(String key, String value, Map<String, String> configs) {
        if (!key.startsWith(LOCAL)) {
            return false;
        }
        String totalKey = totalOf(key);
        long local = limit(totalKey, value);
        long total = limit(totalKey, configs.get(totalKey));
        return total >= 0 && (local == -1 || local > total);
    }

    private static String totalOf(String key) {
        return key.substring(LOCAL.length());
    }

    private static boolean isOfTier(String key) {
        return key.startsWith("remote.") || key.startsWith(LOCAL);
    }
}
