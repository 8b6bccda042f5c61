// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Describes the results of one commit as Markdown. */
final class Summary {
    private Summary() {}

    static String of(String commit, List<RunResult> results) {
        StringBuilder text = new StringBuilder("Commit " + commit + "\n\n" + totals(results) + "\n\n");
        results.forEach(result -> text.append("- ").append(result.line()).append('\n'));
        Map<String, Map<String, Long>> sums = new TreeMap<>();
        for (RunResult result : results) {
            if (result.isConclusive()) {
                result.counts().forEach((what, count) -> sums.computeIfAbsent(result.name(), unused -> new TreeMap<>())
                        .merge(what, count, Long::sum));
            }
        }
        sums.forEach((name, counts) -> {
            text.append("\nThe conclusive runs of ").append(name).append(":\n\n");
            counts.forEach((what, count) -> text.append(String.format(Locale.ROOT, "- %s: %,d%n", what, count)));
        });
        return text.toString();
    }

    /** One line, which {@code build/qualify} reads. */
    static String totals(List<RunResult> results) {
        return String.format(
                Locale.ROOT,
                "%d runs: %d good, %d with anomalies, %d invalid, %d broken off",
                results.size(),
                count(results, RunResult.GOOD),
                count(results, RunResult.ANOMALIES),
                count(results, RunResult.INVALID),
                count(results, RunResult.BROKEN));
    }

    private static long count(List<RunResult> results, String word) {
        return results.stream().filter(result -> result.word().equals(word)).count();
    }
}
