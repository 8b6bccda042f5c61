// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
class RetractionMutantsTest {
    private static final Map<String, String> BROKEN = Map.of(
            "retraction-hides-markers", "R3 ",
            "retraction-ignores-the-epoch", "R2 ",
            "retraction-ignores-the-bitmap", "R2 ",
            "retraction-reuses-offsets", "R6 ",
            "retraction-confirms-too-early", "E1 ",
            "retraction-splits-no-batch", "R1 ",
            "retraction-applies-to-uploads", "the tier holds only committed records");

    static Stream<Mutant> mutants() {
        return RetractionMutants.all().stream();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Timeout(600)
    void theSimulatorNamesTheInvariantThatAMutantBreaks(Mutant mutant) {
        assertThat(new MutantHunt(mutant).run(1, 40).killedBy()).contains(BROKEN.get(mutant.name()));
    }
}
