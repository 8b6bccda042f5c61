// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The main loads against one baseline, with a column for each kind of client and one for the machine's limit. */
final class ClientTable {
    private static final List<String> HEADER =
            List.of("load", "metric", "Java client", "Kafka's clients", "machine's limit");
    private static final String LEGEND =
            "Each cell is Tidemark's median / the other system's, then the ratio within pairs.";

    private static final String NONE = Table.NONE;
    private static final List<String> SCENARIOS = List.of(
            "throughput-1k",
            "tuned-1k",
            "steady-1k",
            "fan-out",
            "catch-up-warm",
            "catch-up-cold",
            "transactions",
            "idle");
    private static final List<String> METRICS = List.of(
            "mbPerSecond",
            "diskMbPerSecond",
            "stealPercent",
            "nodeCpuSecondsPerGb",
            "clientCpuSecondsPerGb",
            "firstRecordMs",
            "transactionsPerSecond",
            "cpuPercent");
    private static final Map<String, String> LIMITS = Map.of(
            "tuned-1k mbPerSecond", "replicatedWriteMbPerSecond",
            "tuned-1k nodeCpuSecondsPerGb", "replicatedWriteNodeCpuSecondsPerGb",
            "steady-1k mbPerSecond", "steadyWriteMbPerSecond",
            "steady-1k nodeCpuSecondsPerGb", "steadyWriteNodeCpuSecondsPerGb",
            "steady-1k diskMbPerSecond", "diskWriteMbPerSecond",
            "fan-out mbPerSecond", "fanOutMbPerSecond",
            "fan-out nodeCpuSecondsPerGb", "fanOutNodeCpuSecondsPerGb",
            "catch-up-warm mbPerSecond", "catchUpMbPerSecond",
            "catch-up-warm nodeCpuSecondsPerGb", "catchUpNodeCpuSecondsPerGb");
    private static final List<Baseline> BASELINES = List.of(
            new Baseline("Kafka", "", "kafka", "kafka"),
            new Baseline("Kafka, both with TLS", "-tls", "kafka-tls", "kafka-tls"),
            new Baseline("the other build", "", Comparison.RELEASE, Comparison.RELEASE_KAFKA));

    private ClientTable() {}

    /** The peers of Tidemark under its Java client and under Kafka's clients; {@code suffix} ends Tidemark's system names. */
    private record Baseline(String name, String suffix, String javaPeer, String kafkaPeer) {}

    /** No table unless Kafka's clients ran on Tidemark or the tuned load ran: the summary covers the other runs. */
    static List<Table> of(Comparison comparison) {
        boolean isWanted = !comparison.of("tuned-1k").isEmpty()
                || SCENARIOS.stream()
                        .flatMap(scenario -> comparison.of(scenario).stream())
                        .anyMatch(run -> run.system().startsWith(Comparison.OWN_KAFKA));
        return BASELINES.stream()
                .map(baseline ->
                        new Table("Compared with " + baseline.name(), LEGEND, HEADER, rows(comparison, baseline)))
                .filter(table -> isWanted && !table.rows().isEmpty())
                .toList();
    }

    private static List<List<String>> rows(Comparison comparison, Baseline baseline) {
        List<List<String>> rows = new ArrayList<>();
        for (String scenario : SCENARIOS) {
            for (String metric : METRICS) {
                String java =
                        cell(comparison.row(scenario, metric, Comparison.OWN + baseline.suffix(), baseline.javaPeer()));
                String kafka = cell(comparison.row(
                        scenario, metric, Comparison.OWN_KAFKA + baseline.suffix(), baseline.kafkaPeer()));
                if (!java.equals(NONE) || !kafka.equals(NONE)) {
                    String limit = baseline.suffix().isEmpty() ? limit(comparison, scenario + " " + metric) : NONE;
                    rows.add(List.of(scenario, metric, java, kafka, limit));
                }
            }
        }
        return rows;
    }

    private static String cell(Optional<Comparison.Row> found) {
        return found.map(row -> Numbers.text(row.own().median()) + " / "
                        + Numbers.text(row.other().median()) + ": " + Numbers.ratio(row.ratio())
                        + (row.ratio().count() > 1 ? ", " + row.ratio().count() + " pairs" : ""))
                .orElse(NONE);
    }

    private static String limit(Comparison comparison, String figure) {
        String name = LIMITS.getOrDefault(figure, "");
        List<Double> values = comparison.of("physical-limits").stream()
                .flatMap(run -> Stream.ofNullable(run.metrics().get(name)))
                .toList();
        return values.isEmpty() ? NONE : Numbers.text(MedianInterval.of(values).median());
    }
}
