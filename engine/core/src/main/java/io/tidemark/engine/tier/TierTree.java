// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierExtentKind;
import io.tidemark.v1.TierRoot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Reads a partition's objects: a root lists pages and data objects, a page lists data objects, and a data object's footer lists
 * its blocks. An extent never reaches beyond its parent, whatever its bytes hold. Every call may block. Thread-safe.
 */
public final class TierTree {
    private final TierStore store;
    private final IndexCache cache;

    /** Receives extents in offset order. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(TierExtent extent) throws TierException;
    }

    /** Reads everything from the store each time. */
    public TierTree(TierStore store) {
        this(store, new IndexCache(0));
    }

    public TierTree(TierStore store, IndexCache cache) {
        this.store = store;
        this.cache = cache;
    }

    public TierRoot root(String key) throws TierException {
        TierRoot root = cache.root(key);
        if (root == null) {
            root = TierFormat.root(key, store.get(key));
            cache.put(key, root);
        }
        return root;
    }

    /** The roots under a partition's prefix, newest first. */
    public List<TierKey> roots(String prefix) throws TierException {
        List<TierKey> roots = new ArrayList<>();
        store.list(prefix + TierKey.Kind.ROOT.label(), name -> {
            TierKey key = TierKey.parse(name);
            if (key != null) {
                roots.add(key);
            }
        });
        Collections.reverse(roots);
        return roots;
    }

    /** What a root holds below an offset, as a row or an adoption names it. */
    public TierContent content(String rootKey, long endOffset) throws TierException {
        TierContent content = Tiers.below(
                root(rootKey).getContent().toBuilder().setRootKey(rootKey).build(), endOffset);
        return content.toBuilder()
                .setSizeBytes(sizeBytes(extents(content), content.getStartOffset()))
                .build();
    }

    /** The pages and data objects of a row that have records between its start and its end. */
    public List<TierExtent> extents(TierContent content) throws TierException {
        if (content.getRootKey().isEmpty()) {
            return List.of();
        }
        return within(root(content.getRootKey()).getExtentsList(), content.getStartOffset(), content.getEndOffset());
    }

    /** The data objects of a page, or the blocks of a data object, that have records at or above the offset. */
    public List<TierExtent> children(TierExtent parent, long fromOffset) throws TierException {
        return within(index(parent), fromOffset, parent.getEndOffset());
    }

    private List<TierExtent> index(TierExtent parent) throws TierException {
        List<TierExtent> children = cache.index(parent.getKey());
        if (children == null) {
            children = TierFormat.index(parent, read(parent));
            cache.put(parent.getKey(), children);
        }
        return children;
    }

    public TierBlock block(TierExtent block) throws TierException {
        return TierBlock.of(block, read(block));
    }

    /** Visits the data objects among the extents and in their pages, from the one that holds the offset. Returns whether it saw all. */
    public boolean forEachObject(List<TierExtent> extents, long fromOffset, Visitor visitor) throws TierException {
        for (TierExtent extent : extents) {
            boolean continues = extent.getEndOffset() <= fromOffset
                    || (isPage(extent)
                            ? forEachObject(children(extent, fromOffset), fromOffset, visitor)
                            : visitor.visit(extent));
            if (!continues) {
                return false;
            }
        }
        return true;
    }

    /** The blocks of one data object, from the block that holds the offset on. */
    public List<TierExtent> blocksFrom(TierContent content, long offset) throws TierException {
        List<TierExtent> level = within(extents(content), offset, content.getEndOffset());
        String key = content.getRootKey();
        while (!level.isEmpty() && level.get(0).getBaseOffset() <= offset) {
            if (level.get(0).getKind() == TierExtentKind.TIER_EXTENT_KIND_BLOCK) {
                return level;
            }
            key = level.get(0).getKey();
            level = children(level.get(0), offset);
        }
        throw TierException.corrupt(key, "it does not list offset " + offset);
    }

    /** The batches between two offsets of the content. It reads no further block once it has {@code maxBytes}. */
    public List<StampedBatch> batches(TierContent content, long fromOffset, long toOffset, int maxBytes)
            throws TierException {
        List<StampedBatch> found = new ArrayList<>();
        long bytes = 0;
        long offset = fromOffset;
        while (offset < toOffset && bytes < maxBytes) {
            TierExtent extent = blocksFrom(content, offset).get(0);
            for (StampedBatch each : block(extent).batches(offset, Integer.MAX_VALUE, toOffset)) {
                found.add(each);
                bytes += each.batch().remaining();
            }
            offset = extent.getEndOffset();
        }
        return found;
    }

    /** The bytes of the extents' data objects that have records at or above the offset. */
    public long sizeBytes(List<TierExtent> extents, long fromOffset) throws TierException {
        long bytes = 0;
        for (TierExtent extent : extents) {
            boolean isPartial = isCut(extent) || (isPage(extent) && extent.getBaseOffset() < fromOffset);
            bytes += isPartial ? partialBytes(extent, fromOffset) : extent.getSizeBytes();
        }
        return bytes;
    }

    /** A lost data object must not stop the uploads, so it counts in full. */
    private long partialBytes(TierExtent extent, long fromOffset) throws TierException {
        try {
            return sizeBytes(children(extent, isPage(extent) ? fromOffset : 0), fromOffset);
        } catch (TierException failed) {
            if (isPage(extent) || failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
            return extent.getSizeBytes();
        }
    }

    /** Whether a page or data object holds void records above its extent's end. */
    static boolean isCut(TierExtent extent) {
        TierKey key = TierKey.parse(extent.getKey());
        return extent.getKind() != TierExtentKind.TIER_EXTENT_KIND_BLOCK
                && key != null
                && key.endOffset() > extent.getEndOffset();
    }

    public static boolean isPage(TierExtent extent) {
        return extent.getKind() == TierExtentKind.TIER_EXTENT_KIND_PAGE;
    }

    private byte[] read(TierExtent extent) throws TierException {
        return store.get(extent.getKey(), extent.getPosition(), extent.getLength());
    }

    private static List<TierExtent> within(List<TierExtent> extents, long fromOffset, long endOffset) {
        return extents.stream()
                .filter(extent ->
                        Math.min(extent.getEndOffset(), endOffset) > fromOffset && extent.getBaseOffset() < endOffset)
                .map(extent -> extent.getEndOffset() <= endOffset
                        ? extent
                        : extent.toBuilder().setEndOffset(endOffset).build())
                .toList();
    }
}
