// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A follower of one leader in one leader epoch. It fetches from its log end, truncates where the logs diverge, and
 * appends batches unchanged. At most one fetch position is outstanding; the fetch after an append acknowledges it.
 */
final class PartitionFollower {
    private static final long NONE = -1;

    /** Failures after which the pause doubles: thousands of partitions would keep a leader that is catching up from doing so. */
    private static final int QUICK_RETRIES = 3;

    private static final int DOUBLINGS_MAX = 4;

    private final ReplicationConfig config;
    private final ReplicaLog log;
    private final RequestIds numbering;
    private PartitionAssignment assignment;
    /** Ids of the first and the last fetch sent from the open position; {@link #NONE} when no fetch is open. */
    private long firstOpenFetch = NONE;

    private long lastOpenFetch = NONE;
    private long openFetchOffset;
    private long sentFlushedOffset;
    private long retryAtMs = NONE;
    private int failures;
    /** The high watermark and log start of the last response that agreed with this log. */
    private long leaderHighWatermark;

    private long leaderLogStart;
    private long leaderLogEnd;
    private final FetchPacing pacing;
    private final FollowerReads reads;
    private final OpenTransactionCheck openTransactions;
    private final LogVerification verification;
    /** A response whose batches are appended once the log has been reset to their base offset; otherwise null. */
    private @Nullable FetchReply awaitingRestart;

    /** Whether every record of the log was copied from this leader in this epoch. */
    private boolean copiedFromStart;

    /** Whether the truncation in flight removes records that the leader lacks. */
    private boolean isDiverging;

    private boolean alarmed;

    PartitionFollower(
            ReplicationConfig config,
            ReplicaLog log,
            RequestIds numbering,
            PartitionAssignment assignment,
            BooleanSupplier hasLease) {
        this.config = config;
        this.log = log;
        this.numbering = numbering;
        this.assignment = assignment;
        this.reads = new FollowerReads(config.brokerId(), log, assignment, hasLease);
        this.openTransactions = new OpenTransactionCheck(config.brokerId(), log);
        this.verification = new LogVerification(log);
        this.pacing = new FetchPacing(log);
    }

    int pendingFetches() {
        return reads.pending();
    }

    void begin(Effects out) {
        out.emit(new Effect.Announce("follows broker " + assignment.leader() + " in leader epoch "
                + assignment.leaderEpoch() + " from offset " + log.logEndOffset() + ", partition epoch "
                + assignment.partitionEpoch()));
        log.requestFlush(out);
        openTransactions.requireIfNeeded(assignment, mayLoseCommitted());
        if (mayLoseCommitted() && openTransactions.mayDropLog(assignment)) {
            verification.begin();
        }
        sendFetch(out);
    }

    void onAssignment(PartitionAssignment next) {
        assignment = next;
        reads.onAssignment(next);
    }

    void onConsumerFetch(FetchInput.Consumer fetch, long nowMs, Effects out) {
        reads.onFetch(fetch, nowMs, out);
    }

    void onCancelled(long replyToken) {
        reads.onCancelled(replyToken);
    }

    /** Ends the role and rejects the waiting consumers, which then try another replica. */
    void resign(ReplicaError error, Effects out) {
        reads.resign(error, out);
    }

    void onFetchReply(FetchReply reply, long nowMs, Effects out) {
        if (!isForThisPosition(reply)) {
            return;
        }
        closeFetch();
        takeLimits(reply, out);
        log.arrivals().raiseFloor(reply.arrivalFloorMs());
        if (reply.leaderEpoch() != assignment.leaderEpoch()) {
            retryLater(nowMs);
        } else if (reply.error() == ReplicaError.OFFSET_OUT_OF_RANGE) {
            onOutOfRange(reply, nowMs, out);
        } else if (reply.error() != null) {
            retryLater(nowMs);
        } else if (openTransactions.isAnsweredBy(reply)) {
            if (!openTransactions.agreesWith(reply.producers()) && !mayReset(reply)) {
                retryLater(nowMs);
            } else if (openTransactions.compare(reply.producers(), assignment, out)) {
                sendFetch(out);
            }
        } else if (reply.diverging() != null) {
            onDiverging(reply, reply.diverging(), nowMs, out);
        } else {
            onBatches(reply, nowMs, out);
        }
    }

    void onFetchFailed(long fetchId, long nowMs) {
        if (fetchId == lastOpenFetch) {
            closeFetch();
            retryLater(nowMs);
        }
    }

    void onAppended(Effects out) {
        if (log.isSettled()) {
            log.requestFlush(out);
            adoptLimits(out);
            pacing.onAppended(leaderLogEnd, () -> sendFetch(out));
        }
    }

    /**
     * Only the leader's log start frees space here, so it is adopted although the batches that came with it are not.
     */
    void onAppendRefused(long nowMs, Effects out) {
        if (log.isSettled()) {
            adoptLimits(out);
        }
        retryLater(nowMs);
    }

    void onTruncated(long nowMs, Effects out) {
        log.requestFlush(out);
        FetchReply held = awaitingRestart;
        awaitingRestart = null;
        // Only the leader's truncation is checked, or overlapping transactions would unwind the whole log.
        openTransactions.requireIfNeeded(assignment, isDiverging && mayLoseCommitted());
        isDiverging = false;
        if (held != null) {
            onBatches(held, nowMs, out);
        } else {
            sendFetch(out);
        }
    }

    /** An fsync that ended after the outstanding fetch was sent may count now. */
    void onDurabilityChanged(Effects out) {
        onFlushed(log.flushedEndOffset() > sentFlushedOffset, out);
    }

    /** Reports the new flushed offset, if the leader counts only flushed records. */
    void onFlushed(boolean moved, Effects out) {
        log.requestFlush(out);
        if (pacing.fetchesAfterFsync(moved && firstOpenFetch != NONE)) {
            sendFetch(out);
        }
    }

    /** Whether it needs no tick before its next input. */
    boolean isQuiet() {
        return !pacing.isWaiting() && reads.isQuiet();
    }

    long retryAtMs() {
        return retryAtMs == NONE ? Long.MAX_VALUE : retryAtMs;
    }

    void onTick(long nowMs, Effects out) {
        reads.onTick(nowMs, out);
        if ((pacing.fetchesOnTick(nowMs) || nowMs >= retryAtMs()) && log.isSettled()) {
            sendFetch(out);
        }
    }

    /**
     * Whether the response is for a fetch of this epoch from the current log end (guard G20). For a replaced fetch only
     * records are accepted, since anything else would end the wait of the outstanding one.
     */
    private boolean isForThisPosition(FetchReply reply) {
        boolean isOpen = firstOpenFetch != NONE
                && reply.fetchId() >= firstOpenFetch
                && reply.fetchId() <= lastOpenFetch
                && log.isSettled()
                && openFetchOffset == log.logEndOffset();
        return isOpen && (reply.fetchId() == lastOpenFetch || holdsOnlyData(reply));
    }

    private static boolean holdsOnlyData(FetchReply reply) {
        return reply.error() == null
                && reply.diverging() == null
                && reply.batches().hasRemaining();
    }

    /**
     * Truncates to the divergence point. If this log lacks the leader's epoch, it truncates to the end of its own
     * largest lower epoch and fetches again (KIP-279).
     */
    private void onDiverging(FetchReply reply, FetchReply.Diverging diverging, long nowMs, Effects out) {
        if (diverging.leaderEpoch() == FetchReply.Diverging.UNKNOWN) {
            if (verification.keepsRecordsBelow(diverging.endOffset())) {
                verification.end();
                sendFetch(out);
            } else {
                requireNoLoss(diverging.endOffset());
                restartLogAt(diverging.endOffset(), reply, nowMs, out);
            }
            return;
        }
        EpochHistory.End own = log.epochs().endOffsetFor(diverging.leaderEpoch(), log.logEndOffset());
        long cut = Math.min(diverging.endOffset(), log.logEndOffset());
        if (own != null) {
            cut = own.leaderEpoch() == diverging.leaderEpoch() ? Math.min(cut, own.endOffset()) : own.endOffset();
        }
        requireNoLoss(cut);
        out.emit(new Effect.Announce("truncates its log from " + log.logEndOffset() + " to " + cut + ", leader epoch "
                + assignment.leaderEpoch() + " diverges at (" + diverging.leaderEpoch() + ", " + diverging.endOffset()
                + ")"));
        if (cut < log.logStartOffset()) {
            // The producer state below the log start cannot be rolled back, so it becomes unknown.
            log.restart(cut, null, out);
        } else {
            isDiverging = true;
            List<MarkerRuns.Run> lostMarkers = openTransactions.lostMarkers(cut, assignment, mayLoseCommitted());
            log.truncate(new Effect.TruncateLog(cut, assignment.leaderEpoch(), lostMarkers), mayLoseCommitted(), out);
        }
    }

    private void requireNoLoss(long cut) {
        if (losesCommitted(cut)) {
            throw new Invariants.BrokenInvariantException(
                    "no truncation below the high watermark: asked to truncate to "
                            + cut
                            + " below " + log.highWatermark() + " by leader " + assignment.leader()
                            + " in leader epoch "
                            + assignment.leaderEpoch());
        }
    }

    /**
     * Resets the log to the offset of the response's producer state. The records below it are obsolete and may differ from the
     * leader's.
     */
    private void restartLogAt(long named, FetchReply reply, long nowMs, Effects out) {
        if (!mayReset(reply)) {
            retryLater(nowMs);
            return;
        }
        long offset = verification.restartOffset(named, reply.logStartOffset());
        verification.end();
        out.emit(new Effect.Announce("resets its log to offset " + offset + ", previous log end " + log.logEndOffset()
                + ", leader's log start " + reply.logStartOffset() + ", leader epoch "
                + assignment.leaderEpoch()));
        log.restart(offset, offset == named ? reply.producers() : null, out);
    }

    /** For a response that has the first offset on the leader's disk. */
    private boolean mayReset(FetchReply reply) {
        return log.tier().mayReset(reply.logStartOffset(), assignment, config.brokerId());
    }

    /**
     * Whether a truncation would drop committed records without an unclean election, which is forbidden (guard G22).
     */
    private boolean losesCommitted(long cut) {
        return cut < log.highWatermark() && !mayLoseCommitted();
    }

    /** Whether an unclean election came after the high watermark was confirmed: then a recorded loss is legal. */
    private boolean mayLoseCommitted() {
        return log.highWatermarkEpoch() < assignment.lastUncleanLeaderEpoch()
                && assignment.lastUncleanLeaderEpoch() <= assignment.leaderEpoch();
    }

    private void onOutOfRange(FetchReply reply, long nowMs, Effects out) {
        boolean isBehindLogStart = log.logEndOffset() < reply.logStartOffset();
        boolean isEmptyAboveLeader =
                log.lastEpoch().isEmpty() && log.logEndOffset() > reply.logEndOffset() && mayLoseCommitted();
        if (isBehindLogStart || isEmptyAboveLeader) {
            restartLogAt(reply.logStartOffset(), reply, nowMs, out);
            return;
        }
        if (!alarmed) {
            alarmed = true;
            out.emit(new Effect.Announce("is out of the leader's range: log end " + log.logEndOffset() + ", leader's "
                    + reply.logStartOffset() + " to " + reply.logEndOffset() + ", leader epoch "
                    + assignment.leaderEpoch()));
        }
        retryLater(nowMs);
    }

    private void onBatches(FetchReply reply, long nowMs, Effects out) {
        List<ByteBuffer> batches = wholeBatches(reply.batches());
        if (!batches.isEmpty()) {
            // Replicas compact independently, so this log may end inside one of the leader's placeholders.
            batches.set(0, CompactedBatches.clip(batches.get(0), log.nextOffset()));
        }
        if (beginsWithin(batches)) {
            awaitingRestart = reply.detached();
            ProducerStates known = log.producers();
            log.restart(RecordBatch.baseOffset(batches.get(0)), known.isWhole() ? known.snapshots() : null, out);
            return;
        }
        boolean isCutShort = batches.isEmpty() && reply.batches().hasRemaining();
        if (isCutShort || !areNext(batches)) {
            out.emit(new Effect.Announce("rejects batches that do not continue at offset " + log.nextOffset()
                    + " in leader epoch " + assignment.leaderEpoch()));
            retryLater(nowMs);
            return;
        }
        if (batches.isEmpty()) {
            pacing.onEmptyResponse(() -> sendFetch(out));
            return;
        }
        long startOffset = Math.max(log.logStartOffset(), reply.logStartOffset());
        copiedFromStart |= log.nextOffset() <= startOffset;
        if (hasMissedTombstones(batches, reply)) {
            out.emit(new Effect.Announce(
                    "copies the log again from offset " + startOffset + ": tombstones after its log end "
                            + log.logEndOffset() + " have expired on the leader (delete.retention.ms)"));
            log.restart(startOffset, null, out);
            return;
        }
        for (int i = 0; i < batches.size(); i++) {
            log.append(batches.get(i), stampOf(reply, i), nowMs, out);
        }
    }

    private long stampOf(FetchReply reply, int index) {
        return index < reply.stamps().size()
                ? reply.stamps().get(index)
                : log.arrivals().stamp(0);
    }

    /**
     * Whether this log may hold values whose tombstones the leader no longer has. Such a replica lacks committed
     * offsets, so it is neither in sync nor eligible and may drop its log. A copy from the start misses nothing,
     * because a leader keeps the tombstones that its fetching followers have not reached.
     */
    private boolean hasMissedTombstones(List<ByteBuffer> batches, FetchReply reply) {
        if (copiedFromStart) {
            return false;
        }
        for (int i = 0; i < batches.size(); i++) {
            ByteBuffer batch = batches.get(i);
            // An import can bring the mark with it. In-sync replicas then receive it too, and must keep their logs.
            boolean isNewImport =
                    ArrivalStamp.isImported(stampOf(reply, i)) && RecordBatch.endOffset(batch) > reply.highWatermark();
            if (!isNewImport && CompactedBatches.hasExpiredTombstones(batch)) {
                return true;
            }
        }
        return false;
    }

    private static List<ByteBuffer> wholeBatches(ByteBuffer bytes) {
        List<ByteBuffer> batches = new ArrayList<>();
        int at = bytes.position();
        while (bytes.limit() - at >= RecordBatch.HEADER_BYTES) {
            int sizeBytes = RecordBatch.sizeBytes(bytes.slice(at, RecordBatch.HEADER_BYTES));
            if (sizeBytes < RecordBatch.HEADER_BYTES || sizeBytes > bytes.limit() - at) {
                break;
            }
            batches.add(bytes.slice(at, sizeBytes));
            at += sizeBytes;
        }
        return batches;
    }

    /** Whether this empty log begins within the first batch: the leader's log start lies inside a batch. */
    private boolean beginsWithin(List<ByteBuffer> batches) {
        if (batches.isEmpty() || log.logStartOffset() != log.nextOffset()) {
            return false;
        }
        ByteBuffer first = batches.get(0);
        return RecordBatch.baseOffset(first) < log.nextOffset() && RecordBatch.endOffset(first) > log.nextOffset();
    }

    /** Whether the batches are dense from the log end, and their epochs legal. */
    private boolean areNext(List<ByteBuffer> batches) {
        long nextOffset = log.nextOffset();
        int lastEpoch = log.lastEpoch().orElse(-1);
        for (ByteBuffer batch : batches) {
            int leaderEpoch = RecordBatch.leaderEpoch(batch);
            boolean isNext = RecordBatch.baseOffset(batch) == nextOffset
                    && RecordBatch.lastOffsetDelta(batch) >= 0
                    && isLegalEpoch(leaderEpoch, lastEpoch);
            if (!isNext) {
                return false;
            }
            nextOffset = RecordBatch.endOffset(batch);
            lastEpoch = leaderEpoch;
        }
        return true;
    }

    /** Epochs of a log never fall, and a leader has nothing of a later epoch than its own (guard G23). */
    private boolean isLegalEpoch(int leaderEpoch, int lastEpoch) {
        return leaderEpoch >= lastEpoch && leaderEpoch <= assignment.leaderEpoch();
    }

    private void takeLimits(FetchReply reply, Effects out) {
        if (!agreesWithLog(reply)) {
            return;
        }
        verification.end();
        log.tier().cancelReset();
        failures = 0;
        leaderHighWatermark = reply.highWatermark();
        leaderLogStart = reply.logStartOffset();
        leaderLogEnd = reply.logEndOffset();
        if (!reply.batches().hasRemaining()) {
            adoptLimits(out);
        }
    }

    /** Whether the leader's high watermark and log start apply to this log: not while the logs diverge (guard G21). */
    private boolean agreesWithLog(FetchReply reply) {
        return reply.diverging() == null && reply.error() == null && reply.leaderEpoch() == assignment.leaderEpoch();
    }

    private void adoptLimits(Effects out) {
        long usable = Math.min(leaderHighWatermark, log.logEndOffset());
        log.advanceHighWatermark(usable, assignment.leaderEpoch(), out);
        log.trim(leaderLogStart, out);
        reads.onLimits(out);
    }

    private void sendFetch(Effects out) {
        pacing.onFetch();
        if (firstOpenFetch != NONE && openFetchOffset == log.logEndOffset()) {
            lastOpenFetch = numbering.next();
        } else {
            firstOpenFetch = numbering.next();
            lastOpenFetch = firstOpenFetch;
        }
        openFetchOffset = log.logEndOffset();
        sentFlushedOffset = log.flushedEndOffset();
        retryAtMs = NONE;
        out.emit(new Effect.SendFetch(
                lastOpenFetch,
                assignment.leader(),
                assignment.leaderEpoch(),
                openFetchOffset,
                log.flushedEndOffset(),
                lastFetchedEpoch(),
                log.countedStartOffset(),
                verification.reportedHighWatermark(),
                wantsProducers() || openTransactions.isRequired(),
                reads.pending() > 0,
                log.arrivals().floorMs()));
    }

    /** Whether this log is empty and has no reliable producer state below it, which the leader must then send (G41). */
    private boolean wantsProducers() {
        return log.logStartOffset() == log.nextOffset()
                && (verification.lacksEpoch() || !log.producers().isWhole());
    }

    /** Read from the log on every fetch, so that no response, even an empty one, can clear it (guard G24). */
    private OptionalInt lastFetchedEpoch() {
        return log.lastEpoch();
    }

    private void closeFetch() {
        firstOpenFetch = NONE;
        lastOpenFetch = NONE;
    }

    private void retryLater(long nowMs) {
        failures = Math.min(failures + 1, QUICK_RETRIES + DOUBLINGS_MAX);
        retryAtMs = nowMs + (config.fetchRetryMs() << Math.max(0, failures - QUICK_RETRIES));
    }
}
