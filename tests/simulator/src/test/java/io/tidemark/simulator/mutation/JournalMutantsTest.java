// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.JournalSimulation;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A mutant's name has the number of the journal's invariant that it breaks, from docs/internals/storage-format.md. */
@Tag("full")
class JournalMutantsTest {
    static Stream<Mutant> mutants() {
        return Stream.of(
                mutant("1-frame-is-not-fsynced", "journal.RingFile", "write", omits("force")),
                mutant("1-checkpoint-fsyncs-nothing", "ChronicleLog", "settle", new Change.Returns(true)),
                mutant(
                        "1-checkpoint-skips-offline-logs",
                        "ChronicleLogStore$JournaledLogs",
                        "settle",
                        new Change.CallReturns("contains", false)),
                mutant("1-replay-is-not-fsynced", "journal.Replay", "finish", omits("force")),
                mutant("1-loss-is-not-reported", "journal.Journal", "hasLost", new Change.Returns(false)),
                mutant("2-commits-across-a-roll", "LogJournal$Enlisted", "covers", new Change.Returns(true)),
                mutant("2-name-is-not-fsynced", "files.SegmentFile", "force", omits("forceDirectory")),
                mutant("3-torn-frame-is-replayed", "journal.Frames", "isWhole", new Change.Returns(true)),
                mutant("4-full-ring-is-reused", "journal.Journal", "isFull", new Change.Returns(false)),
                mutant("4-checkpoint-is-not-written", "journal.Journal", "checkpoint", omits("writeHeader")),
                mutant("5-any-ticket-counts", "journal.Replay", "apply", new Change.CallReturns("equals", true)),
                mutant("5-ticket-is-not-fsynced", "LogState", "takeTicket", omits("forceMark")));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Timeout(600)
    void theSimulatorKills(Mutant mutant) {
        LongFunction<@Nullable String> check =
                MutantHunt.load(new MutantClassLoader(mutant), JournalSimulation.SeedCheck.class.getName());

        assertThat(LongStream.rangeClosed(1, 100).mapToObj(check).anyMatch(Objects::nonNull))
                .as("whether a seed breaks an invariant")
                .isTrue();
    }

    private static Change omits(String callee) {
        return new Change.CallReturns(callee, null);
    }

    private static Mutant mutant(String name, String className, String method, Change change) {
        Site site = new Site("io.tidemark.engine.log.chronicle." + className, method, change);
        return new Mutant("journal-" + name, "journal", List.of(site));
    }
}
