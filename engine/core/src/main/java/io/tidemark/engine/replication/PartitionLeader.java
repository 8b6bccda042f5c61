// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.List;

/**
 * The leader of a partition in one leader epoch: orders writes, tracks followers, moves the high watermark, changes the
 * in-sync replicas. Begins with {@link #begin}, ends with {@link #resign}.
 */
final class PartitionLeader {
    private final Leadership leadership;
    private final ReplicaLog log;
    private final HeldRefusals refusals;
    private final LeaderTransactions transactions;
    private final LeaderWrites writes;
    private final LeaderReads reads;
    private final LeaderTrims trims;
    private final Completeness completeness;
    private final LeaderImports imports;
    private final IsrChanges isrChanges;
    private boolean gaveUp;

    PartitionLeader(Leadership leadership, RequestIds numbering) {
        this.leadership = leadership;
        this.log = leadership.log;
        this.refusals = new HeldRefusals(leadership);
        this.transactions = new LeaderTransactions(leadership, numbering, refusals);
        this.writes = transactions.writes();
        this.completeness = new Completeness(leadership);
        this.imports = new LeaderImports(leadership, completeness);
        this.reads = new LeaderReads(leadership, completeness, refusals);
        this.trims = new LeaderTrims(leadership);
        this.isrChanges = new IsrChanges(leadership, numbering);
    }

    Leadership leadership() {
        return leadership;
    }

    LeaderTransactions transactions() {
        return transactions;
    }

    int pendingProduces() {
        return writes.pending() + transactions.pending() + refusals.size() + trims.pending() + imports.pending();
    }

    int pendingFetches() {
        return reads.pending();
    }

    void begin(long nowMs, Effects out) {
        Invariants.checkAtMost(
                log.lastEpoch().orElse(-1), leadership.leaderEpoch, "a leader's log has no later epoch than its own");
        if (!leadership.isEpochKnown()) {
            log.beginEpoch(leadership.leaderEpoch, out);
        }
        leadership.followers.watch(nowMs);
        for (ReplicaProgress progress : leadership.followers.all()) {
            if (leadership.isr.isCommitted(progress.replica)) {
                progress.startCaughtUp(nowMs);
            }
        }
        PartitionAssignment assignment = leadership.assignment();
        out.emit(new Effect.Announce("leads in leader epoch " + leadership.leaderEpoch + " from offset "
                + leadership.epochStartOffset + ", partition epoch " + assignment.partitionEpoch() + ", in-sync "
                + assignment.isr() + " of " + assignment.replicas()
                + (assignment.recovering() ? ", after an unclean election" : "")));
        writes.fillGap(nowMs, out);
        log.requestFlush(out);
        isrChanges.consider(nowMs, out);
        advance(nowMs, out);
    }

    void onAssignment(PartitionAssignment assignment, long nowMs, Effects out) {
        boolean isNewer = assignment.partitionEpoch() > leadership.assignment().partitionEpoch();
        leadership.setAssignment(assignment);
        leadership.followers.watch(nowMs);
        reads.onReplicasChanged(out);
        if (isNewer) {
            commitIsr(assignment, out);
        }
        // Writes that waited for the lease may no longer need it.
        writes.completeReplicated(out);
        isrChanges.consider(nowMs, out);
        advance(nowMs, out);
    }

    void onProduce(ProduceInput input, long nowMs, Effects out) {
        transactions.onProduce(input, nowMs, out);
    }

    void onImport(ImportInput input, long nowMs, Effects out) {
        imports.onImport(input, nowMs, out);
        confirm(out);
    }

    void onFetch(FetchInput input, long nowMs, Effects out) {
        if (input instanceof FetchInput.Follower fetch) {
            onFollowerFetch(fetch, nowMs, out);
        } else if (input instanceof FetchInput.Consumer fetch) {
            reads.onConsumerFetch(fetch, nowMs, out);
        }
    }

    void onOffsets(OffsetInput input, long nowMs, Effects out) {
        reads.onOffsets(input, nowMs, out);
    }

    void onCancelled(long replyToken) {
        writes.onCancelled(replyToken);
        refusals.onCancelled(replyToken);
        trims.onCancelled(replyToken);
        reads.onCancelled(replyToken);
    }

    void onAppended(long logEndBefore, long nowMs, Effects out) {
        for (ReplicaProgress progress : leadership.followers.all()) {
            progress.onLeaderAppended(logEndBefore, log.flushBeforeCount(), nowMs);
        }
        writes.onAppended(out);
        reads.onAppended(out);
        log.requestFlush(out);
        advance(nowMs, out);
    }

    void onAppendRefused(Effects out) {
        transactions.onAppendRefused(out);
        imports.onAppendRefused(out);
    }

    void onFlushed(long nowMs, Effects out) {
        log.requestFlush(out);
        trims.complete(out);
        advance(nowMs, out);
    }

    void onDurabilityChanged(long nowMs, Effects out) {
        for (ReplicaProgress progress : leadership.followers.all()) {
            progress.onDurabilityChanged(log, nowMs);
        }
        log.requestFlush(out);
        advance(nowMs, out);
    }

    void onTrimRequested(long logStartOffset, Effects out) {
        if (log.tier().expire(stablePartOf(logStartOffset), out)) {
            reads.onTrimmed(out);
        }
    }

    void onTierChanged(boolean hasNewStart, Effects out) {
        if (hasNewStart) {
            reads.onTrimmed(out);
        }
        trims.complete(out);
        confirm(out);
    }

    private long stablePartOf(long logStartOffset) {
        long stable = trims.expirableEndOffset();
        // The log itself stops at the high watermark.
        return stable < log.highWatermark() ? Math.min(logStartOffset, stable) : logStartOffset;
    }

    void onDelete(DeleteInput input, long nowMs, Effects out) {
        if (trims.onDelete(input, nowMs, out)) {
            reads.onTrimmed(out);
        }
    }

    void onIsrDecision(IsrDecision decision, long nowMs, Effects out) {
        isrChanges.onDecision(decision, nowMs);
        advance(nowMs, out);
    }

    void onLease(boolean valid, Effects out) {
        leadership.setLeaseValid(valid);
        confirm(out);
        writes.completeReplicated(out);
        trims.complete(out);
    }

    void onTick(long nowMs, Effects out) {
        giveUpIfFlushHangs(nowMs, out);
        transactions.onTick(nowMs, out);
        writes.onTick(nowMs, out);
        refusals.onTick(nowMs, out);
        if (trims.onTick(nowMs, out)) {
            reads.onTrimmed(out);
        }
        imports.onTick(nowMs, out);
        reads.onTick(nowMs, out);
        isrChanges.consider(nowMs, out);
        advance(nowMs, out);
    }

    /**
     * Whether {@link #onTick} has nothing to watch: no request waits, the ISR holds the whole log, and no other replica
     * can join it before its next fetch or a change of the metadata.
     */
    boolean isQuiet(long nowMs) {
        return pendingProduces() == 0
                && !transactions.isSkipping()
                && !writes.hasOpenGap()
                && !reads.needsTicks()
                && !completeness.isActive(nowMs)
                && !leadership.isr.isProposalOpen()
                && !leadership.assignment().recovering()
                && !isrChanges.mayConfirmFlush()
                && log.isSettled()
                && !log.isFlushing()
                && log.lastStableOffset() == log.logEndOffset()
                && leadership.isr.committed().stream().allMatch(this::holdsAll)
                && leadership.followers.all().stream().noneMatch(isrChanges::mayJoin);
    }

    private boolean holdsAll(int replica) {
        if (replica == leadership.config.brokerId()) {
            return true;
        }
        ReplicaProgress progress = leadership.followers.of(replica);
        return progress != null
                && progress.isFetching()
                && progress.countedEndOffset(log.flushBeforeCount()) >= log.logEndOffset();
    }

    void resign(ReplicaError error, Effects out) {
        writes.resign(error, out);
        transactions.resign(error, out);
        refusals.resign(error, out);
        trims.resign(error, out);
        imports.resign(error, out);
        log.tier().onResigned();
        reads.resign(error, out);
    }

    private void onFollowerFetch(FetchInput.Follower fetch, long nowMs, Effects out) {
        ReplicaProgress progress = leadership.followers.of(fetch.replica().brokerId());
        if (!reads.admit(fetch, out) || progress == null) {
            return;
        }
        reads.replaceParked(progress.replica, out);
        progress.onFetch(fetch, log, leadership.config.lagMaxMs(), nowMs);
        progress.onFetchInRound(refusals.round());
        trims.complete(out);
        isrChanges.onFollowerFetch(progress, nowMs, out);
        advance(nowMs, out);
        reads.serveOrPark(fetch, nowMs, out);
    }

    private void commitIsr(PartitionAssignment assignment, Effects out) {
        List<Integer> before = leadership.isr.committed();
        leadership.isr.commit(assignment.isr());
        isrChanges.onCommitted();
        trims.complete(out);
        if (!before.equals(assignment.isr())) {
            out.emit(new Effect.Announce("in-sync replicas " + before + " -> " + assignment.isr() + ", leader epoch "
                    + leadership.leaderEpoch + ", partition epoch " + assignment.partitionEpoch() + ", minimum "
                    + assignment.minIsr()));
        }
    }

    /** Asks for another leader if an fsync exceeds the followers' lag limit and another replica is in sync. */
    private void giveUpIfFlushHangs(long nowMs, Effects out) {
        boolean isOverdue = log.isFlushOverdue(nowMs, leadership.config.lagMaxMs());
        if (isOverdue && !gaveUp && leadership.isr.committed().size() > 1) {
            gaveUp = true;
            out.emit(new Effect.Announce("gives up leadership in leader epoch " + leadership.leaderEpoch
                    + ": an fsync has not returned for more than " + leadership.config.lagMaxMs() + " ms"));
            out.emit(new Effect.GiveUpLeadership(leadership.leaderEpoch, "an fsync is stalled"));
        }
    }

    /**
     * Advances the high watermark to the lowest position among the maximal ISR and the replicas about to join. A
     * replica whose position is unknown blocks it.
     */
    private void advance(long nowMs, Effects out) {
        if (isFrozen()) {
            return;
        }
        long held = log.countedEndOffset();
        for (ReplicaProgress progress : leadership.followers.all()) {
            if (leadership.isr.isMaximal(progress.replica) || isAboutToJoin(progress, nowMs)) {
                held = Math.min(held, progress.countedEndOffset(log.flushBeforeCount()));
            }
        }
        if (log.advanceHighWatermark(held, leadership.leaderEpoch, out)) {
            writes.completeReplicated(out);
            reads.onHighWatermark(out);
        }
        confirm(out);
    }

    /** Completes what waits for the state of the followers besides the high watermark. */
    private void confirm(Effects out) {
        completeness.confirm();
        refusals.release(out);
        if (imports.complete(out)) {
            reads.onTrimmed(out);
        }
    }

    /**
     * Nothing is committed below the minimum ISR (KIP-966). A replica that left the ISR then still holds all committed
     * records and may lead again (guard G12).
     */
    private boolean isFrozen() {
        return leadership.isBelowMinimum();
    }

    private boolean isAboutToJoin(ReplicaProgress progress, long nowMs) {
        return progress.isCaughtUp(log, leadership.config.lagMaxMs(), nowMs) && leadership.isEligible(progress);
    }
}
