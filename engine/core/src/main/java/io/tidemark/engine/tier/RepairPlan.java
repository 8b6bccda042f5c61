// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the lost objects whose records a disk still has. With a disk that has 150-249, the lost objects 100-199 and 200-299 give the gap
 * 150-249 between the extents 100-149 and 250-299 of those objects, which can still be put back. Blocks.
 *
 * @param suspectKey an object that was found to be unreadable, although it may be listed; empty for none
 * @param objectsMax further lost objects are left to the next plan
 */
public record RepairPlan(
        TierContent content,
        String prefix,
        long localStartOffset,
        long localEndOffset,
        String suspectKey,
        int objectsMax) {
    /** For a leader, whose disk reaches the tier's end. */
    public RepairPlan(TierContent content, String prefix, long localStartOffset, String suspectKey) {
        this(content, prefix, localStartOffset, content.getEndOffset(), suspectKey, Integer.MAX_VALUE);
    }

    private static final class Draft {
        final List<TierExtent> extents = new ArrayList<>();
        int lostObjects;
    }

    /** Whether an extent of the plan stands for records that have to be uploaded again. */
    public static boolean isGap(TierExtent extent) {
        return extent.getKey().isEmpty();
    }

    /**
     * The extents and gaps of a new root, in offset order; empty if the disk has nothing to repair. Throws if an index is lost that
     * also lists other records, since a root without it would make garbage of their objects.
     *
     * @param tree may still have a lost index in its cache
     */
    public List<TierExtent> find(TierStore store, TierTree tree) throws TierException {
        KeySet stored = new KeySet();
        store.list(prefix, stored::add);
        Draft plan = new Draft();
        boolean isDamaged = isLost(content.getRootKey(), stored);
        try {
            for (TierExtent extent : tree.extents(content)) {
                isDamaged |= add(extent, tree, stored, plan);
            }
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE
                    || !isOnDisk(content.getStartOffset(), content.getEndOffset())) {
                throw failed;
            }
            return List.of(gap(content.getStartOffset(), content.getEndOffset()));
        }
        return isDamaged ? plan.extents : List.of();
    }

    /** Returns whether the extent is lost, or lists a lost object. */
    private boolean add(TierExtent extent, TierTree tree, KeySet stored, Draft plan) throws TierException {
        boolean isLocal = extent.getEndOffset() > localStartOffset && extent.getBaseOffset() < localEndOffset;
        boolean isDamaged = isLocal && plan.lostObjects < objectsMax && isLost(extent.getKey(), stored);
        // A root lists its pages first, so those above the disk are opened too.
        if (extent.getEndOffset() > localStartOffset && TierTree.isPage(extent)) {
            // A suspect root stands for any of its pages.
            return addPage(extent, tree, stored, plan) || isDamaged;
        }
        if (isDamaged) {
            addLost(extent, plan);
        } else {
            plan.extents.add(extent);
        }
        return isDamaged;
    }

    private boolean addPage(TierExtent page, TierTree tree, KeySet stored, Draft plan) throws TierException {
        List<TierExtent> objects;
        try {
            objects = tree.children(page, content.getStartOffset());
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE || !isOnDisk(firstOffset(page), page.getEndOffset())) {
                throw failed;
            }
            addLost(page, plan);
            return true;
        }
        boolean isDamaged = false;
        for (TierExtent object : objects) {
            isDamaged |= add(object, tree, stored, plan);
        }
        return isDamaged;
    }

    private void addLost(TierExtent extent, Draft draft) {
        List<TierExtent> plan = draft.extents;
        draft.lostObjects++;
        long fromOffset = firstOffset(extent);
        if (fromOffset < localStartOffset) {
            plan.add(extent.toBuilder().setEndOffset(localStartOffset).build());
            fromOffset = localStartOffset;
        } else if (!plan.isEmpty() && isGap(plan.get(plan.size() - 1))) {
            fromOffset = plan.remove(plan.size() - 1).getBaseOffset();
        }
        plan.add(gap(fromOffset, Math.min(localEndOffset, extent.getEndOffset())));
        if (localEndOffset < extent.getEndOffset()) {
            plan.add(extent.toBuilder().setBaseOffset(localEndOffset).build());
        }
    }

    private boolean isOnDisk(long fromOffset, long endOffset) {
        return fromOffset >= localStartOffset && endOffset <= localEndOffset;
    }

    private long firstOffset(TierExtent extent) {
        return Math.max(extent.getBaseOffset(), content.getStartOffset());
    }

    /** Adopted objects lie under another prefix. */
    private boolean isLost(String key, KeySet stored) {
        return key.equals(suspectKey) || (key.startsWith(prefix) && !stored.contains(key));
    }

    private static TierExtent gap(long baseOffset, long endOffset) {
        return TierExtent.newBuilder()
                .setBaseOffset(baseOffset)
                .setEndOffset(endOffset)
                .build();
    }
}
