// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Steps that the transaction APIs share. */
public final class TransactionCalls {
    private static final long LOADING_RETRY_MS = 20;
    private static final int LOADING_RETRIES = 100;

    private TransactionCalls() {}

    /** Fails the whole request unless the caller may write to the id. As in Kafka, this precedes every other check. */
    public static String requireWrite(KafkaCall call, Authorizer authorizer, @Nullable String transactionalId) {
        if (transactionalId == null
                || authorizer.check(call.context(), Permission.TRANSACTIONAL_ID_WRITE, transactionalId) != null) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
        }
        return transactionalId;
    }

    /** The pair as the engine takes it. */
    public static ProducerEpoch producer(long producerId, short epoch) {
        return ProducerEpoch.newBuilder()
                .setProducerId(producerId)
                .setEpoch(epoch)
                .build();
    }

    /**
     * The error of a coordinator, for a client that may not know the newer codes.
     *
     * @param knowsFenced whether the request's version has PRODUCER_FENCED (KIP-588)
     * @param knowsAbortable whether it has TRANSACTION_ABORTABLE (KIP-890)
     */
    public static Errors error(ErrorCode code, boolean knowsFenced, boolean knowsAbortable) {
        return switch (code) {
            case ERROR_CODE_PRODUCER_FENCED -> knowsFenced ? Errors.PRODUCER_FENCED : Errors.INVALID_PRODUCER_EPOCH;
            case ERROR_CODE_TRANSACTION_TOO_LARGE ->
                knowsAbortable ? Errors.TRANSACTION_ABORTABLE : Errors.POLICY_VIOLATION;
            // After REQUEST_TIMED_OUT, librdkafka would abort a transaction that may have committed.
            case ERROR_CODE_REQUEST_TIMED_OUT, ERROR_CODE_OVERLOADED, ERROR_CODE_QUORUM_UNAVAILABLE ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            default -> KafkaErrors.of(code, Permission.Resource.TRANSACTIONAL_ID);
        };
    }

    /** The error of a write or an offset commit that its transaction does not accept. */
    public static Errors refusedGrant(ErrorCode code, boolean knowsAbortable) {
        return code == ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE && knowsAbortable
                ? Errors.TRANSACTION_ABORTABLE
                : error(code, false, knowsAbortable);
    }

    /** Repeats an operation for up to two seconds while its coordinator loads, because KafkaJS would report that error. */
    public static <R> CompletableFuture<R> onceLoaded(
            KafkaCall call, Supplier<CompletionStage<R>> operation, Predicate<R> isLoading) {
        return attempt(call, operation, isLoading, LOADING_RETRIES);
    }

    private static <R> CompletableFuture<R> attempt(
            KafkaCall call, Supplier<CompletionStage<R>> operation, Predicate<R> isLoading, int retries) {
        return operation.get().toCompletableFuture().thenCompose(result -> {
            if (retries == 0 || !isLoading.test(result)) {
                return CompletableFuture.completedFuture(result);
            }
            CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
            Future<?> unused = call.executor()
                    .schedule(
                            () -> call.hasEnded() ? elapsed.cancel(false) : elapsed.complete(true),
                            LOADING_RETRY_MS,
                            TimeUnit.MILLISECONDS);
            return elapsed.thenCompose(later -> attempt(call, operation, isLoading, retries - 1));
        });
    }
}
