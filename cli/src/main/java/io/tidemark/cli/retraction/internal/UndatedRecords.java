// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordBatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds out whether any of a partition's selected batches may be of a transaction although it has no commit time. */
final class UndatedRecords {
    private final Lineage lineage;
    private boolean isHidden;
    private boolean hasTransactions;

    /** The first batches without a commit time, which are the most likely to have lost it. */
    private @Nullable LogBatch firstOfProducer;

    private @Nullable LogBatch firstWithoutProducer;

    UndatedRecords(Lineage lineage) {
        this.lineage = lineage;
    }

    /** Takes the selected batches in order. */
    void accept(LogBatch batch) {
        isHidden |= lineage.hidesTransaction(batch);
        if (Lineage.isUndated(batch)) {
            if (batch.producerId() == RecordBatch.NO_PRODUCER_ID) {
                firstWithoutProducer = firstWithoutProducer == null ? batch.header() : firstWithoutProducer;
            } else {
                firstOfProducer = firstOfProducer == null ? batch.header() : firstOfProducer;
            }
        }
    }

    /** Takes the finished walk that has found the batches. */
    void onEnd(LogWalk walk) {
        hasTransactions = walk.hasTransactions();
        isHidden |=
                hasTransactions && firstOfProducer != null && firstOfProducer.baseOffset() < walk.compactingEndOffset();
    }

    /** @param log runs a walk */
    boolean mayHaveTransactions(TransferPartition partition, Function<LogWalk, LogWalk> log) {
        return isHidden
                || mayPrecedeHole(partition, firstOfProducer, log)
                || mayPrecedeHole(partition, firstWithoutProducer, log);
    }

    private boolean mayPrecedeHole(
            TransferPartition partition, @Nullable LogBatch first, Function<LogWalk, LogWalk> log) {
        if (first == null || !lineage.mayHideTransaction(first, hasTransactions)) {
            return false;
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
