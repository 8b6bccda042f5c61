// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("scaled")
class SimulationTest {
    private static final Path KEPT = Path.of("src", "test", "resources", "simulation");
    /** What the build runs; {@code -Dsimulation.seeds=2000} for more, and {@link SimulationMain} for long campaigns. */
    private static final long SEEDS =
            Long.getLong("simulation.seeds", Boolean.getBoolean("tidemark.full") ? 1_000 : 40);

    @Test
    void theSameSeedGivesTheSameTrace() {
        Simulation.Outcome first = Simulation.run(7, false, false);
        Simulation.Outcome again = Simulation.run(7, false, true);

        assertThat(again.hash()).isEqualTo(first.hash());
        assertThat(again.steps()).isEqualTo(first.steps());
        assertThat(again.coverage()).isEqualTo(first.coverage());
        assertThat(Simulation.run(8, false, false).hash()).isNotEqualTo(first.hash());
    }

    @Test
    @Tag("full")
    void noSeedOfTheCommonScheduleBreaksAnInvariantAndTogetherTheyReachWhatIsRare() {
        SortedSet<String> reached = run(false, SEEDS);

        assertThat(reached).containsAll(Coverage.ofAnyCampaign());
    }

    @Test
    void aSampleOfTheCommonScheduleBreaksNoInvariant() {
        assertThat(run(false, Boolean.getBoolean("tidemark.ci") ? 16 : 8)).isNotEmpty();
    }

    @Test
    void noRandomConfigurationBreaksAnInvariant() {
        assertThat(run(true, SEEDS / (Boolean.getBoolean("tidemark.ci") ? 5 : 10)))
                .isNotEmpty();
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "246670359, a read completes after its replica went offline",
        "246671179, a follower starts its log inside a batch that compaction has removed",
        "805830288, a topic is replaced and then undeleted",
        "805831541, the last rolled-back replica returns after the faults end",
        "805831710, recovery finds a bit that flipped before a reported failure",
        "805832062, a leader inherits the high watermark of an uncleanly deposed one",
        "970794366, an uncleanly deposed leader serves a read in the round that removes it",
        "1133722832, a deposed leader reopens what it committed alone",
        "1133723883, a topic's creation is duplicated after its purge",
        "1566062619, a duplicate is acknowledged after its replica went offline",
        "1749961028, a reader skips to a log start that a deposed leader never reached",
        "1749961803, a read outlasts its leader's epoch and an unclean election",
        "1749961994, a read completes after its leader became a follower",
        "1749965403, a reader learns of a new leader from an out-of-range response",
        "1968850955, a reader returns to a deposed leader whose successor has more of the reader's epoch"
    })
    @Tag("ci")
    void aRareLegalHistoryIsAccepted(long seed, String history) {
        List<String> output = new ArrayList<>();
        Campaign campaign = new Campaign(true, output::add);
        campaign.run(seed, 1, 0);
        assertThat(campaign.violations()).as("%s: %s", history, output).isEmpty();
    }

    @Tag("full")
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "6637796, a read completes after its replica was removed",
        "6638700, a leader acknowledges an import in the iteration in which it goes offline",
        "6640068, a power loss leaves an empty log with the start and producers from before an unclean election",
        "56023940, an overtaken unclean winner reports a divergence that its successor does not have",
        "138763843, an empty follower returns to the lower log start of an uncleanly elected leader",
        "138765188, the winner of an unclean election begins to lead after the winner of the next",
        "1407905953, a rolled-back replica leads after an unclean election that is newer than a follower's checkpoint",
        "1407909672, the winner of an unclean election begins to lead after two further ones",
        "1407909784, a follower serves what a deposed leader committed and the winner has"
    })
    void aRareHistoryOfTheCommonScheduleBreaksNoInvariant(long seed, String history) {
        assertThat(Simulation.run(seed, false, false).violation()).as(history).isNull();
    }

    @Test
    void aSecondRollbackBeyondTheGuaranteeMayReachFurtherBackThanTheFirst() {
        Simulation.Outcome outcome = Simulation.run(733, false, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey("a rolled-back replica leads beyond the guarantee again");
    }

    /** Runs seeds on all processors, each on one, and gives what they reached; none may break an invariant. */
    private static SortedSet<String> run(boolean swarm, long seeds) {
        List<String> output = new ArrayList<>();
        Campaign campaign = new Campaign(swarm, output::add);
        campaign.run(1, seeds, 0, Runtime.getRuntime().availableProcessors());
        assertThat(campaign.violations()).as(String.join("\n", output)).isEmpty();
        assertThat(campaign.seeds()).isEqualTo(seeds);
        return new TreeSet<>(campaign.coverage().keySet());
    }

    static Stream<String> kept() throws IOException {
        try (Stream<Path> files = Files.list(KEPT)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList().stream();
        }
    }

    @ParameterizedTest
    @MethodSource("kept")
    @Tag("ci")
    void whatOnceBrokeDoesNotBreakAgain(String file) throws IOException {
        Replay replay = Replay.parse(Files.readAllLines(KEPT.resolve(file)));

        assertThat(replay.run(false).violation()).isNull();
    }

    @Test
    void aPlanIsKeptAndReadBackAsItWas() {
        FaultPlan plan = FaultPlan.of(3, SimulationConfig.of(3, true));
        Replay replay = new Replay(3, true, plan);

        assertThat(Replay.parse(replay.lines())).isEqualTo(replay);
    }
}
