// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.CommitTier;
import io.tidemark.v1.ForgetTiers;
import io.tidemark.v1.TierIdentity;

/** The commands that change {@code Tiers}. Their messages describe them. */
public final class TierCommands {
    private TierCommands() {}

    /** Gives the cluster its tier id, unless it has one. The image then shows which. */
    public record Identify(TierIdentity identity) implements ClusterCommand.Extension {}

    /** A leader's uploads and trims. The answer has one outcome for each change. */
    public record Commit(CommitTier request) implements ClusterCommand.Extension {
        @Override
        public String toString() {
            return "CommitTier of " + request.getChangesCount() + " changes by broker " + request.getBrokerId();
        }
    }

    /** Points partitions at another cluster's roots. The caller has checked that they have no local records. */
    public record Adopt(AdoptTier request) implements ClusterCommand.Extension {
        @Override
        public String toString() {
            return "AdoptTier of " + request.getPartitionsCount() + " partitions of " + Uuids.of(request.getTopicId());
        }
    }

    /** Removes the rows of purged topics. */
    public record Forget(ForgetTiers request) implements ClusterCommand.Extension {}
}
