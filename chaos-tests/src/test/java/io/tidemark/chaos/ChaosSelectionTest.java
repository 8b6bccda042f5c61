// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A few short runs on real processes, sockets and disks; {@link Campaign} does long ones over all faults. A run in which too
 * little happened, on a machine that was busy with other things, is done again; one that never proves anything is a failure,
 * for nobody would notice a proof that is always passed over. What there is to look at lies below {@link #DIRECTORY}.
 */
@Tag("exclusive")
@Timeout(1_200)
class ChaosSelectionTest {
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));
    private static final Path DIRECTORY = Path.of("target", "chaos-selection").toAbsolutePath();
    private static final Duration LOAD = Duration.ofSeconds(Boolean.getBoolean("tidemark.full") ? 30 : 20);

    /** Two slow cores barely reach the write rate of a conclusive run. A run with an anomaly is never repeated. */
    private static final int ATTEMPTS = 7;

    @BeforeEach
    void theDistributionIsBuilt() {
        assertThat(HOME.resolve("lib"))
                .as("built by the cli module's package phase")
                .isDirectory();
    }

    @Test
    @Tag("full")
    void losesNothingWhenLeadersControllersOrAllNodesDie() throws Exception {
        check(1, Mix.of("deaths", "kill-leader", "kill-controller", "kill-all"));
    }

    @Test
    @Tag("full")
    void losesNothingWhenALeaderIsCutOffOrFreezesAndComesBack() throws Exception {
        check(
                2,
                Mix.of(
                        "absences",
                        "partition-isolated-leader",
                        "partition-leader-unheard",
                        "freeze-leader-over-lease"));
    }

    @Test
    @Tag("full")
    void losesNothingWhenFaultsOverlapAndFilesAreDamaged() throws Exception {
        check(3, Mix.of("overlaps", "kill-successor", "kill-in-recovery", "bit-flip"));
    }

    @Test
    void losesNothingWhenALeaderIsKilledAndAnotherIsPartitioned() throws Exception {
        check(4, Mix.of("mixed", "kill-leader", "partition-isolated-leader"));
    }

    @Test
    @Tag("full")
    void keepsTransactionsWholeWhenLeadersAndCoordinatorsDie() throws Exception {
        check(5, Mix.of("transactions", "kill-leader", "kill-coordinator"), true);
    }

    private static void check(long seed, Mix row) throws Exception {
        check(seed, row, false);
    }

    private static void check(long seed, Mix row, boolean hasTransactions) throws Exception {
        String replay = "chaos-tests/chaos campaign --runs 1 --seed " + seed + " --minutes " + LOAD.toSeconds() / 60.0
                + " --nemesis " + String.join(",", row.nemeses()) + (hasTransactions ? " --transactions" : "")
                + " --dir NEW-FOLDER";
        RunResult result = Attempts.of(ATTEMPTS, () -> {
            RunPlan plan = new RunPlan(
                    seed,
                    RunFolder.setup(HOME, DIRECTORY, seed, row),
                    row.isNamespaced(),
                    row.faults(),
                    LOAD,
                    row.topicConfig(),
                    seed,
                    false,
                    hasTransactions);
            return new RunFolder(plan, row.name(), replay).run();
        });
        Path failure = Path.of(result.folder(), "failure.txt");
        String details = Files.exists(failure) ? Files.readString(failure) : "";
        assertThat(result.word())
                .as("%s; see %s%n%.4000s", result.reasons(), result.folder(), details)
                .isEqualTo(RunResult.GOOD);
        assertThat(result.choice().planned()).hasSameSizeAs(row.faults());
    }
}
