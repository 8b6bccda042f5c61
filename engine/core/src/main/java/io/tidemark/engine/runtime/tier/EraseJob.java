// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.tier.ObjectErasure;
import io.tidemark.engine.tier.ObjectWriter;
import io.tidemark.engine.tier.RootWriter;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the objects that have erased records, one in each step, and then writes a root with the same bounds. If there are none, it
 * finds the garbage that may still have them instead.
 */
public final class EraseJob implements TierJob {
    private static final int OBJECTS_MAX = 64;

    private final TierRecord row;
    private final String prefix;
    private final TierRoot description;
    private final Erasure erasure;
    private final List<TierExtent> objects = new ArrayList<>();
    private boolean isListed;
    private int next;
    private int replaced;
    private long firstChangedOffset = Long.MAX_VALUE;
    private volatile @Nullable List<String> garbage;

    public EraseJob(TierRecord row, String prefix, TierRoot description, Erasure erasure) {
        this.row = row;
        this.prefix = prefix;
        this.description = description;
        this.erasure = erasure;
    }

    /** The partition's own prefix, and then those whose objects it has adopted. */
    public static List<String> prefixes(TierRecord row, String prefix) {
        return Stream.concat(Stream.of(prefix), row.getAdoptedPrefixesList().stream())
                .toList();
    }

    /** The keys of that garbage; null unless the job has found the row's own objects clean. */
    public @Nullable List<String> garbage() {
        return garbage;
    }

    @Override
    public Step step(AttachedTier tier) throws TierException {
        TierContent content = row.getContent();
        if (!isListed) {
            objects.clear();
            tier.tree.forEachObject(tier.tree.extents(content), content.getStartOffset(), objects::add);
            isListed = true;
        }
        ObjectErasure eraser = new ObjectErasure(tier.store, tier.tree, erasure);
        RootWriter root = new RootWriter(tier.store, tier.indexes, prefix, row, tier.setup.random());
        for (; next < objects.size() && replaced < OBJECTS_MAX; next++) {
            if (eraser.changes(objects.get(next))) {
                replace(tier, eraser, root);
                return new More();
            }
        }
        if (replaced == 0) {
            garbage = eraser.unlisted(content, prefixes(row, prefix));
            return new Done(null, null);
        }
        TierContent changed = root.finish(extents(tier), description, List.of(), content.getCompactedEndOffset());
        return new Done(TierChange.newBuilder().setContent(changed).build(), null);
    }

    private void replace(AttachedTier tier, ObjectErasure eraser, RootWriter root) throws TierException {
        TierExtent object = objects.get(next);
        Runnable release = tier.holdForUpload(2 * (int) object.getSizeBytes());
        try {
            ObjectWriter.Written written =
                    eraser.rewrite(object, root.newKey(TierKey.Kind.DATA, object.getEndOffset()));
            tier.store.put(written.extent().getKey(), written.bytes());
            objects.set(next++, written.extent());
        } finally {
            release.run();
        }
        firstChangedOffset = Math.min(firstChangedOffset, object.getBaseOffset());
        replaced++;
    }

    /** A root lists its pages first, so only those before the first new object stay. */
    private List<TierExtent> extents(AttachedTier tier) throws TierException {
        List<TierExtent> extents = new ArrayList<>(tier.tree.extents(row.getContent()).stream()
                .takeWhile(extent -> TierTree.isPage(extent) && extent.getEndOffset() <= firstChangedOffset)
                .toList());
        long pagedEnd = extents.isEmpty() ? 0 : extents.get(extents.size() - 1).getEndOffset();
        objects.stream().filter(object -> object.getEndOffset() > pagedEnd).forEach(extents::add);
        return extents;
    }
}
