// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The anomalies of a history, and how much it exercised. */
public final class Findings {
    private static final int EXAMPLES_MAX = 20;

    private final SortedMap<Anomaly, List<String>> anomalies = new TreeMap<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();

    Findings() {}

    /** Up to 20 examples of each anomaly that was found. */
    public SortedMap<Anomaly, List<String>> anomalies() {
        return Collections.unmodifiableSortedMap(anomalies);
    }

    /** Transactions by outcome, records read, and the cycles that are legal. */
    public SortedMap<String, Long> counts() {
        return Collections.unmodifiableSortedMap(counts);
    }

    void report(Anomaly anomaly, String example) {
        List<String> examples = anomalies.computeIfAbsent(anomaly, unused -> new ArrayList<>());
        if (examples.size() < EXAMPLES_MAX) {
            examples.add(example);
        }
    }

    void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }
}
