// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import java.util.ArrayDeque;
import java.util.Deque;

/** The time up to which a mirror partition has everything that its source acknowledged. */
final class RecoveryPoint {
    private static final int MARKS_MAX = 16;

    private final Deque<Mark> marks = new ArrayDeque<>();
    private long completeUntilMs;

    private record Mark(long offset, long timeMs) {}

    RecoveryPoint(long completeUntilMs) {
        this.completeUntilMs = completeUntilMs;
    }

    /** Epoch milliseconds; 0 if unknown. */
    long completeUntilMs() {
        return completeUntilMs;
    }

    /**
     * Everything that the source acknowledged before the time lies below the offset. This replaces the marks above it: their batches
     * were dropped before the import, and a source that has lost them since may never reach those offsets again.
     */
    void mark(long offset, long timeMs) {
        while (marks.size() == MARKS_MAX || (!marks.isEmpty() && marks.getLast().offset() > offset)) {
            marks.removeLast();
        }
        marks.addLast(new Mark(offset, timeMs));
    }

    void onCommitted(long offset, long wallMs) {
        while (!marks.isEmpty() && marks.getFirst().offset() <= offset) {
            long timeMs = marks.removeFirst().timeMs();
            boolean clockWentBack = completeUntilMs > wallMs;
            completeUntilMs = clockWentBack ? timeMs : Math.max(completeUntilMs, timeMs);
        }
    }

    void reset() {
        marks.clear();
        completeUntilMs = 0;
    }
}
