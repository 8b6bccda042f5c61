// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.transaction.Results;
import io.tidemark.v1.TransactionResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Combines the responses of several transaction coordinators. A partial result would hide transactions, so there is none. */
public final class AllCoordinators {
    private AllCoordinators() {}

    /** The first response that has failed, or else the merge of all. */
    public static <T> CompletionStage<T> gather(
            List<CompletionStage<T>> calls, Function<T, TransactionResult> resultOf, Function<List<T>, T> merge) {
        List<CompletableFuture<T>> futures =
                calls.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    List<T> responses =
                            futures.stream().map(CompletableFuture::join).toList();
                    return responses.stream()
                            .filter(each -> !Results.isOk(resultOf.apply(each)))
                            .findFirst()
                            .orElseGet(() -> merge.apply(responses));
                });
    }
}
