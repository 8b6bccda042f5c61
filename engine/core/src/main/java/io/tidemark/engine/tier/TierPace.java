// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetainedSegment;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds a leader's writes to the store, which are paid for by the request. Whatever makes them due, a partition writes in
 * proportion to its bytes, plus one small upload and one root for a trim in each interval. It has no clock or I/O.
 */
public final class TierPace {
    /** A few bytes that are not uploaded can keep a whole segment on a disk that is about to reject writes. */
    private static final long NEARLY_FULL_MS = 10_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final LongSupplier intervalMs;
    private long smallUploadMs = NEVER;
    private long trimRootMs = NEVER;
    private @Nullable Admitted admitted;

    private record Admitted(long fromOffset, boolean isSmall) {}

    public TierPace(LongSupplier intervalMs) {
        this.intervalMs = intervalMs;
    }

    /**
     * The upload that the policy wants, or null if it has to wait. An upload counts once the tier's end has moved, so one that fails
     * stays due. The rest of a large upload does not wait.
     */
    public TierPolicy.@Nullable Upload admit(
            TierPolicy.@Nullable Upload upload,
            TierPolicy policy,
            PartitionLog log,
            long endOffset,
            TierPolicy.Space space,
            long nowMs) {
        if (admitted != null && admitted.fromOffset != endOffset) {
            smallUploadMs = admitted.isSmall ? nowMs : NEVER;
            admitted = null;
        }
        if (upload == null) {
            return null;
        }
        boolean isSmall =
                log.sizeBytesFrom(endOffset) - log.sizeBytesFrom(upload.upperOffset()) < policy.objectBytes() / 2;
        long pauseMs = Math.min(
                intervalMs.getAsLong(), space == TierPolicy.Space.NEARLY_FULL ? NEARLY_FULL_MS : Long.MAX_VALUE);
        if (isSmall && nowMs - smallUploadMs < pauseMs) {
            return null;
        }
        admitted = new Admitted(endOffset, isSmall);
        return upload;
    }

    /**
     * Whether the root for a new log start is written now. One that releases an object always is, which happens once for each object.
     *
     * @param oldest the first data objects of the current root
     */
    public boolean admitsRoot(long startOffset, List<RetainedSegment> oldest, long nowMs) {
        if (!oldest.isEmpty() && oldest.get(0).endOffset() <= startOffset) {
            return true;
        }
        boolean isDue = nowMs - trimRootMs >= intervalMs.getAsLong();
        trimRootMs = isDue ? nowMs : trimRootMs;
        return isDue;
    }
}
