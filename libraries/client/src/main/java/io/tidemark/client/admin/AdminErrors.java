// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ErrorMessages;

/** Turns error codes in responses into exceptions, with a default message if the response has none. */
final class AdminErrors {
    private AdminErrors() {}

    /** Throws if a final response is an error. The request was refused, so nothing was done. */
    static void check(String what, ErrorCode error, String message) {
        if (error != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            String reason = message.isEmpty() ? describe(error) : message;
            throw new TidemarkException(error, what + ": " + reason, Outcome.NOT_WRITTEN);
        }
    }

    static String describe(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION -> "there is no such topic; list topics to check its name";
            case ERROR_CODE_TOPIC_ALREADY_EXISTS -> "the topic already exists; delete it first or choose another name";
            case ERROR_CODE_INVALID_TOPIC_NAME -> "a name has 1 to 249 characters of [a-zA-Z0-9._-] and is not . or ..";
            case ERROR_CODE_INVALID_PARTITIONS -> "the number of partitions must be from 1 to 10000";
            case ERROR_CODE_INVALID_REPLICATION_FACTOR -> "the replication factor exceeds the number of brokers";
            case ERROR_CODE_NOT_AUTHORIZED -> "not authorized; grant access with 'tidemark acl add'";
            default -> ErrorMessages.of(error);
        };
    }
}
