// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The conditions that a page states beside the figures.
 *
 * @param command the command that generates the page
 * @param machine where it ran, by name
 * @param flameGraphs pages of flame graphs, as links from the page
 */
public record PageFacts(String command, Map<String, String> machine, List<String> flameGraphs) {
    static final String HOW_TO_READ =
            "Each pair is one run of each system after another on the same machine, with the same heap"
                    + " and collector. Values are medians over the runs;"
                    + " the ratio is Tidemark's value to its peer's within each pair, its median with the sign-test"
                    + " interval in brackets. Latency counts from the moment a record was due, not from when it could be"
                    + " sent. CPU and memory are those of the three nodes together unless the name says client."
                    + " With fewer than six pairs, the brackets are only the range of the pairs. Batches of 16 KiB are"
                    + " Kafka's default and favour Tidemark. Higher is better for the metrics that end in"
                    + " PerSecond, and lower for all others.";

    /** Copies the map, in its order, and the list. */
    public PageFacts {
        machine = Collections.unmodifiableMap(new LinkedHashMap<>(machine));
        flameGraphs = List.copyOf(flameGraphs);
    }
}
