// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader that makes no progress should step down. Single-threaded.
 *
 * <p>If an acknowledgement is lost with its connection, Ratis never learns that the follower has the entry, since
 * heartbeats carry no log position. The next entry would reveal it, but a leader accepts none until its first entry
 * commits, so it never becomes ready. A new term starts with a new entry.
 *
 * <p>The timeout doubles with each step-down, so that slow work such as a snapshot transfer can finish.
 */
final class StepDownTimer {
    private static final int DOUBLINGS_MAX = 5;

    private final long patienceMs;
    private @Nullable LeadProgress seen;
    private long movedMs;
    private int doublings;

    StepDownTimer(long patienceMs) {
        this.patienceMs = patienceMs;
    }

    /**
     * Whether the leader should step down now.
     *
     * @param progress the leader's progress; null when this node does not lead
     * @param waiting whether the leader is waiting to become ready or for a commit
     * @param nowMs monotonic time
     */
    boolean isOver(@Nullable LeadProgress progress, boolean waiting, long nowMs) {
        if (progress == null) {
            seen = null;
            return false;
        }
        if (!waiting) {
            doublings = 0;
        }
        if (!waiting || !progress.equals(seen)) {
            seen = progress;
            movedMs = nowMs;
            return false;
        }
        if (nowMs - movedMs < patienceMs << doublings) {
            return false;
        }
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        movedMs = nowMs;
        return true;
    }
}
