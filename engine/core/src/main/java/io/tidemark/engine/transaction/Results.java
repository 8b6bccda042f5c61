// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_LOADING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_COORDINATOR;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionResult;

/** Builds and tests the results of transaction requests and calls. */
public final class Results {
    /** A success without a value. */
    public static final TransactionResult DONE = TransactionResult.getDefaultInstance();

    /** The broker does not coordinate the transactional id. */
    public static final TransactionResult NOT_COORDINATOR =
            failed(ERROR_CODE_NOT_COORDINATOR, "this broker does not coordinate the transactional id");

    /** The coordinator has not read its state yet. */
    public static final TransactionResult LOADING =
            failed(ERROR_CODE_COORDINATOR_LOADING, "the transaction coordinator is loading its state; retry");

    private Results() {}

    /** A failure. */
    public static TransactionResult failed(ErrorCode error, String message) {
        return TransactionResult.newBuilder()
                .setError(error)
                .setErrorMessage(message)
                .build();
    }

    /** Whether the result is a success. */
    public static boolean isOk(TransactionResult result) {
        return result.getError() == ERROR_CODE_UNSPECIFIED;
    }

    /** Whether the coordinator has not decided the request, so that a repetition may succeed. */
    public static boolean isRetriable(TransactionResult result) {
        return switch (result.getError()) {
            case ERROR_CODE_NOT_COORDINATOR,
                    ERROR_CODE_COORDINATOR_LOADING,
                    ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
                    ERROR_CODE_CONCURRENT_TRANSACTIONS -> true;
            default -> false;
        };
    }

    static TransactionResult of(ProducerEpoch next) {
        return TransactionResult.newBuilder().setProducer(next).build();
    }

    static TransactionResult granted(long number) {
        return TransactionResult.newBuilder().setNumber(number).build();
    }
}
