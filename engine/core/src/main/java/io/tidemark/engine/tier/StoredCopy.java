// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Establishes that the store has the records that a disk is about to give up. The row only shows that it once had them. Nothing is
 * taken from a cache. Blocks.
 *
 * @param readsBlocks false to read only the footers, which shows that each object exists and has its size
 */
public record StoredCopy(TierStore store, boolean readsBlocks) {
    /** The other partitions get a turn after so many objects. */
    private static final int OBJECTS_MAX = 16;

    /** The store has the records below the offset. The loss, if there is one, begins there. */
    public record Result(long endOffset, @Nullable Loss loss) {}

    /** An object is missing or corrupt, and the offsets up to {@code endOffset} depend on it. */
    public record Loss(String key, long endOffset, String message) {}

    /** Checks the content's objects from one offset towards another. Throws only if the store is unavailable. */
    public Result verify(TierContent content, long fromOffset, long toOffset) throws TierException {
        TierTree tree = new TierTree(store);
        List<TierExtent> objects = new ArrayList<>();
        Loss loss = null;
        try {
            tree.forEachObject(tree.extents(content), fromOffset, object -> {
                objects.add(object);
                return object.getEndOffset() < toOffset && objects.size() < OBJECTS_MAX;
            });
        } catch (TierException failed) {
            loss = loss(content.getRootKey(), content.getEndOffset(), failed);
        }
        long endOffset = fromOffset;
        for (TierExtent object : objects) {
            try {
                verify(object, tree);
            } catch (TierException failed) {
                return new Result(endOffset, loss(object.getKey(), object.getEndOffset(), failed));
            }
            endOffset = object.getEndOffset();
        }
        return new Result(endOffset, loss);
    }

    private void verify(TierExtent object, TierTree tree) throws TierException {
        if (!readsBlocks) {
            List<TierExtent> unused = tree.children(object, 0);
            return;
        }
        int footerAt = Math.toIntExact(object.getPosition());
        byte[] bytes = store.get(object.getKey(), 0, footerAt + object.getLength());
        for (TierExtent block : TierFormat.index(object, Arrays.copyOfRange(bytes, footerAt, bytes.length))) {
            if (TierFormat.crc(bytes, (int) block.getPosition(), block.getLength()) != block.getCrc()) {
                throw TierException.corrupt(object.getKey(), "the checksum of a block does not match");
            }
        }
    }

    private static Loss loss(String key, long endOffset, TierException failed) throws TierException {
        if (failed.kind() == TierException.Kind.UNAVAILABLE) {
            throw failed;
        }
        return new Loss(key, endOffset, failed.getMessage());
    }
}
