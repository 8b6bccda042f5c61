// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * Translates the batches without records that compaction and imports leave where Kafka has gaps or transaction markers.
 *
 * <p>Those that precede a record are left out, because kafka-go panics on two in a row. Those at the end become one batch, so
 * that the client's position reaches the end of the log. If there is nothing else, its form depends on the Fetch version:
 *
 * <ul>
 *   <li>From 12, an empty control batch. librdkafka takes any other batch without messages as a sign that its fetch size is
 *       too small, doubles it and finally reports an error.
 *   <li>In 11, a commit marker at the last offset, because KafkaJS advances only by records.
 *   <li>In 10, a commit marker just below the fetch offset, in a batch that spans the rest. kafka-go returns to offset 1 after a
 *       response without any record, and delivers a marker as a message unless it precedes the position.
 *   <li>In 4, the same, even at offset 0. kafka-python 2.0 throws on a response without any record.
 *   <li>Otherwise a plain empty batch, because some of these clients do not know control batches.
 * </ul>
 */
final class EmptyBatches {
    private static final int LENGTH_AT = 8;
    private static final int COUNT_AT = 57;
    private static final byte[] COMMIT_KEY = {0, 0, 0, 1};
    private static final byte[] COMMIT_VALUE = new byte[6];
    private static final int MARKER_MAX_BYTES = 128;

    private EmptyBatches() {}

    /** A copy of the last batch's header if there are batches and none has a record; otherwise null. */
    static @Nullable ByteString lastIfAllEmpty(ByteString stored) {
        int last = -1;
        for (int at = 0; at < stored.size(); at = next(stored, at)) {
            if (intAt(stored, at + COUNT_AT) > 0) {
                return null;
            }
            last = at;
        }
        return last < 0 ? null : ByteString.copyFrom(header(stored, last));
    }

    /** The batches to send for those that were read from {@code fetchOffset}. Batches with records are not changed. */
    static ByteString toKafka(ByteString stored, long fetchOffset, short version) {
        List<ByteString> parts = new ArrayList<>();
        int runStart = 0;
        int lastEmpty = -1;
        for (int at = 0; at < stored.size(); at = next(stored, at)) {
            if (intAt(stored, at + COUNT_AT) == 0) {
                if (at > runStart) {
                    parts.add(stored.substring(runStart, at));
                }
                runStart = next(stored, at);
                lastEmpty = at;
            }
        }
        if (lastEmpty < 0) {
            return stored;
        }
        if (runStart < stored.size()) {
            parts.add(stored.substring(runStart));
        } else {
            ByteBuffer last = header(stored, lastEmpty);
            parts.add(UnsafeByteOperations.unsafeWrap(
                    parts.isEmpty() ? alone(last, fetchOffset, version) : plain(last, fetchOffset)));
        }
        return ByteString.copyFrom(parts);
    }

    private static ByteBuffer alone(ByteBuffer last, long fetchOffset, short version) {
        long endOffset = RecordBatch.endOffset(last);
        int leaderEpoch = RecordBatch.leaderEpoch(last);
        if (version >= 12) {
            return emptyControlBatch(endOffset - 1, leaderEpoch);
        } else if (version == 11) {
            return marker(endOffset - 1, endOffset, leaderEpoch);
        } else if (version == 4 || (version == 10 && fetchOffset > 0)) {
            long spanned = Math.min(endOffset - fetchOffset, Integer.MAX_VALUE - 1);
            return marker(fetchOffset - 1, fetchOffset + spanned, leaderEpoch);
        }
        return plain(last, fetchOffset);
    }

    /** Older versions of sarama continue behind the first offset of an empty batch, so it must not begin too early. */
    private static ByteBuffer plain(ByteBuffer last, long fetchOffset) {
        return BatchSubset.placeholder(
                Math.max(fetchOffset, RecordBatch.baseOffset(last)),
                RecordBatch.endOffset(last),
                RecordBatch.leaderEpoch(last));
    }

    private static ByteBuffer emptyControlBatch(long offset, int leaderEpoch) {
        ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.MAGIC,
                RecordBatch.NO_PRODUCER_ID,
                DefaultRecordBatch.NO_PRODUCER_EPOCH,
                DefaultRecordBatch.NO_SEQUENCE,
                offset,
                offset,
                leaderEpoch,
                TimestampType.CREATE_TIME,
                DefaultRecordBatch.NO_TIMESTAMP,
                /* isTransactional= */ false,
                /* isControlRecord= */ true);
        return batch.flip();
    }

    private static ByteBuffer marker(long offset, long endOffset, int leaderEpoch) {
        try (MemoryRecordsBuilder batch = MemoryRecords.builder(
                ByteBuffer.allocate(MARKER_MAX_BYTES),
                RecordBatch.MAGIC,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                offset,
                DefaultRecordBatch.NO_TIMESTAMP,
                RecordBatch.NO_PRODUCER_ID,
                DefaultRecordBatch.NO_PRODUCER_EPOCH,
                DefaultRecordBatch.NO_SEQUENCE,
                /* isTransactional= */ false,
                /* isControlBatch= */ true,
                leaderEpoch)) {
            batch.appendControlRecordWithOffset(offset, new SimpleRecord(COMMIT_KEY, COMMIT_VALUE));
            batch.overrideLastOffset(endOffset - 1);
            return batch.build().buffer();
        }
    }

    private static ByteBuffer header(ByteString stored, int at) {
        return stored.substring(at, at + RecordBatch.HEADER_BYTES).asReadOnlyByteBuffer();
    }

    private static int next(ByteString stored, int at) {
        return at
                + Math.max(RecordBatch.HEADER_BYTES, RecordBatch.LENGTH_OVERHEAD_BYTES + intAt(stored, at + LENGTH_AT));
    }

    /** Without an object for each batch, since every response passes here. */
    private static int intAt(ByteString bytes, int at) {
        int value = 0;
        for (int i = at; i < at + Integer.BYTES; i++) {
            value = value << Byte.SIZE | Byte.toUnsignedInt(bytes.byteAt(i));
        }
        return value;
    }
}
