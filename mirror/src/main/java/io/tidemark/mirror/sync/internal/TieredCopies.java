// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.internal;

import io.tidemark.metadata.control.internal.tier.TierConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.internal.Tiers;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A tiered topic may be larger than any disk, so its copy is tiered too if this cluster has tiered storage. */
public final class TieredCopies {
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
}
