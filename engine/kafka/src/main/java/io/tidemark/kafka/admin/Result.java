// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.v1.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The outcome of one entry of an admin request. */
record Result(Errors error, @Nullable String message) {
    /** Messages quote the client's input, and Kafka's strings are limited in length. */
    private static final int MESSAGE_MAX_CHARS = 1_000;

    Result {
        message = message == null || message.isEmpty()
                ? null
                : message.substring(0, Math.min(message.length(), MESSAGE_MAX_CHARS));
    }

    static Result of(ErrorCode error, String message) {
        return new Result(KafkaErrors.of(error), message);
    }

    /** Turns an operation's refusal of its input into the result of its entry. */
    static CompletableFuture<Result> attempt(Permission.Resource kind, Supplier<CompletionStage<Result>> operation) {
        try {
            return operation.get().toCompletableFuture();
        } catch (ApiException | RejectedRequestException refused) {
            return CompletableFuture.completedFuture(refused(kind, refused));
        }
    }

    static Result refused(Permission.Resource kind, RuntimeException cause) {
        return new Result(
                cause instanceof RejectedRequestException rejected
                        ? KafkaErrors.of(rejected.refusal().error(), kind)
                        : Errors.forException(cause),
                cause.getMessage());
    }

    /** Kafka distinguishes some errors that share a code here. */
    Result replacing(Errors general, Errors specific) {
        return error == general ? new Result(specific, message) : this;
    }

    Result ofAssignment(boolean isExplicit) {
        return isExplicit ? replacing(Errors.INVALID_REPLICATION_FACTOR, Errors.INVALID_REPLICA_ASSIGNMENT) : this;
    }

    short code() {
        return error.code();
    }
}
