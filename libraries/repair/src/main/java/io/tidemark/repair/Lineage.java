// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;

/**
 * What a partition's past may have removed of its transactions. A copy has no markers, and compaction detaches batches from theirs.
 * Some copies also lack commit times. Pure.
 */
record Lineage(TopicStatus status, int partition, boolean isCompacted, boolean isTiered) {
    /** How much earlier than a window a search begins, for clocks that differ and for a producer's previous commit. */
    static final long MARGIN_MS = 120_000;

    /** Kafka counts producer ids from 0, and Tidemark's blocks begin far above this. */
    private static final long KAFKA_IDS_END = 1L << 40;

    static Lineage of(TopicDescription topic, int partition, boolean isCompacted) {
        return new Lineage(
                topic.getStatus(),
                partition,
                isCompacted || topic.getConfigsOrDefault("cleanup.policy", "").contains("compact"),
                topic.getTiersCount() > 0);
    }

    /**
     * The part of the log that has all selected records. Only markers bound how long before its commit a record has arrived, so a
     * search that begins among records without them must go back to the log start.
     *
     * @param skipsCopies saves that in a copy, which can be of any size
     */
    LogWalk.Range range(Selection selection, boolean skipsCopies) {
        LogWalk.Range range = selection.range(isCompacted ? selection.fromMs() : MARGIN_MS);
        boolean isAfterFailover = status.getFailedOverMs() > 0 && status.getFailedOverMs() < range.fromMs();
        return skipsCopies || (isAfterFailover && isPromoted()) ? range : range.withUnmarkedEnd(unmarkedEndOffset());
    }

    /** Whether a batch may be of a transaction that has run in another cluster. */
    boolean isCopiedTransaction(LogBatch batch) {
        return batch.isCommittedTransaction() && batch.baseOffset() < unmarkedEndOffset();
    }

    /** Restored records count by their arrival, unless the restore has adopted a tier's objects as they are. */
    private long unmarkedEndOffset() {
        return isRestored() && !isTiered ? 0 : copiedEndOffset();
    }

    /** Whether a selected batch may be of a transaction that the copy does not show. */
    boolean hidesTransaction(LogBatch batch) {
        if (!isUndated(batch) || batch.producerId() == RecordBatch.NO_PRODUCER_ID) {
            return false;
        }
        // A restore leaves a producer without an epoch. Kafka has no commit times.
        return !CommitTimes.mayBeLost(batch.bytes()) || (isCopied(batch) && batch.producerId() < KAFKA_IDS_END);
    }

    /** Whether a restore has written the batch and removed its commit time. Its transaction ended before the topic was created. */
    boolean isRestoredTransaction(LogBatch batch) {
        return isRestored()
                && isUndated(batch)
                && batch.producerId() != RecordBatch.NO_PRODUCER_ID
                && !CommitTimes.mayBeLost(batch.bytes());
    }

    /** Below feature level 12, a restore turns a transaction's batches into ones that nothing tells from plain writes. */
    boolean mayHaveLostProducer(LogBatch batch) {
        return isRestored() && batch.producerId() == RecordBatch.NO_PRODUCER_ID && batch.hasRecords();
    }

    /**
     * Whether compaction can have removed a selected batch's commit time, as it does in a producer's last batches.
     *
     * @param hasTransactions whether the cluster has any
     */
    boolean mayLoseCommitTime(LogBatch batch, boolean hasTransactions) {
        return isCompacted && (hasTransactions || isCopied(batch));
    }

    private static boolean isUndated(LogBatch batch) {
        return !batch.isAborted() && !batch.isCommittedTransaction();
    }

    private boolean isCopied(LogBatch batch) {
        return batch.baseOffset() < copiedEndOffset();
    }

    /** Only a promotion records where the copied records end. */
    private long copiedEndOffset() {
        if (status.getOriginsCount() == 0) {
            return 0;
        }
        return isPromoted() ? status.getForkOffsets(partition) : Long.MAX_VALUE;
    }

    boolean isPromoted() {
        return status.getState() != TopicState.TOPIC_STATE_MIRROR
                && partition < Math.min(status.getForkEpochsCount(), status.getForkOffsetsCount())
                && status.getForkEpochs(partition) >= 0
                && status.getForkOffsets(partition) >= 0;
    }

    private boolean isRestored() {
        return status.getOwner().startsWith("restore:");
    }
}
