// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader of epoch 3 deleted the records below offset 100. Then a replica that ended at 40 won an unclean election. */
class CandidateCompletenessTest {
    private final Truth truth = new Truth();

    @BeforeEach
    void electUncleanly() throws IOException {
        truth.onLogStart(3, 100);
        truth.lossSettled(4);
        truth.adopt(emptyAt(40), 0);
    }

    @Test
    void aCandidateMayLackOnlyTheRecordsFromBeforeTheElection() throws IOException {
        assertThat(CandidateCompleteness.faultOfStart(truth, emptyAt(40))).isNull();
        assertThat(CandidateCompleteness.faultOfStart(truth, emptyAt(100))).startsWith("starts at 100");
    }

    @Test
    void itMayAlsoLackThoseThatALaterLeaderHasDeleted() throws IOException {
        truth.onLogStart(5, 70);

        assertThat(CandidateCompleteness.faultOfStart(truth, emptyAt(70))).isNull();
        assertThat(CandidateCompleteness.faultOfStart(truth, emptyAt(71))).startsWith("starts at 71");
    }

    private static PartitionLog emptyAt(long offset) throws IOException {
        PartitionLog log = new MemoryLogStore(System::currentTimeMillis, null)
                .open("orders", new UUID(1, 1), 0, new LogConfig(1 << 20, 60_000, 1 << 20))
                .log();
        log.restartAt(offset, null);
        return log;
    }
}
