// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierPolicy;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExpiry;
import io.tidemark.v1.TierRecord;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Raises the log start in a tiered partition's row, for a {@link TierLeader}. Retention and clients ask the replication core for a
 * higher start, and this class sends the highest one to the controller. It never needs the store. Shard thread only.
 */
final class TierStart {
    private static final long RETRY_MS = 1_000;

    private final PartitionHost host;
    private final TierService service;
    private final TierInputs<?> core;

    /** Adds the partition and the leader epoch to a change. */
    private final UnaryOperator<TierChange.Builder> addressed;

    /** The latest deletion by retention, which new roots record. Invariant: its end offset is at most {@link #expiredOffset}. */
    private TierExpiry expiry = TierExpiry.getDefaultInstance();

    /** The highest start that the leader itself has asked for. It only rises. A start above it was asked for by a client. */
    private long expiredOffset;

    /** Whether the controller has yet to answer. At most one request is in flight. */
    private boolean isInFlight;

    /** The start in the last request, or -1 before the first. */
    private long submittedStart = -1;

    /** A start of at most {@link #submittedStart} is not sent again before this time, so that the image can catch up. */
    private long resubmitMs;

    TierStart(
            PartitionHost host, TierService service, TierInputs<?> core, UnaryOperator<TierChange.Builder> addressed) {
        this.host = host;
        this.service = service;
        this.core = core;
        this.addressed = addressed;
    }

    TierExpiry expiry() {
        return expiry;
    }

    /**
     * Applies the topic's retention.
     *
     * @param oldest the first data objects of the row; empty if they are not known
     */
    void expire(TierRecord row, TierPolicy policy, List<RetainedSegment> oldest, long nowMs) {
        long start = policy.start(
                row.getClosed() ? Tiers.emptyAt(0) : row.getContent(),
                oldest,
                host.log(),
                host.shard.wallMs(),
                host.state().highWatermark());
        if (start > (row.getClosed() ? 0 : row.getContent().getStartOffset())) {
            if (start > expiry.getEndOffset()) {
                expiry = policy.expiry(start);
            }
            raise(start, nowMs);
        }
    }

    /** Asks the replication core for a higher start, which no client waits for. */
    void raise(long offset, long nowMs) {
        expiredOffset = Math.max(expiredOffset, offset);
        host.accept((r, now, out) -> r.onTrimRequested(offset, now, out), nowMs);
    }

    /**
     * Opens a closed row, or raises the row's start to the one that the core wants. A disk that begins higher is no reason to raise
     * it: the store may have the earlier records, and the leader looks there first.
     */
    void commit(TierRecord row, long nowMs) {
        long start = core.wantedStartOffset();
        if (!row.getClosed() && (start <= row.getContent().getStartOffset() || mayHideRoot(row, start))) {
            return;
        }
        boolean isClientWaiting = core.wantedStartOffset() > expiredOffset;
        if (isInFlight && isClientWaiting) {
            service.commits().hurry();
        } else if (!isInFlight && (start > submittedStart || nowMs >= resubmitMs)) {
            isInFlight = true;
            submittedStart = start;
            TierChange change = addressed
                    .apply(TierChange.newBuilder())
                    .setStartOffset(start)
                    .setLogEndOffset(host.log().logEndOffset())
                    .setExpectedVersion(row.getVersion())
                    .build();
            service.commits()
                    .submit(
                            change,
                            isClientWaiting,
                            outcome -> host.log.deliver((same, answeredMs) -> {
                                isInFlight = false;
                                resubmitMs = answeredMs + RETRY_MS;
                                same.afterInputs(answeredMs);
                            }));
        }
    }

    /**
     * Whether committing this start could lose records that only the store has. For example, a recovered quorum has lost version 8
     * of the row, whose root ends at 200. The row has version 7 and ends at 100, and the disk begins at 150. A start of 120 would
     * empty the tier and give the row version 8. The leader's check looks only for higher versions, so it would miss the root with
     * offsets 120 to 149.
     */
    private boolean mayHideRoot(TierRecord row, long start) {
        TierContent content = row.getContent();
        return !content.getRootKey().isEmpty() && start >= content.getEndOffset() && start < core.localStartOffset();
    }
}
