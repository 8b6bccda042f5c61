// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The main results of the queue, tiering and production suites, under Kafka's clients. Unlike a {@link Goal}, a target can bound
 * Tidemark's own value, for features and sizes that Kafka lacks.
 */
final class TargetTable {
    private static final String KAFKA = "kafka";
    private static final String NONE = Table.NONE;
    private static final List<String> HEADER =
            List.of("scenario", "metric", "Tidemark", "Kafka", "ratio", "disk MB/s", "steal %", "target");
    private static final String LEGEND =
            "Values are medians, and ratios are within pairs. Disk writes and steal are those of the"
                    + " whole machine, in Tidemark's turns / in Kafka's.";

    private static final int FEW_PARTITIONS = 3_000;
    private static final int MANY_PARTITIONS = 30_000;
    private static final Bound GROWTH = new Bound(true, false, 1.5);

    private static final List<Target> TARGETS = List.of(
            new Target("queue-.*", "recordsPerSecond", new Bound(true, true, 1.2)),
            new Target("failover-queue-.*", "resumeMs", new Bound(false, false, 1_000)),
            new Target("failover-queue-.*", "longestDeliveryGapMs", new Bound(false, false, 1_000)),
            new Target("tier-writes", "mbPerSecond|untieredMbPerSecond|uploadedPercent", null),
            new Target("tier-writes", "tieredToUntiered", new Bound(false, true, 0.8)),
            new Target("tier-.*", "coldFirstRecordMs", new Bound(false, false, 500)),
            new Target("tier-.*", "coldMbPerSecond", new Bound(false, true, 100)),
            new Target("tier-.*", "hotP99Micros|hotP99ColdToAlone|coldPacedMbPerSecond", null),
            new Target("tier-.*", "hotP99PacedToAlone", new Bound(false, false, 2)),
            new Target("tier-.*", "newReplicaMib", new Bound(false, false, 64)),
            new Target("tier-.*", "newReplicaNetworkMib|newReplicaMs|fromTierRestoreMs|plainRestoreMs", null),
            new Target("tier-.*", "fromTierToPlain", new Bound(false, false, 0.1)),
            new Target("steady-1k", "mbPerSecond", new Bound(true, true, 1.1)),
            new Target("steady-1k", "nodeCpuSecondsPerGb", new Bound(true, false, 0.8)),
            new Target("transactions-tuned", "transactionsPerSecond", new Bound(true, true, 2.5)),
            new Target("small-producers", "recordsPerSecond", new Bound(true, true, 2)),
            new Target("small-producers-flushed", "recordsPerSecond", new Bound(true, true, 1.6)),
            new Target("jmh-.*", ".*Micros", null),
            new Target("scale-10000", "createAndWriteMs", new Bound(true, false, 0.4)),
            new Target("scale-10000", "rejoinMs", new Bound(true, false, 0.8)),
            new Target("scale-10000", "diskPerReplicaKib", new Bound(true, false, 1.5)),
            new Target("scale-(10|10000)", "idleCpuPercent", new Bound(true, false, 1)),
            new Target("scale-.*000", "liveHeapMib", null));

    private final Comparison comparison;

    private TargetTable(Comparison comparison) {
        this.comparison = comparison;
    }

    /** Scenario and metric are regular expressions. A result without a bound is only shown. */
    private record Target(
            String scenario, String metric, @Nullable Bound bound) {}

    private record Bound(boolean isOfRatio, boolean isMoreBetter, double limit) {
        String verdict(Optional<Double> measured) {
            String text = (isOfRatio ? "ratio " : "") + (isMoreBetter ? "≥ " : "≤ ") + Numbers.text(limit) + ": ";
            return text
                    + measured.map(value -> (isMoreBetter ? value >= limit : value <= limit) ? "met" : "MISSED")
                            .orElse("not measured");
        }
    }

    /** Empty if none of those scenarios ran. */
    static Optional<Table> of(Comparison comparison) {
        TargetTable table = new TargetTable(comparison);
        List<List<String>> rows = new ArrayList<>();
        for (String scenario : comparison.scenarios()) {
            TARGETS.stream()
                    .filter(target -> scenario.matches(target.scenario()))
                    .forEach(target -> comparison.metrics(scenario).stream()
                            .filter(metric -> metric.matches(target.metric()))
                            .forEach(metric -> rows.add(table.row(scenario, metric, target.bound()))));
        }
        rows.addAll(table.growth());
        int columns = HEADER.size() - (comparison.showsGoals() ? 0 : 1);
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(new Table(
                        "Main results",
                        LEGEND,
                        HEADER.subList(0, columns),
                        rows.stream().map(row -> row.subList(0, columns)).toList()));
    }

    private List<String> row(String scenario, String metric, @Nullable Bound bound) {
        Optional<Double> own = median(Comparison.OWN_KAFKA, scenario, metric);
        Optional<MedianInterval> ratio =
                comparison.row(scenario, metric, Comparison.OWN_KAFKA, KAFKA).map(Comparison.Row::ratio);
        boolean isRate = metric.matches("(mb|records|transactions|coldMb)PerSecond|createAndWriteMs");
        return List.of(
                scenario,
                metric,
                text(own),
                text(median(KAFKA, scenario, metric)),
                ratio.map(Numbers::ratio).orElse(NONE),
                isRate ? both(scenario, "diskMbPerSecond") : "",
                isRate ? both(scenario, "stealPercent") : "",
                bound == null ? "" : bound.verdict(bound.isOfRatio() ? ratio.map(MedianInterval::median) : own));
    }

    /** Tidemark's cost per partition with many partitions, relative to that with few. */
    private List<List<String>> growth() {
        List<List<String>> rows = new ArrayList<>();
        for (String metric : List.of(
                "createAndWriteMs",
                "createCpuMs",
                "rejoinMs",
                "idleCpuPercent",
                "diskPerReplicaKib",
                "heapPerReplicaKib")) {
            double scale = metric.contains("PerReplica") ? 1 : (double) FEW_PARTITIONS / MANY_PARTITIONS;
            Optional<Double> few = median(Comparison.OWN_KAFKA, "scale-" + FEW_PARTITIONS, metric)
                    .filter(value -> value > 0);
            Optional<Double> many = median(Comparison.OWN_KAFKA, "scale-" + MANY_PARTITIONS, metric);
            if (few.isPresent() && many.isPresent()) {
                Optional<Double> ratio = Optional.of(many.get() * scale / few.get());
                rows.add(List.of(
                        "scale-" + MANY_PARTITIONS + " / scale-" + FEW_PARTITIONS,
                        metric,
                        text(many) + " / " + text(few),
                        NONE,
                        text(ratio) + " per partition",
                        "",
                        "",
                        GROWTH.verdict(ratio)));
            }
        }
        return rows;
    }

    private String both(String scenario, String metric) {
        return text(median(Comparison.OWN_KAFKA, scenario, metric)) + " / " + text(median(KAFKA, scenario, metric));
    }

    private Optional<Double> median(String system, String scenario, String metric) {
        List<Double> values =
                List.copyOf(comparison.values(system, scenario, metric).values());
        return values.isEmpty()
                ? Optional.empty()
                : Optional.of(MedianInterval.of(values).median());
    }

    private static String text(Optional<Double> value) {
        return value.map(Numbers::text).orElse(NONE);
    }
}
