// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every guard has a deterministic test that fails without it, and the simulator notices missing guards too. */
class MutationSuiteTest {
    private static final Path TESTS = Path.of("src/test/resources/mutation/killing-tests.txt");
    private static final ClassLoader UNMUTATED = MutatedTests.loader(new Mutant("none", "none", List.of()));
    private static final long SEARCHED_SEEDS = 2_000;

    static Stream<String> mutants() {
        return Mutants.all().stream().map(Mutant::name);
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void aTestThatPassesOnTheProductFailsOnTheMutant(String name) throws Exception {
        List<String> tests =
                rows().filter(row -> row[0].equals(name)).map(row -> row[1]).toList();

        assertThat(tests).as("tests for %s in %s", name, TESTS).hasSize(1);
        assertThat(MutatedTests.passes(UNMUTATED, tests.get(0)))
                .as("%s passes", tests)
                .isTrue();
        assertThat(MutatedTests.passes(mutant(name), tests.get(0)))
                .as("%s passes on %s", tests, name)
                .isFalse();
    }

    @Test
    void mutantsChangeProductionCodeOnly() {
        assertThat(Stream.concat(Mutants.all().stream(), PlainFaults.all().stream())
                        .flatMap(mutant -> mutant.sites().stream()))
                .noneMatch(site -> site.className().startsWith("io.tidemark.simulator."));
    }

    static Stream<String> simulated() throws IOException {
        return rows().filter(row -> row.length > 2).map(row -> row[0]);
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("simulated")
    void theSimulatorFindsAViolation(String name) {
        assertThat(new MutantHunt(mutant(name)).run(1, SEARCHED_SEEDS).killedBy())
                .as("violation caused by %s", name)
                .isNotNull();
    }

    static Stream<Mutant> ofTransactions() {
        return TransactionMutants.all().stream();
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("ofTransactions")
    void theSimulatorFindsAViolationInTransactions(Mutant mutant) {
        assertThat(new MutantHunt(mutant).run(1, SEARCHED_SEEDS).killedBy())
                .as("violation caused by %s", mutant.name())
                .isNotNull();
    }

    static Stream<Mutant> ofShareGroups() {
        return ShareMutants.all().stream();
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("ofShareGroups")
    void theSimulatorFindsAViolationInShareGroups(Mutant mutant) {
        assertThat(new MutantHunt(mutant).run(1, SEARCHED_SEEDS).killedBy())
                .as("violation caused by %s", mutant.name())
                .isNotNull();
    }

    private static Mutant mutant(String name) {
        return Objects.requireNonNull(Mutants.named(name), name);
    }

    private static Stream<String[]> rows() throws IOException {
        return Files.readAllLines(TESTS).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", -1));
    }
}
