// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.commit;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.runtime.read.ReaderIds;
import io.tidemark.metadata.image.Failovers.Failover;
import io.tidemark.wire.LogForks;
import io.tidemark.wire.OffsetGaps;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A committed offset that may lie in the records that a failover has lost.
 *
 * @param fork the offset of the failover's fork, or {@link LogForks#PENDING}
 */
record Position(ReaderIds ids, long offset, long fork, long failedOverMs) {
    /** The default retention of offsets. It ends the doubts that no stored offset supports. */
    static final long RECENT_MS = TimeUnit.DAYS.toMillis(7);

    /** Null if the offset is below the fork, or a gap or its leader epoch decides. In a transaction, only an epoch after the fork does. */
    static @Nullable Position of(CommitSender sender, ReaderIds ids, CommittedOffset sent, Failover failover) {
        int partition = ids.key().partition();
        // A position in a gap skips nothing, but a transaction would commit the output of lost records with it.
        if (failover.hasGap(partition)
                && (!sender.isInTransaction() || sent.offset() >= OffsetGaps.resumeOffset(failover.gap(), partition))) {
            return null;
        }
        int leaderEpoch = sent.leaderEpoch();
        boolean hasEpoch = leaderEpoch >= (sender.isInTransaction() ? ids.forkEpoch() : 0);
        long fork = LogForks.sharedEnd(List.of(failover.fork()), partition, ids.forkEpoch() - 1);
        return hasEpoch || sent.isMirrored() || sent.share() != null || sent.offset() <= fork
                ? null
                : new Position(ids, sent.offset(), fork, failover.timeMs());
    }

    boolean hasPassed(@Nullable CommittedOffset stored) {
        return stored != null && fork != LogForks.PENDING && stored.offset() > fork;
    }

    /** Whether the sender must have fetched up to here. Another member may have taken the group past the fork. */
    boolean isInDoubt(CommitSender sender, @Nullable CommittedOffset stored, long wallMs) {
        boolean isRecent = wallMs - failedOverMs < RECENT_MS;
        return stored == null ? isRecent : !hasPassed(stored) || (isRecent && sender.isApplication());
    }
}
