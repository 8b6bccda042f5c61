// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The guards of share groups that a run of the simulator seldom needs each have a test that fails without them. */
@Tag("full")
class ShareMutantsTest {
    private static final String HISTORY = "io.tidemark.engine.group.share.LogHistory";

    static Stream<Arguments> mutants() {
        return Stream.of(
                Arguments.of(
                        "engine.group.ShareGroupsTest#aLeaderCannotWriteAfterItsSuccessorHasRead",
                        new Site("io.tidemark.engine.group.ShareOffsets", "isOlder", new Change.Returns(false))),
                Arguments.of(
                        "engine.group.share.DrainedQueueTest"
                                + "#recordsThatAStaleReplicaTakesAfterAnUncleanElectionAreNotSkipped",
                        new Site(HISTORY, "commonEnd", new Change.Returns(Long.MAX_VALUE))),
                Arguments.of(
                        "engine.group.share.ResetQueueTest#recordsThatWereWrittenAfterAnUncleanElectionAreNotSkipped",
                        new Site(HISTORY, "endOf", new Change.Returns(Long.MAX_VALUE))));
    }

    /** These seeds have only the faults that {@code QueueFaults} adds for the guard, or a lone worker. Some of them break another invariant first. */
    @ParameterizedTest
    @CsvSource({
        "share-leaders-unfenced, 2, Q[18]",
        "share-truncation-ignored, 4, Q3",
        "share-every-leader-locks, 1, Q9",
        "share-unseen-records-kept, 1, Q9",
        "share-partitions-out-of-turn, 1, Q10",
        "share-leaders-out-of-turn, 1, Q10"
    })
    void theSimulatorNamesTheInvariantThatAMissingGuardBreaks(String name, long firstSeed, String invariant) {
        Mutant mutant = ShareMutants.all().stream()
                .filter(each -> each.name().equals(name))
                .findAny()
                .orElseThrow();
        MutantHunt hunt = new MutantHunt(mutant);

        Predicate<String> namesIt = broken -> broken.matches(invariant + " .*");
        List<String> outcomes = new ArrayList<>();

        while (outcomes.size() < 32 && outcomes.stream().noneMatch(namesIt)) {
            outcomes.add(String.valueOf(hunt.seed(firstSeed + 16L * outcomes.size())));
        }

        assertThat(outcomes).anyMatch(namesIt);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void theTestFailsOnlyOnTheMutant(String test, Site site) throws Exception {
        assertThat(MutatedTests.passes(new Mutant("none", "none", List.of()), test))
                .isTrue();
        assertThat(MutatedTests.passes(new Mutant("share-" + site.method(), ShareMutants.GUARD, List.of(site)), test))
                .isFalse();
    }
}
