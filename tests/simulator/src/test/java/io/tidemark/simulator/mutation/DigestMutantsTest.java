// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulated producers that reuse sequences notice a digest that is not compared, not kept or not replicated. */
@Tag("full")
class DigestMutantsTest {
    private static final String SCENARIO =
            "simulator.simulation.ReusedSequencesSimulationTest#aRetryGetsItsOffsetAndOtherRecordsAreRefused";

    static Stream<Mutant> mutants() {
        return Stream.of(
                Objects.requireNonNull(Mutants.named("g41-every-digest-matches")),
                mutant("log.KeptDigests", "digestOf"),
                mutant("log.KeptDigests", "add"));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void theScenarioFailsOnTheMutant(Mutant mutant) throws Exception {
        assertThat(MutatedTests.passes(mutant, SCENARIO)).isFalse();
    }

    private static Mutant mutant(String className, String method) {
        Site site = new Site("io.tidemark.engine." + className, method, new Change.Returns(null));
        return new Mutant("g41-without-" + method, "G41", List.of(site));
    }
}
