// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class JournalSimulationTest {
    /** Returns the situations that the seeds have reached. */
    private static Set<String> run(long first, long count) {
        Set<String> reached = new TreeSet<>();
        List<String> violations = new ArrayList<>();
        for (long seed = first; seed < first + count; seed++) {
            JournalSimulation.Result result = JournalSimulation.run(seed);
            reached.addAll(result.reached());
            if (result.violation() != null) {
                violations.add(result.violation());
            }
        }
        assertThat(violations).isEmpty();
        return reached;
    }

    @Test
    void noAcknowledgedRecordIsLost() {
        run(Long.getLong("journal.seed", 1), Long.getLong("journal.seeds", 2));
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void manySeedsReachEveryFault() {
        assertThat(run(1, 100))
                .contains(
                        "the ring wraps",
                        "a checkpoint",
                        "the journal commits",
                        "the journal declines",
                        "a log is created again",
                        "a log reports the lost journal",
                        "a clean stop",
                        "an interrupted clean stop",
                        "failed WRITE of the journal",
                        "failed FORCE of the journal",
                        "failed FORCE of a segment",
                        "power fails at FORCE of the journal",
                        "power fails at WRITE of a segment in a replay",
                        "power fails at FORCE of a segment in a replay",
                        "power fails at FORCE of the journal in a replay");
    }

    @Test
    @Tag("full")
    void aSeedRepeatsItsRun() {
        for (long seed = 1; seed <= 8; seed++) {
            assertThat(JournalSimulation.run(seed)).isEqualTo(JournalSimulation.run(seed));
        }
    }
}
