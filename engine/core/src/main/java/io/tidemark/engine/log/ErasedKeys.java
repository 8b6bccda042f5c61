// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The keys that are erased as a whole. Each copy compacts by itself, so it can have older values that the search has not seen. No metadata
 * may name the keys, so a log learns them from its own erased records. One thread.
 */
public final class ErasedKeys {
    private final HiddenRecords records;
    private final Map<ByteBuffer, Long> lastOffsets = new HashMap<>();
    private long endOffset;

    /** @param records the erased records of those keys */
    public ErasedKeys(HiddenRecords records) {
        this.records = records;
    }

    /** Whether a batch in the range can have a key to learn. */
    public boolean mayLearn(long baseOffset, long batchEndOffset) {
        return records.mayHide(baseOffset, batchEndOffset);
    }

    /** Notes the keys of the batch's erased records. */
    public void learn(ByteBuffer batch, long stamp) {
        if (records.extentOf(batch, stamp) == HiddenRecords.Extent.NONE) {
            return;
        }
        LongPredicate isErased = records.within(batch, stamp);
        for (RecordView record : BatchRecords.of(batch)) {
            ByteBuffer key = record.key();
            if (key != null && isErased.test(record.offset())) {
                ByteBuffer own = ByteBuffer.allocate(key.remaining())
                        .put(key.duplicate())
                        .flip();
                lastOffsets.merge(own, record.offset(), Math::max);
                endOffset = Math.max(endOffset, record.offset());
            }
        }
    }

    /** The older values lie below it; 0 if no key is known. */
    public long endOffset() {
        return endOffset;
    }

    /** The offsets of the older values in a batch. */
    LongPredicate olderIn(ByteBuffer batch) {
        Set<Long> older = new HashSet<>();
        if (RecordBatch.baseOffset(batch) < endOffset && !RecordBatch.isControl(batch)) {
            for (RecordView record : BatchRecords.of(batch)) {
                ByteBuffer key = record.key();
                if (key != null && record.offset() < lastOffsets.getOrDefault(key, 0L)) {
                    older.add(record.offset());
                }
            }
        }
        return older::contains;
    }
}
