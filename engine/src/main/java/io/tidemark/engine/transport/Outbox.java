// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Collects the items that are ready while a message is being sent, and sends them together. Thread-safe. */
final class Outbox<T> {
    private final int batchMax;
    private final Executor sender;
    private final Consumer<List<T>> send;
    private final Deque<T> ready = new ArrayDeque<>();
    private boolean isSending;

    /** {@code send} runs on {@code sender}, for one batch at a time. */
    Outbox(int batchMax, Executor sender, Consumer<List<T>> send) {
        this.batchMax = batchMax;
        this.sender = sender;
        this.send = send;
    }

    void add(T item) {
        synchronized (this) {
            ready.add(item);
            if (isSending) {
                return;
            }
            isSending = true;
        }
        sender.execute(() -> {
            for (List<T> batch = take(); !batch.isEmpty(); batch = take()) {
                send.accept(batch);
            }
        });
    }

    private synchronized List<T> take() {
        List<T> batch = new ArrayList<>();
        while (!ready.isEmpty() && batch.size() < batchMax) {
            batch.add(ready.remove());
        }
        isSending = !batch.isEmpty();
        return batch;
    }
}
