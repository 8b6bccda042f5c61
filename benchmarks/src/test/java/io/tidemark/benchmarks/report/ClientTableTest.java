// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClientTableTest {
    private final Comparison comparison = new Comparison(List.of(
            run("machine", "physical-limits", "replicatedWriteMbPerSecond", 400),
            tuned("tidemark", 150),
            tuned("tidemark-kafka", 120),
            tuned("kafka", 100),
            tuned("tidemark-kafka-tls", 40),
            tuned("kafka-tls", 80),
            tuned("tidemark-release", 50),
            tuned("tidemark-kafka-release", 30)));

    @Test
    void eachClientIsComparedWithItsLike() {
        assertThat(MarkdownPage.clientTables(comparison))
                .containsSubsequence(
                        "## Compared with Kafka\n",
                        "| tuned-1k | mbPerSecond | 150 / 100: 1.50 (one pair) | 120 / 100: 1.20 (one pair) | 400 |",
                        "## Compared with Kafka, both with TLS\n",
                        "| tuned-1k | mbPerSecond | – | 40.0 / 80.0: 0.50 (one pair) | – |",
                        "## Compared with the other build\n",
                        "| 150 / 50.0: 3.00 (one pair) | 120 / 30.0: 4.00 (one pair) |");
        assertThat(comparison.rows())
                .extracting(Comparison.Row::peer)
                .containsExactly("kafka", "tidemark-kafka", "tidemark-release");
    }

    @Test
    void theManualsPagesShowKafkasClientsButNoOtherBuild() {
        PageFacts facts = new PageFacts("", Map.of(), List.of());

        assertThat(List.of(
                        new MarkdownPage(comparison.forManual(), facts).text(),
                        new HtmlPage(comparison.forManual(), facts).text()))
                .allSatisfy(page -> assertThat(page).contains("120 / 100").doesNotContain("other build", "-release"));
    }

    private static RunResult tuned(String system, double mbPerSecond) {
        return run(system, "tuned-1k", "mbPerSecond", mbPerSecond);
    }

    private static RunResult run(String system, String scenario, String metric, double value) {
        return new RunResult(
                system, scenario, 1, new TreeMap<>(Map.of(metric, value)), new TreeMap<>(), new TreeMap<>());
    }
}
