// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class KeyedTasksTest {
    private static final PartitionKey KEY = new PartitionKey(new UUID(1, 1), 0);

    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final KeyedTasks tasks = new KeyedTasks(threads::add);
    private final List<String> done = new ArrayList<>();

    @Test
    void aPartitionIsForgottenOnlyAfterItsLastTask() {
        tasks.run(KEY, () -> done.add("open"));
        tasks.run(KEY, () -> done.add("close"));
        threads.remove().run();
        tasks.run(KEY, () -> done.add("delete"));

        assertThat(threads).hasSize(1);
        assertThat(tasks.idle()).isNotDone();

        threads.remove().run();
        threads.remove().run();

        assertThat(done).containsExactly("open", "close", "delete");
        assertThat(tasks.busy()).isZero();
    }
}
