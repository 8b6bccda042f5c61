// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.runtime.tier.AttachedTier;
import io.tidemark.engine.runtime.tier.EraseJob;
import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader's progress with the erasures in its partition's tier. Shard thread only. */
final class TierErasure {
    private static final long RETRY_MS = 2_000;

    /** Each failed probe may leave a version. */
    private static final long PROBE_PAUSE_MS = 10_000;

    private final LongSupplier settleMs;
    private long firstCheckMs = Long.MAX_VALUE;
    private boolean isSettled = true;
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
    private String probeFailure = "";

    /** Finds out which objects are still in the store, and once there are none, whether it may keep them as versions. */
    private static final class GarbageCheck implements TierJob {
        private final List<String> left;
        /** The partition's own is the first. */
        private final List<String> prefixes;

        private volatile boolean keepsVersions;
        private volatile String probeFailure = "";

        GarbageCheck(List<String> keys, List<String> prefixes) {
            left = new ArrayList<>(keys);
            this.prefixes = prefixes;
        }

        @Override
        public Step step(AttachedTier tier) throws TierException {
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
                probe(tier.store());
            }
            return new Done(null, null);
        }

        /** A store shows its versions only to a broker that deletes. It does not throw, because the job would then hold up uploads. */
        private void probe(TierStore store) {
            try {
                if (!store.keepsVersions()) {
                    String probeKey = prefixes.get(0) + "probe";
                    store.replace(probeKey, new byte[1]);
                    store.delete(probeKey);
                }
                for (String prefix : prefixes) {
                    keepsVersions = keepsVersions || store.mayHaveVersions(prefix);
                }
            } catch (TierException failed) {
                probeFailure = "it must write, delete and list objects to learn whether the store keeps versions: "
                        + failed.getMessage();
            }
        }
    }

    /** @param settleMs how long an upload from before the first check can take to arrive; 0 if there can be none */
    TierErasure(LongSupplier settleMs) {
        this.settleMs = settleMs;
    }

    /** Asks for the records of a layout to be erased. Returns what keeps the tier from being clean; empty if it is. */
    String require(long layout, long searchedStartOffset, Supplier<HiddenRecords> erased) {
        startOffset = searchedStartOffset;
        if (layout != wantedLayout) {
            wantedLayout = layout;
            records = erased.get();
            garbage = null;
            probeFailure = "";
            dueMs = Long.MIN_VALUE;
        }
        if (records == null) {
            return "";
        } else if (startsEarlier) {
            return "the search began at offset " + startOffset + ", above its start; if it follows no other log, run"
                    + " 'tidemark topic erase' again with --repeat";
        } else if (!probeFailure.isEmpty()) {
            return probeFailure;
        } else if (!isSettled) {
            return "it waits remote.log.delete.delay.ms for uploads that may still be on their way";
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
        firstCheckMs = Math.min(firstCheckMs, nowMs);
        isSettled = nowMs - firstCheckMs >= settleMs.getAsLong();
        if (records == null || nowMs < dueMs || startsEarlier || !isSettled) {
            return null;
        }
        // Uploads take turns with a job that fails.
        dueMs = nowMs + RETRY_MS;
        runningLayout = wantedLayout;
        return garbage != null
                ? new GarbageCheck(garbage, EraseJob.prefixes(row, prefix))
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
            probeFailure = check.probeFailure;
            dueMs += probeFailure.isEmpty() ? 0 : PROBE_PAUSE_MS;
            records = check.left.isEmpty() && probeFailure.isEmpty() ? null : records;
        }
    }
}
