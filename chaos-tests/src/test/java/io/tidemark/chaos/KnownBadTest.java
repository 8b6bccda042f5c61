// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.RunResult;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.simulator.mutation.Mutant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownBadTest {
    private static final Path SOURCES = Path.of("src", "main", "java", "io", "tidemark", "chaos");
    private static final Pattern SEEN_BY_THE_HARNESS = Pattern.compile("\\b(?:late|violation)\\(\\s*\"(\\w+)\"");
    private static final Mutant BAD = new Mutant("bad", "G0", List.of());

    @TempDir
    Path folder = Path.of("");

    private static RunResult result(String commit, long seed, String word, String... reasons) {
        return new RunResult(commit, seed, "bad", "command", word, List.of(reasons), Map.of(), 70, "folder");
    }

    private static RunResult anomalies(String... properties) {
        return result("abc", 1, RunResult.ANOMALIES, properties);
    }

    /** Searches for two known-bad builds, and returns the exit code. */
    private int hunt(int runs, ChaosRun.Performer performer) {
        return Runner.execute(
                new KnownBad(performer), "--dir=" + folder, "--runs=" + runs, "--build=lost-wake-up,epoch-checks-off");
    }

    @Test
    void whatClientsFilesOrStatePagesShowIsEvidence() {
        assertThat(ExternalEvidence.of(anomalies("NoLostWrites", "OneLeaderPerEpoch", "ReplicasAreEqual")))
                .containsExactly("NoLostWrites", "OneLeaderPerEpoch", "ReplicasAreEqual");
        assertThat(ExternalEvidence.of(anomalies("WholeAgainAfterHealing", "only 5 elections")))
                .containsExactly("WholeAgainAfterHealing");
    }

    @Test
    void aNodeThatEndsItselfIsNoEvidenceAndNeitherIsWhatComesOfIt() {
        assertThat(ExternalEvidence.of(anomalies("NodesGoOn"))).isEmpty();
        assertThat(ExternalEvidence.of(anomalies("NodesGoOn", "WholeAgainAfterHealing")))
                .isEmpty();
        assertThat(ExternalEvidence.of(anomalies("NoLostWrites", "NodesGoOn", "WholeAgainAfterHealing")))
                .containsExactly("NoLostWrites");
    }

    @Test
    void runsThatProveNothingAreNoEvidence() {
        assertThat(ExternalEvidence.of(result("abc", 1, RunResult.INVALID, "NoLostWrites")))
                .isEmpty();
        assertThat(ExternalEvidence.of(result("abc", 1, RunResult.BROKEN, "ClientsGoOn")))
                .isEmpty();
    }

    @Test
    void allThatTheHarnessSeesItselfIsLiveness() throws IOException {
        Set<String> seen = new TreeSet<>();
        try (Stream<Path> files = Files.list(SOURCES)) {
            files.filter(Files::isRegularFile)
                    .forEach(file ->
                            SEEN_BY_THE_HARNESS.matcher(text(file)).results().forEach(call -> seen.add(call.group(1))));
        }

        assertThat(seen).isNotEmpty().isSubsetOf(ExternalEvidence.LIVENESS);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theTableShowsTheRunTheTimeAndTheFirstFourProperties() {
        List<RunResult> results = List.of(
                anomalies("NodesGoOn"),
                anomalies(
                        "A",
                        "EachRecordOnce",
                        "NoLostWrites",
                        "NoSkipInsideAPoll",
                        "OffsetsAreStable",
                        "ReplicasAreEqual"));

        assertThat(KnownBadTable.of(List.of(BAD), Map.of("bad", results)))
                .contains("| bad | G0 | 2 | 140 | EachRecordOnce, NoLostWrites, NoSkipInsideAPoll, OffsetsAreStable"
                        + " and 1 more |\n");
        assertThat(KnownBadTable.isFound(results)).isTrue();
    }

    @Test
    void theTableShowsWhatWasNotFoundAndWhatWasOmitted() {
        List<RunResult> results = List.of(anomalies("NodesGoOn"), result("abc", 2, RunResult.GOOD));

        assertThat(KnownBadTable.of(List.of(BAD), Map.of("bad", results)))
                .contains("| bad | G0 | not in 2 | 140 | - |\n");
        assertThat(KnownBadTable.isFound(results)).isFalse();
        assertThat(KnownBadTable.of(List.of(BAD), Map.of())).contains("| bad | G0 | left out | - | - |\n");
    }

    @Test
    void aHuntResumesAndEndsForEachBuildWithTheFirstRunThatShowsIt() {
        List<String> ran = new ArrayList<>();
        ChaosRun.Performer performer = (run, plan) -> {
            boolean isFirst = plan.setup().jvmOptions().get(0).contains("=lost-wake-up");
            ran.add((isFirst ? "first " : "second ") + run.seed());
            run.violation(isFirst || run.seed() == 3 ? "NoLostWrites" : Run.NODES_GO_ON, "");
        };

        assertThat(hunt(2, performer)).isEqualTo(1);
        assertThat(hunt(10, performer)).isZero();

        assertThat(ran).containsExactly("first 1", "second 1", "second 2", "second 3");
        assertThat(folder.resolve("known-bad.md")).content().contains("| 3 | 0 | NoLostWrites |");
    }

    @Test
    void withoutPowerCutsTheFaultAndTheBuildsThatOnlyItShowsAreLeftOutAndNamed() {
        KnownBadSchedule schedule = new KnownBadSchedule(false);
        List<Mutant> builds = KnownBadSchedule.builds(List.of());

        assertThat(schedule.mix().storage()).isEqualTo(Storage.PLAIN);
        assertThat(schedule.mix().nemeses()).doesNotContain("power-cut-last-in-sync");
        assertThat(schedule.limits(builds))
                .contains(
                        "LEFT OUT",
                        "power-cut-last-in-sync",
                        "broker-epoch-checks-off",
                        "clean-shutdown-always-believed")
                .doesNotContain("lost-wake-up");
        assertThat(builds.stream().filter(schedule::allows)).hasSizeGreaterThanOrEqualTo(10);
    }

    @Test
    void asRootEveryBuildIsHuntedUnderOneScheduleWithPowerCuts() {
        KnownBadSchedule schedule = new KnownBadSchedule(true);
        List<Mutant> builds = KnownBadSchedule.builds(List.of());

        assertThat(schedule.mix().storage()).isEqualTo(Storage.IMAGE);
        assertThat(schedule.mix().nemeses()).contains("power-cut-last-in-sync");
        assertThat(schedule.limits(builds)).isEmpty();
        assertThat(builds).allMatch(schedule::allows).doesNotHaveDuplicates();
    }

    @Test
    void buildsAreChosenByTheBeginningsOfTheirNames() {
        assertThat(KnownBadSchedule.builds(List.of("epoch-checks", "g35-", "epoch-checks-off")))
                .extracting(Mutant::name)
                .containsExactly("epoch-checks-off", "g35-restart-keeps-its-place");
        assertThatThrownBy(() -> KnownBadSchedule.builds(List.of("lost-wake-up", "unknown")))
                .hasMessageContaining("unknown");
    }
}
