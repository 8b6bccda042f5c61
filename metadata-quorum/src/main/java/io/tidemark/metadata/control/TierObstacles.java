// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TierRecord;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What forbids a change of the tier, for those who check before they ask the controller. */
public final class TierObstacles {
    private static final int NAMES_MAX = 10;

    private TierObstacles() {}

    /**
     * Why a broker refuses to turn tiering off for a topic; null if it does not. Below the feature level, voters must close its rows
     * at once, as older ones do.
     */
    public static @Nullable String toTurningOff(ClusterImage image, TopicImage topic) {
        boolean isUnsafe = image.featureLevel() < FeatureLevel.GRADUAL_TIER_EXIT
                && Tiers.rowsOf(image.rows(Tiers.TABLE), topic.topicId()).stream()
                        .anyMatch(
                                row -> !row.getMounted() && mayHaveShortReplica(image.partition(Tiers.key(row)), row));
        return isUnsafe
                ? "turning off " + Tiers.ENABLE + " for a replicated topic needs feature level "
                        + FeatureLevel.GRADUAL_TIER_EXIT
                        + ", or a replica that has only the newest records would delete"
                        + " the others; run `tidemark features upgrade` first, or set " + TierConfigs.COPY_DISABLE
                        + "=true"
                : null;
    }

    /** Why the cluster cannot leave its store, and what to do; null if it can. */
    public static @Nullable String toNewStore(ClusterImage image) {
        if (image.featureLevel() < FeatureLevel.NEW_TIER_STORES) {
            return "a new store needs feature level " + FeatureLevel.NEW_TIER_STORES
                    + "; upgrade all nodes, then run 'tidemark features upgrade'";
        }
        SortedSet<String> names = new TreeSet<>();
        for (TierRecord row : image.rows(Tiers.TABLE).values()) {
            TopicImage topic = image.topics().get(Tiers.key(row).topicId());
            // A recovered quorum may have lost the commits of a row that looks empty.
            if (topic != null && (!row.getContent().getRootKey().isEmpty() || row.getRecovered() || row.getMounted())) {
                names.add(topic.name());
            }
        }
        return names.isEmpty()
                ? null
                : names.size() + " topic(s) may have records in the previous store, including deleted ones within their"
                        + " delete.grace.ms: "
                        + String.join(", ", names.stream().limit(NAMES_MAX).toList())
                        + ". Copy every object to the new store instead. To give those records up, turn off "
                        + Tiers.ENABLE + " or delete the topics first";
    }

    /** Only the leader learns where each disk begins and whether its own is intact, so it is the leader that closes such a row. */
    public static boolean hasObjects(TierRecord row) {
        return !row.getContent().getRootKey().isEmpty();
    }

    private static boolean mayHaveShortReplica(@Nullable PartitionImage partition, TierRecord row) {
        return partition != null && partition.replicas().size() > 1 && hasObjects(row);
    }
}
