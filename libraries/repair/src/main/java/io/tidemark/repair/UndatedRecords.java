// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.CommitTimes;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds out whether any of a partition's selected batches may be of a transaction although it has no commit time. */
final class UndatedRecords {
    private final Lineage lineage;
    private boolean isHidden;
    private boolean hasTransactions;

    /** Of the batches that compaction may have left without a commit time, the most likely one. */
    private @Nullable LogBatch first;

    UndatedRecords(Lineage lineage) {
        this.lineage = lineage;
    }

    /** Takes the selected batches in order. */
    void accept(LogBatch batch) {
        isHidden |= lineage.hidesTransaction(batch);
        if (first == null && CommitTimes.mayBeLost(batch.bytes())) {
            first = batch.header();
        }
    }

    /** Takes the finished walk that has found the batches. */
    void onEnd(LogWalk walk) {
        hasTransactions = walk.hasTransactions();
        isHidden |= hasTransactions && first != null && first.baseOffset() < walk.compactingEndOffset();
    }

    /**
     * Another replica or cluster may have compacted the log. A later hole is the only sign of that.
     *
     * @param log runs a walk
     */
    boolean mayHaveTransactions(TransferPartition partition, Function<LogWalk, LogWalk> log) {
        if (isHidden || first == null || !lineage.mayLoseCommitTime(first, hasTransactions)) {
            return isHidden;
        }
        boolean[] hasHole = {false};
        LogWalk walk = log.apply(
                new LogWalk(partition, LogWalk.Range.ofOffsets(first.baseOffset(), LogWalk.CURRENT_END), batch -> {
                    hasHole[0] = batch.mayBeCompacted() && !batch.hasRecords();
                    return !hasHole[0];
                }));
        return hasHole[0] || walk.state() != LogWalk.State.DONE;
    }
}
