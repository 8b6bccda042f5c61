// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;

/**
 * Gives a cluster a new tier id, for a new store. The old store lacks that id's marker, so a broker that still has its URL, or gets it
 * again, commits no upload there and deletes nothing.
 */
final class TierRenewal {
    private TierRenewal() {}

    static Decision decide(ClusterDraft cluster, TierIdentity next) {
        ClusterImage image = cluster.before();
        if (Tiers.id(image).equals(next.getTierId())) {
            return cluster.done();
        }
        String problem = Tiers.id(image).equals(next.getReplacedTierId())
                ? TierObstacles.toNewStore(image)
                : "the cluster's tier id has changed meanwhile; repeat the command";
        if (problem != null) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, problem);
        }
        if (image.featureLevel() >= FeatureLevel.SAFE_DEFAULTS) {
            PurgedCopies.onNewStore(cluster);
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
}
