// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.control.TierConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A tiered topic may be larger than any disk, so its copy is tiered too if this cluster has tiered storage. */
public final class TieredCopies {
    private static final String POLICY = TopicConfigs.CLEANUP_POLICY.name();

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
        if (cannotCompact(effective, copy)) {
            return uncompacted(copied);
        }
        return copy.configs().containsKey(Tiers.ENABLE) ? copied : configs(effective, copied, target);
    }

    /** What to do about a copy that cannot take its source's cleanup policy; empty if it can. */
    public static Optional<String> problem(Map<String, String> effective, TopicImage copy, String link) {
        return cannotCompact(effective, copy)
                ? Optional.of(
                        "its source is compacted, but the copy is tiered and so keeps replaced keys. Run `tidemark"
                                + " mirror resync " + link + " --topic " + copy.name()
                                + " --yes`, which copies it again and"
                                + " keeps the present records under another name")
                : Optional.empty();
    }

    /** Turning the copy's tiering off would delete the records that only its store has. */
    private static boolean cannotCompact(Map<String, String> effective, TopicImage copy) {
        return Tiers.isEnabled(copy) && effective.getOrDefault(POLICY, "").contains("compact");
    }

    /** After a switch, retention must not delete the keys that compaction alone would have kept. */
    private static SortedMap<String, String> uncompacted(SortedMap<String, String> copied) {
        SortedMap<String, String> configs = new TreeMap<>(copied);
        if (!copied.getOrDefault(POLICY, "").contains("delete")) {
            configs.put(TopicConfigs.RETENTION_MS.name(), "-1");
            configs.put(TopicConfigs.RETENTION_BYTES.name(), "-1");
        }
        configs.put(POLICY, "delete");
        return configs;
    }
}
