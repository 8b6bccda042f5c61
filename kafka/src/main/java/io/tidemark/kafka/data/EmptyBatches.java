// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compaction leaves batches without records where Kafka leaves gaps. Some older clients, such as KafkaJS, advance only by
 * records, and would fetch the same offset forever if a response had nothing else.
 */
final class EmptyBatches {
    private EmptyBatches() {}

    /** The request that continues behind each result that has only empty batches and more to follow; null if none has. */
    static @Nullable FetchRequest skip(FetchRequest request, FetchResponse response) {
        FetchRequest.Builder next = null;
        for (int i = 0; i < response.getPartitionsCount(); i++) {
            FetchedPartition result = response.getPartitions(i);
            long endOffset = endIfAllEmpty(result.getBatches());
            if (endOffset >= 0 && endOffset < result.getHighWatermark()) {
                next = next == null ? request.toBuilder().setMaxWaitMs(0) : next;
                next.getPartitionsBuilder(i).setFetchOffset(endOffset);
            }
        }
        return next == null ? null : next.build();
    }

    private static long endIfAllEmpty(ByteString batches) {
        long endOffset = -1;
        int at = 0;
        while (at + RecordBatch.HEADER_BYTES <= batches.size()) {
            ByteBuffer header =
                    batches.substring(at, at + RecordBatch.HEADER_BYTES).asReadOnlyByteBuffer();
            if (RecordBatch.count(header) > 0) {
                return -1;
            }
            endOffset = RecordBatch.endOffset(header);
            at += Math.max(RecordBatch.HEADER_BYTES, RecordBatch.sizeBytes(header));
        }
        return endOffset;
    }
}
