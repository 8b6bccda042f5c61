// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.RepairPlan;
import io.tidemark.engine.tier.RootWriter;
import io.tidemark.engine.tier.TierException;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uploads the local records whose objects are lost, one object in each step, and then a root that lists the new objects instead. */
public final class RepairJob implements TierJob {
    private static final Logger LOG = LoggerFactory.getLogger(RepairJob.class);

    private final TierRecord row;
    private final RepairPlan plan;
    private final TierRoot description;
    private final long objectBytes;
    private final UploadJob.Source source;
    private final List<TierExtent> extents = new ArrayList<>();
    private @Nullable Deque<TierExtent> remaining;

    public RepairJob(TierRecord row, RepairPlan plan, TierRoot description, long objectBytes, UploadJob.Source source) {
        this.row = row;
        this.plan = plan;
        this.description = description;
        this.objectBytes = objectBytes;
        this.source = source;
    }

    @Override
    public Step step(AttachedTier tier) throws TierException, IOException {
        if (remaining == null) {
            remaining = new ArrayDeque<>(plan.find(tier.store, tier.tree));
            if (remaining.isEmpty()) {
                return new Done(null, null);
            }
            remaining.stream().filter(RepairPlan::isGap).forEach(this::warn);
        }
        while (!remaining.isEmpty() && !RepairPlan.isGap(remaining.getFirst())) {
            extents.add(remaining.removeFirst());
        }
        RootWriter root = new RootWriter(tier.store, tier.indexes, plan.prefix(), row, tier.setup.random());
        if (remaining.isEmpty()) {
            TierContent content =
                    root.finish(extents, description, List.of(), source.log().compactedEndOffset());
            return new Done(TierChange.newBuilder().setContent(content).build(), null);
        }
        TierExtent gap = remaining.getFirst();
        TierExtent object =
                UploadJob.uploadObject(tier, root, source, objectBytes, gap.getBaseOffset(), gap.getEndOffset());
        extents.add(object);
        remaining.removeFirst();
        if (object.getEndOffset() < gap.getEndOffset()) {
            remaining.addFirst(
                    gap.toBuilder().setBaseOffset(object.getEndOffset()).build());
        }
        return new More();
    }

    private void warn(TierExtent gap) {
        LOG.warn(
                "{}-{}: the store has lost offsets {} to {}; uploading them again from the disk. Check that no"
                        + " lifecycle rule deletes objects there",
                description.getTopic(),
                row.getPartition(),
                gap.getBaseOffset(),
                gap.getEndOffset() - 1);
    }
}
