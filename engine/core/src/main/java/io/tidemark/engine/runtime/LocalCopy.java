// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.engine.runtime.read.ReaderCut;
import io.tidemark.engine.runtime.read.RetractionIndex;
import io.tidemark.engine.tier.TierEpochs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.TierContent;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The records of a tiered partition on this broker's disk, whether the replica is assigned or has been removed.
 *
 * @param label the partition, for people
 * @param owner runs a task with the time on the thread that owns the replica, unless its log has been closed
 */
record LocalCopy(
        PartitionKey key,
        Supplier<String> label,
        PartitionReplica replica,
        PartitionLog log,
        Supplier<ClusterImage> image,
        Consumer<LongConsumer> owner) {
    static LocalCopy of(PartitionHost host) {
        return new LocalCopy(
                host.key,
                host::label,
                host.replica,
                host.log(),
                host.ports.image(),
                task -> host.log.deliver((same, nowMs) -> task.accept(nowMs)));
    }

    /** The end of the local records that can replace objects: the tier has the same ones, and this log has their outcomes. */
    long uploadableEndOffset(TierContent content) {
        long logEnd = log.logEndOffset();
        long agreed = TierEpochs.agreedEnd(content, replica.epochs(), log.logStartOffset(), logEnd);
        long end = agreed;
        for (OpenTransaction open : replica.transactions().open()) {
            end = Math.min(end, open.firstOffset());
        }
        if (agreed < Math.min(logEnd, content.getEndOffset())) {
            // The markers in a diverging tail were never committed.
            for (MarkerRuns.Run run : replica.transactions().markers().all().spanning(agreed)) {
                end = Math.min(end, run.firstOffset());
            }
        }
        return end;
    }

    TierSource source() {
        return new TierSource(
                log,
                replica.epochs().starts(),
                replica.transactions().markers(),
                ReaderCut.of(image.get(), key, () -> true).visibility(),
                Erasure.of(RetractionIndex.recordsOf(Erasures.of(image.get(), key.topicId()), key.partition())),
                TierSource.releaseCountOf(log));
    }
}
