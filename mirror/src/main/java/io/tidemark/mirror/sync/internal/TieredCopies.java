// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.internal;

import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.control.internal.tier.TierConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.CreateTopicRequest;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A tiered topic may be larger than any disk, so its copy is tiered too if this cluster has tiered storage. */
public final class TieredCopies {
    private static final String LOCAL = "local.";

    private TieredCopies() {}

    /** The configs of a new copy, given its source's effective configs and those of them that are copied. */
    public static SortedMap<String, String> configs(
            Map<String, String> effective, SortedMap<String, String> copied, ClusterImage target) {
        SortedMap<String, String> configs = new TreeMap<>(copied);
        if (Boolean.parseBoolean(effective.get(Tiers.ENABLE))
                && !Tiers.id(target).isEmpty()) {
            configs.put(Tiers.ENABLE, "true");
            // The source has uploaded its older records, while the copy has yet to.
            configs.remove(TierConfigs.COPY_DISABLE);
        }
        return configs;
    }

    /** The configs of an existing copy. It becomes tiered with its source, unless an operator has set that on the copy. */
    public static SortedMap<String, String> configs(
            Map<String, String> effective, SortedMap<String, String> copied, ClusterImage target, TopicImage copy) {
        return copy.configs().containsKey(Tiers.ENABLE) ? copied : configs(effective, copied, target);
    }

    /** A copy that replaces a tiered topic is tiered in the same way, unless its source has become compacted. */
    static void inherit(TopicImage predecessor, CreateTopicRequest.Builder copy) {
        if (!Tiers.isEnabled(predecessor)
                || copy.getConfigsOrDefault(TopicConfigs.CLEANUP_POLICY.name(), "")
                        .contains("compact")) {
            return;
        }
        TierConfigs.NAMES.forEach(copy::removeConfigs);
        predecessor.configs().forEach((key, value) -> {
            if (TierConfigs.NAMES.contains(key) && !exceedsTotal(key, value, copy)) {
                copy.putConfigs(key, value);
            }
        });
    }

    private static boolean exceedsTotal(String key, String value, CreateTopicRequest.Builder copy) {
        if (!key.startsWith(LOCAL)) {
            return false;
        }
        long local = Long.parseLong(value);
        long total = Long.parseLong(copy.getConfigsOrDefault(key.substring(LOCAL.length()), "-1"));
        return total >= 0 && (local == -1 || local > total);
    }
}
