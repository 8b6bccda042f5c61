// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.ControllerTerms.Fate;
import io.tidemark.v1.TierRoot;
import org.jspecify.annotations.Nullable;

/**
 * Tells by their recorded positions which roots this cluster's history may lack. That needs neither versions, which old disks use again,
 * nor records to compare, which may have been deleted. Every call blocks.
 */
public record RootOrigins(ControllerTerms terms) {
    /** For a cluster that records no terms. */
    public static final RootOrigins UNKNOWN = new RootOrigins(new ControllerTerms(ClusterImage.EMPTY));

    /** A root precedes its commit, so this history has committed none from its last position before a stop. */
    public boolean mayBeForeign(TierTree tree, TierKey root) throws TierException {
        try {
            Fate fate = terms.fate(tree.root(root.toString()).getPosition());
            return fate != Fate.KEPT && fate != Fate.UNKNOWN;
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return false;
        }
    }

    /** The root that another history has committed last; null if it has none, or once a leader has examined it and replaced the head. */
    public @Nullable TierKey lostCommit(Head head, TierTree tree) throws TierException {
        TierRoot published;
        try {
            published = terms.last() == null ? null : head.readAll();
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.CORRUPT) {
                throw failed;
            }
            return null;
        }
        if (published == null) {
            return null;
        }
        Fate fate = terms.fate(published.getPosition());
        TierKey root = TierKey.parse(published.getContent().getRootKey());
        boolean isLost = (fate == Fate.LOST || fate == Fate.AHEAD)
                && root != null
                && root.prefix().equals(head.prefix())
                && mayBeForeign(tree, root);
        return isLost ? root : null;
    }
}
