// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * Decides when a follower of a flushed topic fetches after an append (R25). One fetch should report both the append and its fsync: a
 * second one would replace the first, and the leader would send its batches twice.
 */
final class FetchPacing {
    /** A slower fsync does not hold back the next fetch, because the leader takes silence for a lost peer (R62). */
    private static final long FLUSH_WAIT_MS = 500;

    private static final long NONE = -1;

    private final ReplicaLog log;
    private State state = State.FETCHED;
    /** The first tick while the fetch waits for an fsync. */
    private long waitsSinceMs;

    private enum State {
        FETCHED,
        /** The leader has more, so it answers the open fetch at once, and the next one reports the fsync. */
        CATCHING_UP,
        AWAITING_FSYNC
    }

    FetchPacing(ReplicaLog log) {
        this.log = log;
    }

    void onFetch() {
        state = State.FETCHED;
    }

    /** Runs the fetch that follows an append, unless it is to wait for the fsync. */
    void onAppended(long leaderLogEnd, Runnable fetch) {
        boolean isBehind = log.logEndOffset() < leaderLogEnd;
        if (isFsyncing() && !isBehind) {
            state = State.AWAITING_FSYNC;
            waitsSinceMs = NONE;
        } else {
            fetch.run();
            state = isBehind && log.flushBeforeCount() ? State.CATCHING_UP : State.FETCHED;
        }
    }

    /** The same after a response without batches. The leader responds at once to a fetch that does not report its log start yet. */
    void onEmptyResponse(Runnable fetch) {
        if (log.countedStartOffset() < log.logStartOffset()) {
            onAppended(0, fetch);
        } else {
            fetch.run();
        }
    }

    /** Whether to fetch after an fsync. {@code isOutdated} says that a fetch is open, and reported a lower flushed end. */
    boolean fetchesAfterFsync(boolean isOutdated) {
        return switch (state) {
            case FETCHED -> isOutdated && log.flushBeforeCount();
            case CATCHING_UP -> false;
            case AWAITING_FSYNC -> log.isSettled() && !isFsyncing();
        };
    }

    /** Whether the fetch has waited too long. */
    boolean fetchesOnTick(long nowMs) {
        if (isWaiting() && waitsSinceMs == NONE) {
            waitsSinceMs = nowMs;
        }
        return isWaiting() && nowMs - waitsSinceMs >= FLUSH_WAIT_MS;
    }

    boolean isWaiting() {
        return state == State.AWAITING_FSYNC;
    }

    private boolean isFsyncing() {
        return log.flushBeforeCount() && log.isFlushing();
    }
}
