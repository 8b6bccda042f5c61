// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The main loads against one baseline, with a column for each kind of client and one for the machine's limit. */
record ClientTable(String title, List<List<String>> rows) {
    static final List<String> HEADER = List.of("load", "metric", "Java client", "Kafka's clients", "machine's limit");
    static final String LEGEND = "Each cell is Tidemark's median / the other system's, then the ratio within pairs.";

    private static final String NONE = "–";
    private static final List<String> SCENARIOS =
            List.of("throughput-1k", "tuned-1k", "fan-out", "catch-up-warm", "catch-up-cold", "transactions", "idle");
    private static final List<String> METRICS = List.of(
            "mbPerSecond",
            "nodeCpuSecondsPerGb",
            "clientCpuSecondsPerGb",
            "firstRecordMs",
            "transactionsPerSecond",
            "cpuPercent");
    private static final Map<String, String> LIMITS = Map.of(
            "tuned-1k mbPerSecond", "replicatedWriteMbPerSecond",
            "tuned-1k nodeCpuSecondsPerGb", "replicatedWriteNodeCpuSecondsPerGb",
            "fan-out mbPerSecond", "fanOutMbPerSecond",
            "fan-out nodeCpuSecondsPerGb", "fanOutNodeCpuSecondsPerGb",
            "catch-up-warm mbPerSecond", "catchUpMbPerSecond",
            "catch-up-warm nodeCpuSecondsPerGb", "catchUpNodeCpuSecondsPerGb");
    private static final List<Baseline> BASELINES = List.of(
            new Baseline("Kafka", "", "kafka", "kafka"),
            new Baseline("Kafka, both with TLS", "-tls", "kafka-tls", "kafka-tls"),
            new Baseline("the other build", "", Comparison.RELEASE, Comparison.RELEASE_KAFKA));

    /** The peers of Tidemark under its Java client and under Kafka's clients; {@code suffix} ends Tidemark's system names. */
    private record Baseline(String name, String suffix, String javaPeer, String kafkaPeer) {}

    /** No table unless Kafka's clients ran on Tidemark or the tuned load ran: the summary covers the other runs. */
    static List<ClientTable> of(Comparison comparison) {
        boolean isWanted = !comparison.of("tuned-1k").isEmpty()
                || SCENARIOS.stream()
                        .flatMap(scenario -> comparison.of(scenario).stream())
                        .anyMatch(run -> run.system().startsWith(Comparison.OWN_KAFKA));
        return BASELINES.stream()
                .map(baseline -> new ClientTable("Compared with " + baseline.name(), rows(comparison, baseline)))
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

    String markdown() {
        return "## " + title + "\n\n" + LEGEND + "\n\n" + line(HEADER) + "|---".repeat(HEADER.size()) + "|\n"
                + rows.stream().map(ClientTable::line).collect(Collectors.joining()) + "\n";
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
