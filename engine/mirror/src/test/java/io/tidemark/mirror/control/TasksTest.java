// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class TasksTest {
    @Test
    void theCallerRunsWhatAnElasticPoolHasNoThreadFor() {
        ExecutorService pool = Tasks.elasticPool("test", 2);
        CompletableFuture<Thread> third = new CompletableFuture<>();
        try {
            assertThat(Tasks.map(pool, List.of(1, 2, 3), number -> {
                        if (number == 3) {
                            third.complete(Thread.currentThread());
                        }
                        return Tasks.await(third);
                    }))
                    .hasSize(3)
                    .containsOnly(Thread.currentThread());
        } finally {
            Tasks.stop(pool);
        }
        assertThatThrownBy(() -> Tasks.map(pool, List.of(1), number -> number))
                .isInstanceOf(RejectedExecutionException.class);
    }
}
