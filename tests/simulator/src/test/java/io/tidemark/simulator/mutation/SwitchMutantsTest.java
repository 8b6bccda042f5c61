// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.switches.SwitchRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
class SwitchMutantsTest {
    /** The script that reaches each mutant's step, and the invariant that it breaks. */
    private static final Map<String, String> EXPECTED = Map.ofEntries(
            Map.entry("switch-abort-forgets-the-fence", "2 S5"),
            Map.entry("switch-clients-not-redirected", "1 S5"),
            Map.entry("switch-drain-ignores-the-backlog", "1 S2"),
            Map.entry("switch-drain-omits-the-groups", "1 S4"),
            Map.entry("switch-unfence-opens-nothing", "2 S5"),
            Map.entry("switch-promotion-records-no-fork", "1 S5"),
            Map.entry("switch-promotion-not-awaited", "0 S6"),
            Map.entry("switch-finish-reverses", "1 S5"),
            Map.entry("switch-fence-omits-the-topics", "6 S1"),
            Map.entry("switch-watch-sees-no-writer", "6 S5"),
            Map.entry("switch-reversal-left-out", "0 S5"),
            Map.entry("switch-failback-drops-the-tail", "5 S2"),
            Map.entry("switch-failback-keeps-the-offsets", "5 S4"),
            Map.entry("switch-offset-overshoots-the-gap", "5 S3"));

    static Stream<Mutant> mutants() {
        return SwitchMutants.all().stream();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Timeout(600)
    void theSimulatorNamesTheInvariantThatAFaultyStepBreaks(Mutant mutant) {
        String[] expected = Objects.requireNonNull(EXPECTED.get(mutant.name())).split(" ", -1);
        Predicate<String> namesIt = broken -> broken.startsWith(expected[1] + " ");
        MutantHunt hunt = new MutantHunt(mutant);
        List<String> outcomes = new ArrayList<>();

        while (outcomes.size() < 12 && outcomes.stream().noneMatch(namesIt)) {
            outcomes.add(String.valueOf(
                    hunt.seed(Long.parseLong(expected[0]) + (long) SwitchRun.SCRIPTS * outcomes.size())));
        }

        assertThat(outcomes).as(mutant.name()).anyMatch(namesIt);
    }
}
