// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CommitTimes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The copied transactions whose commit time was still to come when they were fetched. They stay beyond the cut, however far it is
 * past their real commit, so the cut alone overstates what a failover keeps.
 */
final class CommitsAhead {
    private static final long NOTICE_MS = 5_000;

    private long firstArrivalMs = Long.MAX_VALUE;
    private long lastCommitMs;
    private long aheadMs;
    private long cutMs;

    void onFetched(List<ByteBuffer> batches, SourceRead.History history, long wallMs) {
        long commitMs = batches.stream().mapToLong(CommitTimes::of).max().orElse(CommitTimes.NONE);
        if (commitMs > wallMs + CommitTimes.CLOCK_ERROR_MS) {
            long arrivalMs = history.arrivalTimesMs().stream().reduce(wallMs, Math::min);
            firstArrivalMs = Math.min(firstArrivalMs, arrivalMs);
            lastCommitMs = Math.max(lastCommitMs, commitMs);
            aheadMs = Math.max(aheadMs, commitMs - arrivalMs);
        }
    }

    /** Takes the link's cut; negative if this cluster has none. */
    void onCut(long timeMs) {
        cutMs = timeMs;
        if (timeMs < 0 || timeMs >= lastCommitMs) {
            firstArrivalMs = Long.MAX_VALUE;
            aheadMs = 0;
        }
    }

    /** None of them that is beyond the cut was acknowledged by this time. */
    long keptUntilMs() {
        return Math.max(firstArrivalMs - 1, cutMs - aheadMs);
    }

    /** Whether their producers' later transactions can have earlier commit times. */
    boolean areMisdated() {
        return aheadMs > CommitTimes.AHEAD_MAX_MS - CommitTimes.CLOCK_ERROR_MS;
    }

    /** A message for the operator; empty if the error is small. */
    String describe() {
        return aheadMs < NOTICE_MS
                ? ""
                : "transactions have commit times up to " + aheadMs + " ms ahead; consumers wait that long for them,"
                        + " and an earlier failover drops them. Check the clocks of both clusters";
    }
}
