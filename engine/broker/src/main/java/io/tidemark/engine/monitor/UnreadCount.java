// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;

/** Counts the records that a consumer gets from consecutive batches. Those of an undecided transaction count. */
final class UnreadCount implements ObjLongConsumer<ByteBuffer> {
    private final long fromOffset;
    private final HiddenRecords hidden;
    private final Map<Long, Long> undecidedByProducer = new HashMap<>();
    private long records;

    UnreadCount(long fromOffset, HiddenRecords hidden) {
        this.fromOffset = fromOffset;
        this.hidden = hidden;
    }

    @Override
    public void accept(ByteBuffer batch, long stamp) {
        if (RecordBatch.isControl(batch)) {
            Long undecided = undecidedByProducer.remove(RecordBatch.producerId(batch));
            if (undecided != null && !TransactionMarker.of(batch).isCommit()) {
                records -= undecided;
            }
        } else if (RecordBatch.count(batch) > 0) {
            long visible = visible(batch, stamp);
            records += visible;
            if (RecordBatch.isTransactional(batch)) {
                undecidedByProducer.merge(RecordBatch.producerId(batch), visible, Long::sum);
            }
        }
    }

    /** Only a batch that is both compacted and partly wanted is decompressed. */
    private long visible(ByteBuffer batch, long stamp) {
        long baseOffset = RecordBatch.baseOffset(batch);
        long endOffset = RecordBatch.endOffset(batch);
        if (baseOffset >= fromOffset && hidden.extentOf(batch, stamp) == HiddenRecords.Extent.NONE) {
            return RecordBatch.count(batch);
        }
        LongPredicate isVisible = hidden.within(batch, stamp).negate().and(offset -> offset >= fromOffset);
        if (RecordBatch.count(batch) == endOffset - baseOffset) {
            return LongStream.range(baseOffset, endOffset).filter(isVisible).count();
        }
        long visible = 0;
        for (RecordView record : BatchRecords.of(batch)) {
            visible += isVisible.test(record.offset()) ? 1 : 0;
        }
        return visible;
    }

    long records() {
        return records;
    }
}
