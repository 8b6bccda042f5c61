// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ImportRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Divides a fetched response into imports, which share its memory. */
final class ImportChunks {
    private static final int BATCHES_MAX = 2_048;

    private ImportChunks() {}

    /** The imports for the leading {@code batches} of a response. Those below {@code singlyBelowOffset} get one each. */
    static List<ImportRequest.Builder> of(
            SourceRead.Records records, List<ByteBuffer> batches, int chunkBytes, long singlyBelowOffset) {
        List<ImportRequest.Builder> chunks = new ArrayList<>();
        ByteBuffer all = records.batches();
        SourceRead.History history = records.history();
        int at = all.arrayOffset() + all.position();
        int next = 0;
        while (next < batches.size()) {
            int first = next;
            int maxBytes = RecordBatch.baseOffset(batches.get(first)) < singlyBelowOffset ? 0 : chunkBytes;
            int bytes = batches.get(next++).remaining();
            while (next < Math.min(batches.size(), first + BATCHES_MAX)
                    && bytes + batches.get(next).remaining() <= maxBytes) {
                bytes += batches.get(next++).remaining();
            }
            ImportRequest.Builder request = ImportRequest.newBuilder()
                    .setBatches(UnsafeByteOperations.unsafeWrap(all.array(), at, bytes))
                    .setEndOffset(RecordBatch.endOffset(batches.get(next - 1)));
            if (history != null && history.arrivalTimesMs().size() >= next) {
                request.addAllArrivalTimesMs(history.arrivalTimesMs().subList(first, next))
                        .setApproximateEndOffset(history.approximateEndOffset());
            }
            chunks.add(request);
            at += bytes;
        }
        return chunks;
    }
}
