// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.report;

import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.RunRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Each partition's leader and ISR over time, as the leaders reported them. */
final class LeadershipChart {
    private static final List<String> COLORS =
            List.of("#999999", "#1f77b4", "#ff7f0e", "#2ca02c", "#9467bd", "#8c564b", "#17becf");
    private static final int ROW = 26;
    private static final long LONGEST_NANOS = 1_500_000_000L;

    private LeadershipChart() {}

    static String of(RunRecord run, long endNanos) {
        Map<Integer, List<TimedSample>> rows = rows(run);
        Chart chart = new Chart(
                "Leader of each partition (upper strip, one colour per node) and nodes in sync (thin strips)",
                ROW * Math.max(1, rows.size()) + 14,
                endNanos,
                run.faults());
        rows.forEach((partition, reported) -> row(chart, partition, reported));
        return chart.end();
    }

    private record TimedSample(long timeNanos, PartitionSample partition) {}

    private static Map<Integer, List<TimedSample>> rows(RunRecord run) {
        Map<Integer, List<TimedSample>> rows = new TreeMap<>();
        for (NodeSample sample : run.samples()) {
            for (PartitionSample partition : sample.partitions()) {
                if (partition.isLeader()) {
                    rows.computeIfAbsent(partition.partition(), unused -> new ArrayList<>())
                            .add(new TimedSample(sample.timeNanos(), partition));
                }
            }
        }
        return rows;
    }

    private static void row(Chart chart, int partition, List<TimedSample> reported) {
        double top = 14.0 + ROW * partition;
        chart.label(top + 10, "partition " + partition);
        for (int i = 0; i < reported.size(); i++) {
            TimedSample now = reported.get(i);
            long next = i + 1 < reported.size() ? reported.get(i + 1).timeNanos() : Long.MAX_VALUE;
            long until = Math.min(next, now.timeNanos() + LONGEST_NANOS);
            chart.rectangle(
                    now.timeNanos(),
                    until,
                    top,
                    8,
                    color(now.partition().leader()),
                    "leader " + now.partition().leader());
            int strip = 0;
            for (int member : now.partition().isr()) {
                chart.rectangle(now.timeNanos(), until, top + 10 + 4.0 * strip++, 3, color(member), "node " + member);
            }
        }
    }

    private static String color(int nodeId) {
        return COLORS.get(Math.floorMod(nodeId, COLORS.size()));
    }
}
