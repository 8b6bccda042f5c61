// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.quota;

import io.tidemark.engine.memory.Account;
import io.tidemark.security.FairShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * Delayed work in one FIFO queue per user, so that acknowledgements keep their order. A user may fill a quarter of the capacity.
 * From half of either limit on, work is released early. Not thread-safe.
 */
public final class DelayQueues<T> {
    private final Account account;
    private final Map<String, UserQueue<T>> queues = new LinkedHashMap<>();

    private record Entry<T>(T work, long dueMs, long bytes) {}

    private static final class UserQueue<T> {
        final Deque<Entry<T>> entries = new ArrayDeque<>();
        long bytes;
    }

    /**
     * Limits the memory that waiting work keeps alive, and shares it with the node's other budgets.
     *
     * @param claims given a limit, returns the function from its usage to the part of it that is available now
     */
    public DelayQueues(long capacityBytes, LongFunction<LongUnaryOperator> claims) {
        this.account = new Account(capacityBytes, claims);
    }

    /** Returns false if the caller has to do the work now: it is due and first in line, or there is no room. */
    public boolean offer(String user, T work, long bytes, long dueMs, long nowMs) {
        UserQueue<T> queue = queues.get(user);
        if ((queue == null && dueMs <= nowMs)
                || !account.admits(FairShare.EXEMPT, bytes)
                || (queue == null ? 0 : queue.bytes) + bytes > account.capacity() / 4) {
            return false;
        }
        queue = queues.computeIfAbsent(user, unused -> new UserQueue<>());
        queue.entries.add(new Entry<>(work, dueMs, bytes));
        queue.bytes += bytes;
        account.add(FairShare.EXEMPT, bytes);
        return true;
    }

    /** Removes the work to do now. Until {@link #afterWork}, new work of the same users queues behind it. */
    public List<T> takeDue(long nowMs) {
        List<T> due = new ArrayList<>();
        for (UserQueue<T> queue : queues.values()) {
            while (!queue.entries.isEmpty()
                    && (queue.entries.element().dueMs() <= nowMs
                            || queue.bytes > account.capacity() / 8
                            || account.used() > account.capacity() / 2)) {
                Entry<T> entry = queue.entries.remove();
                queue.bytes -= entry.bytes();
                account.add(FairShare.EXEMPT, -entry.bytes());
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
