// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.record.BatchFault;
import io.tidemark.record.BatchPolicy;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.wire.BatchErrors;
import io.tidemark.wire.ProtoRecords;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Makes one valid batch, in a writable buffer, of what a client sent: a ready batch, in place, or plain records. */
final class BatchDecoder {
    private final LongSupplier wallMs;
    private final int decompressedMaxBytes;

    /** With the clock for records that carry no timestamp. */
    BatchDecoder(LongSupplier wallMs, int decompressedMaxBytes) {
        this.decompressedMaxBytes = decompressedMaxBytes;
        this.wallMs = wallMs;
    }

    /**
     * What came of it.
     *
     * @param batch the batch; null with an error
     * @param error {@code ERROR_CODE_UNSPECIFIED} for a good batch
     * @param message one line for people; empty for a good batch
     */
    record Decoded(@Nullable ByteBuffer batch, ErrorCode error, String message) {
        private static Decoded refused(ErrorCode error, String message) {
            return new Decoded(null, error, message);
        }
    }

    /** As the other, and applies the topic's policy to a valid batch. */
    Decoded decode(ProduceRequest request, ByteBuffer sent, int maxBytes, boolean needsKeys, BatchPolicy policy) {
        Decoded valid = decode(request, sent, maxBytes, needsKeys);
        try {
            return valid.batch == null ? valid : outcome(policy.apply(valid.batch, wallMs.getAsLong(), maxBytes), null);
        } catch (CorruptBatchException violation) {
            return refused(violation.fault());
        } catch (LinkageError unloadable) {
            return refused(unloadable);
        }
    }

    /** By Kafka's rules, which accept and correct more. */
    Decoded decodeFromKafka(ByteBuffer sent, int maxBytes, boolean needsKeys, BatchPolicy policy) {
        try {
            return outcome(
                    policy.admitFromKafka(sent, wallMs.getAsLong(), maxBytes, decompressedMaxBytes, needsKeys), null);
        } catch (CorruptBatchException violation) {
            return refused(violation.fault());
        } catch (LinkageError unloadable) {
            return refused(unloadable);
        }
    }

    /**
     * @param sent the request's batch; empty if it has none
     * @param needsKeys whether the topic is compacted, so that a record without a key has no place in it
     */
    private Decoded decode(ProduceRequest request, ByteBuffer sent, int maxBytes, boolean needsKeys) {
        boolean hasBatch = sent.hasRemaining();
        if (hasBatch == (request.getRecordsCount() > 0)) {
            return Decoded.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    hasBatch ? "set either batch or records, not both" : "the request has neither a batch nor records");
        }
        try {
            return hasBatch ? admit(sent, maxBytes, needsKeys) : encode(request, maxBytes, needsKeys);
        } catch (CorruptBatchException illegal) {
            return refused(illegal.fault());
        } catch (LinkageError unloadable) {
            return refused(unloadable);
        }
    }

    private static Decoded refused(LinkageError unloadable) {
        return Decoded.refused(
                ErrorCode.ERROR_CODE_UNSUPPORTED_COMPRESSION,
                "the node cannot load this codec's native library (" + unloadable.getMessage()
                        + "); start it with a java.io.tmpdir that is writable and not mounted noexec");
    }

    private Decoded admit(ByteBuffer batch, int maxBytes, boolean needsKeys) {
        return outcome(batch, BatchValidator.admit(batch, maxBytes, decompressedMaxBytes, needsKeys));
    }

    private Decoded encode(ProduceRequest request, int maxBytes, boolean needsKeys) {
        // Refuse before building a batch that is certain to be too large.
        long payloadBytes = 0;
        for (var record : request.getRecordsList()) {
            payloadBytes += record.getKey().size() + record.getValue().size();
            for (var header : record.getHeadersList()) {
                payloadBytes += header.getValue().size();
            }
        }
        if (payloadBytes > maxBytes) {
            return Decoded.refused(
                    ErrorCode.ERROR_CODE_BATCH_TOO_LARGE,
                    "the records have " + payloadBytes + " bytes, the limit is " + maxBytes);
        }
        ByteBuffer batch = ProtoRecords.encode(request.getRecordsList(), wallMs.getAsLong());
        BatchFault fault = BatchValidator.validate(batch, maxBytes, false);
        return outcome(batch, fault == null && needsKeys ? BatchValidator.keyFault(batch) : fault);
    }

    private static Decoded outcome(ByteBuffer batch, @Nullable BatchFault fault) {
        return fault == null ? new Decoded(batch, ErrorCode.ERROR_CODE_UNSPECIFIED, "") : refused(fault);
    }

    private static Decoded refused(BatchFault fault) {
        return Decoded.refused(BatchErrors.errorCode(fault.kind()), fault.message());
    }
}
