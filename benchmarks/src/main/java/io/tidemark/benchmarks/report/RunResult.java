// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What one run of one scenario against one system measured.
 *
 * @param system name of the system
 * @param scenario name of the scenario
 * @param pair which repetition this is, from 1; runs of the same pair are compared with each other
 * @param metrics values by metric name, whose end is the unit
 * @param settings the parameters of the run, for the report
 * @param curves latency distributions by metric name; empty for none
 */
public record RunResult(
        String system,
        String scenario,
        int pair,
        SortedMap<String, Double> metrics,
        SortedMap<String, String> settings,
        SortedMap<String, List<CurvePoint>> curves) {

    static final String METHOD = "method";
    static final String WARNING = "warning";

    /** Copies the maps. */
    public RunResult {
        metrics = Collections.unmodifiableSortedMap(new TreeMap<>(metrics));
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        curves = Collections.unmodifiableSortedMap(new TreeMap<>(curves));
    }

    /** Facts about the setup, which the pages list at the top. */
    public static RunResult method(Map<String, String> facts) {
        return note(METHOD, facts);
    }

    /** A reason to distrust some results. */
    public static RunResult warning(String text) {
        return note(WARNING, Map.of("text", text));
    }

    private static RunResult note(String kind, Map<String, String> text) {
        return new RunResult("machine", kind, 0, new TreeMap<>(), new TreeMap<>(text), new TreeMap<>());
    }

    /**
     * A point of a latency distribution.
     *
     * @param quantile share of the operations that took no longer, 0 to 1
     * @param micros latency in microseconds
     */
    public record CurvePoint(double quantile, double micros) {}
}
