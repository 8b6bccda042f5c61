// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.runtime.tier.AttachedTier;
import io.tidemark.engine.runtime.tier.EraseJob;
import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.tier.TierException;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A {@link TierLeader}'s progress with its partition's erasures. Shard thread only. */
final class TierErasure {
    private static final long RETRY_MS = 2_000;

    private @Nullable HiddenRecords records;
    private long wantedLayout;
    private long runningLayout;
    /** The search has not seen the records below it, so the objects must first give them up. */
    private long startOffset;

    private boolean startsEarlier;
    /** The unlisted objects that may have the records; null until the listed ones are clean. */
    private @Nullable List<String> garbage;

    private long dueMs = Long.MIN_VALUE;
    private boolean keepsVersions;

    /** Finds out which objects are still in the store. */
    private static final class GarbageCheck implements TierJob {
        private final List<String> left;
        private volatile boolean keepsVersions;

        GarbageCheck(List<String> keys) {
            left = new ArrayList<>(keys);
        }

        @Override
        public Step step(AttachedTier tier) throws TierException {
            keepsVersions = tier.store().keepsVersions();
            while (!left.isEmpty()) {
                try {
                    byte[] unused = tier.store().get(left.get(left.size() - 1), 0, 1);
                    break;
                } catch (TierException failed) {
                    if (failed.kind() != TierException.Kind.MISSING) {
                        throw failed;
                    }
                    left.remove(left.size() - 1);
                }
            }
            if (left.isEmpty()) {
                tier.store().deleteUnfinished();
            }
            return new Done(null, null);
        }
    }

    /** Asks for the records of a layout to be erased. Returns what keeps the tier from being clean; empty if it is. */
    String require(long layout, long searchedStartOffset, Supplier<HiddenRecords> erased) {
        startOffset = searchedStartOffset;
        if (layout != wantedLayout) {
            wantedLayout = layout;
            records = erased.get();
            garbage = null;
            dueMs = Long.MIN_VALUE;
        }
        if (records == null) {
            return "";
        } else if (startsEarlier) {
            return "the search began at offset " + startOffset + ", above its start; if it follows no other log, run"
                    + " 'tidemark topic erase' again with --repeat";
        }
        return garbage == null || garbage.isEmpty()
                ? "its objects are being rewritten"
                : "the replaced objects wait for their deletion, such as " + garbage.get(garbage.size() - 1);
    }

    boolean keepsVersions() {
        return keepsVersions;
    }

    /** The job to run now, if any. */
    @Nullable
    TierJob next(TierRecord row, String prefix, Supplier<TierRoot> description, long nowMs) {
        startsEarlier = row.getContent().getStartOffset()
                < Math.min(startOffset, row.getContent().getEndOffset());
        if (records == null || nowMs < dueMs || startsEarlier) {
            return null;
        }
        // Uploads take turns with a job that fails.
        dueMs = nowMs + RETRY_MS;
        runningLayout = wantedLayout;
        return garbage != null
                ? new GarbageCheck(garbage)
                : new EraseJob(
                        row,
                        prefix,
                        description.get(),
                        new Erasure(records, row.getContent().getStartOffset(), 0, 0, batch -> false));
    }

    void onFinished(TierJob job) {
        if (runningLayout != wantedLayout) {
            return;
        } else if (job instanceof EraseJob erase) {
            garbage = erase.garbage();
            dueMs = Long.MIN_VALUE;
        } else if (job instanceof GarbageCheck check) {
            garbage = check.left;
            keepsVersions = check.keepsVersions;
            records = check.left.isEmpty() ? null : records;
        }
    }
}
