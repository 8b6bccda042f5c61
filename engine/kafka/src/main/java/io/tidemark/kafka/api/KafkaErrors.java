// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.v1.ErrorCode;
import org.apache.kafka.common.protocol.Errors;

/** Kafka's nearest error for each of Tidemark's. An API whose clients accept only certain errors narrows the result. */
public final class KafkaErrors {
    private KafkaErrors() {}

    /** The error of an operation on a topic. */
    public static Errors of(ErrorCode code) {
        return of(code, Permission.Resource.TOPIC);
    }

    /** The resource selects the authorization error. */
    public static Errors of(ErrorCode code, Permission.Resource resource) {
        return switch (code) {
            case ERROR_CODE_UNSPECIFIED -> Errors.NONE;
            case ERROR_CODE_NOT_AUTHORIZED -> denied(resource);
            case ERROR_CODE_CORRUPT_BATCH -> Errors.CORRUPT_MESSAGE;
            case ERROR_CODE_BATCH_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case ERROR_CODE_UNSUPPORTED_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case ERROR_CODE_OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            // Clients take DUPLICATE_SEQUENCE_NUMBER as success, and send the batch again after
            // OUT_OF_ORDER_SEQUENCE_NUMBER.
            case ERROR_CODE_DUPLICATE_SEQUENCE -> Errors.UNKNOWN_SERVER_ERROR;
            case ERROR_CODE_LOG_OFFLINE, ERROR_CODE_DISK_FULL -> Errors.KAFKA_STORAGE_ERROR;
            case ERROR_CODE_OVERLOADED, ERROR_CODE_QUORUM_UNAVAILABLE -> Errors.REQUEST_TIMED_OUT;
            case ERROR_CODE_INVALID_TOPIC_NAME -> Errors.INVALID_TOPIC_EXCEPTION;
            case ERROR_CODE_BROKER_NOT_REGISTERED -> Errors.BROKER_ID_NOT_REGISTERED;
            case ERROR_CODE_STALE_CONTROLLER -> Errors.NOT_CONTROLLER;
            case ERROR_CODE_COORDINATOR_LOADING -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case ERROR_CODE_UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case ERROR_CODE_FENCED_INSTANCE -> Errors.FENCED_INSTANCE_ID;
            case ERROR_CODE_UNRELEASED_INSTANCE -> Errors.UNRELEASED_INSTANCE_ID;
            case ERROR_CODE_GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case ERROR_CODE_GROUP_NOT_FOUND -> Errors.GROUP_ID_NOT_FOUND;
            case ERROR_CODE_PARTITION_NOT_OWNED -> Errors.ILLEGAL_GENERATION;
            case ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL -> Errors.UNSUPPORTED_VERSION;
            case ERROR_CODE_TOPIC_NOT_WRITABLE -> Errors.POLICY_VIOLATION;
            case ERROR_CODE_TOPIC_RESTORING -> Errors.LEADER_NOT_AVAILABLE;
            case ERROR_CODE_INVALID_TRANSACTION_STATE -> Errors.INVALID_TXN_STATE;
            default -> sameName(code);
        };
    }

    /** The error of a failed handler: that of a Kafka {@code ApiException} or a {@link RejectedRequestException}. */
    public static Errors of(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof RejectedRequestException rejected
                ? of(rejected.refusal().error(), Permission.Resource.CLUSTER)
                : Errors.forException(failure);
    }

    private static Errors denied(Permission.Resource resource) {
        return switch (resource) {
            case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            case CLUSTER -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        };
    }

    private static Errors sameName(ErrorCode code) {
        try {
            return Errors.valueOf(code.name().replace("ERROR_CODE_", ""));
        } catch (IllegalArgumentException noCounterpart) {
            return Errors.UNKNOWN_SERVER_ERROR;
        }
    }
}
