// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * What the leader knows of one follower in this leader epoch. Offsets are {@link #UNKNOWN} until its first fetch.
 *
 * <p>Caught-up time: when the follower last held everything that the leader had at that time. The leader's end is
 * sampled at a fetch; once the follower counts up to the sample it was caught up then, and the next sample is taken. A
 * sample is kept until it is reached, so that a replica whose flushes trail its fetches is measured by its real lag.
 */
final class ReplicaProgress {
    static final long UNKNOWN = -1;
    private static final long NEVER = Long.MIN_VALUE;

    final int replica;
    private long endOffset = UNKNOWN;
    private long flushedOffset = UNKNOWN;
    private long logStartOffset = UNKNOWN;
    private long brokerEpoch = UNKNOWN;
    private long sampledMs = NEVER;
    private long sampledLeaderEnd;
    private long lastCaughtUpMs = NEVER;

    /** Where its lag counts from while {@link #lastCaughtUpMs} is unknown. Only for reports. */
    private long behindSinceMs = NEVER;

    private long joinedMs = NEVER;
    private long arrivalFloorMs;
    private long fetchedRound;
    private long confirmedRound;
    private boolean alarmed;
    private long fetchedMs = NEVER;

    /** Since when it has kept fetching the same records. */
    private long repeatsSinceMs;

    ReplicaProgress(int replica) {
        this.replica = replica;
    }

    /** The follower is a committed in-sync replica when the epoch begins: it gets the full time to show up. */
    void startCaughtUp(long nowMs) {
        lastCaughtUpMs = nowMs;
    }

    /** Starts the lag of a follower that has just been assigned, or that this leader has just taken over. */
    void watch(long nowMs) {
        if (behindSinceMs == NEVER) {
            behindSinceMs = nowMs;
        }
    }

    /** Forgets the progress of an older incarnation of the follower (guard G18). */
    void forgetOlderIncarnation(long registeredBrokerEpoch) {
        if (brokerEpoch == UNKNOWN || registeredBrokerEpoch <= brokerEpoch) {
            return;
        }
        brokerEpoch = registeredBrokerEpoch;
        endOffset = UNKNOWN;
        flushedOffset = UNKNOWN;
        logStartOffset = UNKNOWN;
        sampledMs = NEVER;
        behindSinceMs = Math.max(behindSinceMs, lastCaughtUpMs);
        lastCaughtUpMs = NEVER;
        joinedMs = NEVER;
    }

    /** A fetch may have been on its way since before the round began, but the next one follows its response. */
    void onFetchInRound(long round) {
        confirmedRound = fetchedRound;
        fetchedRound = round;
    }

    /** The latest round of {@link HeldRefusals} during which the follower has sent a fetch. */
    long confirmedRound() {
        return confirmedRound;
    }

    void onJoinProposed(long nowMs) {
        joinedMs = nowMs;
    }

    /** Whether the leader proposed it as a member within the lag time (R38). */
    boolean hasJustJoined(long lagMaxMs, long nowMs) {
        return joinedMs != NEVER && nowMs - joinedMs <= lagMaxMs;
    }

    void onFetch(FetchInput.Follower fetch, ReplicaLog log, long lagMaxMs, long nowMs) {
        if (fetch.fetchOffset() != endOffset || endOffset >= log.logEndOffset() || isSilent(lagMaxMs, nowMs)) {
            repeatsSinceMs = nowMs;
        }
        fetchedMs = nowMs;
        brokerEpoch = fetch.replica().brokerEpoch();
        endOffset = fetch.fetchOffset();
        flushedOffset = Math.min(fetch.flushedOffset(), fetch.fetchOffset());
        logStartOffset = fetch.logStartOffset();
        arrivalFloorMs = fetch.arrivalFloorMs();
        long counted = countedEndOffset(log.flushBeforeCount());
        boolean reachedSample = sampledMs != NEVER && counted >= sampledLeaderEnd;
        if (counted >= log.logEndOffset()) {
            lastCaughtUpMs = nowMs;
        } else if (reachedSample) {
            lastCaughtUpMs = Math.max(lastCaughtUpMs, sampledMs);
        }
        if (reachedSample || sampledMs == NEVER) {
            sampledMs = nowMs;
            sampledLeaderEnd = log.logEndOffset();
        }
    }

    /** Whether it has kept fetching the same records for longer than it may lag, as it does on a full disk. */
    boolean cannotStore(long lagMaxMs, long nowMs) {
        return !isSilent(lagMaxMs, nowMs) && fetchedMs - repeatsSinceMs > lagMaxMs;
    }

    /** Whether its last fetch arrived at least that long ago, or it has never fetched. */
    boolean hasWaited(long waitMs, long nowMs) {
        return fetchedMs <= nowMs - waitMs;
    }

    private boolean isSilent(long lagMaxMs, long nowMs) {
        return hasWaited(lagMaxMs / 2 + 1, nowMs);
    }

    /** Called after the leader appends. A follower that had reached {@code leaderEndBefore} was caught up until now. */
    void onLeaderAppended(long leaderEndBefore, boolean flushBeforeCount, long nowMs) {
        if (isFetching() && countedEndOffset(flushBeforeCount) >= leaderEndBefore) {
            lastCaughtUpMs = nowMs;
        }
    }

    /** A follower that held the whole log by the previous rule was caught up until now, however long ago it fetched. */
    void onDurabilityChanged(ReplicaLog log, long nowMs) {
        onLeaderAppended(log.logEndOffset(), !log.flushBeforeCount(), nowMs);
    }

    /** Whether it has fetched in this leader epoch and in its current incarnation. */
    boolean isFetching() {
        return endOffset != UNKNOWN;
    }

    boolean isCaughtUp(ReplicaLog log, long lagMaxMs, long nowMs) {
        if (isFetching() && countedEndOffset(log.flushBeforeCount()) >= log.logEndOffset()) {
            return true;
        }
        return lastCaughtUpMs != NEVER && nowMs - lastCaughtUpMs <= lagMaxMs;
    }

    /**
     * Time since it was last caught up, or since this leader has known it if it never was. Outside the ISR the time runs even if
     * nothing is written, because the follower may have stopped.
     */
    long lagMs(ReplicaLog log, boolean isInSync, long nowMs) {
        if (isInSync && isFetching() && isCaughtUp(log, 0, nowMs)) {
            return 0;
        }
        long sinceMs = lastCaughtUpMs == NEVER ? behindSinceMs : lastCaughtUpMs;
        if (!isInSync && isFetching()) {
            // A write counts a follower at the log end as caught up, even one that has stopped.
            sinceMs = Math.min(sinceMs, fetchedMs);
        }
        return sinceMs == NEVER ? UNKNOWN : nowMs - sinceMs;
    }

    long endOffset() {
        return endOffset;
    }

    long arrivalFloorMs() {
        return arrivalFloorMs;
    }

    long flushedOffset() {
        return flushedOffset;
    }

    /** Its log start at its last fetch; {@link #UNKNOWN} before that. */
    long logStartOffset() {
        return logStartOffset;
    }

    long countedEndOffset(boolean flushBeforeCount) {
        return flushBeforeCount ? flushedOffset : endOffset;
    }

    /** Broker epoch of its last fetch; {@link #UNKNOWN} before that. */
    long brokerEpoch() {
        return brokerEpoch;
    }

    /** True only the first time, so that a follower that retries forever is reported once. */
    boolean raiseAlarm() {
        boolean isFirst = !alarmed;
        alarmed = true;
        return isFirst;
    }
}
