// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import io.tidemark.wire.ShareStates;
import org.jspecify.annotations.Nullable;

/** The state of each offset from a start offset on, in a ring of at most {@link ShareStates#WINDOW_MAX} offsets. */
final class Window {
    /** The capacity that a window always has. */
    static final int MIN_SLOTS = 64;

    /** The heap of one slot, with compressed pointers. */
    static final int SLOT_BYTES = 20;

    private long start;
    private int size;
    private int availableCount;
    private Slots slots = new Slots(MIN_SLOTS);

    enum State {
        AVAILABLE,
        ACQUIRED,
        FINISHED,
        REJECTED,
        EXHAUSTED
    }

    private static final class Slots {
        final State[] states;
        final byte[] deliveryCounts;
        final short[] batchSizes;
        final long[] deadlinesMs;
        final @Nullable String[] holders;

        Slots(int capacity) {
            states = new State[capacity];
            deliveryCounts = new byte[capacity];
            batchSizes = new short[capacity];
            deadlinesMs = new long[capacity];
            holders = new String[capacity];
        }

        int index(long offset) {
            return (int) offset & (states.length - 1);
        }
    }

    Window(long start) {
        this.start = start;
    }

    long start() {
        return start;
    }

    long end() {
        return start + size;
    }

    int size() {
        return size;
    }

    int availableCount() {
        return availableCount;
    }

    int capacity() {
        return slots.states.length;
    }

    State state(long offset) {
        return slots.states[slots.index(offset)];
    }

    /** Includes a delivery in flight. */
    int deliveryCount(long offset) {
        return slots.deliveryCounts[slots.index(offset)];
    }

    /** The number of records with which this one was first delivered. */
    int batchSize(long offset) {
        return slots.batchSizes[slots.index(offset)];
    }

    long deadlineMs(long offset) {
        return slots.deadlinesMs[slots.index(offset)];
    }

    boolean isHeldBy(long offset, String memberId) {
        return memberId.equals(slots.holders[slots.index(offset)]);
    }

    void append(State state, int deliveryCount, int batchSize) {
        if (size == capacity()) {
            resize(2 * size);
        }
        int at = slots.index(start + size++);
        availableCount += state == State.AVAILABLE ? 1 : 0;
        slots.states[at] = state;
        slots.deliveryCounts[at] = (byte) deliveryCount;
        slots.batchSizes[at] = (short) batchSize;
    }

    void setBatchSize(long offset, int batchSize) {
        slots.batchSizes[slots.index(offset)] = (short) batchSize;
    }

    /** Starts a delivery. */
    void lock(long offset, String memberId, long deadlineMs) {
        int at = slots.index(offset);
        change(at, State.ACQUIRED);
        slots.deliveryCounts[at] = (byte) Math.min(ShareStates.DELIVERY_COUNT_MAX, slots.deliveryCounts[at] + 1);
        slots.holders[at] = memberId;
        slots.deadlinesMs[at] = deadlineMs;
    }

    /** Undoes {@link #lock}. */
    void cancelDelivery(long offset) {
        slots.deliveryCounts[slots.index(offset)]--;
        unlock(offset, State.AVAILABLE);
    }

    void renew(long offset, long deadlineMs) {
        slots.deadlinesMs[slots.index(offset)] = deadlineMs;
    }

    /** Sets any state but {@code ACQUIRED}. */
    void unlock(long offset, State state) {
        int at = slots.index(offset);
        change(at, state);
        slots.holders[at] = null;
    }

    private void change(int at, State state) {
        availableCount += (state == State.AVAILABLE ? 1 : 0) - (slots.states[at] == State.AVAILABLE ? 1 : 0);
        slots.states[at] = state;
    }

    /** Moves the start past the finished offsets, and then to {@code floor} if nothing is left. */
    void advance(long floor) {
        while (size > 0 && state(start) == State.FINISHED) {
            start++;
            size--;
        }
        if (size == 0) {
            start = Math.max(start, floor);
        }
    }

    /** Gives up the capacity that is not in use. */
    void shrink() {
        int needed = Math.max(MIN_SLOTS, Integer.highestOneBit(Math.max(1, 2 * size - 1)));
        if (needed < capacity()) {
            resize(needed);
        }
    }

    private void resize(int capacity) {
        Slots next = new Slots(capacity);
        for (long offset = start; offset < end(); offset++) {
            int from = slots.index(offset);
            int to = next.index(offset);
            next.states[to] = slots.states[from];
            next.deliveryCounts[to] = slots.deliveryCounts[from];
            next.batchSizes[to] = slots.batchSizes[from];
            next.deadlinesMs[to] = slots.deadlinesMs[from];
            next.holders[to] = slots.holders[from];
        }
        slots = next;
    }
}
