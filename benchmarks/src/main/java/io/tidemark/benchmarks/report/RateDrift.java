// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the throughputs that kept rising or falling while they were measured, although warm-up had ended. */
final class RateDrift {
    private static final int WINDOW = 3;
    private static final double TOLERANCE = 1.2;

    private RateDrift() {}

    /** One line for each system whose last three turns of a scenario differ from its first three by more than a fifth. */
    static Stream<String> warnings(Comparison comparison) {
        return comparison.scenarios().stream()
                .flatMap(scenario -> ratesBySystem(comparison, scenario).entrySet().stream()
                        .flatMap(each -> warning(scenario, each.getKey(), each.getValue())));
    }

    private static Map<String, List<Double>> ratesBySystem(Comparison comparison, String scenario) {
        Map<String, List<Double>> rates = new TreeMap<>();
        for (RunResult run : comparison.of(scenario)) {
            Double rate = run.metrics().get("mbPerSecond");
            if (rate != null) {
                rates.computeIfAbsent(run.system(), system -> new ArrayList<>()).add(rate);
            }
        }
        return rates;
    }

    private static Stream<String> warning(String scenario, String system, List<Double> rates) {
        if (rates.size() < 2 * WINDOW) {
            return Stream.empty();
        }
        double first = MedianInterval.of(rates.subList(0, WINDOW)).median();
        double last = MedianInterval.of(rates.subList(rates.size() - WINDOW, rates.size()))
                .median();
        if (Math.max(first, last) <= TOLERANCE * Math.min(first, last)) {
            return Stream.empty();
        }
        return Stream.of(scenario + " was not steady on " + system + ": " + Numbers.text(first)
                + " MB/s in its first three turns, " + Numbers.text(last) + " MB/s in its last three");
    }
}
