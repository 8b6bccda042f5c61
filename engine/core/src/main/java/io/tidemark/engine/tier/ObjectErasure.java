// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.HeapSlice;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds and rewrites the data objects that have erased records. Blocks. */
public record ObjectErasure(TierStore store, TierTree tree, Erasure erasure) {
    /** Whether the object has any, or records above the end that a failback has given it. */
    public boolean changes(TierExtent object) throws TierException {
        if (TierTree.isCut(object)) {
            return true;
        } else if (!erasure.mayChange(object.getBaseOffset(), object.getEndOffset())) {
            return false;
        }
        for (TierExtent block : tree.children(object, 0)) {
            if (erasure.mayChange(block.getBaseOffset(), block.getEndOffset())
                    && tree.block(block).batches().stream()
                            .anyMatch(each -> erasure.changes(each.batch(), each.stamp()))) {
                return true;
            }
        }
        return false;
    }

    /** The object with the same blocks, stamps and markers, but without those records. */
    public ObjectWriter.Written rewrite(TierExtent object, String key) throws TierException {
        List<TierExtent> blocks = tree.children(object, object.getBaseOffset());
        ObjectWriter writer = new ObjectWriter(blocks.get(0).getBaseOffset());
        for (TierExtent extent : blocks) {
            TierBlock block = tree.block(extent);
            List<StampedBatch> left = block.batches().stream()
                    .map(each -> new StampedBatch(erasure.apply(each.batch(), each.stamp()), each.stamp()))
                    .toList();
            int sizeBytes =
                    left.stream().mapToInt(each -> each.batch().remaining()).sum();
            long endOffset = RecordBatch.endOffset(left.get(left.size() - 1).batch());
            writer.add(new HeapSlice(sizeBytes, endOffset, left), block.transactions(), block.mayBeInTransaction());
        }
        return writer.finish(key);
    }

    /** The data objects under the prefixes that the content does not list. Nobody reads them, so any may have the records. */
    public List<String> unlisted(TierContent content, List<String> prefixes) throws TierException {
        Set<String> stored = new TreeSet<>();
        for (String prefix : prefixes) {
            store.list(prefix + TierKey.Kind.DATA.label(), stored::add);
        }
        tree.forEachObject(tree.extents(content), content.getStartOffset(), object -> {
            stored.remove(object.getKey());
            return true;
        });
        return new ArrayList<>(stored);
    }
}
