// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;

/** Finds the oldest record that a consumer has to read among consecutive batches. Markers and aborted records are none. */
final class OldestUnread implements ObjLongConsumer<ByteBuffer> {
    private static final long NONE = Long.MAX_VALUE;

    /** By producer id: when the first batch of a transaction without a marker arrived. */
    private final Map<Long, Long> undecidedMs = new HashMap<>();

    private long readableMs = NONE;

    @Override
    public void accept(ByteBuffer batch, long stamp) {
        if (RecordBatch.isControl(batch)) {
            Long firstMs = undecidedMs.remove(RecordBatch.producerId(batch));
            if (firstMs != null && TransactionMarker.of(batch).isCommit()) {
                readableMs = Math.min(readableMs, firstMs);
            }
        } else if (RecordBatch.count(batch) > 0 && RecordBatch.isTransactional(batch)) {
            undecidedMs.putIfAbsent(RecordBatch.producerId(batch), ArrivalStamp.timeMs(stamp));
        } else if (RecordBatch.count(batch) > 0) {
            readableMs = Math.min(readableMs, ArrivalStamp.timeMs(stamp));
        }
    }

    /** When it arrived; empty if there is none. An undecided record counts. */
    OptionalLong arrivalMs() {
        return LongStream.concat(undecidedMs.values().stream().mapToLong(Long::longValue), LongStream.of(readableMs))
                .filter(timeMs -> timeMs != NONE)
                .min();
    }

    /** Whether later batches cannot change {@link #arrivalMs}. */
    boolean isFinal() {
        return readableMs != NONE && arrivalMs().equals(OptionalLong.of(readableMs));
    }
}
