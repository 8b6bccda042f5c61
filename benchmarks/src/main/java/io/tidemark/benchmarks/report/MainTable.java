// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The main results of the queue, tiering and production suites, under Kafka's clients. */
final class MainTable {
    private static final String KAFKA = "kafka";
    private static final String NONE = Table.NONE;
    private static final List<String> HEADER =
            List.of("scenario", "metric", "Tidemark", "Kafka", "ratio", "disk MB/s", "steal %");
    private static final String LEGEND =
            "Values are medians, and ratios are within pairs. Disk writes and steal are those of the"
                    + " whole machine, in Tidemark's turns / in Kafka's.";

    private static final int FEW_PARTITIONS = 3_000;
    private static final int MANY_PARTITIONS = 30_000;

    private static final List<Shown> SHOWN = List.of(
            new Shown("queue-.*|small-producers.*", "recordsPerSecond"),
            new Shown("failover-queue-.*", "resumeMs|longestDeliveryGapMs"),
            new Shown("tier-writes", "mbPerSecond|untieredMbPerSecond|uploadedPercent|tieredToUntiered"),
            new Shown(
                    "tier-.*",
                    "cold(FirstRecordMs|MbPerSecond|PacedMbPerSecond)|hotP99(Micros|ColdToAlone|PacedToAlone)"),
            new Shown("tier-.*", "newReplica(Mib|NetworkMib|Ms)|fromTierRestoreMs|plainRestoreMs|fromTierToPlain"),
            new Shown("steady-1k", "mbPerSecond|nodeCpuSecondsPerGb"),
            new Shown("transactions-tuned", "transactionsPerSecond"),
            new Shown("jmh-.*", ".*Micros"),
            new Shown("scale-10000", "createAndWriteMs|rejoinMs|diskPerReplicaKib"),
            new Shown("scale-(10|10000)", "idleCpuPercent"),
            new Shown("scale-.*000", "liveHeapMib"));

    private final Comparison comparison;

    private MainTable(Comparison comparison) {
        this.comparison = comparison;
    }

    /** Both are regular expressions. */
    private record Shown(String scenario, String metric) {}

    /** Empty if none of those scenarios ran. */
    static Optional<Table> of(Comparison comparison) {
        MainTable table = new MainTable(comparison);
        List<List<String>> rows = new ArrayList<>();
        for (String scenario : comparison.scenarios()) {
            SHOWN.stream()
                    .filter(shown -> scenario.matches(shown.scenario()))
                    .forEach(shown -> comparison.metrics(scenario).stream()
                            .filter(metric -> metric.matches(shown.metric()))
                            .forEach(metric -> rows.add(table.row(scenario, metric))));
        }
        rows.addAll(table.growth());
        return rows.isEmpty() ? Optional.empty() : Optional.of(new Table("Main results", LEGEND, HEADER, rows));
    }

    private List<String> row(String scenario, String metric) {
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
                isRate ? both(scenario, "stealPercent") : "");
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
                        ""));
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
