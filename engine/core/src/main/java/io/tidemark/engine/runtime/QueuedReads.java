// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one partition that wait for a log thread. A cancelled fetch has returned its memory budget, so the executor's
 * queue must neither keep its request reachable nor read for it. Thread-safe.
 */
final class QueuedReads {
    private final Executor threads;
    private final Map<Reply, AtomicReference<@Nullable Runnable>> waiting = new ConcurrentHashMap<>(1);

    QueuedReads(Executor threads) {
        this.threads = threads;
    }

    void submit(Reply reply, Runnable read) {
        AtomicReference<@Nullable Runnable> slot = new AtomicReference<>(() -> {
            waiting.remove(reply);
            read.run();
        });
        waiting.put(reply, slot);
        threads.execute(() -> {
            Runnable wanted = slot.get();
            if (wanted != null) {
                wanted.run();
            }
        });
    }

    /** Drops the read for this reply, unless it has started. */
    void cancel(Reply reply) {
        AtomicReference<@Nullable Runnable> slot = waiting.remove(reply);
        if (slot != null) {
            slot.set(null);
        }
    }
}
