// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a root that the row does not know: one that the previous leader did not get to commit, or one whose commit a recovered
 * quorum has lost. Replicas may have deleted the records of the second kind, so a leader looks before it uploads.
 *
 * @param epochs the leader's epochs
 */
public record NewerRoots(TierRecord row, EpochHistory epochs, long localStartOffset, long logEndOffset) {

    /**
     * The change that takes up the newest complete root, as far as its epochs agree with the log; null if there is none. A root with
     * the only copy of some records is taken even if it is incomplete. The prefix's roots are given newest first. Blocks.
     */
    public TierChange.@Nullable Builder find(TierStore store, TierTree tree, String prefix, List<TierKey> listed)
            throws TierException {
        List<TierKey> roots =
                listed.stream().filter(key -> key.version() > row.getVersion()).toList();
        if (roots.isEmpty()) {
            return null;
        }
        KeySet stored = new KeySet();
        store.list(prefix, stored::add);
        TierContent content = null;
        for (int i = 0; content == null && i < roots.size(); i++) {
            content = usablePart(tree, roots.get(i), stored);
        }
        boolean lacksRoot =
                content == null && row.getContent().getStartOffset() < localStartOffset && !isRowEnough(store);
        if (lacksRoot || (content == null ? row.getContent() : content).getEndOffset() < localStartOffset) {
            content = reachingDisk(tree, roots, content);
        }
        return content == null
                ? null
                : TierChange.newBuilder()
                        .setContent(content)
                        .setRecoveredVersion(roots.get(0).version());
    }

    /**
     * Whether a change from {@link #find} only adds records that the log has too. A copy of the cluster writes roots under the same
     * prefix, with its own log start and with other records in the same leader epochs. Blocks.
     */
    public boolean onlyExtends(TierContent found, TierTree tree, OwnRecords own) throws TierException, IOException {
        if (found.getEndOffset() <= row.getContent().getEndOffset()
                || found.getStartOffset() > row.getContent().getStartOffset()) {
            return false;
        }
        try {
            return !listsGarbage(found, tree) && own.commonEnd(found) == found.getEndOffset();
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return false;
        }
    }

    /**
     * What a row that is not enough takes of a change from {@link #find}; null for nothing. If the root's history has deleted records
     * that the disk still has, the disk is their last copy, and the leader uploads them again instead. Blocks.
     */
    public @Nullable TierContent lastResort(TierContent found, TierTree tree, OwnRecords own)
            throws TierException, IOException {
        if (found.getStartOffset() > Math.max(localStartOffset, row.getContent().getStartOffset())) {
            return Tiers.from(row.getContent(), localStartOffset);
        }
        long endOffset = Math.max(own.commonEnd(found), Math.min(localStartOffset, found.getEndOffset()));
        if (endOffset < row.getContent().getEndOffset()) {
            return null;
        }
        return endOffset == found.getEndOffset() ? found : tree.content(found.getRootKey(), endOffset);
    }

    /**
     * Adds the roots with records that neither the leader nor a held root has. Blocks.
     *
     * @param roots newest first
     * @param foreign those that another history may have written, whose records count as the leader's only if that can be shown
     */
    public List<HeldRoot> hold(
            List<TierKey> roots, Set<TierKey> foreign, List<HeldRoot> known, TierTree tree, OwnRecords own)
            throws TierException, IOException {
        List<HeldRoot> held = new ArrayList<>(known);
        for (TierKey key : roots) {
            TierContent root = readable(tree, key.toString());
            if (root == null || root.getEndOffset() <= root.getStartOffset() || isHeld(root, held, tree, own)) {
                continue;
            }
            long agreedEnd = TierEpochs.agreedEnd(root, epochs, localStartOffset, logEndOffset);
            long fromOffset = Math.min(Math.max(agreedEnd, root.getStartOffset()), own.commonEnd(root));
            if (foreign.contains(key) && !own.has(root, fromOffset - 1)) {
                fromOffset = root.getStartOffset();
            }
            if (fromOffset < root.getEndOffset()) {
                held.add(new HeldRoot(fromOffset, root.getEndOffset(), root.getRootKey()));
            }
        }
        return held;
    }

    private static boolean isHeld(TierContent root, List<HeldRoot> held, TierTree tree, OwnRecords own)
            throws TierException {
        for (HeldRoot each : held) {
            TierContent other = readable(tree, each.rootKey());
            if (other != null && (other.equals(root) || own.continues(other, root))) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable TierContent readable(TierTree tree, String rootKey) throws TierException {
        try {
            return tree.root(rootKey).getContent().toBuilder()
                    .setRootKey(rootKey)
                    .build();
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return null;
        }
    }

    /** Whether a root needs objects that the row has released: those of another history that used the same versions. */
    private boolean listsGarbage(TierContent found, TierTree tree) throws TierException {
        long startOffset = row.getContent().getStartOffset();
        KeySet kept = new KeySet();
        visitAll(tree, row.getContent(), extent -> {
            kept.add(extent.getKey());
            return true;
        });
        return !visitAll(tree, Tiers.from(found, startOffset), extent -> {
            TierKey key = TierKey.parse(extent.getKey());
            return key == null || key.version() > row.getVersion() || kept.contains(extent.getKey());
        });
    }

    /** Visits the pages and the data objects. Returns whether it saw all. */
    private static boolean visitAll(TierTree tree, TierContent content, TierTree.Visitor visitor) throws TierException {
        List<TierExtent> extents = tree.extents(content);
        for (TierExtent extent : extents) {
            if (TierTree.isPage(extent) && !visitor.visit(extent)) {
                return false;
            }
        }
        return tree.forEachObject(extents, content.getStartOffset(), visitor);
    }

    /** Whether the row's own objects are all there. A newer root may have merged them, and a sweep deletes their root last. Blocks. */
    public boolean hasObjects(TierStore store, TierTree tree, String prefix) throws TierException {
        KeySet stored = new KeySet();
        store.list(prefix, stored::add);
        try {
            return tree.forEachObject(
                    tree.extents(row.getContent()),
                    row.getContent().getStartOffset(),
                    object -> !object.getKey().startsWith(prefix) || stored.contains(object.getKey()));
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return false;
        }
    }

    /** Whether the row's own root is still there and reaches the disk. Blocks. */
    public boolean isRowEnough(TierStore store) throws TierException {
        try {
            List<TierExtent> unused = new TierTree(store).extents(row.getContent());
            return localStartOffset <= row.getContent().getEndOffset();
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return false;
        }
    }

    /** To pass over such a root would make garbage of all its objects. Readers report those that are missing. */
    private @Nullable TierContent reachingDisk(TierTree tree, List<TierKey> roots, @Nullable TierContent otherwise)
            throws TierException {
        for (TierKey root : roots) {
            if (root.endOffset() >= Math.max(localStartOffset, row.getContent().getEndOffset())) {
                return agreedPart(tree, root);
            }
        }
        return otherwise;
    }

    private TierContent agreedPart(TierTree tree, TierKey root) throws TierException {
        String key = root.toString();
        return tree.content(
                key, TierEpochs.agreedEnd(tree.root(key).getContent(), epochs, localStartOffset, logEndOffset));
    }

    private @Nullable TierContent usablePart(TierTree tree, TierKey root, KeySet stored) throws TierException {
        try {
            TierContent content = agreedPart(tree, root);
            boolean isUsable = content.getEndOffset() >= row.getContent().getEndOffset()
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
