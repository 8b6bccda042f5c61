// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * The time up to which the committed log is complete: every later batch, under any leader, has a later arrival time.
 *
 * <p>A lease cannot prove that, because a successor may already be appending, or have a slower clock. So the leader
 * raises its arrival floor, and reports it once the in-sync replicas have adopted it and all earlier appends are
 * committed. This happens only while a reader asks.
 */
final class Completeness {
    /** Each round costs a fetch by every idle follower. */
    private static final long ROUND_MS = 100;

    /** How long before the end of a reader's poll the rounds for it begin. */
    static final long LEAD_MS = 300;

    private final Leadership leadership;
    private final ReplicaLog log;
    private long wantedUntilMs = Long.MIN_VALUE;
    private long nextRoundMs = Long.MIN_VALUE;
    private long sourceCompleteMs;
    private long proposedMs;
    private long proposedEndOffset;
    private long confirmedMs;

    Completeness(Leadership leadership) {
        this.leadership = leadership;
        this.log = leadership.log;
    }

    /** Epoch milliseconds; 0 before the first round of this leader epoch. */
    long untilMs() {
        return confirmedMs;
    }

    boolean isActive(long nowMs) {
        return nowMs <= wantedUntilMs || proposedMs > confirmedMs;
    }

    void wantUntil(long deadlineMs) {
        wantedUntilMs = Math.max(wantedUntilMs, deadlineMs);
    }

    /** Imports carry the source's times, so the local clock says nothing about them. */
    void onSourceComplete(long timeMs) {
        sourceCompleteMs = Math.max(sourceCompleteMs, timeMs);
    }

    /** Starts a round if one is wanted and due. Returns whether followers must be sent a new floor. */
    boolean propose(long nowMs) {
        WriteAccess access = leadership.assignment().access();
        if (nowMs > wantedUntilMs || nowMs < nextRoundMs || proposedMs > confirmedMs) {
            return false;
        }
        long pastMs = log.arrivals().wallMs() - 1;
        long floorMs = access.mode().followsSource() ? Math.min(sourceCompleteMs, pastMs) : pastMs;
        if (floorMs <= confirmedMs) {
            return false;
        }
        nextRoundMs = nowMs + ROUND_MS;
        proposedMs = floorMs;
        proposedEndOffset = log.nextOffset();
        log.arrivals().raiseFloor(floorMs);
        confirm();
        return true;
    }

    void confirm() {
        if (proposedMs > confirmedMs && isCommitted() && isAdopted()) {
            confirmedMs = proposedMs;
        }
    }

    private boolean isCommitted() {
        // A full disk may have rolled appends back.
        return log.highWatermark() >= Math.min(proposedEndOffset, log.nextOffset());
    }

    private boolean isAdopted() {
        return leadership.isConfirmedBy(progress -> progress.arrivalFloorMs() >= proposedMs);
    }
}
