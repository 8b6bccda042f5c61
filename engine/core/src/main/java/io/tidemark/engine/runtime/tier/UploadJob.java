// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.tier.ObjectWriter;
import io.tidemark.engine.tier.RootWriter;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierFormat;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierPolicy;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads data objects, one in each step, and then a root. Without new records it still releases the objects below the start. */
public final class UploadJob implements TierJob {
    private static final Logger LOG = LoggerFactory.getLogger(UploadJob.class);
    private static final int OBJECTS_MAX = 64;

    /** The commit waits for them. */
    private static final int MERGES_MAX = 4;

    /** Retention deletes at most these objects before the next root. */
    private static final int OLDEST_MAX = 64;

    private final TierRecord row;
    private final String prefix;
    private final TierRoot description;
    private final TierPolicy policy;
    private final TierPolicy.Upload upload;
    private final Source source;
    private @Nullable RootWriter writer;
    private int merges;

    /** The leader's log as it was when the job began. Any thread. */
    public interface Source {
        PartitionLog log();

        List<EpochHistory.Start> epochs();

        /** Adds the next block to an object. The caller closes the slice once the object is finished. */
        LogSlice addBlock(ObjectWriter object, int maxBytes, long upperOffset) throws IOException;
    }

    public UploadJob(
            TierRecord row,
            String prefix,
            TierRoot description,
            TierPolicy policy,
            TierPolicy.Upload upload,
            Source source) {
        this.row = row;
        this.prefix = prefix;
        this.description = description;
        this.policy = policy;
        this.upload = upload;
        this.source = source;
    }

    @Override
    public Step step(AttachedTier tier) throws TierException, IOException {
        if (writer == null) {
            // Without the old root no new one can be written, and each attempt would leave its objects behind.
            List<RetainedSegment> unused = oldest(tier.tree, row.getContent());
            writer = new RootWriter(tier.store, tier.indexes, prefix, row, tier.setup.random());
        }
        if (writer.objectCount() < OBJECTS_MAX && policy.continues(upload, source.log(), writer.endOffset())) {
            writer.add(
                    uploadObject(tier, writer, source, policy.objectBytes(), writer.endOffset(), upload.upperOffset()));
            return new More();
        }
        // A merge needs no root of its own, and so never makes one that would release other objects earlier.
        if (writer.objectCount() > 0 && merges < MERGES_MAX && merge(tier, writer)) {
            return new More();
        }
        if (!writer.hasChanges()) {
            writer.markEmpty(description);
            return new Done(null, oldest(tier.tree, row.getContent()));
        }
        TierContent content =
                writer.finish(description, source.epochs(), source.log().compactedEndOffset());
        return new Done(TierChange.newBuilder().setContent(content).build(), oldest(tier.tree, content));
    }

    /** Returns whether there was a run to merge. A failure costs only the merge, because the disk waits for the upload. */
    private boolean merge(AttachedTier tier, RootWriter root) throws TierException {
        List<TierExtent> run = root.nextMerge(policy.merges());
        if (run.isEmpty()) {
            return false;
        }
        Runnable release = tier.holdForUpload(
                2 * run.stream().mapToInt(object -> (int) object.getSizeBytes()).sum());
        try {
            merges++;
            root.merge(run, tier.setup.sizes().blockBytes());
        } catch (TierException failed) {
            merges = MERGES_MAX;
            LOG.debug("Failed to merge the small objects under {}: {}", prefix, failed.getMessage());
        } finally {
            release.run();
        }
        return true;
    }

    /** Uploads one data object with the first records of a range, and returns its extent. */
    static TierExtent uploadObject(
            AttachedTier tier, RootWriter root, Source source, long objectBytes, long fromOffset, long upperOffset)
            throws TierException, IOException {
        int blockBytes = (int) Math.min(tier.setup.sizes().blockBytes(), objectBytes);
        ObjectWriter object = new ObjectWriter(fromOffset);
        List<LogSlice> slices = new ArrayList<>();
        Runnable release = () -> {};
        try {
            do {
                slices.add(source.addBlock(object, blockBytes, upperOffset));
            } while (object.endOffset() < upperOffset && object.sizeBytes() + blockBytes / 2 < objectBytes);
            release = tier.holdForUpload(object.sizeBytes());
            String key = root.newKey(TierKey.Kind.DATA, object.endOffset());
            ObjectWriter.Written written = MappedReads.get(() -> object.finish(key));
            // The store may hang, and an open slice keeps its segment's space.
            slices.forEach(LogSlice::close);
            tier.store.put(key, written.bytes());
            return written.extent();
        } finally {
            release.run();
            slices.forEach(LogSlice::close);
        }
    }

    private static List<RetainedSegment> oldest(TierTree tree, TierContent content) throws TierException {
        List<RetainedSegment> oldest = new ArrayList<>();
        tree.forEachObject(tree.extents(content), content.getStartOffset(), object -> {
            oldest.add(TierFormat.retained(object));
            return oldest.size() < OLDEST_MAX;
        });
        return oldest;
    }
}
