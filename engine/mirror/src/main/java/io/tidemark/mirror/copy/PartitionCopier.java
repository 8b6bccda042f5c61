// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_BATCH_TOO_LARGE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.follow.Copy;
import io.tidemark.client.transfer.follow.SourceFollower;
import io.tidemark.client.transfer.follow.SourceResponse;
import io.tidemark.client.transfer.follow.Tombstones;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.PlanWarning;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine that copies one partition during one local leader epoch. It never truncates the local log. */
final class PartitionCopier {

    private final CopyLimits limits;
    private final Clock clock;
    private final Checkpoint checkpoint;
    private final ImportQueue queue;
    private final RecoveryPoint recoveryPoint;
    private final SourceFollower follower = SourceFollower.waiting(Divergence.CONFIRMATION_MS);
    private final Divergence divergence;
    private final LocalEnd localEnd;
    private final CutProgress cut;
    private final AwaitedReplacements awaited;
    private final SourceLineage lineage;
    private final Standstill standstill = new Standstill();
    private final EarlierRecords earlier = new EarlierRecords();
    private final Retry source = new Retry(CopyState.STARTING);
    private final Retry target = new Retry(CopyState.COPYING);
    private CopyTask task;
    private @Nullable Flight flight;
    private long sourceStartOffset;
    private long sourceEndOffset;
    private long respondedMs;
    private boolean behind = true;
    private boolean paused;

    /** A new source leader can report a high watermark below acknowledged records, so the recovery point uses the highest. */
    private long highestSourceEndOffset;

    /** The checkpoint that further imports wait for. Saved progress is not among its changes. */
    private long requiredSequence;

    /** After an oversized response, the partition is fetched by itself to find out whether it was the cause. */
    private boolean alone;

    private int largestBatchBytes;

    /** Batches below this offset are imported one by one, so that all before a rejected one are copied. */
    private long suspectEndOffset;

    /** A {@code timed} source keeps arrival times. */
    PartitionCopier(
            CopyTask task, @Nullable MirrorPartitionRecord stored, boolean timed, CopyLimits limits, Clock clock) {
        this.localEnd = new LocalEnd(follower, !timed);
        this.task = task;
        this.limits = limits;
        this.clock = clock;
        this.respondedMs = clock.monotonicMs();
        this.checkpoint = new Checkpoint(task, stored, respondedMs);
        this.divergence = new Divergence(task, checkpoint);
        this.queue = new ImportQueue(task);
        this.cut = new CutProgress(checkpoint, timed, clock.wallMs());
        this.recoveryPoint = new RecoveryPoint(checkpoint.row().getCompleteUntilMs());
        this.sourceEndOffset =
                checkpoint.row().hasSourceEndOffset() ? checkpoint.row().getSourceEndOffset() : -1;
        this.highestSourceEndOffset = sourceEndOffset;
        this.lineage = new SourceLineage(checkpoint);
        this.awaited = new AwaitedReplacements(checkpoint, follower);
    }

    CopyTask task() {
        return task;
    }

    /** Takes new settings within the same leader epoch, and ends a pause. */
    void update(CopyTask changed) {
        task = changed;
        paused = false;
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    void onCut(long cutMs) {
        cut.onCut(cutMs, queue.committedOffset());
    }

    boolean isBehind() {
        return behind;
    }

    boolean isAlone() {
        return alone;
    }

    /** The memory that the next batch is expected to need at most. */
    int batchBytes() {
        return alone ? limits.batchMaxBytes() : Math.max(limits.chunkBytes(), largestBatchBytes);
    }

    /** Whether to fetch now. A fetch from a former leader, which may be frozen, is not waited for. */
    boolean wantsFetch(int leader, long nowMs) {
        return (flight == null || flight.leader() != leader)
                && queue.hasRoom()
                && localEnd.isKnown()
                && source.isDue(nowMs)
                && !isStopped();
    }

    SourceFetch.Position startFetch(Flight started) {
        flight = started;
        SourceFollower.Position next =
                follower.position(queue.endOffset(), divergence.lastEpoch(task, queue.endOffset()));
        return new SourceFetch.Position(task.source(), next.offset(), next.lastEpoch(), lineage.position());
    }

    /** Anything can happen to the source during a pause, so the partition counts as copying again only once it responds. */
    void pause() {
        paused = true;
        flight = null;
        standstill.reset();
        follower.interrupt();
        source.doubt();
    }

    boolean lacksLocalEnd() {
        return !localEnd.isKnown();
    }

    /** The local offset to read now; -1 if none. */
    long pollLocalRead(long nowMs) {
        return queue.isPositioned() && target.isDue(nowMs) ? localEnd.poll() : -1;
    }

    void onLocalRead(long offset, SourceRead read) {
        localEnd.onRead(offset, read);
        if (!(read instanceof SourceRead.Records || read instanceof SourceRead.BelowStart)) {
            String cause = read instanceof SourceRead.Failed failed ? ": " + failed.message() : "";
            target.fail(
                    CopyState.TARGET_UNAVAILABLE,
                    "cannot read offset " + offset + " of the mirror" + cause,
                    clock.monotonicMs());
        }
    }

    /**
     * Handles this partition's part of a response.
     *
     * @param responseBytes the batches of all its partitions
     */
    void onRead(Flight answered, SourceRead read, long responseBytes) {
        if (!answered.equals(flight)) {
            return;
        }
        flight = null;
        behind = true;
        standstill.onRead(read, queue.endOffset(), clock.monotonicMs());
        cut.trims().onRead(read, queue.isEmptyFrom(0));
        if (read instanceof SourceRead.Failed failed) {
            onFailed(failed);
        } else if (read instanceof SourceRead.Diverged diverged
                && !follower.isChecking()
                && divergence.adoptsForkEpoch(diverged, task, queue.endOffset())) {
            return;
        }
        SourceResponse response = null;
        try {
            response = Responses.of(read);
        } catch (CorruptBatchException corrupt) {
            reject(source, queue.endOffset(), String.valueOf(corrupt.getMessage()));
        }
        if (response == null) {
            follower.interrupt();
        } else {
            react(read, response, answered, responseBytes);
        }
    }

    private void react(SourceRead read, SourceResponse response, Flight answered, long responseBytes) {
        long nowMs = clock.monotonicMs();
        BatchMark last = follower.last();
        long lastEndOffset = last == null ? queue.endOffset() : last.endOffset();
        Copy copy = copy(read, lastEndOffset);
        SourceFollower.Finding finding = follower.classify(response, copy, nowMs);
        switch (lineage.onEvent(finding.event(), read, queue.isEmptyFrom(0) ? null : last)) {
            case RECORDS, TOMBSTONES_EXPIRED -> {
                SourceRead.Records records = (SourceRead.Records) read;
                boolean isKept = cut.trims().hasKept(records.logStartOffset(), queue, checkpoint);
                earlier.onSourceStart(records.logStartOffset(), finding.startsEarlier() && !isKept, copy);
                onRecords(records, (SourceResponse.Records) response, finding.intactBatches(), answered);
                behind = responseBytes > 0 && queue.endOffset() < records.lastStableOffset();
            }
            case TRIMMED -> skipTo(((SourceRead.BelowStart) read).logStartOffset(), answered);
            case TRUNCATED ->
                stop(StopReasons.truncated(task.source(), ((SourceRead.Diverged) read).endOffset(), copy.endOffset()));
            case ROLLED_BACK, START_RECEDED -> stop(StopReasons.replaced(task.source(), lastEndOffset));
            case STALE_LEADER -> {
                // If the truncation is real, a failback must not take the source's new records for copied.
                checkpoint.raiseUnverified(copy.endOffset());
                source.fail(
                        CopyState.SOURCE_UNAVAILABLE, StopReasons.endsBelow(task.source(), copy.endOffset()), nowMs);
            }
            case SHORTER ->
                source.fail(CopyState.SOURCE_UNAVAILABLE, StopReasons.endsBelow(task.source(), lastEndOffset), nowMs);
            case WAITING -> source.fail(CopyState.STARTING, "", nowMs);
            case CHECKING -> source.doubt();
            case EVIDENCE_COMPACTED -> awaited.onUnverified(lastEndOffset);
            case EVIDENCE_DELETED -> cut.onAllDeleted(lastEndOffset, checkpoint);
            case VERIFIED, UNAVAILABLE, TOPIC_GONE -> {}
        }
    }

    private Copy copy(SourceRead read, long lastEndOffset) {
        long endOffset = queue.endOffset();
        return new Copy(
                EarlierRecords.copyStart(sourceStartOffset, queue, task),
                endOffset,
                checkpoint.epochAt(endOffset - 1) == Checkpoint.NO_EPOCH ? 0 : endOffset,
                checkpoint.epochAt(lastEndOffset - 1),
                recoveryPoint.completeUntilMs(),
                divergence.isFenced(task, endOffset, Math.max(sourceStartOffset, queue.logStartOffset())),
                read instanceof SourceRead.Records records ? tombstones(records) : Tombstones.NONE_NEEDED);
    }

    /** Where a source marks expired tombstones, the age of the copy excuses none. */
    private Tombstones tombstones(SourceRead.Records records) {
        long safeSinceMs = Math.max(checkpoint.row().getStartedMs(), recoveryPoint.completeUntilMs());
        boolean isRecent = records.history() == null && clock.wallMs() - safeSinceMs <= task.tombstoneRetentionMs();
        return queue.isEmptyFrom(Math.max(sourceStartOffset, records.logStartOffset()))
                ? Tombstones.NONE_NEEDED
                : new Tombstones(checkpoint.row().getCleanedEndOffset(), isRecent);
    }

    private void onFailed(SourceRead.Failed failed) {
        long nowMs = clock.monotonicMs();
        switch (failed.cause()) {
            case RESOLVING -> source.fail(source.state(), source.message(), nowMs);
            case UNAVAILABLE -> source.fail(CopyState.SOURCE_UNAVAILABLE, failed.message(), nowMs);
            case DELETED -> source.fail(CopyState.SOURCE_DELETED, failed.message(), nowMs);
            case RECREATED -> source.fail(CopyState.SOURCE_RECREATED, failed.message(), nowMs);
            case UNREADABLE -> reject(source, queue.endOffset(), failed.message());
            case TOO_LARGE -> {
                if (alone) {
                    rejectTooLarge(queue.endOffset());
                }
                alone = true;
            }
        }
    }

    private void rejectTooLarge(long offset) {
        reject(
                source,
                offset,
                "it exceeds this broker's limit of " + limits.batchMaxBytes() + " bytes; raise its message.max.bytes");
    }

    private void reject(Retry side, long offset, String reason) {
        side.fail(
                CopyState.BATCH_REJECTED,
                "cannot copy the batch at offset " + offset + " of " + task.source() + ": " + reason
                        + ". Remove the cause, or delete the source's records up to and including that batch",
                clock.monotonicMs());
    }

    private void skipTo(long startOffset, Flight answered) {
        long from = queue.endOffset();
        if (startOffset <= from
                || !checkpoint.putEpoch(Checkpoint.NO_EPOCH, from, startOffset, queue.committedOffset())) {
            return;
        }
        // Records that were gone before the copy began are no gap.
        if (checkpoint.row().getStartedMs() > 0 || !queue.isEmptyFrom(sourceStartOffset)) {
            checkpoint.putGap(from, startOffset);
        }
        sourceStartOffset = startOffset;
        cut.onSkipped(startOffset, queue, recoveryPoint.completeUntilMs(), clock.wallMs());
        follower.beginAgain();
        awaited.clear();
        requiredSequence = checkpoint.row().getSequence();
        queue.add(ImportRequest.newBuilder().setEndOffset(startOffset), requiredSequence, answered.buffer());
    }

    private void onRecords(SourceRead.Records records, SourceResponse.Records split, int intact, Flight answered) {
        List<ByteBuffer> batches = split.batches();
        long fromOffset = queue.endOffset();
        source.succeed();
        alone = false;
        respondedMs = clock.monotonicMs();
        sourceStartOffset = Math.max(sourceStartOffset, records.logStartOffset());
        sourceEndOffset = Math.max(queue.endOffset(), records.highWatermark());
        highestSourceEndOffset = Math.max(highestSourceEndOffset, sourceEndOffset);
        checkpoint.onSourceEnd(sourceEndOffset, task.skipped(), clock.wallMs());
        SourceRead.History history = records.history();
        long sequence = checkpoint.row().getSequence();
        earlier.record(checkpoint);
        List<ByteBuffer> accepted = batches.subList(0, accept(batches, intact, history, answered.sentWallMs()));
        cut.onFetched(batches, history, queue.endOffset(), checkpoint, clock.wallMs());
        boolean writesFail = !target.message().isEmpty();
        cut.onSourceStart(sourceStartOffset, history, queue, recoveryPoint.completeUntilMs(), writesFail, clock);
        if (history != null) {
            checkpoint.raiseReplacementsEnd(history.replacementsEndOffset(), fromOffset);
            cut.torn()
                    .onFetched(
                            task, records, accepted, queue.endOffset(), recoveryPoint.completeUntilMs(), cut.cutMs());
        }
        if (SourceFollower.lacksRecords(split, accepted.size(), fromOffset)) {
            awaited.onCompacted(split, queue.committedOffset(), clock.wallMs());
        }
        boolean hasChanged = checkpoint.row().getSequence() != sequence;
        requiredSequence = hasChanged ? checkpoint.row().getSequence() : Math.max(requiredSequence, lineage.sequence());
        queue.addAll(records, accepted, limits.chunkBytes(), suspectEndOffset, requiredSequence, answered.buffer());
        follower.onCopied(split, accepted.size(), fromOffset, clock.wallMs());
        if (history == null) {
            recoveryPoint.mark(highestSourceEndOffset, answered.sentWallMs());
        } else if (history.completeUntilMs() > 0 && accepted.size() == batches.size()) {
            // The cap keeps a source whose clock is ahead from hiding an outage.
            recoveryPoint.mark(queue.endOffset(), Math.min(history.completeUntilMs(), clock.wallMs()));
        }
        recoveryPoint.onCommitted(queue.committedOffset(), clock.wallMs());
    }

    /** Updates the checkpoint for the leading batches that may be imported, and returns their number. */
    private int accept(List<ByteBuffer> batches, int intact, SourceRead.@Nullable History history, long sentWallMs) {
        long compactedEndOffset = history == null ? 0 : history.compactedEndOffset();
        if (queue.isEmptyFrom(sourceStartOffset)
                && (!batches.isEmpty() || checkpoint.row().getStartedMs() == 0)) {
            checkpoint.begin(sentWallMs, compactedEndOffset);
        } else if (!batches.isEmpty()) {
            checkpoint.lowerCompactedEnd(compactedEndOffset);
        }
        long offset = queue.endOffset();
        for (int i = 0; i < batches.size(); i++) {
            ByteBuffer batch = batches.get(i);
            long endOffset = RecordBatch.endOffset(batch);
            if (batch.remaining() > limits.batchMaxBytes()) {
                rejectTooLarge(offset);
                return i;
            } else if (endOffset <= offset) {
                reject(source, offset, "the source returned a batch that ends at " + endOffset);
                return i;
            } else if (i == intact) {
                stop(StopReasons.tombstonesExpired(task.source(), offset));
                return i;
            } else if (!checkpoint.putEpoch(
                    RecordBatch.leaderEpoch(batch), offset, endOffset, queue.committedOffset())) {
                return i;
            }
            largestBatchBytes = Math.min(limits.fetchMaxBytes(), Math.max(largestBatchBytes, batch.remaining()));
            offset = endOffset;
        }
        return batches.size();
    }

    /** The import to send now, if any. */
    @Nullable
    ImportRequest pollImport(long nowMs, long relayMs) {
        return target.isDue(nowMs)
                ? queue.poll(
                        checkpoint,
                        Math.min(sourceStartOffset, cut.trims().released()),
                        isFinal(nowMs) ? clock.wallMs() : recoveryPoint.completeUntilMs(),
                        relayMs)
                : null;
    }

    /** A copy that does not grow is complete at any time, so that backups of this cluster do not wait for it. */
    private boolean isFinal(long nowMs) {
        return queue.committedOffset() == queue.endOffset()
                && (isStopped()
                        ? !checkpoint.isPending()
                        : paused || standstill.isLong(nowMs) || (flight != null && flight.isSilent(nowMs)));
    }

    void onImported(ImportRequest request, ImportResponse response) {
        boolean wasPositioned = queue.isPositioned();
        queue.onResponse(response);
        if (queue.isPositioned() && !wasPositioned) {
            divergence.findEnd(localEnd, task, queue.endOffset());
        }
        switch (response.getError()) {
            case ERROR_CODE_UNSPECIFIED -> onCommitted(request);
            case ERROR_CODE_CORRUPT_BATCH,
                    ERROR_CODE_BATCH_TOO_LARGE,
                    ERROR_CODE_INVALID_RECORD,
                    ERROR_CODE_INVALID_REQUEST,
                    ERROR_CODE_UNSUPPORTED_COMPRESSION -> {
                if (request.getExpectedEndOffset() < suspectEndOffset
                        || request.getBatches().isEmpty()) {
                    reject(target, request.getExpectedEndOffset(), response.getErrorMessage());
                }
                suspectEndOffset = request.getEndOffset();
            }
            default ->
                target.fail(
                        CopyState.TARGET_UNAVAILABLE,
                        "cannot write to the mirror: " + response.getErrorMessage(),
                        clock.monotonicMs());
        }
        if (!queue.isPositioned()) {
            flight = null;
            behind = true;
        }
    }

    private void onCommitted(ImportRequest request) {
        long committedOffset = queue.committedOffset();
        if (!request.hasExpectedEndOffset()
                && committedOffset < checkpoint.row().getEndOffset()) {
            // An unclean election lost records that the saved recovery point covered.
            recoveryPoint.reset();
        }
        // A query succeeds even if writes do not, for example on a full disk.
        if (request.getEndOffset() > request.getExpectedEndOffset() || committedOffset >= sourceEndOffset) {
            target.succeed();
        }
        recoveryPoint.onCommitted(committedOffset, clock.wallMs());
    }

    /** Lets the checkpoint decide whether to save the progress. */
    void offerProgress(long nowMs) {
        if (queue.committedOffset() >= 0) {
            // The wait for a turn to fetch is no silence, or a busy broker would save all its checkpoints again and
            // again.
            boolean isHealthy = source.state() == CopyState.COPYING && queue.hasRoom();
            long silentMs = isHealthy ? (flight == null ? 0 : flight.silentMs(nowMs)) : nowMs - respondedMs;
            long completeMs = earlier.limit(recoveryPoint.completeUntilMs());
            checkpoint.offerProgress(completeMs, queue.committedOffset(), sourceEndOffset, silentMs, nowMs);
        }
        checkpoint.offerCutFrom(cut.fromOffset(), nowMs);
    }

    private void stop(PlanWarning cause) {
        checkpoint.stop(cause);
    }

    private boolean isStopped() {
        return !checkpoint.row().getStopReason().isEmpty();
    }

    CopyStatus status(String link) {
        if (isStopped()) {
            return status(link, checkpoint.stopState(), checkpoint.row().getStopReason());
        } else if (paused) {
            return status(link, CopyState.PAUSED, "");
        } else if (source.message().isEmpty() && flight != null && flight.isSilent(clock.monotonicMs())) {
            return status(link, CopyState.SOURCE_UNAVAILABLE, "source broker " + flight.leader() + " does not respond");
        } else if (earlier.exist() && source.message().isEmpty()) {
            return status(link, CopyState.SOURCE_STARTS_EARLIER, earlier.describe(task));
        }
        Retry side = source.message().isEmpty() && !target.message().isEmpty() ? target : source;
        long unverified = checkpoint.row().getUnverifiedEndOffset();
        if (side.message().isEmpty()
                && unverified > Math.min(sourceStartOffset, cut.trims().released())) {
            return status(link, side.state(), StopReasons.unverified(unverified));
        }
        String delay = cut.describe().isEmpty() ? standstill.describe(clock.monotonicMs()) : cut.describe();
        return status(link, side.state(), side.message().isEmpty() ? delay : side.message());
    }

    private CopyStatus status(String link, CopyState state, String message) {
        // The saved time counts only once the log is known to have the records that it covers.
        long completeMs = earlier.limit(recoveryPoint.completeUntilMs());
        long copiedMs = completeMs > 0 && queue.committedOffset() >= 0 ? completeMs : -1;
        return new CopyStatus(
                link,
                task.key(),
                state,
                message,
                queue.committedOffset(),
                sourceEndOffset,
                cut.keptUntilMs(copiedMs) > 0 ? cut.keptUntilMs(copiedMs) : -1,
                checkpoint.skippedOffsets(task.skipped()),
                copiedMs,
                cut.status());
    }

    /** Releases queued batches. Responses that are still in flight release their own. */
    void close() {
        flight = null;
        queue.clear();
    }
}
