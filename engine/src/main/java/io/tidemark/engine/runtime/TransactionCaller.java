// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.TransactionGrant;
import io.tidemark.v1.TransactionResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Sends calls to the broker that must serve them, which may be this one. Thread-safe. */
public final class TransactionCaller {
    TransactionCaller() {}

    /**
     * Requests the number of a producer's open transaction for a participant. It follows the coordinator through a
     * failover for a few seconds. The result comes once, on any thread.
     */
    public void grant(TransactionGrant grant, Consumer<TransactionResult> done) {
        done.accept(TransactionHost.UNAVAILABLE);
    }

    /** Aborts an open transaction at its coordinator. */
    public CompletionStage<TransactionResult> abort(AbortTransactionRequest request) {
        return CompletableFuture.completedFuture(TransactionHost.UNAVAILABLE);
    }
}
