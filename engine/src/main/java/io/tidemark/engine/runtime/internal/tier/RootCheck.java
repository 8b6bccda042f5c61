// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.tier;

import io.tidemark.engine.tier.internal.Garbage;
import io.tidemark.engine.tier.internal.NewerRoots;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierKey;
import io.tidemark.v1.TierChange;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for a root that the row lacks. If that root belongs to another history, a second step first takes the prefix from its
 * owner, so that neither this cluster nor a copy of it deletes the other's objects.
 */
final class RootCheck implements TierJob {
    private static final Logger LOG = LoggerFactory.getLogger(RootCheck.class);

    /** No tier id has a space. */
    private static final String NOBODY = "in dispute";

    private final NewerRoots roots;
    private final String prefix;
    private @Nullable TierChange forked;

    RootCheck(NewerRoots roots, String prefix) {
        this.roots = roots;
        this.prefix = prefix;
    }

    @Override
    public Step step(AttachedTier tier) throws TierException {
        TierChange change = forked;
        if (change != null) {
            dispute(tier);
            return ofSharedPrefix(tier, change);
        }
        TierChange.Builder found = roots.find(tier.store, tier.tree, prefix);
        if (found == null) {
            return new Done(null, null);
        }
        change = found.build();
        if (Garbage.owner(tier.store, prefix) != null) {
            return ofSharedPrefix(tier, change);
        }
        if (roots.isFork(change)) {
            forked = change;
            return new More();
        }
        return new Done(change, null);
    }

    private void dispute(AttachedTier tier) throws TierException {
        tier.store.put(prefix + TierKey.OWNER, NOBODY.getBytes(StandardCharsets.UTF_8));
        LOG.error(
                "The tier has records under {} that neither this cluster's metadata nor its disks know. The cluster runs on an"
                        + " old copy of its disks, or has lost both. Nothing is deleted there until you remove the object {}{};"
                        + " if this is a copy of a cluster that still runs, stop it now",
                prefix,
                prefix,
                TierKey.OWNER);
    }

    /** The newer root may be the other cluster's, so it is only the last resort. */
    private Done ofSharedPrefix(AttachedTier tier, TierChange change) throws TierException {
        return new Done(roots.isRowEnough(tier.store) ? null : change, null);
    }
}
