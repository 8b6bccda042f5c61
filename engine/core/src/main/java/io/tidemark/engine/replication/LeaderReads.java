// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A leader's read path: followers up to the log end, consumers up to the last stable offset or high watermark, offsets. */
final class LeaderReads {
    /** The longest wait of a fetch from outside the ISR. */
    private static final long OUTSIDE_WAIT_MS = 3_000;

    private static final int NONE = -1;

    private final Leadership leadership;
    private final ReplicaLog log;
    private final Completeness completeness;
    private final HeldRefusals refusals;
    private final PendingFetches pending = new PendingFetches();

    LeaderReads(Leadership leadership, Completeness completeness, HeldRefusals refusals) {
        this.refusals = refusals;
        this.completeness = completeness;
        this.leadership = leadership;
        this.log = leadership.log;
    }

    int pending() {
        return pending.size();
    }

    void onConsumerFetch(FetchInput.Consumer fetch, long nowMs, Effects out) {
        ReplicaError fenced = LeaderWrites.fence(fetch.leaderEpoch(), leadership.leaderEpoch);
        if (fenced == null && answersDivergence(fetch, out)) {
            return;
        }
        if (fetch.wantsCompleteness()) {
            completeness.wantUntil(endsSoon(fetch, nowMs) ? Math.max(nowMs, fetch.deadlineMs()) : nowMs);
            proposeFloor(nowMs, out);
        }
        ReplicaError refusal = fenced != null ? fenced : rangeError(fetch);
        int nearer = refusal == null ? nearerReplica(fetch) : NONE;
        if (refusal != null) {
            leadership.reject(fetch.replyToken(), refusal, false, out);
        } else if (nearer != NONE) {
            out.emit(new Effect.RedirectRead(fetch.replyToken(), nearer, leadership.leaderEpoch));
        } else if (isReady(fetch) || nowMs >= fetch.deadlineMs()) {
            serve(fetch, out);
        } else {
            pending.park(fetch);
        }
    }

    /** A long poll needs a recent promise only when it ends. */
    private static boolean endsSoon(FetchInput.Consumer fetch, long nowMs) {
        return fetch.deadlineMs() <= nowMs + Completeness.LEAD_MS;
    }

    /** Compares a reader's history with the log, as for a follower (R27). Returns whether the fetch was answered. */
    private boolean answersDivergence(FetchInput.Consumer fetch, Effects out) {
        if (fetch.lastFetchedEpoch().isEmpty() || fetch.fetchOffset() < log.firstOffset()) {
            return false;
        }
        int lastEpoch = fetch.lastFetchedEpoch().getAsInt();
        EpochHistory.End end = log.tier().endOffsetFor(lastEpoch);
        if (end == null) {
            // The reader has seen a later leader.
            leadership.reject(fetch.replyToken(), ReplicaError.UNKNOWN_LEADER_EPOCH, false, out);
            return true;
        }
        boolean diverges = end.leaderEpoch() < lastEpoch || end.endOffset() < fetch.fetchOffset();
        if (diverges && isFinal(lastEpoch, end)) {
            out.emit(new Effect.AnswerDiverging(
                    fetch.replyToken(), leadership.leaderEpoch, end.leaderEpoch(), end.endOffset()));
        } else if (diverges) {
            leadership.reject(fetch.replyToken(), ReplicaError.OFFSET_NOT_AVAILABLE, false, out);
        }
        return diverges;
    }

    /**
     * Whether no cleanly elected successor can hold more of an epoch than this log. A replica that has never fetched from this
     * leader may have a longer tail of it, and commits that tail if it leads next.
     */
    private boolean isFinal(int epoch, EpochHistory.End end) {
        return end.endOffset() < log.highWatermark()
                || epoch < leadership.assignment().lastUncleanLeaderEpoch()
                || leadership.isConfirmedBy(progress -> true);
    }

    private void proposeFloor(long nowMs, Effects out) {
        if (completeness.propose(nowMs)) {
            pending.takeFollowers(this::hasNews, fetch -> serve(fetch, log.logEndOffset(), out));
        }
    }

    /** Fences a follower's fetch and compares the logs. Whether it is admitted; if not, it was answered. */
    boolean admit(FetchInput.Follower fetch, Effects out) {
        ReplicaError fenced = fence(fetch);
        ReplicaProgress progress = leadership.followers.of(fetch.replica().brokerId());
        if (fenced != null) {
            leadership.reject(fetch.replyToken(), fenced, false, out);
        } else if (progress == null) {
            leadership.reject(fetch.replyToken(), ReplicaError.UNKNOWN_LEADER_EPOCH, false, out);
        } else if (hasStaleBrokerEpoch(fetch.replica(), progress)) {
            leadership.reject(fetch.replyToken(), ReplicaError.STALE_BROKER_EPOCH, false, out);
        } else if (fetch.fetchOffset() < log.logStartOffset()) {
            answerOutOfRange(fetch, log.logStartOffset(), false, out);
        } else if (fetch.lastFetchedEpoch().isPresent()
                && !isOnSameLineage(fetch, progress, fetch.lastFetchedEpoch().getAsInt(), out)) {
            return false;
        } else if (fetch.wantsProducers() && fetch.fetchOffset() <= log.logEndOffset()) {
            answerOutOfRange(fetch, fetch.fetchOffset(), true, out);
        } else if (fetch.lastFetchedEpoch().isEmpty() && fetch.fetchOffset() > log.logEndOffset()) {
            answerOutOfRange(fetch, log.logStartOffset(), false, out);
        } else {
            return true;
        }
        return false;
    }

    private void answerOutOfRange(FetchInput.Follower fetch, long restartOffset, boolean parts, Effects out) {
        out.emit(new Effect.AnswerOutOfRange(
                fetch.replyToken(),
                leadership.leaderEpoch,
                restartOffset,
                log.logStartOffset(),
                log.logEndOffset(),
                parts));
    }

    /** Removes the follower's previously parked fetch and completes it without records. */
    void replaceParked(int replica, Effects out) {
        FetchInput.Follower replaced = pending.takeOf(replica);
        if (replaced != null) {
            serve(replaced, replaced.fetchOffset(), out);
        }
    }

    void serveOrPark(FetchInput.Follower fetch, long nowMs, Effects out) {
        if (hasNews(fetch) || isAwaited(fetch) || nowMs >= fetch.deadlineMs()) {
            serve(fetch, log.logEndOffset(), out);
        } else {
            pending.park(fetch);
        }
    }

    void onAppended(Effects out) {
        pending.takeFollowers(this::hasNews, fetch -> serve(fetch, log.logEndOffset(), out));
    }

    void onHighWatermark(Effects out) {
        pending.takeFollowers(this::hasNews, fetch -> serve(fetch, log.logEndOffset(), out));
        pending.takeConsumers(this::isReady, fetch -> serve(fetch, out));
    }

    void onTrimmed(Effects out) {
        pending.takeFollowers(this::hasNews, fetch -> serve(fetch, log.logEndOffset(), out));
        pending.takeConsumers(
                fetch -> fetch.fetchOffset() < log.firstOffset(),
                fetch -> leadership.reject(fetch.replyToken(), ReplicaError.OFFSET_OUT_OF_RANGE, false, out));
        // A fetch of zero bytes only watches the offsets.
        pending.takeConsumers(fetch -> fetch.maxBytes() == 0, fetch -> serve(fetch, out));
    }

    /** Whether a parked fetch waits for a tick other than the one at its deadline. */
    boolean needsTicks() {
        return pending.hasConsumer(FetchInput.Consumer::wantsCompleteness)
                || pending.hasFollower(fetch -> knowsLessCommitted(fetch)
                        || !leadership.isr.isCommitted(fetch.replica().brokerId()));
    }

    void onTick(long nowMs, Effects out) {
        if (pending.hasConsumer(fetch -> fetch.wantsCompleteness() && endsSoon(fetch, nowMs))) {
            completeness.wantUntil(nowMs);
        }
        proposeFloor(nowMs, out);
        pending.takeFollowers(
                fetch -> isDue(fetch, nowMs) || knowsLessCommitted(fetch) || isAwaited(fetch),
                fetch -> serve(fetch, log.logEndOffset(), out));
        pending.takeConsumers(fetch -> fetch.deadlineMs() <= nowMs, fetch -> serve(fetch, out));
    }

    void onCancelled(long replyToken) {
        pending.cancel(replyToken);
    }

    void onReplicasChanged(Effects out) {
        pending.takeFollowers(
                fetch -> leadership.followers.of(fetch.replica().brokerId()) == null,
                fetch -> leadership.reject(fetch.replyToken(), ReplicaError.UNKNOWN_LEADER_EPOCH, false, out));
    }

    void resign(ReplicaError error, Effects out) {
        pending.takeFollowers(fetch -> true, fetch -> leadership.reject(fetch.replyToken(), error, false, out));
        pending.takeConsumers(fetch -> true, fetch -> leadership.reject(fetch.replyToken(), error, false, out));
    }

    void onOffsets(OffsetInput input, long nowMs, Effects out) {
        ReplicaError fenced = LeaderWrites.fence(input.leaderEpoch(), leadership.leaderEpoch);
        if (fenced != null) {
            leadership.reject(input.replyToken(), fenced, false, out);
            return;
        }
        switch (input.spec()) {
            case EARLIEST -> answer(input, log.firstOffset(), out);
            case EARLIEST_LOCAL -> answer(input, Math.max(log.logStartOffset(), log.firstOffset()), out);
            case LATEST_TIERED -> answer(input, log.tier().lastUploadedOffset(), out);
            case EARLIEST_PENDING_UPLOAD -> answer(input, log.tier().firstPendingOffset(), out);
            case LATEST -> answerLatest(input, nowMs, out);
            case TIMESTAMP, MAX_TIMESTAMP -> lookUpTime(input, nowMs, out);
            case EPOCH_END -> answerEpochEnd(input, out);
        }
    }

    private void answer(OffsetInput input, long offset, Effects out) {
        out.emit(new Effect.AnswerOffset(input.replyToken(), offset, leadership.leaderEpoch));
    }

    private void answerLatest(OffsetInput input, long nowMs, Effects out) {
        if (leadership.mayTellCommittedEnd(nowMs)) {
            out.emit(new Effect.AnswerOffset(
                    input.replyToken(), log.readableEnd(input.readsCommitted()), leadership.leaderEpoch));
        } else {
            leadership.reject(input.replyToken(), ReplicaError.OFFSET_NOT_AVAILABLE, false, out);
        }
    }

    private void answerEpochEnd(OffsetInput input, Effects out) {
        int epoch = (int) input.timestampMs();
        EpochHistory.End end = epoch < 0 ? null : log.tier().endOffsetFor(epoch);
        boolean successorMayHaveMore =
                end == null ? epoch > leadership.leaderEpoch : epoch != leadership.leaderEpoch && !isFinal(epoch, end);
        if (successorMayHaveMore && !leadership.isLeaseValid()) {
            leadership.reject(input.replyToken(), ReplicaError.OFFSET_NOT_AVAILABLE, false, out);
        } else if (end == null) {
            out.emit(new Effect.AnswerOffset(input.replyToken(), NONE, NONE));
        } else {
            out.emit(new Effect.AnswerOffset(input.replyToken(), end.endOffset(), end.leaderEpoch()));
        }
    }

    private void lookUpTime(OffsetInput input, long nowMs, Effects out) {
        if (leadership.mayTellCommittedEnd(nowMs)) {
            long timestampMs = input.spec() == OffsetInput.Spec.MAX_TIMESTAMP
                    ? Effect.LookUpTime.LARGEST
                    : Math.max(input.timestampMs(), Effect.LookUpTime.LARGEST + 1);
            out.emit(new Effect.LookUpTime(
                    input.replyToken(), timestampMs, log.readableEnd(input.readsCommitted()), leadership.leaderEpoch));
        } else {
            leadership.reject(input.replyToken(), ReplicaError.OFFSET_NOT_AVAILABLE, false, out);
        }
    }

    /** Rejects a fetch from another leader epoch, so that it changes no state (guard G17). */
    private @Nullable ReplicaError fence(FetchInput.Follower fetch) {
        return LeaderWrites.fence(OptionalInt.of(fetch.leaderEpoch()), leadership.leaderEpoch);
    }

    /**
     * Whether the fetch is from an older incarnation, whose position says nothing about the broker's current log (guard
     * G18, KIP-903).
     */
    private boolean hasStaleBrokerEpoch(ReplicaLife life, ReplicaProgress progress) {
        return life.brokerEpoch() < Math.max(progress.brokerEpoch(), leadership.registeredEpoch(life.brokerId()));
    }

    /**
     * Whether the follower's log is a prefix of this one; if not it was answered, and its position is not counted
     * (G19).
     */
    private boolean isOnSameLineage(
            FetchInput.Follower fetch, ReplicaProgress progress, int lastFetchedEpoch, Effects out) {
        boolean needsTier = mayDivergeBelowLogStart(fetch, lastFetchedEpoch);
        if (needsTier && !log.tier().listsEpochsFrom(lastFetchedEpoch)) {
            answerOutOfRange(fetch, log.logStartOffset(), true, out);
            return false;
        }
        EpochHistory.End end = needsTier
                ? log.tier().endOffsetFor(lastFetchedEpoch)
                : log.epochs().endOffsetFor(lastFetchedEpoch, log.logEndOffset());
        if (end == null) {
            if (progress.raiseAlarm()) {
                out.emit(new Effect.Announce("follower " + progress.replica + " claims leader epoch " + lastFetchedEpoch
                        + " that leader epoch " + leadership.leaderEpoch + " does not know"));
            }
            leadership.reject(fetch.replyToken(), ReplicaError.OFFSET_OUT_OF_RANGE, false, out);
            return false;
        }
        if (end.leaderEpoch() < lastFetchedEpoch || end.endOffset() < fetch.fetchOffset()) {
            out.emit(new Effect.AnswerDiverging(
                    fetch.replyToken(), leadership.leaderEpoch, end.leaderEpoch(), end.endOffset()));
            return false;
        }
        return true;
    }

    /**
     * Whether the follower's uncommitted records cannot be verified: its last epoch precedes our epoch history, and its
     * high watermark is below our log start.
     */
    private boolean mayDivergeBelowLogStart(FetchInput.Follower fetch, int lastFetchedEpoch) {
        return fetch.highWatermark() < log.logStartOffset() && log.epochs().beginsAbove(lastFetchedEpoch);
    }

    /**
     * An offset above the log end proves data loss only if the client names this leader epoch. Otherwise it may come
     * from a successor, which serves its commits at once while this leader may still hold a lease. Without a lease it proves
     * nothing, because a client with stale metadata may have it from its group. An offset in a gap is about to exist.
     */
    private @Nullable ReplicaError rangeError(FetchInput.Consumer fetch) {
        if (fetch.fetchOffset() < log.firstOffset()) {
            return ReplicaError.OFFSET_OUT_OF_RANGE;
        }
        if (fetch.fetchOffset() <= log.logEndOffset()) {
            return null;
        }
        return fetch.leaderEpoch().isPresent()
                        && leadership.isLeaseValid()
                        && fetch.fetchOffset() > leadership.resumeOffset()
                ? ReplicaError.OFFSET_OUT_OF_RANGE
                : ReplicaError.OFFSET_NOT_AVAILABLE;
    }

    /**
     * An in-sync, eligible replica near the consumer that holds the offset, unless this leader is near it (KIP-392).
     */
    private int nearerReplica(FetchInput.Consumer fetch) {
        // While the quorum is down, followers have no lease either, and would send the consumer back.
        if (fetch.nearReplicas().contains(leadership.config.brokerId()) || !leadership.isLeaseValid()) {
            return NONE;
        }
        for (int replica : fetch.nearReplicas()) {
            ReplicaProgress progress = leadership.followers.of(replica);
            boolean serves = progress != null
                    && leadership.isr.isCommitted(replica)
                    && leadership.isEligible(progress)
                    && progress.logStartOffset() <= fetch.fetchOffset()
                    && fetch.fetchOffset() <= progress.endOffset();
            if (serves) {
                return replica;
            }
        }
        return NONE;
    }

    private boolean isReady(FetchInput.Consumer fetch) {
        long readable = log.readableEnd(fetch.readsCommitted()) - fetch.fetchOffset();
        return readable > 0 && (fetch.minBytes() <= 1 || log.recordSizes().mayHold(readable, fetch.minBytes()));
    }

    /**
     * Whether the follower should get a response now: there are records, a newer arrival floor or log start, or a high
     * watermark that its readers wait for. Without readers, the high watermark waits for the next records or tick,
     * since sending it alone would double the messages.
     */
    private boolean hasNews(FetchInput.Follower fetch) {
        return fetch.fetchOffset() < log.logEndOffset()
                || fetch.arrivalFloorMs() < log.arrivals().floorMs()
                || (fetch.hasReaders() && knowsLessCommitted(fetch))
                || Math.min(log.firstOffset(), usableHighWatermark(fetch)) > fetch.logStartOffset();
    }

    /** Outside the ISR only a fetch shows that a follower is alive, so the long wait of an idle one would count as lag. */
    private boolean isDue(FetchInput.Follower fetch, long nowMs) {
        ReplicaProgress progress = leadership.followers.of(fetch.replica().brokerId());
        return fetch.deadlineMs() <= nowMs
                || (progress != null
                        && !leadership.isr.isCommitted(progress.replica)
                        && progress.hasWaited(OUTSIDE_WAIT_MS, nowMs));
    }

    private boolean isAwaited(FetchInput.Follower fetch) {
        ReplicaProgress progress = leadership.followers.of(fetch.replica().brokerId());
        return progress != null && refusals.awaits(progress);
    }

    private boolean knowsLessCommitted(FetchInput.Follower fetch) {
        return usableHighWatermark(fetch) > fetch.highWatermark();
    }

    private long usableHighWatermark(FetchInput.Follower fetch) {
        return Math.min(log.highWatermark(), fetch.fetchOffset());
    }

    private void serve(FetchInput.Consumer fetch, Effects out) {
        serve(
                fetch.replyToken(),
                fetch.fetchOffset(),
                fetch.maxBytes(),
                log.readableEnd(fetch.readsCommitted()),
                fetch.wantsCompleteness(),
                out);
    }

    private void serve(FetchInput.Follower fetch, long upperOffset, Effects out) {
        serve(fetch.replyToken(), fetch.fetchOffset(), fetch.maxBytes(), upperOffset, false, out);
    }

    private void serve(
            long replyToken, long fetchOffset, int maxBytes, long upperOffset, boolean transfer, Effects out) {
        out.emit(new Effect.ServeFetch(
                replyToken,
                fetchOffset,
                maxBytes,
                upperOffset,
                leadership.leaderEpoch,
                log.highWatermark(),
                log.firstOffset(),
                log.logEndOffset(),
                log.arrivals().floorMs(),
                completeness.untilMs(),
                leadership.isSealed(),
                log.lastStableOffset(),
                transfer ? log.tier().requestedStartOffset() : 0));
    }
}
