// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.benchmarks.load.Scenario;
import io.tidemark.benchmarks.load.Scenarios;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.Systems;
import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import io.tidemark.benchmarks.turns.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class BenchmarksMainTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void scenariosRunInTheirOwnOrder() {
        assertThat(Scenarios.named(List.of("failover", "latency-10k", "throughput-1k")))
                .extracting(Scenario::name)
                .containsExactly("throughput-1k", "latency-10k", "failover");
    }

    @Test
    void everyCommandHasHelp() {
        assertThat(BenchmarksMain.commandLine().getSubcommands().values())
                .allMatch(command -> command.getCommandSpec().findOption("--help") != null);
    }

    @Test
    void unknownNamesAreRefused() {
        assertThatThrownBy(() -> Scenarios.named(List.of("latency-10k", "latency-1")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("latency-1");
        assertThatThrownBy(() -> Systems.open("pulsar", new SystemOptions(directory, "1g", null)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("pulsar");
    }

    @Test
    void theReportCommandMakesBothPagesBesideTheResults() throws IOException {
        Path results = directory.resolve("results.jsonl");
        new ResultFile(results)
                .append(new RunResult(
                        "tidemark",
                        "failover",
                        1,
                        new TreeMap<>(Map.of("firstAckMs", 400.0)),
                        new TreeMap<>(),
                        new TreeMap<>()));

        int exit = BenchmarksMain.commandLine().execute("report", results.toString());

        assertThat(exit).isEqualTo(CommandLine.ExitCode.OK);
        assertThat(directory.resolve("report.md")).content().contains("failover");
        assertThat(directory.resolve("report.html")).content().contains("failover");
    }

    @Test
    void suitesNameScenariosAndSystemsThatExist() {
        for (Suite suite : Suite.values()) {
            assertThat(suite.defaults().getOrDefault("--scenarios", "").split(",", -1))
                    .isSubsetOf(Scenarios.names());
            assertThat(suite.defaults().getOrDefault("--systems", "").split(",", -1))
                    .isSubsetOf(Systems.NAMES);
        }
    }

    @Test
    void bothKindsOfClientShareTheClusterOfTheirBuild() {
        List<String> systems = List.of(
                "tidemark", "tidemark-kafka", "tidemark-release", "tidemark-kafka-release", "tidemark-tls", "kafka");

        assertThat(systems.stream().map(system -> Systems.clusterOf(system, systems)))
                .containsExactly(
                        "tidemark-kafka",
                        "tidemark-kafka",
                        "tidemark-kafka-release",
                        "tidemark-kafka-release",
                        "tidemark-tls",
                        "kafka");
    }

    @Test
    void aMissingReleaseIsAUsageError() {
        assertThat(BenchmarksMain.commandLine().execute("compare", "--suite=builds", "--release-home=" + directory))
                .isEqualTo(CommandLine.ExitCode.USAGE);
    }
}
