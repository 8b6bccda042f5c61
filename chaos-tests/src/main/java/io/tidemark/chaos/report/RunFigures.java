// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.report;

import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Operation.Function;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.history.SendOperation;
import io.tidemark.simulator.history.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The statistics of a run.
 *
 * @param operations operations of all kinds
 * @param sent values sent
 * @param acknowledged values acknowledged
 * @param polled records polled
 * @param okShare fraction of send operations that were fully acknowledged, 0 to 1
 * @param elections leader changes over all partitions, including changes to no leader
 * @param electionMoments distinct times of such changes; changes within one second count as one
 * @param generations generations of the reading group in which a member was assigned partitions
 * @param commits commits of its members that were acknowledged
 */
public record RunFigures(
        long operations,
        long sent,
        long acknowledged,
        long polled,
        double okShare,
        int elections,
        int electionMoments,
        int generations,
        long commits) {
    private static final long AFTER_NANOS = 8_000_000_000L;
    private static final long MOMENT_NANOS = 1_000_000_000L;

    /** Computes the statistics of a run. */
    public static RunFigures of(RunRecord run) {
        List<Operation> sends = run.history().operations(Function.SEND);
        long ok = sends.stream()
                .filter(operation -> operation.outcome() == Outcome.OK)
                .count();
        long polled = run.history().polls().stream()
                .mapToLong(poll -> poll.records().size())
                .sum();
        return new RunFigures(
                run.history().operations().size(),
                run.history().sends().size(),
                run.history().acknowledgedCount(),
                polled,
                sends.isEmpty() ? 0 : (double) ok / sends.size(),
                elections(run),
                electionMoments(run),
                generations(run),
                commits(run));
    }

    private static int generations(RunRecord run) {
        Set<Integer> generations = new HashSet<>();
        for (Operation operation : run.history().operations(Function.JOIN)) {
            for (Step step : operation.steps()) {
                if (step instanceof Step.Owned owned && !owned.partitions().isEmpty() && owned.generation() >= 0) {
                    generations.add(owned.generation());
                }
            }
        }
        return generations.size();
    }

    private static long commits(RunRecord run) {
        return run.history().operations(Function.COMMIT).stream()
                .filter(operation -> operation.outcome() == Outcome.OK)
                .filter(operation -> operation.steps().stream()
                        .anyMatch(step -> step instanceof Step.Committed committed && committed.generation() >= 0))
                .count();
    }

    /** Leader epochs begin at 0 and grow with every change of leader. */
    private static int elections(RunRecord run) {
        Map<Integer, Integer> epochs = new HashMap<>();
        for (NodeSample sample : run.samples()) {
            for (PartitionSample partition : sample.partitions()) {
                epochs.merge(partition.partition(), partition.leaderEpoch(), Math::max);
            }
        }
        return epochs.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Counts bursts of leader changes. One node failure changes the leader of all its partitions, and counts once. */
    private static int electionMoments(RunRecord run) {
        Map<Integer, Integer> epochs = new HashMap<>();
        int moments = 0;
        long momentEndNanos = Long.MIN_VALUE;
        for (NodeSample sample : run.samples()) {
            for (PartitionSample partition : sample.partitions()) {
                int before = epochs.getOrDefault(partition.partition(), 0);
                if (partition.leaderEpoch() > before) {
                    epochs.put(partition.partition(), partition.leaderEpoch());
                    if (sample.timeNanos() >= momentEndNanos) {
                        moments++;
                        momentEndNanos = sample.timeNanos() + MOMENT_NANOS;
                    }
                }
            }
        }
        return moments;
    }

    /**
     * Returns, for each fault, the longest gap between acknowledgements in the hottest partition, in milliseconds. The
     * window covers the fault and the eight seconds after it.
     */
    public static List<Long> pausesMs(RunRecord run) {
        List<Long> acknowledgedNanos = run.history().sends().stream()
                .filter(send -> send.outcome() == Outcome.OK && send.partition() == 0)
                .map(SendOperation::completedNanos)
                .sorted()
                .toList();
        List<Long> pauses = new ArrayList<>();
        for (FaultRecord fault : run.faults()) {
            pauses.add(longestNanos(acknowledgedNanos, fault.startNanos(), fault.endNanos() + AFTER_NANOS) / 1_000_000);
        }
        return pauses;
    }

    private static long longestNanos(List<Long> times, long from, long to) {
        long longest = 0;
        long last = from;
        for (long time : times) {
            if (time > to) {
                break;
            }
            if (time >= from) {
                longest = Math.max(longest, time - last);
                last = time;
            }
        }
        // The time after the last acknowledgement counts too, unless the load had ended.
        boolean isLoadOver = times.isEmpty() || times.get(times.size() - 1) <= last;
        return isLoadOver && longest > 0 ? longest : Math.max(longest, to - last);
    }
}
