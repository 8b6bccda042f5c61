// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a coordinator's records are stored in its partition.
 *
 * @param <R> a record
 * @param <S> the immutable state that the records add up to
 */
interface CoordinatorFormat<R, S> {
    /** The state before the first record. */
    S empty();

    byte[] key(R record);

    /** Null for a tombstone. */
    byte @Nullable [] value(R record);

    /** The state after a stored record. */
    S with(S state, byte[] key, byte @Nullable [] value);

    /** A record that changes no state. */
    R mark(int brokerId, int leaderEpoch);

    default ByteBuffer encode(List<R> records, long wallMs) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        for (R record : records) {
            builder.append(wallMs, key(record), value(record), List.of());
        }
        return builder.build(0, 0);
    }

    /**
     * The state after the records of the batches that lie below the offset. It applies only the last record of each key, which is what
     * compaction would leave, because a busy group overwrites a few keys thousands of times.
     */
    default S replay(S state, List<ByteBuffer> batches, long endOffset) {
        Map<ByteBuffer, byte @Nullable []> latest = new LinkedHashMap<>();
        for (ByteBuffer batch : batches) {
            for (RecordView view : BatchRecords.of(batch)) {
                byte[] key = view.keyCopy();
                if (view.offset() < endOffset && key != null) {
                    ByteBuffer wrapped = ByteBuffer.wrap(key);
                    latest.remove(wrapped);
                    latest.put(wrapped, view.valueCopy());
                }
            }
        }
        S replayed = state;
        for (Map.Entry<ByteBuffer, byte @Nullable []> record : latest.entrySet()) {
            replayed = with(replayed, record.getKey().array(), record.getValue());
        }
        return replayed;
    }
}
