// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** Collects the items that are ready while a message is being sent, and sends them together. Thread-safe. */
final class Outbox<T> {
    /** A message ends with the item that reaches this size, which keeps it far below the limits of its receiver. */
    private static final int BATCH_BYTES = 512 << 10;

    private final int batchMax;
    private final ToIntFunction<T> sizeBytes;
    private final Executor sender;
    private final Consumer<List<T>> send;
    private final Deque<T> ready = new ArrayDeque<>();
    private boolean isSending;

    /** {@code send} runs on {@code sender}, for one batch at a time. */
    Outbox(int batchMax, Executor sender, Consumer<List<T>> send) {
        this(batchMax, item -> 0, sender, send);
    }

    /** For items that can be large. */
    Outbox(int batchMax, ToIntFunction<T> sizeBytes, Executor sender, Consumer<List<T>> send) {
        this.batchMax = batchMax;
        this.sizeBytes = sizeBytes;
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
        for (long bytes = 0; !ready.isEmpty() && batch.size() < batchMax && bytes < BATCH_BYTES; ) {
            bytes += sizeBytes.applyAsInt(ready.element());
            batch.add(ready.remove());
        }
        isSending = !batch.isEmpty();
        return batch;
    }
}
