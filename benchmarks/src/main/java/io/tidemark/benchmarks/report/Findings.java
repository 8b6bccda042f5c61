// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.List;
import java.util.stream.Stream;

/** A titled list that both pages show above the tables of the scenarios. */
record Findings(String title, List<String> lines) {
    private static final String WARNINGS = "Warnings";
    private static final double RELEASE_BOUND = 0.9;
    /** A ratio that is printed as 1.00 is a tie. */
    private static final double TIE_BOUND = 0.995;

    private static final double CONFIDENCE = 0.95;

    /** The lists that are not empty. */
    static List<Findings> of(Comparison comparison) {
        List<Comparison.Row> rows =
                comparison.rows().stream().filter(Findings::isRanked).toList();
        return Stream.of(
                        new Findings(WARNINGS, warnings(comparison)),
                        new Findings(
                                "Where Kafka is ahead",
                                losses(rows).stream().map(Findings::describe).toList()),
                        new Findings(
                                "Compared with the release",
                                againstRelease(rows).stream()
                                        .map(row -> describe(row) + ": " + verdict(row))
                                        .toList()))
                .filter(findings -> !findings.lines.isEmpty())
                .toList();
    }

    boolean isWarnings() {
        return title.equals(WARNINGS);
    }

    static List<Comparison.Row> losses(List<Comparison.Row> rows) {
        return rows.stream()
                .filter(row -> row.peer().startsWith("kafka") && isRanked(row) && isBehind(row))
                .toList();
    }

    static List<Comparison.Row> againstRelease(List<Comparison.Row> rows) {
        return rows.stream()
                .filter(row -> row.peer().equals(Comparison.RELEASE) && isRanked(row))
                .toList();
    }

    static boolean isBehind(Comparison.Row row) {
        return advantage(row, row.ratio().median()) < TIE_BOUND;
    }

    /**
     * Leaves out counts, single extremes, duplicates and the metrics that describe the measurement itself. Memory carries over
     * from earlier scenarios, so only the one that is about memory ranks it.
     */
    private static boolean isRanked(Comparison.Row row) {
        if (row.metric().equals("residentMb")) {
            return row.scenario().equals("idle-memory");
        }
        if (row.metric().equals("cpuPercent")) {
            // Just after the start, it is mostly the JIT compilers'.
            return !row.scenario().equals("idle-memory");
        }
        return !row.metric()
                .matches("turn.*|.*Count|.*(Max|P90)Micros|recordsPerSecond|anonymousMb|diskReadPercent"
                        + "|diskMbPerSecond|stealPercent|uploadedPercent|coldPacedMbPerSecond");
    }

    /** Above 1 if Tidemark is better. Rates are better when higher, and everything else is a cost. */
    private static double advantage(Comparison.Row row, double ratio) {
        return row.metric().matches(".*PerSecond|tieredToUntiered") ? ratio : 1 / ratio;
    }

    private static String verdict(Comparison.Row row) {
        MedianInterval ratio = row.ratio();
        boolean isCertain = ratio.confidence() >= CONFIDENCE && holds(row, ratio.low()) == holds(row, ratio.high());
        String within = advantage(row, ratio.median()) > 1 ? "no worse" : "at most 10 % worse";
        return (holds(row, ratio.median()) ? within : "MORE THAN 10 % WORSE") + (isCertain ? "" : " (inconclusive)");
    }

    private static boolean holds(Comparison.Row row, double ratio) {
        return advantage(row, ratio) >= RELEASE_BOUND;
    }

    private static String describe(Comparison.Row row) {
        return row.scenario() + " " + row.metric() + " is " + Numbers.ratio(row.ratio()) + " times that of "
                + row.peer();
    }

    private static List<String> warnings(Comparison comparison) {
        Stream<String> recorded =
                comparison.of(RunResult.WARNING).stream().flatMap(run -> run.settings().values().stream());
        Stream<String> failedWrites = comparison.scenarios().stream()
                .flatMap(scenario -> comparison.of(scenario).stream())
                .filter(run -> run.metrics().getOrDefault("failedCount", 0.0) > 0)
                .map(run -> run.scenario() + ": writes failed on " + run.system());
        return Stream.of(recorded, failedWrites, RateDrift.warnings(comparison))
                .flatMap(lines -> lines)
                .distinct()
                .toList();
    }
}
