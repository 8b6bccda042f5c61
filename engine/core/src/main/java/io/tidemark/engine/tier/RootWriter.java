// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExpiry;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierExtentKind;
import io.tidemark.v1.TierIndex;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Writes the objects of one commit: data objects, then any pages that they fill, and the root last. One thread at a time. */
public final class RootWriter {
    /** The data objects in a page. A root is rewritten with every commit, so it lists no more than these itself. */
    static final int PAGE_OBJECTS = 256;

    private final TierStore store;
    private final IndexCache cache;
    private final TierTree tree;
    private final String prefix;
    private final TierRecord row;
    private final LongSupplier random;
    private final List<TierExtent> added = new ArrayList<>();
    private final Set<String> unreadable = new HashSet<>();

    /** What the next root lists before the added objects. */
    private @Nullable List<TierExtent> kept;

    /** For the commit that will replace the row. */
    public RootWriter(TierStore store, IndexCache cache, String prefix, TierRecord row, LongSupplier random) {
        this.store = store;
        this.cache = cache;
        this.tree = new TierTree(store, cache);
        this.prefix = prefix;
        this.row = row;
        this.random = random;
    }

    /** Where the next data object begins. */
    public long endOffset() {
        return added.isEmpty()
                ? row.getContent().getEndOffset()
                : added.get(added.size() - 1).getEndOffset();
    }

    public int objectCount() {
        return added.size();
    }

    /** A key that no earlier attempt has used. */
    public String newKey(TierKey.Kind kind, long endOffset) {
        return new TierKey(prefix, kind, row.getVersion() + 1, endOffset, random.getAsLong()).toString();
    }

    public void upload(ObjectWriter.Written object) throws TierException {
        store.put(object.extent().getKey(), object.bytes());
        add(object.extent());
    }

    /** Appends a data object that is in the store. */
    public void add(TierExtent object) {
        added.add(object);
    }

    /**
     * The next committed objects to {@link #merge}; empty for none. Pages never change, another cluster's objects are deleted by other
     * rules, and an object that the row holds only in part stays as it is.
     */
    public List<TierExtent> nextMerge(MergePolicy policy) throws TierException {
        return policy.run(
                kept(),
                extent -> !TierTree.isPage(extent)
                        && extent.getKey().startsWith(prefix)
                        && extent.getBaseOffset() >= row.getContent().getStartOffset()
                        && !unreadable.contains(extent.getKey())
                        && !TierTree.isCut(extent));
    }

    /**
     * Writes one object for the run, which the next root lists instead. If one of the run is missing or corrupt, nothing changes, and
     * later runs leave it out.
     */
    public void merge(List<TierExtent> run, int blockBytes) throws TierException {
        ObjectMerge merge = new ObjectMerge(run.get(0).getBaseOffset(), blockBytes);
        for (TierExtent source : run) {
            try {
                merge.add(source, store.get(source.getKey()));
            } catch (TierException failed) {
                if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                    throw failed;
                }
                unreadable.add(source.getKey());
                return;
            }
        }
        ObjectWriter.Written merged =
                merge.finish(newKey(TierKey.Kind.DATA, run.get(run.size() - 1).getEndOffset()));
        store.put(merged.extent().getKey(), merged.bytes());
        int from = Collections.indexOfSubList(kept(), run);
        kept().subList(from, from + run.size()).clear();
        kept().add(from, merged.extent());
    }

    private List<TierExtent> kept() throws TierException {
        List<TierExtent> extents = kept;
        if (extents == null) {
            extents = new ArrayList<>();
            addUncut(tree.extents(row.getContent()), extents);
            kept = extents;
        }
        return extents;
    }

    /** Whether a new root would add objects, raise the start, release objects, or replace that of another cluster. */
    public boolean hasChanges() throws TierException {
        TierContent content = row.getContent();
        return !added.isEmpty()
                || (!content.getRootKey().isEmpty() && isOutdated(content))
                || tree.sizeBytes(tree.extents(content), content.getStartOffset()) != content.getSizeBytes();
    }

    private boolean isOutdated(TierContent content) throws TierException {
        return !content.getRootKey().startsWith(prefix)
                || tree.root(content.getRootKey()).getContent().getStartOffset() < content.getStartOffset();
    }

    /**
     * If the row has no root any more, writes an empty one for takeovers, which would otherwise use the previous root until
     * it is deleted. The empty one is garbage, and goes with that.
     */
    public void markEmpty(TierRoot description) throws TierException {
        if (row.getVersion() == 0 || !row.getContent().getRootKey().isEmpty()) {
            return;
        }
        List<TierKey> roots = tree.roots(prefix);
        if (!roots.isEmpty() && roots.get(0).version() < row.getVersion()) {
            TierKey key = new TierKey(prefix, TierKey.Kind.ROOT, row.getVersion(), endOffset(), random.getAsLong());
            store.put(
                    key.toString(),
                    TierFormat.encode(
                            description.toBuilder().setContent(row.getContent()).build()));
        }
    }

    /**
     * Writes the root, and returns the row's next content.
     *
     * @param description the root without content and extents
     * @param localEpochs the leader epochs of the added objects
     */
    public TierContent finish(TierRoot description, List<EpochHistory.Start> localEpochs, long compactedEndOffset)
            throws TierException {
        return finish(kept(), withLastExpiry(description), localEpochs, compactedEndOffset);
    }

    /** A leader knows only the deletions of its own epoch. */
    private TierRoot withLastExpiry(TierRoot description) throws TierException {
        String key = row.getContent().getRootKey();
        TierExpiry last =
                key.isEmpty() ? description.getExpiry() : tree.root(key).getExpiry();
        return last.getEndOffset() > description.getExpiry().getEndOffset()
                ? description.toBuilder().setExpiry(last).build()
                : description;
    }

    /** As the other method, with other extents for the row's offsets. */
    public TierContent finish(
            List<TierExtent> listed,
            TierRoot description,
            List<EpochHistory.Start> localEpochs,
            long compactedEndOffset)
            throws TierException {
        TierContent old = row.getContent();
        List<TierExtent> extents = new ArrayList<>();
        addUncut(listed, extents);
        extents.addAll(added);
        long sizeBytes = tree.sizeBytes(extents, old.getStartOffset());
        int firstObject = (int) extents.stream().filter(TierTree::isPage).count();
        for (; extents.size() - firstObject > PAGE_OBJECTS; firstObject++) {
            List<TierExtent> objects = extents.subList(firstObject, firstObject + PAGE_OBJECTS);
            TierExtent page = writePage(objects);
            objects.clear();
            extents.add(firstObject, page);
        }
        TierContent.Builder content = TierContent.newBuilder()
                .setStartOffset(old.getStartOffset())
                .setEndOffset(endOffset())
                .setSizeBytes(sizeBytes)
                .setMaxTimestampMs(TierFormat.summary(extents).getMaxTimestampMs())
                .setNewestMs(extents.stream()
                        .map(TierFormat::retained)
                        .mapToLong(RetainedSegment::newestMs)
                        .max()
                        .orElseThrow())
                .setCompactedEndOffset(Math.max(old.getCompactedEndOffset(), compactedEndOffset));
        TierEpochs.write(old, localEpochs, content);
        TierRoot root = description.toBuilder()
                .setContent(content)
                .addAllExtents(extents)
                .build();
        String key = newKey(TierKey.Kind.ROOT, endOffset());
        store.put(key, TierFormat.encode(root));
        cache.put(key, root);
        return content.setRootKey(key).build();
    }

    /** After a failback, the last page is listed by its objects again, and the last object with the size that is left. */
    private void addUncut(List<TierExtent> from, List<TierExtent> to) throws TierException {
        for (TierExtent extent : from) {
            if (!TierTree.isCut(extent)) {
                to.add(extent);
            } else if (TierTree.isPage(extent)) {
                addUncut(tree.children(extent, row.getContent().getStartOffset()), to);
            } else {
                to.add(extent.toBuilder()
                        .setSizeBytes(tree.sizeBytes(List.of(extent), 0))
                        .build());
            }
        }
    }

    private TierExtent writePage(List<TierExtent> objects) throws TierException {
        byte[] bytes = TierIndex.newBuilder().addAllExtents(objects).build().toByteArray();
        TierExtent.Builder page = TierFormat.summary(objects);
        page.setKind(TierExtentKind.TIER_EXTENT_KIND_PAGE)
                .setKey(newKey(TierKey.Kind.PAGE, page.getEndOffset()))
                .setLength(bytes.length)
                .setCrc(TierFormat.crc(bytes, 0, bytes.length));
        store.put(page.getKey(), bytes);
        return page.build();
    }
}
