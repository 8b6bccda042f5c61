// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes records on request. The log start is raised at once, but the response waits until every replica that may lead
 * next has raised its own, so that a failover does not bring the records back.
 */
final class LeaderTrims {
    /** A commit is acknowledged before its markers are written, so its caller may find the transaction still open. */
    static final long MARKER_WAIT_MS = 2_000;

    private static final long NOT_HELD = -1;

    private final Leadership leadership;
    private final ReplicaLog log;
    private final List<Blocked> blocked = new ArrayList<>();
    private final List<Waiting> waiting = new ArrayList<>();

    /** Where an uncommitted marker held the last stable offset at the last tick. */
    private long heldOffset = NOT_HELD;

    private long heldSinceMs;
    private boolean isOverdue;
    private boolean awaitsSpace;

    /** A deletion that waits for the transactions below its target to end. */
    private record Blocked(DeleteInput input, long target, long untilMs) {}

    /** A deletion that the leader has applied and that awaits the followers. */
    private record Waiting(long replyToken, long logStartOffset, long deadlineMs) {}

    LeaderTrims(Leadership leadership) {
        this.leadership = leadership;
        this.log = leadership.log;
    }

    int pending() {
        return blocked.size() + waiting.size();
    }

    /** Whether the log start moved. */
    boolean onDelete(DeleteInput input, long nowMs, Effects out) {
        ReplicaError fenced = fence(input);
        if (fenced != null) {
            leadership.reject(input.replyToken(), fenced, false, out);
            return false;
        }
        long target = input.beforeOffset() == DeleteInput.HIGH_WATERMARK ? log.highWatermark() : input.beforeOffset();
        if (target < 0 || target > log.highWatermark()) {
            leadership.reject(input.replyToken(), ReplicaError.OFFSET_OUT_OF_RANGE, false, out);
            return false;
        }
        if (cutsOpenTransaction(target)) {
            // Half of the time is left for the followers.
            blocked.add(
                    new Blocked(input, target, Math.min(nowMs + MARKER_WAIT_MS, nowMs / 2 + input.deadlineMs() / 2)));
            return false;
        }
        return trim(input, target, out);
    }

    /** If a transaction is still open, a deletion of all records stops before it, and any other is refused. */
    private boolean resume(Blocked deletion, Effects out) {
        DeleteInput input = deletion.input;
        ReplicaError error = fence(input);
        if (error == null
                && cutsOpenTransaction(deletion.target)
                && input.beforeOffset() != DeleteInput.HIGH_WATERMARK) {
            error = ReplicaError.OFFSET_NOT_AVAILABLE;
        }
        if (error != null) {
            leadership.reject(input.replyToken(), error, false, out);
            return false;
        }
        return trim(input, Math.min(deletion.target, deletableEndOffset()), out);
    }

    private boolean trim(DeleteInput input, long target, Effects out) {
        boolean moved = log.tier().raiseStart(target, out);
        waiting.add(new Waiting(input.replyToken(), target, input.deadlineMs()));
        complete(out);
        return moved;
    }

    private boolean cutsOpenTransaction(long target) {
        return deletableEndOffset() < target && target <= log.highWatermark();
    }

    /**
     * Where deletions stop. They pass a transaction whose marker has stayed uncommitted for longer than a follower may
     * lag: its outcome is final, and full followers cannot store the marker until they may delete something.
     */
    private long deletableEndOffset() {
        long stable = log.lastStableOffset();
        return isOverdue && stable == heldOffset ? log.transactions().decidedEndOffset() : stable;
    }

    /** Where retention stops. No reader of committed records has seen such a transaction, so only a full follower justifies passing it. */
    long expirableEndOffset() {
        return awaitsSpace ? deletableEndOffset() : log.lastStableOffset();
    }

    private void watchMarkers(long nowMs) {
        long stable = log.lastStableOffset();
        long held = stable < log.transactions().decidedEndOffset() ? stable : NOT_HELD;
        if (held != heldOffset) {
            heldOffset = held;
            heldSinceMs = nowMs;
        }
        isOverdue = held != NOT_HELD && nowMs - heldSinceMs > leadership.config.lagMaxMs();
        awaitsSpace = isOverdue && hasFullFollower(nowMs);
    }

    private boolean hasFullFollower(long nowMs) {
        for (ReplicaProgress progress : leadership.followers.all()) {
            if (progress.cannotStore(leadership.config.lagMaxMs(), nowMs)) {
                return true;
            }
        }
        return false;
    }

    /** Responds to deletions that every possible successor has applied. */
    void complete(Effects out) {
        take(
                deletion -> isCarriedOutEverywhere(deletion.logStartOffset),
                deletion -> out.emit(
                        new Effect.AnswerOffset(deletion.replyToken, log.firstOffset(), leadership.leaderEpoch)));
    }

    /** Whether the log start moved. */
    boolean onTick(long nowMs, Effects out) {
        watchMarkers(nowMs);
        boolean moved = false;
        for (Iterator<Blocked> all = blocked.iterator(); all.hasNext(); ) {
            Blocked deletion = all.next();
            if (deletion.untilMs <= nowMs || !cutsOpenTransaction(deletion.target)) {
                all.remove();
                moved |= resume(deletion, out);
            }
        }
        take(deletion -> deletion.deadlineMs <= nowMs, deletion -> fail(deletion, ReplicaError.REQUEST_TIMED_OUT, out));
        return moved;
    }

    void onCancelled(long replyToken) {
        blocked.removeIf(deletion -> deletion.input.replyToken() == replyToken);
        take(deletion -> deletion.replyToken == replyToken, deletion -> {});
    }

    void resign(ReplicaError error, Effects out) {
        blocked.forEach(deletion -> leadership.reject(deletion.input.replyToken(), error, false, out));
        blocked.clear();
        take(deletion -> true, deletion -> fail(deletion, error, out));
    }

    private @Nullable ReplicaError fence(DeleteInput input) {
        ReplicaError fenced = LeaderWrites.fence(input.leaderEpoch(), leadership.leaderEpoch);
        return fenced == null && !leadership.isWritable() ? ReplicaError.TOPIC_NOT_WRITABLE : fenced;
    }

    private boolean isCarriedOutEverywhere(long logStartOffset) {
        if (!leadership.isLeaseValid() || log.tier().awaitsStart(logStartOffset)) {
            return false;
        }
        // Below the minimum, replicas outside the ISR stay eligible.
        boolean anyMayLead = leadership.isBelowMinimum();
        for (ReplicaProgress progress : leadership.followers.all()) {
            if ((anyMayLead || leadership.isr.isMaximal(progress.replica))
                    && progress.logStartOffset() < logStartOffset) {
                return false;
            }
        }
        return true;
    }

    private void fail(Waiting deletion, ReplicaError error, Effects out) {
        leadership.reject(deletion.replyToken, error, true, out);
    }

    private void take(Predicate<Waiting> condition, Consumer<Waiting> receiver) {
        Iterator<Waiting> all = waiting.iterator();
        while (all.hasNext()) {
            Waiting deletion = all.next();
            if (condition.test(deletion)) {
                all.remove();
                receiver.accept(deletion);
            }
        }
    }
}
