// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.quota;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Delayed work in one FIFO queue per user, so that acknowledgements keep their order. A user may fill a quarter of the capacity.
 * From half of either limit on, work is released early. Not thread-safe.
 */
public final class DelayQueues<T> {
    private final long capacityBytes;
    private final long userBytes;
    private final Map<String, UserQueue<T>> queues = new LinkedHashMap<>();
    private long usedBytes;

    private record Entry<T>(T work, long dueMs, long bytes) {}

    private static final class UserQueue<T> {
        final Deque<Entry<T>> entries = new ArrayDeque<>();
        long bytes;
    }

    /** With a limit on the memory that waiting work keeps alive. */
    public DelayQueues(long capacityBytes) {
        this.capacityBytes = capacityBytes;
        this.userBytes = capacityBytes / 4;
    }

    /** Returns false if the caller has to do the work now: it is due and first in line, or there is no room. */
    public boolean offer(String user, T work, long bytes, long dueMs, long nowMs) {
        UserQueue<T> queue = queues.get(user);
        if ((queue == null && dueMs <= nowMs)
                || usedBytes + bytes > capacityBytes
                || (queue == null ? 0 : queue.bytes) + bytes > userBytes) {
            return false;
        }
        queue = queues.computeIfAbsent(user, unused -> new UserQueue<>());
        queue.entries.add(new Entry<>(work, dueMs, bytes));
        queue.bytes += bytes;
        usedBytes += bytes;
        return true;
    }

    /** Removes the work to do now. Until {@link #afterWork}, new work of the same users queues behind it. */
    public List<T> takeDue(long nowMs) {
        List<T> due = new ArrayList<>();
        for (UserQueue<T> queue : queues.values()) {
            while (!queue.entries.isEmpty()
                    && (queue.entries.element().dueMs() <= nowMs
                            || queue.bytes > userBytes / 2
                            || usedBytes > capacityBytes / 2)) {
                Entry<T> entry = queue.entries.remove();
                queue.bytes -= entry.bytes();
                usedBytes -= entry.bytes();
                due.add(entry.work());
            }
        }
        return due;
    }

    /** The work that was taken is done. Returns whether more is waiting. */
    public boolean afterWork() {
        queues.values().removeIf(queue -> queue.entries.isEmpty());
        return !queues.isEmpty();
    }
}
