// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/**
 * Refusals that are final for a producer, but wrong if a successor has taken its earlier writes. A replaced leader keeps its
 * lease until its metadata catches up, so they wait until every in-sync replica has sent a fetch after the write arrived.
 * Otherwise the write fails with a retriable error. The produce budget bounds them.
 */
final class HeldRefusals {
    private final Leadership leadership;
    private final Deque<Held> held = new ArrayDeque<>();
    /** Rises with each held refusal. */
    private long round;

    private record Held(long replyToken, ReplicaError error, long deadlineMs, long round) {}

    HeldRefusals(Leadership leadership) {
        this.leadership = leadership;
    }

    int size() {
        return held.size();
    }

    long round() {
        return round;
    }

    /** Whether a refusal waits for another fetch of this follower. */
    boolean awaits(ReplicaProgress follower) {
        return !held.isEmpty() && follower.confirmedRound() < round;
    }

    void refuse(ProduceInput input, ReplicaError error, Effects out) {
        // A client that names this epoch has not written in a later one.
        if (input.leaderEpoch().isPresent()) {
            leadership.reject(input.replyToken(), error, false, out);
        } else {
            held.add(new Held(input.replyToken(), error, input.deadlineMs(), ++round));
            release(out);
        }
    }

    void release(Effects out) {
        if (!held.isEmpty() && leadership.isBelowMinimum()) {
            fail(each -> true, ReplicaError.NOT_ENOUGH_REPLICAS, out);
        }
        while (!held.isEmpty()
                && leadership.isConfirmedBy(
                        follower -> follower.confirmedRound() >= held.getFirst().round())) {
            Held confirmed = held.removeFirst();
            leadership.reject(confirmed.replyToken(), confirmed.error(), false, out);
        }
    }

    void onTick(long nowMs, Effects out) {
        if (!held.isEmpty()) {
            release(out);
            fail(each -> each.deadlineMs() <= nowMs, ReplicaError.REQUEST_TIMED_OUT, out);
        }
    }

    void onCancelled(long replyToken) {
        held.removeIf(each -> each.replyToken() == replyToken);
    }

    void resign(ReplicaError error, Effects out) {
        fail(each -> true, error, out);
    }

    private void fail(Predicate<Held> condition, ReplicaError error, Effects out) {
        held.stream().filter(condition).forEach(each -> leadership.reject(each.replyToken(), error, false, out));
        held.removeIf(condition);
    }
}
