// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.runtime.tier.BlockSlice;
import io.tidemark.engine.runtime.tier.UploadJob;
import io.tidemark.engine.tier.ObjectWriter;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.TierRoot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a replica's decided batches for an upload, with the outcomes of their transactions. Any thread.
 *
 * @param releaseCount the log's {@link LogRepair#releaseCount} when the markers and the end of the upload were taken
 */
record TierSource(
        PartitionLog log,
        List<EpochHistory.Start> epochs,
        MarkerIndex markers,
        MirrorCuts.Visibility visibility,
        Erasure erasure,
        int releaseCount)
        implements UploadJob.Source {
    static int releaseCountOf(PartitionLog log) {
        LogRepair repair = LogRepair.of(log);
        return repair == null ? 0 : repair.releaseCount();
    }

    /** A root without its content and extents. */
    static TierRoot describe(ClusterImage image, TopicImage topic, long wallMs) {
        HistoryPosition position = new ControllerTerms(image).position();
        return (position == null ? TierRoot.newBuilder() : TierRoot.newBuilder().setPosition(position))
                .setClusterId(image.clusterId())
                .setTopic(topic.name())
                .setPartitionCount(topic.partitions().size())
                .putAllConfigs(topic.configs())
                .setWrittenMs(wallMs)
                .build();
    }

    @Override
    public LogSlice addBlock(ObjectWriter object, int maxBytes, long upperOffset) throws IOException {
        long offset = object.endOffset();
        long compactedBefore = log.compactedEndOffset();
        LogSlice slice = log.readVerified(offset, maxBytes, upperOffset);
        try {
            Outcomes outcomes = markers.endOffset() <= offset
                    ? Outcomes.NONE
                    : Outcomes.of(slice, markers.all(), log::readVerified);
            if (slice.sizeBytes() == 0
                    || log.compactedEndOffset() != compactedBefore
                    || releaseCountOf(log) != releaseCount) {
                throw new IOException("the log changed at offset " + offset + " during the upload");
            }
            MappedReads.run(
                    () -> object.add(withoutVoids(slice), outcomes.transactions(), outcomes.mayEndInTransaction()));
            return slice;
        } catch (IOException | RuntimeException failed) {
            slice.close();
            throw failed;
        }
    }

    /** Another cluster that reads the objects does not know what a failover has voided. The disk may still have erased records. */
    private LogSlice withoutVoids(LogSlice slice) {
        if (visibility.voids().isEmpty() && erasure.records().isEmpty()) {
            return slice;
        }
        List<StampedBatch> batches = new ArrayList<>();
        slice.forEachStamped((batch, stamp) -> {
            long endOffset = RecordBatch.endOffset(batch);
            int leaderEpoch = RecordBatch.leaderEpoch(batch);
            batches.add(new StampedBatch(
                    visibility.isVoid(endOffset, leaderEpoch, CommitTimes.of(batch))
                            ? BatchSubset.placeholder(RecordBatch.baseOffset(batch), endOffset, leaderEpoch)
                            : erasure.mayChange(batch, stamp) ? erasure.apply(copyOf(batch), stamp) : batch,
                    stamp));
        });
        return new BlockSlice(batches, slice.endOffset());
    }

    /** Decompression must not touch a mapped page. */
    private static ByteBuffer copyOf(ByteBuffer batch) {
        return ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    }
}
