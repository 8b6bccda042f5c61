// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica of one partition: holds the role, compares epochs, hands each input to it. Pure: time comes in, effects go
 * out. Owned by one thread. Every request token is answered exactly once, unless it was cancelled.
 *
 * <pre>
 *  no role ──assignment──▶ leader | follower | leaderless     any later leader epoch ends the role and takes the next
 *  any ──log failed, broken invariant──▶ offline              for ever
 * </pre>
 *
 * While an append or a truncation of an ended role is in flight, the next role waits for it (guard G8).
 */
public final class PartitionReplica {
    private final ReplicationConfig config;
    private final ReplicaLog log;
    private @Nullable RequestIds numbering;
    private @Nullable PartitionAssignment assignment;
    private @Nullable PartitionLeader leader;
    private @Nullable PartitionFollower follower;
    private boolean hasRole;
    private boolean offline;
    private boolean leaseValid = true;
    private long epochBeganMs;
    /** Until then, a former leader may still report its own latest offset. */
    private long predecessorServesUntilMs = Long.MIN_VALUE;

    /** A replica over a recovered log, without a role until the first assignment. */
    public PartitionReplica(RecoveredLog log, ReplicationConfig config) {
        this.config = config;
        this.log = new ReplicaLog(log, config.flushBeforeCount());
    }

    /** Applies a metadata change of this partition or of one of its brokers. Older epochs are ignored. */
    public void onAssignment(PartitionAssignment next, long nowMs, Effects out) {
        guarded(out, () -> assign(next, nowMs, out));
    }

    /** The leader epoch of the last assignment applied; -1 before the first. */
    public int leaderEpoch() {
        return assignment == null ? -1 : assignment.leaderEpoch();
    }

    /** The leader in the last assignment applied; -1 if there is none. */
    public int leaderId() {
        return assignment == null ? -1 : assignment.leader();
    }

    /** A copy of the log's leader epochs. */
    public EpochHistory epochs() {
        return log.tier().epochs();
    }

    /** A client asks to write. */
    public void onProduce(ProduceInput input, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onProduce(input, nowMs, out);
            } else {
                reject(input.replyToken(), out);
            }
        });
    }

    /** A coordinator asks to end a transaction. */
    public void onMarker(MarkerInput input, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.transactions().onMarker(input, nowMs, out);
            } else {
                reject(input.replyToken(), out);
            }
        });
    }

    /** The response to {@link Effect.RequestGrant}. Records below {@code floorOffset} belong to earlier transactions. */
    public void onGrant(Effect.RequestGrant request, long number, long floorOffset, long nowMs, Effects out) {
        if (leader != null) {
            LeaderTransactions transactions = leader.transactions();
            guarded(out, () -> transactions.onGrant(request, number, floorOffset, nowMs, out));
        }
    }

    /** The transactions in the log. */
    public ReplicaTransactions transactions() {
        return log.transactions();
    }

    /** A part of the replica whose type is not public API. For Tidemark's own modules. */
    public <T> T part(Class<T> type) {
        return type.cast(log.tier().inputs(() -> leader));
    }

    /** A restore or a mirror asks to import. */
    public void onImport(ImportInput input, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onImport(input, nowMs, out);
            } else {
                reject(input.replyToken(), out);
            }
        });
    }

    /** Sets the wall clock, in epoch milliseconds, for the arrival times and producer ages of later inputs. */
    public void onWallClock(long wallMs) {
        log.arrivals().setWallMs(wallMs);
    }

    /** Sets how long fetches may be waiting for this replica's owner, in milliseconds, which is no lag of their senders. */
    public void onBacklog(long backlogMs) {
        log.backlogMs = backlogMs;
    }

    /** Sets the arrival time of the log's last batch, or 0, after recovery and before {@link #onTruncated}. */
    public void onLastArrival(long timeMs) {
        log.arrivals().setLastMs(timeMs);
    }

    /** The arrival time of the log's last batch, in epoch milliseconds; 0 if there is none. */
    public long lastArrivalMs() {
        return log.arrivals().lastMs();
    }

    /** A consumer or follower asks to read. */
    public void onFetch(FetchInput input, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onFetch(input, nowMs, out);
            } else if (follower != null && input instanceof FetchInput.Consumer fetch) {
                follower.onConsumerFetch(fetch, nowMs, out);
            } else {
                reject(input.replyToken(), out);
            }
        });
    }

    /** Drops a parked request whose caller has gone, without responding. */
    public void onCancelled(long replyToken) {
        if (leader != null) {
            leader.onCancelled(replyToken);
        } else if (follower != null) {
            follower.onCancelled(replyToken);
        }
    }

    /** A client asks to delete records. */
    public void onDelete(DeleteInput input, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onDelete(input, nowMs, out);
            } else {
                reject(input.replyToken(), out);
            }
        });
    }

    /** Whether a replica counts only what it has flushed. */
    public boolean isFlushed() {
        return log.flushBeforeCount();
    }

    /** Applies a durability change: whether a replica counts only what it has flushed. */
    public void onDurability(boolean flushBeforeCount, long nowMs, Effects out) {
        guarded(out, () -> {
            if (log.flushBeforeCount() == flushBeforeCount) {
                return;
            }
            log.setFlushBeforeCount(flushBeforeCount);
            out.emit(new Effect.Announce("switches to durability=" + (flushBeforeCount ? "flushed" : "replicated")
                    + " at log end " + log.logEndOffset() + ", flushed end " + log.flushedEndOffset()));
            if (leader != null) {
                leader.onDurabilityChanged(nowMs, out);
            } else if (follower != null) {
                follower.onDurabilityChanged(out);
            }
        });
    }

    /** A client looks up an offset. */
    public void onOffsets(OffsetInput input, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onOffsets(input, nowMs, out);
            } else {
                reject(input.replyToken(), out);
            }
        });
    }

    /** The leader answered this follower's fetch. */
    public void onFetchReply(FetchReply reply, long nowMs, Effects out) {
        guarded(out, () -> {
            if (follower != null) {
                follower.onFetchReply(reply, nowMs, out);
            }
        });
    }

    /** This follower's fetch got no answer: connection lost or refused. */
    public void onFetchFailed(long fetchId, long nowMs, Effects out) {
        guarded(out, () -> {
            if (follower != null) {
                follower.onFetchFailed(fetchId, nowMs);
            }
        });
    }

    /** The log was appended up to {@code endOffset}. */
    public void onAppended(long endOffset, long nowMs, Effects out) {
        guardedOnline(out, () -> {
            long logEndBefore = log.logEndOffset();
            log.appended(endOffset);
            if (leader != null) {
                leader.onAppended(logEndBefore, nowMs, out);
            } else if (follower != null) {
                follower.onAppended(out);
            }
            takeRoleWhenSettled(nowMs, out);
        });
    }

    /**
     * An append found no space and wrote nothing; nor did those emitted after it, which the host dropped (see {@link
     * EffectHandler#appendBatch}).
     */
    public void onAppendRefused(long baseOffset, long nowMs, Effects out) {
        guardedOnline(out, () -> {
            log.refused(baseOffset);
            if (leader != null) {
                leader.onAppendRefused(out);
            } else if (follower != null) {
                follower.onAppendRefused(nowMs, out);
            }
            takeRoleWhenSettled(nowMs, out);
        });
    }

    /** The log failed: the partition goes offline. */
    public void onLogFailed(String reason, long nowMs, Effects out) {
        guarded(out, () -> goOffline(reason, out));
    }

    /** The log was truncated or reset; {@code producers} is replayed from the remaining batches. */
    public void onTruncated(long logStartOffset, long endOffset, ProducerStates producers, long nowMs, Effects out) {
        guardedOnline(out, () -> {
            log.truncated(logStartOffset, endOffset, producers, out);
            if (follower != null) {
                follower.onTruncated(nowMs, out);
            }
            takeRoleWhenSettled(nowMs, out);
        });
    }

    /**
     * The log is on disk between these offsets. A flush that began before the last truncation or restart must
     * not be reported after it: what it flushed may be gone.
     */
    public void onFlushed(long startOffset, long endOffset, long nowMs, Effects out) {
        guardedOnline(out, () -> {
            boolean moved = log.flushed(startOffset, endOffset);
            if (leader != null) {
                leader.onFlushed(nowMs, out);
            } else if (follower != null) {
                follower.onFlushed(moved, out);
            }
        });
    }

    /** Retention or a delete request asks for a higher log start; a leader bounds it by its high watermark. */
    public void onTrimRequested(long logStartOffset, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onTrimRequested(logStartOffset, out);
            }
        });
    }

    /** The controller answered an ISR proposal. */
    public void onIsrDecision(IsrDecision decision, long nowMs, Effects out) {
        guarded(out, () -> {
            if (leader != null) {
                leader.onIsrDecision(decision, nowMs, out);
            }
        });
    }

    /**
     * Sets whether the broker's lease is valid; it is until the first call. Without a lease a leader reports no latest
     * offsets, and holds back acks=all if {@link PartitionAssignment#acksNeedLease}.
     */
    public void onLease(boolean valid, long nowMs, Effects out) {
        guarded(out, () -> {
            leaseValid = valid;
            if (leader != null) {
                leader.onLease(valid, out);
            }
        });
    }

    /** Fails every waiting request as a change of leader would. The replica keeps its role (R62). */
    public void onWithdrawn(Effects out) {
        guarded(out, () -> Roles.failWaiting(leader, follower, out));
    }

    /** Time passed: deadlines, lag, retries. */
    public void onTick(long nowMs, Effects out) {
        guarded(out, () -> {
            log.producers().expire(nowMs, log.arrivals().wallMs(), config.producerExpiryMs());
            if (leader != null) {
                leader.onTick(nowMs, out);
            } else if (follower != null) {
                follower.onTick(nowMs, out);
            } else {
                takeRoleWhenSettled(nowMs, out);
            }
        });
    }

    /** Whether, until the next input, ticks serve only fetch deadlines, {@link #retryAtMs} and producer expiry. */
    public boolean isQuiet(long nowMs) {
        return leader == null ? follower == null || follower.isQuiet() : leader.isQuiet(nowMs);
    }

    /** When a failed fetch is retried; {@link Long#MAX_VALUE} if none is. Other deadlines tolerate a late tick. */
    public long retryAtMs() {
        return follower == null ? Long.MAX_VALUE : follower.retryAtMs();
    }

    /** Time since each of {@link ReplicaState#followers} was last caught up; -1 if unknown. */
    public List<Long> followerLagsMs(long nowMs) {
        return leader == null ? List.of() : leader.leadership().followers.lagsMs(log, leader.leadership().isr, nowMs);
    }

    /** The replica as it stands. */
    public ReplicaState state() {
        return ReplicaState.of(Roles.of(offline, leader, follower), assignment, log, leader, pendingFetches());
    }

    /** The producer state, ordered by last write. Apart from expiry it is a function of the log (guard G41). */
    public List<ProducerStates.Snapshot> producers() {
        return log.producers().known().toList();
    }

    /** As {@link #producers}, without a copy of them all. Consume it before the next input. */
    public Stream<ProducerStates.Snapshot> producerStream() {
        return log.producers().known();
    }

    /** How long an idle producer's state is kept, in milliseconds. */
    public long producerExpiryMs() {
        return config.producerExpiryMs();
    }

    /** The number of producers with state here. */
    public int producerCount() {
        return log.producers().knownCount();
    }

    /** Whether this replica leads, and appending the batch would add a producer. */
    public boolean startsProducer(ByteBuffer batch) {
        return leader != null && log.producers().isOfUnknown(batch);
    }

    private int pendingFetches() {
        return leader != null ? leader.pendingFetches() : follower == null ? 0 : follower.pendingFetches();
    }

    /** Runs an input. A broken invariant or an internal error takes only this partition offline. */
    private void guarded(Effects out, Runnable input) {
        try {
            input.run();
            log.checkInvariants();
        } catch (Invariants.BrokenInvariantException broken) {
            goOffline(String.valueOf(broken.getMessage()), out);
        } catch (RuntimeException fault) {
            goOffline("internal error in the replication core: " + fault, out);
        }
    }

    /** Like {@link #guarded}, for results from the log, which are ignored once the partition is offline. */
    private void guardedOnline(Effects out, Runnable input) {
        if (!offline) {
            guarded(out, input);
        }
    }

    private void assign(PartitionAssignment next, long nowMs, Effects out) {
        PartitionAssignment before = assignment;
        if (before != null && next.isOlderThan(before)) {
            return;
        }
        assignment = next;
        notePredecessor(before, next, nowMs);
        if (before == null || endsRole(before, next)) {
            endRole(next, ReplicaError.NOT_LEADER_OR_FOLLOWER, out);
            takeRoleWhenSettled(nowMs, out);
            return;
        }
        Invariants.check(next.leader() == before.leader(), "a leader epoch has one leader");
        if (leader != null) {
            leader.onAssignment(next, nowMs, out);
        } else if (follower != null) {
            follower.onAssignment(next);
        }
    }

    /** A deposed leader may report an older latest offset until its lease ends, so ours is withheld (R60). */
    private void notePredecessor(@Nullable PartitionAssignment before, PartitionAssignment next, long nowMs) {
        if (before == null || endsRole(before, next)) {
            epochBeganMs = nowMs;
        }
        if (next.predecessorServes()) {
            predecessorServesUntilMs = Math.max(predecessorServesUntilMs, epochBeganMs + config.leaseMs());
            if (leader != null) {
                leader.leadership().keepEndBack(predecessorServesUntilMs);
            }
        }
    }

    /** Any higher leader epoch ends the role, even with the same leader: images may skip another leader's epoch (guard G5). */
    private static boolean endsRole(PartitionAssignment before, PartitionAssignment next) {
        return next.leaderEpoch() > before.leaderEpoch();
    }

    private void endRole(@Nullable PartitionAssignment next, ReplicaError error, Effects out) {
        PartitionLeader resigning = leader;
        PartitionFollower leaving = follower;
        leader = null;
        follower = null;
        hasRole = false;
        if (resigning != null) {
            if (next != null) {
                resigning.leadership().setAssignment(next);
            }
            resigning.resign(error, out);
        }
        if (leaving != null) {
            if (next != null) {
                leaving.onAssignment(next);
            }
            leaving.resign(error, out);
        }
    }

    private void takeRoleWhenSettled(long nowMs, Effects out) {
        PartitionAssignment next = assignment;
        if (hasRole || offline || next == null || !mayTakeRole() || log.dropsVoided(next, out)) {
            return;
        }
        if (log.tier().resetsLog(next, config.brokerId(), out)) {
            return;
        }
        hasRole = true;
        if (numbering == null) {
            numbering = new RequestIds(nowMs);
        }
        if (next.leader() == config.brokerId()) {
            out.emit(new Effect.StopFetching());
            Leadership leadership = new Leadership(config, log, next, leaseValid);
            leadership.keepEndBack(predecessorServesUntilMs);
            leader = new PartitionLeader(leadership, numbering);
            leader.begin(nowMs, out);
        } else if (next.leader() >= 0 && next.replicas().contains(config.brokerId())) {
            follower = new PartitionFollower(config, log, numbering, next, () -> leaseValid);
            follower.begin(out);
        } else {
            out.emit(new Effect.StopFetching());
            out.emit(new Effect.Announce("has no leader in leader epoch " + next.leaderEpoch() + ", partition epoch "
                    + next.partitionEpoch() + ", log end " + log.logEndOffset()));
        }
    }

    /** The next role waits for the previous role's in-flight log operations (guard G8). */
    private boolean mayTakeRole() {
        return log.isSettled();
    }

    private void goOffline(String reason, Effects out) {
        if (offline) {
            return;
        }
        offline = true;
        endRole(assignment, ReplicaError.LOG_OFFLINE, out);
        out.emit(new Effect.StopFetching());
        out.emit(new Effect.TakeOffline(reason));
    }

    private void reject(long replyToken, Effects out) {
        out.emit(Roles.reject(replyToken, offline, assignment, log));
    }
}
