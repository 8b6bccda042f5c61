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
 * <p>Those that precede a record are left out, because kafka-go panics on two in a row. Those at the end become a commit marker
 * at their last offset, because librdkafka and KafkaJS advance their positions only by records. The marker has no producer id
 * and is no abort, so it changes nothing in a client's list of aborted transactions.
 *
 * <p>Two clients deliver markers as messages: kafka-go, which uses Fetch version 10, and kafka-python 2.0, which uses version 4
 * and reads uncommitted. They get an empty batch instead. If the response has nothing else, they get a marker just below the
 * fetch offset, which they skip, in a batch that spans the rest: after a response without any record, kafka-go returns to offset
 * 1 and kafka-python throws.
 */
final class EmptyBatches {
    private static final int LENGTH_AT = 8;
    private static final int COUNT_AT = 57;
    private static final byte[] COMMIT_KEY = {0, 0, 0, 1};
    private static final byte[] COMMIT_VALUE = new byte[6];
    private static final int MARKER_MAX_BYTES = 128;
    private static final short KAFKA_PYTHON_VERSION = 4;
    private static final short KAFKA_GO_VERSION = 10;

    /** What a fetch has requested for one partition. */
    record Reader(short version, boolean readsCommitted, long fetchOffset, int maxBytes) {
        boolean mayDeliverMarkers() {
            return version == KAFKA_GO_VERSION || (version == KAFKA_PYTHON_VERSION && !readsCommitted);
        }
    }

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

    /** The batches to send for those that were read. Batches with records are not changed. */
    static ByteString toKafka(ByteString stored, Reader reader) {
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
            ByteBuffer tail = tail(header(stored, lastEmpty), parts.isEmpty(), reader);
            // A marker is larger than a placeholder. If it does not fit, the next fetch gets it.
            if (parts.isEmpty()
                    || parts.stream().mapToInt(ByteString::size).sum() + tail.remaining() <= reader.maxBytes()) {
                parts.add(UnsafeByteOperations.unsafeWrap(tail));
            }
        }
        return ByteString.copyFrom(parts);
    }

    private static ByteBuffer tail(ByteBuffer last, boolean isAlone, Reader reader) {
        long endOffset = RecordBatch.endOffset(last);
        int leaderEpoch = RecordBatch.leaderEpoch(last);
        long fetchOffset = reader.fetchOffset();
        if (!reader.mayDeliverMarkers()) {
            return marker(endOffset - 1, endOffset, leaderEpoch);
        } else if (isAlone && (reader.version() == KAFKA_PYTHON_VERSION || fetchOffset > 0)) {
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
