// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MainTableTest {
    private final Comparison comparison = new Comparison(List.of(
            run(
                    "tidemark-kafka",
                    "queue-1",
                    Map.of("recordsPerSecond", 110.0, "diskMbPerSecond", 2.0, "stealPercent", 1.0)),
            run("kafka", "queue-1", Map.of("recordsPerSecond", 100.0, "diskMbPerSecond", 3.0, "stealPercent", 0.0)),
            run("kafka-flushed", "queue-1", Map.of("recordsPerSecond", 55.0)),
            run("tidemark-kafka", "queue-16", Map.of("recordsPerSecond", 500.0)),
            run("tidemark-kafka", "tier-recovery", Map.of("fromTierToPlain", 0.1)),
            run("tidemark-kafka", "scale-3000", Map.of("rejoinMs", 100.0, "heapPerReplicaKib", 10.0)),
            run("tidemark-kafka", "scale-30000", Map.of("rejoinMs", 2_000.0, "heapPerReplicaKib", 12.0))));

    @Test
    void aRateHasDiskStealAndTheKafkaThatFsyncsBesideIt() {
        assertThat(MarkdownPage.clientTables(comparison))
                .contains(
                        "| queue-1 | recordsPerSecond | 110 | 100 | 1.10 (one pair) | 2.00 / 3.00 | 1.00 / 0.00 | 55.0 | 2.00 (one pair) |");
    }

    @Test
    void aResultIsShownWithoutKafkas() {
        assertThat(MarkdownPage.clientTables(comparison))
                .containsPattern("queue-16 .* 500")
                .containsPattern("fromTierToPlain .* 0.1");
    }

    @Test
    void growthIsPerPartition() {
        assertThat(MarkdownPage.clientTables(comparison))
                .containsPattern("rejoinMs .* 2.00 per partition")
                .containsPattern("heapPerReplicaKib .* 1.20 per partition");
    }

    private static RunResult run(String system, String scenario, Map<String, Double> metrics) {
        return new RunResult(system, scenario, 1, new TreeMap<>(metrics), new TreeMap<>(), new TreeMap<>());
    }
}
