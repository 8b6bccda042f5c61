// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FindingsTest {
    @Test
    void lowerRatesAndHigherCostsAreLosses() {
        assertThat(findings("kafka", "mbPerSecond", 0.8)).contains("0.80");
        assertThat(findings("kafka", "firstAckMs", 1.2)).contains("1.20");
        assertThat(findings("kafka", "mbPerSecond", 1.2)).isEmpty();
        assertThat(findings("kafka", "firstAckMs", 0.8)).isEmpty();
        assertThat(findings("kafka", "firstAckMs", 1.001)).isEmpty();
        assertThat(findings("kafka", "turnDrainMs", 2)).isEmpty();
    }

    @Test
    void aVerdictOnTheReleaseNeedsAnIntervalOnOneSideOfTheBound() {
        assertThat(findings(Comparison.RELEASE, "mbPerSecond", 1, 1, 1, 1, 1, 0.95))
                .endsWith("at most 10 % worse");
        assertThat(findings(Comparison.RELEASE, "firstAckMs", 2, 2, 2, 2, 2, 1.2))
                .endsWith("MORE THAN 10 % WORSE");
        assertThat(findings(Comparison.RELEASE, "mbPerSecond", 1, 1, 1, 1, 1, 0.8))
                .endsWith("worse (inconclusive)");
        assertThat(findings(Comparison.RELEASE, "mbPerSecond", 0.5, 0.5)).endsWith("WORSE (inconclusive)");
    }

    @Test
    void anImprovementOverTheReleaseIsNotCalledWorse() {
        assertThat(findings(Comparison.RELEASE, "mbPerSecond", 2, 2, 2, 2, 2, 2))
                .endsWith("no worse");
    }

    @Test
    void memoryThatCarriesOverIsNotALoss() {
        assertThat(findings("kafka", "residentMb", 1.2)).isEmpty();
        assertThat(findings("kafka", "anonymousMb", 1.2)).isEmpty();

        var idle = Stream.of(Map.entry(Comparison.OWN, 1.2), Map.entry("kafka", 1.0))
                .map(each -> new RunResult(
                        each.getKey(),
                        "idle-memory",
                        1,
                        new TreeMap<>(Map.of("residentMb", each.getValue())),
                        new TreeMap<>(),
                        new TreeMap<>()))
                .toList();
        assertThat(Findings.losses(new Comparison(idle).rows())).hasSize(1);
    }

    @Test
    void aRateThatDriftsIsAWarningButOneOutlierIsNot() {
        assertThat(findings("kafka", "mbPerSecond", 2, 2, 2, 3, 3, 3)).startsWith("load was not steady on tidemark");
        assertThat(findings("kafka", "mbPerSecond", 3, 3, 3, 2, 2, 2)).startsWith("load was not steady on tidemark");
        assertThat(findings("kafka", "mbPerSecond", 2, 2, 2, 2, 2, 9)).isEmpty();
    }

    @Test
    void failedWritesAreAWarning() {
        assertThat(findings("kafka", "failedCount", 0)).isEqualTo("load: writes failed on kafka");
    }

    private static String findings(String peer, String metric, double... ratios) {
        List<RunResult> results = new ArrayList<>();
        for (int pair = 0; pair < ratios.length; pair++) {
            results.add(result(Comparison.OWN, pair, metric, ratios[pair]));
            results.add(result(peer, pair, metric, 1));
        }
        return Findings.of(new Comparison(results)).stream()
                .flatMap(each -> each.lines().stream())
                .collect(Collectors.joining("\n"));
    }

    private static RunResult result(String system, int pair, String metric, double value) {
        return new RunResult(
                system, "load", pair, new TreeMap<>(Map.of(metric, value)), new TreeMap<>(), new TreeMap<>());
    }
}
