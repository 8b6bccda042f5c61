// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierExtentKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Reads the objects of one partition, and checks that they hold every offset of its row. It continues after a bad object. Retention
 * may delete objects meanwhile, so a failure counts only if the partition's current row still needs the object.
 */
public final class PartitionCheck {
    private final TierTree tree;
    private final boolean readsBlocks;
    private final LongConsumer progress;
    private final List<Problem> problems = new ArrayList<>();
    private Supplier<TierContent> row = TierContent::getDefaultInstance;
    private TierContent content = TierContent.getDefaultInstance();
    private long offset;
    private long objects;
    private long bytes;

    /** The offsets {@code [startOffset, endOffset)} cannot be read. The message names the object. */
    public record Problem(long startOffset, long endOffset, String message) {}

    /** What was checked. */
    public record Result(long objects, long bytes, List<Problem> problems) {}

    /**
     * A check that can run once.
     *
     * @param readsBlocks false to read only the indexes, which shows that each object exists and has its size
     * @param progress receives the size of each checked object
     */
    public PartitionCheck(TierStore store, boolean readsBlocks, LongConsumer progress) {
        this.tree = new TierTree(store);
        this.readsBlocks = readsBlocks;
        this.progress = progress;
    }

    /**
     * Checks {@code first}, or its successors from {@code current} where it has been replaced.
     *
     * @throws TierException only if the store is unavailable
     */
    public Result run(TierContent first, Supplier<TierContent> current) throws TierException {
        row = current;
        content = first;
        boolean isComplete = false;
        while (!isComplete) {
            offset = Math.max(offset, content.getStartOffset());
            isComplete = checkAll(() -> tree.extents(content), content.getEndOffset(), content.getRootKey());
        }
        return new Result(objects, bytes, List.copyOf(problems));
    }

    private interface Index {
        List<TierExtent> read() throws TierException;
    }

    /** Checks what an index lists up to an offset. Returns false if the check must restart from a newer root. */
    private boolean checkAll(Index index, long endOffset, String key) throws TierException {
        try {
            for (TierExtent extent : index.read()) {
                if (extent.getBaseOffset() > offset) {
                    report(extent.getBaseOffset(), unlisted(key));
                }
                if (extent.getEndOffset() > offset && !check(extent)) {
                    return false;
                }
            }
            if (offset < endOffset) {
                throw unlisted(key);
            }
        } catch (TierException e) {
            if (e.kind() == TierException.Kind.UNAVAILABLE) {
                throw e;
            }
            TierContent now = row.get();
            boolean isReplaced = !now.getRootKey().equals(content.getRootKey());
            if ((offset < endOffset && now.getStartOffset() >= endOffset) || (isReplaced && !listsData(now, key))) {
                content = now;
                return false;
            }
            report(endOffset, e);
        }
        return true;
    }

    private boolean check(TierExtent extent) throws TierException {
        if (extent.getKind() == TierExtentKind.TIER_EXTENT_KIND_BLOCK) {
            if (readsBlocks) {
                checkBatches(extent);
            }
            offset = extent.getEndOffset();
            return true;
        }
        if (!TierTree.isPage(extent)) {
            objects++;
            bytes += extent.getSizeBytes();
            progress.accept(extent.getSizeBytes());
        }
        return checkAll(() -> tree.children(extent, offset), extent.getEndOffset(), extent.getKey());
    }

    private void checkBatches(TierExtent block) throws TierException {
        long next = block.getBaseOffset();
        for (StampedBatch stamped : tree.block(block).batches()) {
            ByteBuffer batch = stamped.batch();
            if (RecordBatch.baseOffset(batch) > next || Crc.compute(batch) != RecordBatch.crc(batch)) {
                throw TierException.corrupt(block.getKey(), "it has no intact batch at offset " + next);
            }
            next = RecordBatch.endOffset(batch);
        }
        if (next < block.getEndOffset()) {
            throw TierException.corrupt(block.getKey(), "it has no batch at offset " + next);
        }
    }

    /** Whether a newer root still has the data object for the current offset, and has not merged it. */
    private boolean listsData(TierContent newer, String key) throws TierException {
        List<String> first = new ArrayList<>();
        try {
            tree.forEachObject(tree.extents(newer), offset, object -> !first.add(object.getKey()));
        } catch (TierException e) {
            if (e.kind() == TierException.Kind.UNAVAILABLE) {
                throw e;
            }
        }
        return first.contains(key);
    }

    private TierException unlisted(String key) {
        return TierException.corrupt(key, "it does not list offset " + offset);
    }

    private void report(long endOffset, TierException failure) {
        problems.add(new Problem(offset, endOffset, failure.getMessage()));
        offset = endOffset;
    }
}
