// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchInput;
import io.tidemark.engine.runtime.Outcomes;
import io.tidemark.engine.runtime.ReadOptions;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.ServedRead;
import io.tidemark.engine.runtime.tier.TierRead;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchFault;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.DivergingEpoch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PartitionTruncation;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TransferInfo;
import io.tidemark.wire.LogForks;
import io.tidemark.wire.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One partition of a consumer fetch, and its result so far. Guarded by its {@link FetchCall}. */
final class PartitionRead {
    private static final int DEFAULT_MAX_BYTES = 1 << 20;

    private final FetchPartition wanted;
    private final List<Integer> nearReplicas;
    private final TopicAccess topics;
    private final @Nullable PartitionKey key;
    private final String topicName;
    private final boolean transfer;
    private final List<OffsetGap> gaps;
    private final boolean readsCommitted;
    private final boolean isRaw;
    private final boolean lends;

    /** Only a share group polls. */
    private final boolean locksOffsets;

    /** A mirror's copier compares the end of its own log with the source, whatever the cut. */
    private final boolean ignoresCut;

    private OlderCopiers.Verdict verdict = OlderCopiers.Verdict.SERVED;
    private Outcomes outcomes = Outcomes.NONE;
    private TransferInfo.@Nullable Builder transferInfo;
    private @Nullable DivergingEpoch diverging;
    private ByteString batches = ByteString.EMPTY;
    private @Nullable PinnedBatches pinned;
    private @Nullable Refusal refusal;
    private HiddenRecords hidden = HiddenRecords.NONE;
    private Map<Long, Long> partlyHidden = Map.of();
    private int hiddenBytes;
    /** The log start, if only the offsets of gaps lie between it and the fetch offset; otherwise -1. */
    private long gapEndOffset = -1;

    private long endOffset;
    private boolean hasMore;
    private boolean hasWithheld;
    private boolean isWithheld;
    private long highWatermark = -1;
    private long lastStableOffset = -1;
    private long logStartOffset = -1;
    private long logEndOffset = -1;
    private int preferredReplica = -1;

    /** Null before the first read. The shard sets it without the monitor. */
    private volatile @Nullable TierRead tier;

    PartitionRead(
            RequestContext context,
            FetchPartition wanted,
            TopicAccess topics,
            FetchRequest options,
            FetchMode mode,
            OlderCopiers older) {
        this.lends = mode.lends() && !options.getDecodeRecords();
        this.locksOffsets = mode.polls();
        this.transfer = options.getTransfer();
        this.readsCommitted = options.getIsolation() != Isolation.ISOLATION_READ_UNCOMMITTED;
        this.isRaw = options.getRawBatches();
        this.wanted = wanted;
        this.topics = topics.seenBy(context);
        TopicAccess.Resolved target = topics.resolve(
                context,
                Permission.TOPIC_READ,
                new PartitionRef(wanted.getTopic(), wanted.getTopicId(), wanted.getPartition()));
        this.key = target.key();
        this.topicName = target.topic() == null ? "" : target.topic().name();
        this.nearReplicas = mode.replicasFor(topicName);
        this.refusal = refusalOf(context, target);
        if (transfer && refusal == null && target.topic() != null) {
            this.verdict = older.judge(context, options, wanted, target.topic());
            this.refusal = verdict.refusal();
        }
        this.gaps = target.topic() == null ? List.of() : target.topic().status().getGapsList();
        this.ignoresCut = transfer
                && !wanted.getOwner().isEmpty()
                && target.topic() != null
                && target.topic().status().getOwner().equals(wanted.getOwner())
                && topics.check(context, Permission.TOPIC_IMPORT, topicName) == null;
    }

    private @Nullable Refusal refusalOf(RequestContext context, TopicAccess.Resolved target) {
        TopicImage topic = target.topic();
        if (topic == null) {
            return new Refusal(target.error(), target.message());
        }
        // Anyone who may describe the topic sees its owner, so that alone does not identify the restore.
        if (topic.state() == TopicState.TOPIC_STATE_RESTORING
                && !(topic.status().getOwner().equals(wanted.getOwner())
                        && topics.check(context, Permission.TOPIC_IMPORT, topic.name()) == null)) {
            return new Refusal(
                    ErrorCode.ERROR_CODE_TOPIC_RESTORING,
                    "topic \"" + topic.name() + "\" is being restored; read it when the restore has finished");
        }
        return transfer ? null : truncationOf(topic);
    }

    /** A consumer that has read records which a failback removed must not continue in their replacements unawares. */
    private @Nullable Refusal truncationOf(TopicImage topic) {
        if (!wanted.hasLastFetchedEpoch()
                || wanted.getPartition() >= topic.status().getTruncationsCount()) {
            return null;
        }
        PartitionTruncation truncation = topic.status().getTruncations(wanted.getPartition());
        // Only the last truncation is recorded, and the consumer may have missed earlier ones.
        long forkOffset =
                LogForks.sharedEnd(topic.status().getForksList(), wanted.getPartition(), wanted.getLastFetchedEpoch());
        long keptEnd =
                forkOffset == LogForks.PENDING ? truncation.getOffset() : Math.min(forkOffset, truncation.getOffset());
        return fetchOffset() > keptEnd && wanted.getLastFetchedEpoch() < truncation.getLeaderEpoch()
                ? new Refusal(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "a failback has replaced the records that were read from offset " + keptEnd
                                + " on; seek to that offset to read the new ones")
                : null;
    }

    /** Only for a partition that was found. */
    PartitionKey key() {
        return Objects.requireNonNull(key);
    }

    /** Whether reading again is pointless: the read failed, or another replica should serve it. */
    boolean isFinal() {
        return refusal != null || diverging != null || preferredReplica >= 0;
    }

    /** Whether the last read stopped at its size limit, before the end of the readable records. */
    boolean hasMore() {
        return hasMore;
    }

    long fetchOffset() {
        return wanted.getFetchOffset();
    }

    /** Where to read the log. */
    long readOffset() {
        return Math.max(fetchOffset(), gapEndOffset);
    }

    /**
     * Whether to read again, because the reader has missed nothing but the deleted placeholder of a gap. It then gets another one, so
     * that its position advances even if no record follows yet.
     */
    boolean passesGap(Rejection rejection) {
        long logStart = rejection.logStartOffset();
        boolean passes = !transfer
                && logStart > readOffset()
                && OffsetGaps.after(gaps, wanted.getPartition(), fetchOffset()) >= logStart;
        gapEndOffset = passes ? logStart : gapEndOffset;
        return passes;
    }

    boolean getsRecords() {
        return verdict.allowance() != OlderCopiers.Allowance.NO_RECORDS;
    }

    int maxBytes() {
        if (gapEndOffset >= 0) {
            return 0;
        } else if (verdict.allowance() != OlderCopiers.Allowance.ALL) {
            return 1;
        }
        return wanted.getMaxBytes() <= 0 ? DEFAULT_MAX_BYTES : wanted.getMaxBytes();
    }

    ByteString batches() {
        return batches;
    }

    boolean hasBatches() {
        return pinned != null || !batches.isEmpty();
    }

    /** Hands over the batches that are not in {@link #batches}; the caller closes them. */
    @Nullable
    PinnedBatches takePinned() {
        PinnedBatches taken = pinned;
        pinned = null;
        return taken;
    }

    void unpin() {
        if (pinned != null) {
            pinned.close();
            pinned = null;
        }
    }

    void dropBatches() {
        if (hasBatches()) {
            transferInfo = null;
        }
        unpin();
        batches = ByteString.EMPTY;
        outcomes = Outcomes.NONE;
    }

    /** Begins a read. */
    ReadOptions options(Supplier<HiddenRecords> retracted, TierRead read) {
        tier = read;
        return new ReadOptions(
                transfer ? ReadOptions.Reader.COPY : ReadOptions.Reader.CONSUMER,
                readsCommitted,
                !ignoresCut,
                retracted,
                read);
    }

    /** Such a read ends with its block, however much room is left. */
    boolean isFromTier() {
        TierRead read = tier;
        return read != null && read.isUsed();
    }

    /** Whether the last read was empty because its records are on their way from the tier. */
    boolean isLoading() {
        TierRead read = tier;
        return read != null && read.isLoading();
    }

    FetchInput toInput(long token, long offset, int boundBytes, int minBytes, long deadlineMs) {
        OptionalInt leaderEpoch =
                wanted.hasCurrentLeaderEpoch() ? OptionalInt.of(wanted.getCurrentLeaderEpoch()) : OptionalInt.empty();
        OptionalInt lastEpoch = transfer && wanted.hasLastFetchedEpoch() && offset == fetchOffset()
                ? OptionalInt.of(wanted.getLastFetchedEpoch())
                : OptionalInt.empty();
        return new FetchInput.Consumer(
                token,
                offset,
                boundBytes,
                minBytes,
                leaderEpoch,
                deadlineMs,
                nearReplicas,
                transfer,
                lastEpoch,
                readsCommitted);
    }

    /** The part of a slice that a mirror's cut and the retractions let this reader see. Call it before {@link #served}. */
    LogSlice visiblePart(LogSlice stored, Effect.ServeFetch limits, HiddenRecords retracted) {
        MirrorCuts.Visibility visibility =
                ignoresCut ? MirrorCuts.Visibility.ALL : topics.visibility(key(), !nearReplicas.isEmpty());
        LogSlice visible = VisibleSlice.of(stored, limits.fetchOffset(), visibility, retracted, transfer);
        hidden = retracted;
        partlyHidden = visible instanceof VisibleSlice view ? view.partlyHidden() : Map.of();
        hiddenBytes = visible instanceof VisibleSlice view ? view.hiddenBytes() : 0;
        boolean isShortened = visible.endOffset() < stored.endOffset();
        lastStableOffset = isShortened ? visible.endOffset() : limits.lastStableOffset();
        // A mirror has no open transactions, so only its cut holds back the last stable offset.
        hasWithheld = visibility.isCut() && lastStableOffset < limits.highWatermark();
        isWithheld = hasWithheld && visible.endOffset() >= lastStableOffset;
        return visible;
    }

    /** What the last read was not to show. */
    HiddenRecords hidden() {
        return hidden;
    }

    int hiddenBytes() {
        return hiddenBytes;
    }

    /** Whether the batches still have retracted records, and so must not be sent. */
    boolean needsSplit() {
        return !partlyHidden.isEmpty() && hasBatches();
    }

    /** Removes those records, or fails the read. Returns the memory that it lacked to make any progress; otherwise 0. */
    long split(BatchSplitter.Limits limits) {
        BatchSplitter splitter = new BatchSplitter(hidden, fetchOffset(), limits, !locksOffsets);
        try {
            batches = transfer ? splitter.strip(batches, partlyHidden) : splitter.split(batches, partlyHidden);
            if (transfer && batches.isEmpty()) {
                transferInfo = null;
            }
        } catch (CorruptBatchException unreadable) {
            dropBatches();
            boolean isTooLarge = unreadable.fault().kind() == BatchFault.Kind.BATCH_TOO_LARGE;
            fail(new Refusal(
                    isTooLarge ? ErrorCode.ERROR_CODE_BATCH_TOO_LARGE : ErrorCode.ERROR_CODE_CORRUPT_BATCH,
                    "the batch at offset " + fetchOffset() + " has retracted records and cannot be rewritten: "
                            + unreadable.getMessage() + "; retract all of it"
                            + (isTooLarge ? ", or give the broker a larger heap" : "")));
        }
        return splitter.lackedBytes();
    }

    /** Whether the last read ended at a mirror's cut. */
    boolean isWithheld() {
        return isWithheld;
    }

    /** Where to wait for news. A cut moves without notice, so a read that it has stopped waits for the next import or its deadline. */
    long watchOffset() {
        return isWithheld ? highWatermark : endOffset;
    }

    /** @param slice the visible part of the read */
    void served(ServedRead read, LogSlice slice, boolean keepBatches, long startedMs) {
        Effect.ServeFetch limits = read.limits();
        Outcomes found = read.outcomes();
        if (transfer) {
            TierRead tiered = tier;
            long compactedEndOffset =
                    Math.max(read.start().compactedEndOffset(), tiered == null ? 0 : tiered.compactedEndOffset());
            boolean isCompacted = compactedEndOffset > 0 || topics.isCompacted(key());
            transferInfo = keepBatches
                    ? TransferInfos.of(
                            slice,
                            limits,
                            OffsetGaps.skipped(gaps, wanted.getPartition(), fetchOffset()),
                            isCompacted ? HiddenRecords.NONE : hidden,
                            isCompacted ? 0 : limits.logStartOffset())
                    : TransferInfos.at(fetchOffset(), limits);
            transferInfo.setCompactedEndOffset(compactedEndOffset).setBrokerStartedMs(startedMs);
            transferInfo.setCompactingEndOffset(
                    Math.max(compactedEndOffset, read.start().compactingEndOffset()));
            if (keepBatches && found != null) {
                TransferInfos.addAborted(slice, found, transferInfo);
            }
            transferInfo.setHasTransactions(topics.hasTransactions(key()));
            transferInfo.setReplacementsEndOffset(
                    Math.max(transferInfo.getCompactingEndOffset(), topics.replacementsEndOffset(key())));
            topics.describeHistory(wanted.getCopiedAt(), transferInfo);
            if (keepBatches
                    && transferInfo.getHasTransactions()
                    && TransferInfos.mayLackCommitTimes(
                            slice.buffers(), compactedEndOffset, slice.endOffset() >= limits.highWatermark())) {
                transferInfo.setCleanedEndOffset(limits.logEndOffset());
            }
            transferInfo.setMayEndInTransaction(found != null && found.mayEndInTransaction());
            if (topics.mayBeDropped(key(), limits.logStartOffset())) {
                transferInfo.setRequestedStartOffset(limits.requestedStartOffset());
            }
        }
        batches = ByteString.EMPTY;
        unpin();
        if (keepBatches && found != null && !isRaw) {
            batches = CommittedView.of(slice, found, transfer);
        } else if (keepBatches) {
            keep(slice);
        }
        outcomes = found != null && isRaw && keepBatches ? found : Outcomes.NONE;
        endOffset = slice.endOffset();
        hasMore = !isWithheld && slice.sizeBytes() > 0 && endOffset < limits.upperOffset();
        highWatermark = limits.highWatermark();
        logStartOffset = limits.logStartOffset();
        if (gapEndOffset >= 0) {
            endOffset = Math.min(gapEndOffset, fetchOffset() + Integer.MAX_VALUE);
            batches = ByteString.copyFrom(BatchSubset.vacancy(fetchOffset(), endOffset, limits.leaderEpoch()));
            hasMore = true;
        }
    }

    private void keep(LogSlice slice) {
        pinned = lends ? slice.pin() : null;
        // The Kafka listener rewrites batches without records.
        if (pinned != null && isRaw && pinned.buffers().stream().anyMatch(batch -> RecordBatch.count(batch) == 0)) {
            unpin();
        }
        if (pinned == null) {
            batches = SliceBytes.of(slice);
        }
    }

    void rejected(Rejection rejection) {
        // They may have been copied from an unreadable page.
        dropBatches();
        ErrorCode error = ErrorCodes.of(rejection.error());
        TierRead tiered = tier;
        fail(new Refusal(error, ErrorCodes.describe(error, false) + (tiered == null ? "" : tiered.cause())));
        logStartOffset = rejection.logStartOffset();
        logEndOffset = rejection.logEndOffset();
    }

    void diverged(Effect.AnswerDiverging answer) {
        diverging = DivergingEpoch.newBuilder()
                .setLeaderEpoch(answer.divergingEpoch())
                .setEndOffset(answer.divergingEndOffset())
                .build();
    }

    void fail(Refusal reason) {
        refusal = reason;
    }

    /** Drops the records if the permission was revoked while the fetch waited. */
    void reauthorize(Authorizer authorizer, RequestContext context) {
        if (hasBatches() && !authorizer.allows(context, Permission.TOPIC_READ, topicName)) {
            authorizer.audit().denied(context, Permission.TOPIC_READ, topicName, true);
            fail(Authorizer.denial(context, Permission.TOPIC_READ, topicName));
            dropBatches();
            highWatermark = -1;
            lastStableOffset = -1;
            logStartOffset = -1;
        }
    }

    /** Notes what a copier gets. */
    void recordPosition() {
        if (refusal == null && transferInfo != null) {
            verdict.onServed().run();
        }
    }

    void redirectTo(int replica) {
        preferredReplica = replica;
    }

    /** The partition's response without its records. */
    FetchedPartition.Builder header() {
        // A transfer reads up to the last stable offset, and must know that more is to come.
        FetchedPartition.Builder partition = FetchedPartition.newBuilder()
                .setTopic(wanted.getTopic())
                .setTopicId(key == null ? wanted.getTopicId() : WireIds.toWire(key.topicId()))
                .setPartition(wanted.getPartition())
                .setHighWatermark(hasWithheld && !transfer ? lastStableOffset : highWatermark)
                .setLogStartOffset(logStartOffset);
        if (lastStableOffset >= 0) {
            partition.setLastStableOffset(lastStableOffset);
        }
        for (ClosedTransaction aborted : outcomes.aborted()) {
            partition
                    .addAbortedTransactionsBuilder()
                    .setProducerId(aborted.marker().producerId())
                    .setFirstOffset(aborted.firstOffset());
        }
        if (refusal != null) {
            partition.setError(refusal.error()).setErrorMessage(refusal.message());
            if (transfer && key != null && topics.mayBeDropped(key, logStartOffset)) {
                partition.getTransferBuilder().setRequestedStartOffset(0);
            }
            if (transfer && refusal.error() == ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE) {
                partition.setLogEndOffset(logEndOffset);
                if (wanted.hasCopiedAt()) {
                    topics.describeHistory(wanted.getCopiedAt(), partition.getTransferBuilder());
                }
            }
        } else if (diverging != null) {
            partition.setDivergingEpoch(diverging);
        } else if (transferInfo != null) {
            partition.setTransfer(transferInfo);
        }
        if (key != null && refusal != null) {
            partition.setCurrentLeader(topics.leaderOf(key));
        }
        if (key != null && preferredReplica >= 0) {
            partition.setPreferredReplica(topics.replica(key, preferredReplica));
        }
        return partition;
    }
}
