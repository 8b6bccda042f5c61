// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator excuses raised arrival times after a loss, and must still notice those that have another cause. */
@Tag("full")
class ArrivalMutantTest {
    private static final int IMPORTS_EVERY = 5;

    @Test
    void aReplicaThatKeepsTheTimeOfATruncatedBatchIsNoticed() {
        Site reset =
                new Site("io.tidemark.engine.replication.PartitionReplica", "onLastArrival", new Change.Returns(null));
        MutantHunt hunt = new MutantHunt(new Mutant("last-arrival-not-reset", "none", List.of(reset)));

        boolean noticed = LongStream.rangeClosed(1, 400)
                .mapToObj(run -> hunt.seed(run * IMPORTS_EVERY))
                .anyMatch("an imported log equals its source"::equals);

        assertThat(noticed).isTrue();
    }
}
