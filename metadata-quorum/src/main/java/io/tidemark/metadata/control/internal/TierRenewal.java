// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.internal;

import io.tidemark.metadata.control.Decision;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives a cluster a new tier id, for a new store. The old store lacks that id's marker, so a broker that still has its URL, or gets it
 * again, commits no upload there and deletes nothing.
 */
public final class TierRenewal {
    private static final int NAMES_MAX = 10;

    private TierRenewal() {}

    public static Decision decide(ClusterDraft cluster, TierIdentity next) {
        ClusterImage image = cluster.before();
        if (Tiers.id(image).equals(next.getTierId())) {
            return cluster.done();
        }
        String problem = Tiers.id(image).equals(next.getReplacedTierId())
                ? problem(image)
                : "the cluster's tier id has changed meanwhile; repeat the command";
        if (problem != null) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, problem);
        }
        cluster.put(
                Tiers.IDENTITY,
                TierIdentity.newBuilder().setTierId(next.getTierId()).build());
        for (TierRecord row : image.rows(Tiers.TABLE).values()) {
            // No upload in flight to the old store can be committed under the next version.
            cluster.put(
                    Tiers.TABLE,
                    row.toBuilder()
                            .setVersion(row.getVersion() + 1)
                            .clearAdoptedPrefixes()
                            .clearAdoptedEndOffset()
                            .build());
        }
        return cluster.done();
    }

    /** Why the cluster cannot leave its store, and what to do; null if it can. */
    public static @Nullable String problem(ClusterImage image) {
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
}
