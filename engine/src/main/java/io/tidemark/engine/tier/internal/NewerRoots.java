// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a root that the row does not know: one that the previous leader did not get to commit, or one whose commit a recovered
 * quorum has lost. Replicas may have deleted the records of the second kind, so a leader looks before it uploads.
 *
 * @param epochs the leader's epochs
 */
public record NewerRoots(TierRecord row, EpochHistory epochs, long localStartOffset, long logEndOffset) {
    /** The change that takes up the newest complete root, as far as it agrees with the log; null if there is none. Blocks. */
    public TierChange.@Nullable Builder find(TierStore store, TierTree tree, String prefix) throws TierException {
        List<TierKey> roots = tree.roots(prefix).stream()
                .filter(key -> key.version() > row.getVersion())
                .toList();
        if (roots.isEmpty()) {
            return null;
        }
        KeySet stored = new KeySet();
        store.list(prefix, stored::add);
        for (TierKey root : roots) {
            TierContent content = usablePart(tree, root, stored);
            if (content != null) {
                return TierChange.newBuilder()
                        .setContent(content)
                        .setRecoveredVersion(roots.get(0).version());
            }
        }
        return null;
    }

    private @Nullable TierContent usablePart(TierTree tree, TierKey root, KeySet stored) throws TierException {
        try {
            String key = root.toString();
            long endOffset = TierEpochs.agreedEnd(tree.root(key).getContent(), epochs, localStartOffset, logEndOffset);
            TierContent content = tree.content(key, endOffset);
            boolean isUsable = endOffset >= row.getContent().getEndOffset()
                    && tree.forEachObject(
                            tree.extents(content),
                            content.getStartOffset(),
                            object -> !object.getKey().startsWith(root.prefix()) || stored.contains(object.getKey()));
            return isUsable ? content : null;
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return null;
        }
    }
}
