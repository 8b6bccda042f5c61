// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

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
 * The batches that were appended last, where they came in. Followers that keep up fetch just these, and what lies here need
 * not be mapped and copied out of the log's files for each of them. Forgotten with the next tick, so that a node holds little
 * more than it took in since. Shard's thread only.
 */
final class RecentBatches {
    /** A partition of small batches is to hold few objects. */
    static final int MAX_COUNT = 256;
    /** More than a follower asks for at once is of little use. The last batch is held whatever its size. */
    static final int MAX_BYTES = 4 << 20;

    private final ArrayDeque<StampedBatch> batches = new ArrayDeque<>();
    private int heldBytes;
    private long endOffset;

    /** The log has this batch now; nobody writes to the buffer any more. */
    void add(ByteBuffer batch, long stamp) {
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

    /** Of a batch that lies among others, as those do that a follower fetched, all of their array would be kept. */
    private static boolean isAlone(ByteBuffer batch) {
        if (!batch.hasArray()) {
            return false;
        }
        int before = batch.arrayOffset() + batch.position();
        int behind = batch.array().length - before - batch.remaining();
        return before + behind <= batch.remaining();
    }

    void forget() {
        batches.clear();
        heldBytes = 0;
    }

    /** What the log would give, if all of it is here; else null. */
    @Nullable
    LogSlice read(long offset, int maxBytes, long upperOffset) {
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

    /** From the newest on, of which who keeps up lacks few, and whose headers the processor still has at hand. */
    private int countBefore(long offset) {
        int count = batches.size();
        for (Iterator<StampedBatch> newest = batches.descendingIterator();
                newest.hasNext() && RecordBatch.baseOffset(newest.next().batch()) >= offset; ) {
            count--;
        }
        return count;
    }
}
