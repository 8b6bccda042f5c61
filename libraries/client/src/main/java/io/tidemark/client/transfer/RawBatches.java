// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.record.Batches;
import io.tidemark.v1.ImportRequest;
import io.tidemark.wire.FieldBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Stored batches with their arrival times.
 *
 * @param bytes whole batches in format v2, back to back
 * @param arrivalTimesMs epoch milliseconds for each batch; in an import, empty for the target leader's clock
 * @param approximateEndOffset batches that begin below this offset may have approximate arrival times; 0 if all are exact
 */
public record RawBatches(ByteString bytes, List<Long> arrivalTimesMs, long approximateEndOffset) {

    /** Wraps the buffer's remaining bytes without a copy; they must not change while this is in use. */
    public static RawBatches wrap(ByteBuffer bytes, long[] arrivalTimesMs, long approximateEndOffset) {
        return new RawBatches(
                UnsafeByteOperations.unsafeWrap(bytes),
                Arrays.stream(arrivalTimesMs).boxed().toList(),
                approximateEndOffset);
    }

    /** A view of each batch, backed by an array. */
    public List<ByteBuffer> split() {
        return Batches.split(FieldBytes.inPlace(bytes));
    }

    /** Whether there are no batches. */
    public boolean isEmpty() {
        return bytes.isEmpty();
    }

    /** An import of these batches, to which the caller adds the partition, the owner and the expected end. */
    public ImportRequest.Builder toImport() {
        return ImportRequest.newBuilder()
                .setBatches(bytes)
                .addAllArrivalTimesMs(arrivalTimesMs)
                .setApproximateEndOffset(approximateEndOffset);
    }
}
