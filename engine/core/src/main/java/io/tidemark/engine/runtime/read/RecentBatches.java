// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.HeapSlice;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the most recently appended batches in their original buffers, so that caught-up followers are served without
 * mapping and copying the log's files. Cleared on every tick to bound memory. Shard thread only.
 */
public final class RecentBatches {
    /** Limits the number of objects when batches are small. */
    static final int MAX_COUNT = 256;
    /** More than a follower asks for at once is of little use. The last batch is held whatever its size. */
    static final int MAX_BYTES = 4 << 20;

    private final ArrayDeque<StampedBatch> batches = new ArrayDeque<>();
    private int heldBytes;
    private long endOffset;

    /** Caches an appended batch. The buffer must not be modified afterwards. */
    public void add(ByteBuffer batch, long stamp) {
        boolean isAlone = isAlone(batch);
        if (!isAlone || RecordBatch.baseOffset(batch) != endOffset) {
            forget();
        }
        if (!isAlone) {
            return;
        }
        batches.addLast(new StampedBatch(batch, stamp));
        heldBytes += batch.remaining();
        endOffset = RecordBatch.endOffset(batch);
        while (batches.size() > MAX_COUNT || (heldBytes > MAX_BYTES && batches.size() > 1)) {
            heldBytes -= batches.removeFirst().batch().remaining();
        }
    }

    /**
     * Whether the batch fills at least half of its array. Caching a slice of a fetch response would retain all of it.
     */
    private static boolean isAlone(ByteBuffer batch) {
        if (!batch.hasArray()) {
            return false;
        }
        int before = batch.arrayOffset() + batch.position();
        int behind = batch.array().length - before - batch.remaining();
        return before + behind <= batch.remaining();
    }

    public void forget() {
        batches.clear();
        heldBytes = 0;
    }

    /** Reads from the cache; null if no cached batch at the offset can be served. */
    public @Nullable LogSlice read(long offset, int maxBytes, long upperOffset) {
        List<StampedBatch> found = new ArrayList<>();
        long end = offset;
        int sizeBytes = 0;
        int passed = countBefore(offset);
        for (StampedBatch stamped : batches) {
            if (passed > 0) {
                passed--;
                continue;
            }
            ByteBuffer batch = stamped.batch();
            if (RecordBatch.baseOffset(batch) != end) {
                break;
            }
            boolean fits = found.isEmpty() || sizeBytes + batch.remaining() <= maxBytes;
            if (!fits || RecordBatch.endOffset(batch) > upperOffset) {
                break;
            }
            found.add(stamped);
            sizeBytes += batch.remaining();
            end = RecordBatch.endOffset(batch);
        }
        return found.isEmpty() ? null : new HeapSlice(sizeBytes, end, found);
    }

    /** Searches from the newest batch: a caught-up follower lacks few, and their headers are still in the CPU cache. */
    private int countBefore(long offset) {
        int count = batches.size();
        for (Iterator<StampedBatch> newest = batches.descendingIterator();
                newest.hasNext() && RecordBatch.baseOffset(newest.next().batch()) >= offset; ) {
            count--;
        }
        return count;
    }
}
