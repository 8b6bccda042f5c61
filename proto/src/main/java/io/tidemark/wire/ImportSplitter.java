// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ImportRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Divides the batches of a restore or a mirror into imports, which share their memory. */
public final class ImportSplitter {
    /** The most bytes for an import that begins at an offset, when so many are left. One batch always fits. */
    public interface Limit {
        int maxBytes(long baseOffset, int remainingBytes);
    }

    private ImportSplitter() {}

    /** Each import has the end offset of its batches. {@code bytes} begins with the batches, and {@code timesMs} may be empty. */
    public static List<ImportRequest.Builder> split(
            ByteString bytes,
            List<ByteBuffer> batches,
            List<Long> timesMs,
            long approximateEndOffset,
            int maxBatches,
            Limit limit) {
        List<ImportRequest.Builder> imports = new ArrayList<>();
        int next = 0;
        int position = 0;
        while (next < batches.size()) {
            int first = next;
            int from = position;
            int maxBytes = limit.maxBytes(RecordBatch.baseOffset(batches.get(first)), bytes.size() - from);
            do {
                position += batches.get(next++).remaining();
            } while (next < Math.min(batches.size(), first + maxBatches)
                    && position - from + batches.get(next).remaining() <= maxBytes);
            imports.add(ImportRequest.newBuilder()
                    .setBatches(bytes.substring(from, position))
                    .addAllArrivalTimesMs(timesMs.size() < next ? List.of() : timesMs.subList(first, next))
                    .setApproximateEndOffset(approximateEndOffset)
                    .setEndOffset(RecordBatch.endOffset(batches.get(next - 1))));
        }
        return imports;
    }
}
