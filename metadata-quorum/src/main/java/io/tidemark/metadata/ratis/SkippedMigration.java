// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects that an older release has run on this voter after the cluster's migration. It skips that log entry, and may store a snapshot
 * that differs from the image of the other voters. Single-threaded.
 */
final class SkippedMigration {
    /** A node's first report does not count: while it installs a snapshot, its level is ahead of its index. */
    private final Set<Integer> migrated = new HashSet<>();

    private long migratedByIndex = Long.MAX_VALUE;

    /** @param featureLevel this voter's level, read after its applied index */
    boolean isShownBy(Collection<DescribeQuorumResponse> others, long appliedIndex, int featureLevel) {
        for (DescribeQuorumResponse other : others) {
            if (other.getFeatureLevel() >= FeatureLevel.OLDEST_SERVED
                    && other.getAppliedIndex() > 0
                    && !migrated.add(other.getNodeId())) {
                migratedByIndex = Math.min(migratedByIndex, other.getAppliedIndex());
            }
        }
        return featureLevel < FeatureLevel.OLDEST_SERVED && appliedIndex > migratedByIndex;
    }
}
