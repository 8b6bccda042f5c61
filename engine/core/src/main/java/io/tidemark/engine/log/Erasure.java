// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * What a pass removes from a partition's stored batches. Besides the erased records, that is all which no reader can get any more: no
 * search could have found the same content there. Batches keep their headers, so offsets, epochs and producer state stay as they are.
 *
 * @param startOffset the records below it are deleted
 * @param voidFromOffset the batches that a failover has voided lie between this offset and the next
 */
public record Erasure(
        HiddenRecords records,
        long startOffset,
        long voidFromOffset,
        long voidEndOffset,
        Predicate<ByteBuffer> isVoid,
        ErasedKeys keys) {
    /** One that erases no whole keys. */
    public Erasure(
            HiddenRecords records,
            long startOffset,
            long voidFromOffset,
            long voidEndOffset,
            Predicate<ByteBuffer> isVoid) {
        this(records, startOffset, voidFromOffset, voidEndOffset, isVoid, new ErasedKeys(HiddenRecords.NONE));
    }

    /** Only the erased records. */
    public static Erasure of(HiddenRecords records) {
        return new Erasure(records, 0, 0, 0, batch -> false);
    }

    /** Whether it can change a batch in the range. */
    public boolean mayChange(long baseOffset, long endOffset) {
        return baseOffset < Math.max(startOffset, keys.endOffset())
                || (baseOffset < voidEndOffset && endOffset > voidFromOffset)
                || records.mayHide(baseOffset, endOffset);
    }

    /** Reads only the header. */
    public boolean mayChange(ByteBuffer batch, long stamp) {
        return RecordBatch.count(batch) > 0
                && (RecordBatch.baseOffset(batch) < Math.max(startOffset, keys.endOffset())
                        || isVoid.test(batch)
                        || records.extentOf(batch, stamp) != HiddenRecords.Extent.NONE);
    }

    /** Returns the batch itself if it stays as it is. */
    public ByteBuffer apply(ByteBuffer batch, long stamp) {
        if (!mayChange(batch, stamp)) {
            return batch;
        }
        long keptFrom = isVoid.test(batch) ? Long.MAX_VALUE : startOffset;
        return BatchSubset.without(
                batch, records.within(batch, stamp).or(keys.olderIn(batch)).or(offset -> offset < keptFrom));
    }

    /** Whether {@link #apply} would remove a record. */
    public boolean changes(ByteBuffer batch, long stamp) {
        return RecordBatch.count(apply(batch, stamp)) < RecordBatch.count(batch);
    }
}
