// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class BoundedQueriesTest {
    @Test
    void aQueryHoldsItsSlotUntilItLeavesTheQueueEvenAfterATimeout() {
        Queue<Runnable> queue = new ArrayDeque<>();
        BoundedQueries queries = new BoundedQueries(queue::add, 2);
        queries.submit(() -> 1).completeExceptionally(new TimeoutException());
        CompletableFuture<Integer> waiting = queries.submit(() -> 2);
        assertThat(queries.submit(() -> 3)).isCompletedExceptionally();
        assertThat(queue).hasSize(2);

        queue.remove().run();
        CompletableFuture<Integer> later = queries.submit(() -> 4);
        queue.forEach(Runnable::run);
        assertThat(waiting).isCompletedWithValue(2);
        assertThat(later).isCompletedWithValue(4);
    }
}
