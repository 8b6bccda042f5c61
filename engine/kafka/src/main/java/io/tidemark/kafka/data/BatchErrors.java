// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** The faults of a produced batch that Kafka treats differently from the engine. */
final class BatchErrors {
    private static final int ZSTD_VERSION = 7;

    /** Of any message format. */
    private static final int SMALLEST_LENGTH = 14;

    private BatchErrors() {}

    /** Why Kafka refuses a batch that the engine might accept; null if it does not. */
    static @Nullable ApiError refusal(ByteBuffer batch, short version, boolean hasValidAcks) {
        boolean isComplete = batch.remaining() >= RecordBatch.HEADER_BYTES
                && RecordBatch.lengthField(batch.slice()) <= batch.remaining() - RecordBatch.LENGTH_OVERHEAD_BYTES;
        if (isComplete
                && version < ZSTD_VERSION
                && Compression.ofId(RecordBatch.codecId(batch.slice())) == Compression.ZSTD) {
            return new ApiError(Errors.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs Produce version " + ZSTD_VERSION);
        } else if (!hasValidAcks && isOneBatch(batch.slice())) {
            return new ApiError(Errors.INVALID_REQUIRED_ACKS, "acks must be -1, 0 or 1");
        } else if (isComplete && RecordBatch.baseOffset(batch.slice()) != 0) {
            return new ApiError(Errors.INVALID_RECORD, "the base offset of a produced batch must be 0");
        }
        return null;
    }

    /** The error that replaces the engine's, which validates before it returns; null if there is none. */
    static @Nullable ApiError of(Errors engine, ByteBuffer batch, @Nullable ApiError refusal) {
        if (engine != Errors.INVALID_RECORD) {
            return null;
        } else if (refusal != null) {
            return refusal;
        }
        // Clients retry this error, since the batch may have been corrupted in transit.
        return isCorrupt(batch)
                ? new ApiError(Errors.CORRUPT_MESSAGE, "the batch has a wrong checksum, length or magic")
                : null;
    }

    private static boolean isCorrupt(ByteBuffer batch) {
        ByteBuffer view = batch.slice();
        if (view.remaining() >= RecordBatch.LENGTH_OVERHEAD_BYTES && RecordBatch.lengthField(view) < SMALLEST_LENGTH) {
            return true;
        } else if (view.remaining() >= RecordBatch.CRC_COVERAGE_START
                && (RecordBatch.magic(view) < 0 || RecordBatch.magic(view) > RecordBatch.MAGIC)) {
            return true;
        }
        return isOneBatch(view) && Crc.compute(view) != RecordBatch.crc(view);
    }

    /** The engine refuses anything else. */
    private static boolean isOneBatch(ByteBuffer view) {
        return view.remaining() >= RecordBatch.HEADER_BYTES
                && RecordBatch.magic(view) == RecordBatch.MAGIC
                && RecordBatch.lengthField(view) == view.remaining() - RecordBatch.LENGTH_OVERHEAD_BYTES;
    }
}
