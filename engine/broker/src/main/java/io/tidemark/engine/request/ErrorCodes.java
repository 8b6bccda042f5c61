// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ErrorMessages;
import org.jspecify.annotations.Nullable;

/** Maps the engine's errors to and from protocol error codes. A new error does not compile until it is mapped. */
final class ErrorCodes {
    private ErrorCodes() {}

    static ErrorCode of(ReplicaError error) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER -> ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER;
            case FENCED_LEADER_EPOCH -> ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH;
            case UNKNOWN_LEADER_EPOCH -> ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH;
            case LEADER_NOT_AVAILABLE -> ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE;
            case NOT_ENOUGH_REPLICAS -> ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS;
            case NOT_ENOUGH_REPLICAS_AFTER_APPEND -> ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND;
            case REQUEST_TIMED_OUT -> ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
            case OUT_OF_ORDER_SEQUENCE -> ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE;
            case DUPLICATE_SEQUENCE -> ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE;
            case UNKNOWN_PRODUCER_ID -> ErrorCode.ERROR_CODE_UNKNOWN_PRODUCER_ID;
            case INVALID_PRODUCER_EPOCH -> ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
            case OFFSET_OUT_OF_RANGE -> ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE;
            case OFFSET_NOT_AVAILABLE -> ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE;
            case STALE_BROKER_EPOCH -> ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH;
            case LOG_OFFLINE -> ErrorCode.ERROR_CODE_LOG_OFFLINE;
            case CORRUPT_BATCH -> ErrorCode.ERROR_CODE_CORRUPT_BATCH;
            case DISK_FULL -> ErrorCode.ERROR_CODE_DISK_FULL;
            case TOPIC_NOT_WRITABLE -> ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE;
            case IMPORT_FENCED -> ErrorCode.ERROR_CODE_IMPORT_FENCED;
            case UNEXPECTED_LOG_END -> ErrorCode.ERROR_CODE_UNEXPECTED_LOG_END;
            case INVALID_TRANSACTION_STATE -> ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE;
            case INVALID_PRODUCER_ID_MAPPING -> ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
        };
    }

    /** What a leader's answer means for the follower; null for success. */
    static @Nullable ReplicaError fromWire(ErrorCode code) {
        if (code == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            return null;
        }
        for (ReplicaError error : ReplicaError.values()) {
            if (of(error) == code) {
                return error;
            }
        }
        // A leader that says anything else cannot answer now; asking again is right.
        return ReplicaError.NOT_LEADER_OR_FOLLOWER;
    }

    /** The name without its prefix, for programs. */
    static String nameOf(ErrorCode code) {
        return code.name().substring("ERROR_CODE_".length());
    }

    /** One line for people. */
    static String describe(ErrorCode code, boolean appended) {
        String name = nameOf(code);
        if (code == ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE) {
            return name + ": the topic is read-only, a mirror or being restored; describe it to see its state";
        }
        if (code == ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE) {
            return name + ": the batch is neither the producer's next nor a retry of one of its last five;"
                    + " continue under a new producer epoch or id";
        }
        if (code == ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE) {
            return name + ": a batch with these sequences was written, but its records are deleted and cannot be"
                    + " compared with this one; treat the outcome as unknown and continue with a new producer";
        }
        if (code == ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE) {
            return name + ": the batch's transaction has ended, or the batch is not transactional while its producer's"
                    + " transaction is open; abort the transaction";
        }
        if (code == ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING) {
            return name
                    + ": the mirror had no room to keep this producer's state, so the batch may repeat a copied one;"
                    + " treat the outcome of earlier attempts as unknown and continue with a new producer";
        }
        if (code == ErrorCode.ERROR_CODE_IMPORT_FENCED) {
            return name + ": the topic's state or owner does not allow this import; describe the topic to see them";
        }
        if (code == ErrorCode.ERROR_CODE_DISK_FULL) {
            return name + ": the leader's disk is full and " + (appended ? "some records may be" : "nothing was")
                    + " written; trim or delete a topic, lower its retention, or grow the volume. If the disk has space, the leader is out of file descriptors; see its log";
        }
        return appended
                ? name + ": the records are in the leader's log, their outcome is unknown"
                : ErrorMessages.of(code);
    }
}
