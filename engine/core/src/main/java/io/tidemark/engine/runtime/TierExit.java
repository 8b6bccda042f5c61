// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierTimes;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Takes a partition out of the tier after tiering was turned off. If the disks begin at offsets 100, 100 and 900, the log start
 * becomes 100, and the store serves 100 to 899 whenever the third replica leads. The row is closed once no disk begins above the log
 * start, and the leader's log is verified. Only a leader acts. Shard thread only.
 */
final class TierExit {
    private static final long RETRY_MS = 1_000;

    private final PartitionHost host;
    private final TierService service;
    private final TierInputs<?> core;

    /** Null unless this replica saw tiering being turned off. */
    private final @Nullable Moment moment;

    /** The records below this offset had outlived the local retention at that moment. */
    private long expiredEndOffset;

    /** The highest offset for which the store was asked about that. */
    private long searchedEndOffset;

    private boolean isBusy;
    private long dueMs = Long.MIN_VALUE;
    private String obstacle = "";

    /** The time, the log end and the local retention when tiering was turned off. */
    record Moment(long wallMs, long logEndOffset, RetentionPolicy retention) {}

    TierExit(PartitionHost host, TierService service, TierInputs<?> core, @Nullable Moment moment) {
        this.host = host;
        this.service = service;
        this.core = core;
        this.moment = moment;
    }

    /** Why the store is still needed, and what to do; empty if the partition is about to leave it. */
    String obstacle() {
        return obstacle;
    }

    void lead(TierRecord row, long nowMs) {
        if (isBusy || nowMs < dueMs) {
            return;
        }
        obstacle = "";
        if (host.replica.leaderEpoch() < row.getLeavingEpoch()) {
            submit(row, TierChange.newBuilder().setLeave(true));
            return;
        }
        SortedMap<Integer, Long> starts = new TreeMap<>(core.followerStarts());
        starts.put(host.replica.leaderId(), core.localStartOffset());
        long lowest = Collections.min(starts.values());
        long highest = Collections.max(starts.values());
        TierContent content = row.getContent();
        if (lowest < 0) {
            obstacle = "broker(s) " + brokersAt(starts, lowest) + " must be in sync first, because the other disks may"
                    + " lack records that they have; start them, or reassign their replicas";
        } else if (highest <= content.getStartOffset()) {
            closeIfIntact(row, nowMs);
        } else if (!row.getLeavingStartSettled()) {
            // Only once, or the loss of the fullest disk would delete the store's copy too.
            submit(row, TierChange.newBuilder().setSettlesStart(true).setStartOffset(lowest));
        } else if (hasExpired(highest)) {
            host.accept((r, now, out) -> r.onTrimRequested(highest, now, out), nowMs);
        } else {
            obstacle = describe(content.getStartOffset(), lowest, highest, starts);
            search(content, highest, nowMs);
        }
    }

    /** An object may be the only intact copy of a batch. The followers can repair their logs from the leader's. */
    private void closeIfIntact(TierRecord row, long nowMs) {
        LogRepairs repairs = host.ports.damaged().repairs();
        if (repairs.isVerified(host.key, host.replica.leaderEpoch())) {
            submit(row, TierChange.newBuilder().setLeave(true));
            return;
        }
        String problem = repairs.problemOf(host.key);
        if (problem == null) {
            obstacle = "its leader is verifying its log";
        } else {
            obstacle = "its leader's log is corrupt: " + problem + "; see 'tidemark cluster health'";
            host.damage.damaged(problem, nowMs);
        }
    }

    private static String describe(long startOffset, long lowest, long highest, SortedMap<Integer, Long> starts) {
        if (lowest > startOffset) {
            return "offsets " + startOffset + " to " + (lowest - 1)
                    + " are only in the store, because the replicas that"
                    + " had them are gone; turn tiering on again, or wait until retention has deleted them";
        }
        List<Integer> complete = brokersAt(starts, lowest);
        List<Integer> lacking = brokersAt(starts, highest);
        return "broker(s) " + lacking + " lack offsets " + startOffset + " to " + (highest - 1) + "; while one of "
                + complete + " leads, restart " + lacking + " one at a time, so that they copy the whole log";
    }

    private static List<Integer> brokersAt(SortedMap<Integer, Long> starts, long offset) {
        return starts.entrySet().stream()
                .filter(start -> start.getValue() == offset)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Replicas apply local retention to segments of their own, so some still have records that it has taken from the others. */
    private boolean hasExpired(long endOffset) {
        if (moment == null) {
            return false;
        }
        PartitionLog log = host.log();
        long retainedBytes = moment.retention.retentionBytes();
        return endOffset <= expiredEndOffset
                || (retainedBytes >= 0
                        && log.sizeBytesFrom(endOffset) - log.sizeBytesFrom(moment.logEndOffset) >= retainedBytes);
    }

    /** Asks the store for the age of the records, since the leader's disk may be the one that lacks them. */
    private void search(TierContent content, long endOffset, long nowMs) {
        if (moment == null
                || moment.retention.retentionMs() < 0
                || endOffset <= searchedEndOffset
                || endOffset > content.getEndOffset()) {
            return;
        }
        long expiredMs = moment.wallMs - moment.retention.retentionMs();
        boolean countsArrival = moment.retention.countsArrival();
        AtomicBoolean isExpired = new AtomicBoolean();
        TierJob job = tier -> {
            TierTree tree = new TierTree(tier.store());
            TierTimes times = new TierTimes(tree, tree::block, Tiers.below(content, endOffset));
            // Records without a timestamp have no known age.
            isExpired.set((countsArrival ? !times.hasArrivalAtOrAfter(expiredMs) : content.getMaxTimestampMs() >= 0)
                    && times.firstAtOrAfter(expiredMs) == null);
            return new TierJob.Done(null, null);
        };
        try {
            service.attached()
                    .run(
                            job,
                            step -> host.log.deliver((same, endedMs) -> {
                                isBusy = false;
                                dueMs = step instanceof TierJob.Failed ? endedMs + 8 * RETRY_MS : endedMs;
                                searchedEndOffset = step instanceof TierJob.Failed ? searchedEndOffset : endOffset;
                                expiredEndOffset = isExpired.get() ? endOffset : expiredEndOffset;
                            }));
            isBusy = true;
        } catch (TierException detached) {
            dueMs = nowMs + RETRY_MS;
        }
    }

    private void submit(TierRecord row, TierChange.Builder step) {
        isBusy = true;
        TierChange change = step.setTopicId(row.getTopicId())
                .setPartition(row.getPartition())
                .setLeaderEpoch(host.replica.leaderEpoch())
                .build();
        service.commits()
                .submit(
                        change,
                        false,
                        outcome -> host.log.deliver((same, nowMs) -> {
                            isBusy = false;
                            dueMs = nowMs + RETRY_MS / 4;
                        }));
    }
}
