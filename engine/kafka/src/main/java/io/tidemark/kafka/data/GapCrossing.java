// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.Isolation;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Continues one fetch behind batches without records. Some clients of Fetch versions below 12 advance slowly or not at all over
 * such batches, so they neither fill a response nor end a long poll.
 */
final class GapCrossing {
    private static final int READS_MAX = 256;

    /** The last empty batch that was passed, by the partition's position in the request. */
    private final Map<Integer, ByteString> passed = new HashMap<>();

    private int reads;

    /** The request that continues behind each result that has only empty batches; null if the response should be sent. */
    @Nullable
    FetchRequest next(FetchRequest request, Fetched fetched, int waitLeftMs) {
        FetchResponse response = fetched.message();
        FetchRequest.Builder next = null;
        boolean hasMore = false;
        boolean mayWait = waitLeftMs > 0 && response.getThrottleTimeMs() == 0;
        for (int i = 0; i < response.getPartitionsCount(); i++) {
            FetchedPartition result = response.getPartitions(i);
            ByteString last = EmptyBatches.lastIfAllEmpty(result.getBatches());
            if (last == null) {
                mayWait &= isIdle(fetched, i);
                continue;
            }
            long endOffset = RecordBatch.endOffset(last.asReadOnlyByteBuffer());
            passed.put(i, last);
            boolean readsCommitted = request.getIsolation() == Isolation.ISOLATION_READ_COMMITTED;
            hasMore |= endOffset < (readsCommitted ? result.getLastStableOffset() : result.getHighWatermark());
            next = next == null ? request.toBuilder() : next;
            next.getPartitionsBuilder(i).setFetchOffset(endOffset);
        }
        return next != null && (hasMore || mayWait) && ++reads <= READS_MAX
                ? next.setMaxWaitMs(mayWait ? waitLeftMs : 0).build()
                : null;
    }

    /** The last response, with the empty batch that was passed for each partition that has nothing behind it. */
    Fetched finish(Fetched fetched) {
        if (passed.isEmpty()) {
            return fetched;
        }
        FetchResponse.Builder complete = fetched.message().toBuilder();
        passed.forEach((i, last) -> {
            if (isIdle(fetched, i)) {
                complete.getPartitionsBuilder(i).setBatches(last);
            }
        });
        return new Fetched(complete.build(), fetched.lender());
    }

    private static boolean isIdle(Fetched fetched, int position) {
        FetchedPartition result = fetched.message().getPartitions(position);
        return !fetched.hasBatches(position)
                && result.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED
                && !result.hasPreferredReplica();
    }
}
