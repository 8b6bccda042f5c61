// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.record.Batches;
import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Kafka stores the offset deltas of an uncompressed batch as its producer sent them, and gives the batch one offset for each record.
 * An import needs ascending deltas, so such records get those offsets in their order.
 */
final class OffsetDeltas {
    /** A record's delta can grow from one byte to five, and its length by one. */
    private static final int RECORD_GROWTH_BYTES = 5;

    private OffsetDeltas() {}

    /** Returns the same buffer unless one of its complete batches has wrong deltas. */
    static ByteBuffer repair(ByteBuffer batches) {
        List<ByteBuffer> repaired = new ArrayList<>();
        boolean changed = false;
        for (ByteBuffer batch : Batches.split(batches)) {
            ByteBuffer copy = renumbered(batch);
            changed |= copy != null;
            repaired.add(copy == null ? batch : copy);
        }
        if (!changed) {
            return batches;
        }
        ByteBuffer joined = ByteBuffer.allocate(
                repaired.stream().mapToInt(ByteBuffer::remaining).sum());
        repaired.forEach(joined::put);
        return joined.flip();
    }

    /** Null for a batch that needs no repair, or that the import will reject as corrupt. */
    private static @Nullable ByteBuffer renumbered(ByteBuffer batch) {
        int count = RecordBatch.count(batch);
        try {
            if (RecordBatch.codecId(batch) != Compression.NONE.id()
                    || RecordBatch.lastOffsetDelta(batch) != count - 1
                    || isNumbered(recordsOf(batch), count)
                    || Crc.compute(batch) != RecordBatch.crc(batch)) {
                return null;
            }
            return copy(batch, count);
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException malformed) {
            return null;
        }
    }

    private static boolean isNumbered(ByteBuffer records, int count) {
        boolean isNumbered = true;
        for (int index = 0; index < count; index++) {
            int length = ByteUtils.readVarint(records);
            int end = records.position() + Math.max(1, length);
            records.get();
            ByteUtils.readVarlong(records);
            isNumbered &= ByteUtils.readVarint(records) == index;
            records.position(end);
        }
        return isNumbered;
    }

    private static ByteBuffer copy(ByteBuffer batch, int count) {
        ByteBuffer in = recordsOf(batch);
        ByteBuffer out = ByteBuffer.allocate(batch.remaining() + count * RECORD_GROWTH_BYTES)
                .put(batch.slice(batch.position(), RecordBatch.HEADER_BYTES));
        for (int index = 0; index < count; index++) {
            int length = ByteUtils.readVarint(in);
            int start = in.position();
            in.get();
            ByteUtils.readVarlong(in);
            ByteBuffer head = in.slice(start, in.position() - start);
            ByteUtils.readVarint(in);
            ByteBuffer fields = in.slice(in.position(), start + length - in.position());
            in.position(start + length);
            ByteUtils.writeVarint(head.remaining() + ByteUtils.sizeOfVarint(index) + fields.remaining(), out);
            ByteUtils.writeVarint(index, out.put(head));
            out.put(fields);
        }
        out.put(in).flip().putInt(Long.BYTES, out.limit() - RecordBatch.LENGTH_OVERHEAD_BYTES);
        // Recomputes the checksum.
        RecordBatch.setProducer(
                out, RecordBatch.producerId(out), RecordBatch.producerEpoch(out), RecordBatch.baseSequence(out));
        return out;
    }

    private static ByteBuffer recordsOf(ByteBuffer batch) {
        return batch.slice(batch.position() + RecordBatch.HEADER_BYTES, batch.remaining() - RecordBatch.HEADER_BYTES);
    }
}
