// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.ClusterCommand.RecoveredElection;
import io.tidemark.metadata.command.ClusterCommand.RecoveredLog;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a leader among unverified eligible leader replicas by their reported logs. Each of them held every committed
 * record when it stopped, so one whose volume rolled back loses to any that is intact. The choice is made once all have
 * reported, or once one has waited for the configured time.
 *
 * <p>Kept in memory by the active controller, at most one report per replica; a new controller starts the wait again. One
 * thread.
 */
final class LogComparisons {
    private final int waitMs;
    private final int resubmitMs;
    private final SortedMap<PartitionKey, Comparison> comparisons = new TreeMap<>();

    LogComparisons(int waitMs, int resubmitMs) {
        this.waitMs = waitMs;
        this.resubmitMs = resubmitMs;
    }

    /** Records a report. Repeating it does not restart the wait; a new broker epoch does. */
    void add(ClusterImage image, BrokerLife sender, RecoveredLog log, long nowMs) {
        PartitionImage partition = waiting(image, log.partition());
        if (partition != null && partition.elr().contains(sender.brokerId())) {
            comparisons
                    .computeIfAbsent(log.partition(), unused -> new Comparison(partition.leaderEpoch(), nowMs))
                    .reports
                    .merge(
                            sender.brokerId(),
                            new Report(sender, log, nowMs),
                            (first, next) ->
                                    first.sender.equals(sender) ? new Report(sender, log, first.sinceMs) : next);
        }
    }

    /** The elections to submit now. One that was returned is not returned again before the resubmit pause is over. */
    List<RecoveredElection> due(ClusterImage image, long nowMs) {
        List<RecoveredElection> due = new ArrayList<>();
        for (var entries = comparisons.entrySet().iterator(); entries.hasNext(); ) {
            var entry = entries.next();
            Comparison comparison = entry.getValue();
            PartitionImage partition = waiting(image, entry.getKey());
            if (partition == null || partition.leaderEpoch() != comparison.leaderEpoch) {
                entries.remove();
            } else if (nowMs - comparison.notBeforeMs >= 0) {
                List<Report> reports = comparison.ofElectable(image, partition);
                if (reports.size() == partition.elr().size() || hasWaited(reports, nowMs)) {
                    Report best = MostCompleteLog.of(reports, Report::log);
                    comparison.notBeforeMs = nowMs + resubmitMs;
                    due.add(new RecoveredElection(
                            entry.getKey(),
                            partition.partitionEpoch(),
                            best.sender,
                            best.log.lastEpoch(),
                            best.log.logEndOffset()));
                }
            }
        }
        return due;
    }

    /** Needs no timer: a waiting broker's heartbeats make the controller ask what is due. */
    private boolean hasWaited(List<Report> reports, long nowMs) {
        return reports.stream().anyMatch(report -> nowMs - report.sinceMs >= waitMs);
    }

    private static @Nullable PartitionImage waiting(ClusterImage image, PartitionKey key) {
        PartitionImage partition = image.partition(key);
        TopicImage topic = image.topics().get(key.topicId());
        return partition != null && partition.awaitsLogComparison() && topic != null && !topic.isDeleted()
                ? partition
                : null;
    }

    private record Report(BrokerLife sender, RecoveredLog log, long sinceMs) {}

    private static final class Comparison {
        final int leaderEpoch;
        final SortedMap<Integer, Report> reports = new TreeMap<>();
        long notBeforeMs;

        Comparison(int leaderEpoch, long nowMs) {
            this.leaderEpoch = leaderEpoch;
            this.notBeforeMs = nowMs;
        }

        /** Reports of the eligible replicas that can be elected now, in order of preference. */
        List<Report> ofElectable(ClusterImage image, PartitionImage partition) {
            List<Report> electable = new ArrayList<>();
            for (int brokerId : BrokerIds.within(partition.replicas(), partition.elr())) {
                Report report = reports.get(brokerId);
                BrokerImage broker = image.brokers().get(brokerId);
                if (report != null
                        && broker != null
                        && broker.isEligible()
                        && broker.brokerEpoch() == report.sender.brokerEpoch()) {
                    electable.add(report);
                }
            }
            return electable;
        }
    }
}
