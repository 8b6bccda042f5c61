// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.request.TopicAccess;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.kafka.api.TransactionCalls;
import io.tidemark.v1.ErrorCode;
import org.apache.kafka.common.protocol.Errors;

/** The errors of each data API. Clients throw on an error that Kafka never returns for that API and version. */
final class DataErrors {
    private static final int ABORTABLE_VERSION = 11;

    private DataErrors() {}

    /** For a transactional batch. If it must start at sequence 0, a missing producer state means a missing batch. */
    static Errors transactional(ErrorCode code, short version, String topic, boolean startsAtZero) {
        return switch (code) {
            case ERROR_CODE_INVALID_TRANSACTION_STATE, ERROR_CODE_PRODUCER_FENCED, ERROR_CODE_TRANSACTION_TOO_LARGE ->
                TransactionCalls.refusedGrant(code, version >= ABORTABLE_VERSION);
            case ERROR_CODE_UNKNOWN_PRODUCER_ID ->
                startsAtZero ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER : Errors.UNKNOWN_PRODUCER_ID;
            default -> produce(code, version, topic);
        };
    }

    /**
     * For a batch outside transactions. A forgotten producer cannot get Kafka's error for it, after which franz-go silently repeats the
     * batch under new epochs and finally a new id. After any permanent error, librdkafka sends the pending retries of its other
     * partitions under a new epoch, so it is left to time out.
     */
    static Errors plain(ErrorCode code, short version, String topic, boolean isLibrdkafka) {
        if (code == ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING) {
            return isLibrdkafka ? Errors.REQUEST_TIMED_OUT : Errors.UNKNOWN_SERVER_ERROR;
        }
        return produce(code, version, topic);
    }

    static Errors produce(ErrorCode code, short version, String topic) {
        return switch (code) {
            // Clients retry CORRUPT_MESSAGE, which helps only with a wrong checksum; see BatchErrors.
            case ERROR_CODE_CORRUPT_BATCH -> Errors.INVALID_RECORD;
            case ERROR_CODE_INVALID_REQUEST ->
                TopicAccess.isInternal(topic) ? Errors.INVALID_TOPIC_EXCEPTION : Errors.INVALID_RECORD;
            case ERROR_CODE_LEADER_NOT_AVAILABLE -> Errors.NOT_LEADER_OR_FOLLOWER;
            case ERROR_CODE_LOG_OFFLINE, ERROR_CODE_DISK_FULL ->
                version >= 4 ? Errors.KAFKA_STORAGE_ERROR : Errors.NOT_LEADER_OR_FOLLOWER;
            default -> KafkaErrors.of(code);
        };
    }

    static Errors fetch(ErrorCode code, short version) {
        return switch (code) {
            case ERROR_CODE_UNSPECIFIED, ERROR_CODE_OVERLOADED -> Errors.NONE;
            case ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION ->
                version >= 13 ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case ERROR_CODE_LOG_OFFLINE -> version >= 6 ? Errors.KAFKA_STORAGE_ERROR : Errors.NOT_LEADER_OR_FOLLOWER;
            case ERROR_CODE_OFFSET_OUT_OF_RANGE,
                    ERROR_CODE_FENCED_LEADER_EPOCH,
                    ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                    ERROR_CODE_NOT_AUTHORIZED,
                    ERROR_CODE_CORRUPT_BATCH -> KafkaErrors.of(code);
            case ERROR_CODE_INVALID_REQUEST, ERROR_CODE_UNKNOWN_SERVER_ERROR -> Errors.UNKNOWN_SERVER_ERROR;
            default -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    /** For ListOffsets, and for OffsetForLeaderEpoch, whose versions end at 4. */
    static Errors offsets(ErrorCode code, short version) {
        return switch (code) {
            case ERROR_CODE_OFFSET_NOT_AVAILABLE ->
                version >= 5 ? Errors.OFFSET_NOT_AVAILABLE : Errors.LEADER_NOT_AVAILABLE;
            case ERROR_CODE_LEADER_NOT_AVAILABLE, ERROR_CODE_OVERLOADED -> Errors.NOT_LEADER_OR_FOLLOWER;
            default -> KafkaErrors.of(code);
        };
    }
}
