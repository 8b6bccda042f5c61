// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;

import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.v1.TransactionResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a broker's transaction coordinators on one thread. Thread-safe. */
public final class TransactionHost {
    static final TransactionResult UNAVAILABLE =
            Results.failed(ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL, "this broker hosts no transaction coordinator");

    /**
     * Committed state, after its coordinators have confirmed their leadership.
     *
     * @param states one for each coordinator; none unless the result is a success
     */
    public record Read(TransactionResult result, List<Transactions> states) {}

    /** The error while the cluster's feature level is too low for transactions; otherwise null. */
    public @Nullable TransactionResult unsupported() {
        return UNAVAILABLE;
    }

    /** Asks the controller to create the state topic. The client that needs it retries. */
    public void createTopic() {}

    /** Calls coordinators and participants on any broker. */
    public TransactionCaller calls() {
        return new TransactionCaller();
    }

    /** Passes a request to the id's coordinator, if that is here. The result comes once, on any thread. */
    public void request(String user, TransactionRequest request, Consumer<TransactionResult> done) {
        done.accept(UNAVAILABLE);
    }

    /** Reads the coordinator of an id, if that is here. */
    public CompletionStage<Read> read(String transactionalId) {
        return readAll();
    }

    /** Reads all coordinators on this broker. */
    public CompletionStage<Read> readAll() {
        return CompletableFuture.completedFuture(new Read(UNAVAILABLE, List.of()));
    }
}
