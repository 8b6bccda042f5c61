// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.benchmarks.report.Comparison;
import io.tidemark.benchmarks.report.HtmlPage;
import io.tidemark.benchmarks.report.PageFacts;
import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TurnsTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void turnsAlternateAndWarmUpIsNotRecorded() throws Exception {
        assertThat(run(1_000, 3, 100, "latency-10k")).isTrue();

        assertThat(systemsOf("latency-10k")).containsExactly("a", "b", "b", "a", "a", "b");
        assertThat(systemsOf("throughput-1k")).isEmpty();
        assertThat(page()).contains("latency-10k").doesNotContain("Warnings");
    }

    @Test
    void scenariosShareTheTimeLimit() throws Exception {
        assertThat(run(300, 200, 100, "latency-10k", "end-to-end")).isTrue();

        assertThat(systemsOf("latency-10k")).hasSizeBetween(20, 24);
        assertThat(systemsOf("end-to-end")).hasSizeBetween(20, 24);
    }

    @Test
    void thePageNamesTheCapAndWhatWasNotMeasured() throws Exception {
        assertThat(run(55, 200, 10, "latency-10k", "end-to-end")).isFalse();

        assertThat(page()).contains("a hit the warm-up cap of 10 s", "were measured: end-to-end");
    }

    @Test
    void aSystemThatFailsOneScenarioRunsTheNext() throws Exception {
        assertThat(run(1_000, 1, 100, "idle", "failover")).isFalse();

        assertThat(systemsOf("idle")).containsExactly("a");
        assertThat(systemsOf("failover")).containsExactly("a", "b", "kafka-tuned");
        assertThat(page()).contains("idle failed on b: broken");
    }

    private boolean run(int seconds, int pairs, int cap, String... scenarios) throws Exception {
        Turns.Plan plan = new Turns.Plan(List.of("a", "b", "kafka-tuned"), List.of(scenarios), 1, pairs, cap);
        return new Turns(plan, new FiveSecondTurns(seconds), results()).run();
    }

    private ResultFile results() {
        return new ResultFile(directory.resolve("results.jsonl"));
    }

    private List<String> systemsOf(String scenario) throws IOException {
        return new Comparison(results().read())
                .of(scenario).stream().map(RunResult::system).toList();
    }

    private String page() throws IOException {
        return new HtmlPage(new Comparison(results().read()), new PageFacts("", Map.of(), List.of())).text();
    }

    private static final class FiveSecondTurns implements Clusters {
        private double secondsLeft;

        FiveSecondTurns(double seconds) {
            secondsLeft = seconds;
        }

        @Override
        public void start(String system) {}

        @Override
        public void startProfiles() {}

        @Override
        public RunResult turn(String system, String scenario, int pair) throws IOException, TimeoutException {
            secondsLeft -= 5;
            if (secondsLeft < 0) {
                throw new TimeoutException();
            }
            if (scenario.equals("idle") && system.equals("b")) {
                throw new IOException("broken");
            }
            return new RunResult(
                    system,
                    scenario,
                    pair,
                    new TreeMap<>(Map.of("mbPerSecond", 1.0)),
                    new TreeMap<>(),
                    new TreeMap<>());
        }

        @Override
        public double secondsLeft() {
            return secondsLeft;
        }
    }
}
