// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.function.BooleanSupplier;

/**
 * Serves nearby consumers from a follower (KIP-392), up to the high watermark that it knows. It never reports an offset
 * as out of range, since only the leader can decide that.
 */
final class FollowerReads {
    private final int brokerId;
    private final ReplicaLog log;
    private final BooleanSupplier hasLease;
    private final PendingFetches pending = new PendingFetches();
    private PartitionAssignment assignment;
    /** Whether this epoch's leader has confirmed the high watermark. Until then it may cover divergent records. */
    private boolean isHighWatermarkConfirmed;

    FollowerReads(int brokerId, ReplicaLog log, PartitionAssignment assignment, BooleanSupplier hasLease) {
        this.hasLease = hasLease;
        this.brokerId = brokerId;
        this.log = log;
        this.assignment = assignment;
    }

    int pending() {
        return pending.size();
    }

    void onAssignment(PartitionAssignment next) {
        assignment = next;
    }

    void onFetch(FetchInput.Consumer fetch, long nowMs, Effects out) {
        ReplicaError fenced = LeaderWrites.fence(fetch.leaderEpoch(), assignment.leaderEpoch());
        if (fenced != null) {
            reject(fetch, fenced, out);
        } else if (!fetch.nearReplicas().contains(brokerId)) {
            reject(fetch, ReplicaError.NOT_LEADER_OR_FOLLOWER, out);
        } else if (isOutside(fetch)) {
            reject(fetch, ReplicaError.OFFSET_NOT_AVAILABLE, out);
        } else if (isReady(fetch) || nowMs >= fetch.deadlineMs()) {
            serve(fetch, out);
        } else {
            pending.park(fetch);
        }
    }

    /** Called after the leader's high watermark and log start were adopted. */
    void onLimits(Effects out) {
        isHighWatermarkConfirmed = true;
        pending.takeConsumers(this::isOutside, fetch -> reject(fetch, ReplicaError.OFFSET_NOT_AVAILABLE, out));
        pending.takeConsumers(this::isReady, fetch -> serve(fetch, out));
    }

    void onTick(long nowMs, Effects out) {
        pending.takeConsumers(fetch -> fetch.deadlineMs() <= nowMs || isCutOff(), fetch -> serve(fetch, out));
    }

    /** Whether it needs no tick before the deadline of a fetch. */
    boolean isQuiet() {
        return pending.size() == 0 || !isCutOff();
    }

    /** Such a follower may never get the next record. */
    private boolean isCutOff() {
        return !hasLease.getAsBoolean() || !assignment.isr().contains(brokerId);
    }

    void onCancelled(long replyToken) {
        pending.cancel(replyToken);
    }

    void resign(ReplicaError error, Effects out) {
        pending.takeConsumers(fetch -> true, fetch -> reject(fetch, error, out));
    }

    private boolean isOutside(FetchInput.Consumer fetch) {
        return fetch.fetchOffset() < log.firstOffset();
    }

    private boolean isReady(FetchInput.Consumer fetch) {
        long readable = readableEnd(fetch.readsCommitted()) - fetch.fetchOffset();
        return readable > 0 && (fetch.minBytes() <= 1 || log.recordSizes().mayHold(readable, fetch.minBytes()));
    }

    /** End of the readable records. Nothing is readable until this epoch's leader has confirmed the high watermark. */
    private long readableEnd(boolean readsCommitted) {
        return isHighWatermarkConfirmed ? log.readableEnd(readsCommitted) : log.logStartOffset();
    }

    private void serve(FetchInput.Consumer fetch, Effects out) {
        if (isOutside(fetch)) {
            reject(fetch, ReplicaError.OFFSET_NOT_AVAILABLE, out);
            return;
        }
        long endOffset = readableEnd(fetch.readsCommitted());
        boolean isEmpty = fetch.fetchOffset() >= endOffset;
        if (isEmpty && isCutOff()) {
            // An error would not do: older versions of librdkafka then stay with this replica.
            out.emit(new Effect.RedirectRead(fetch.replyToken(), assignment.leader(), assignment.leaderEpoch()));
            return;
        }
        out.emit(new Effect.ServeFetch(
                fetch.replyToken(),
                fetch.fetchOffset(),
                isEmpty ? 0 : fetch.maxBytes(),
                endOffset,
                assignment.leaderEpoch(),
                readableEnd(false),
                log.firstOffset(),
                log.logEndOffset(),
                0,
                0,
                false,
                readableEnd(true)));
    }

    private void reject(FetchInput.Consumer fetch, ReplicaError error, Effects out) {
        out.emit(new Effect.RejectRequest(
                fetch.replyToken(),
                error,
                false,
                assignment.leader(),
                assignment.leaderEpoch(),
                log.firstOffset(),
                log.logEndOffset()));
    }
}
