// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ManyPartitionsTest {
    @Test
    void allAreCopiedWithoutFillingTheRequestQueueThatClientsShare() {
        CopyRig rig = new CopyRig(5_000);
        for (int partition = 0; partition < 5_000; partition += 499) {
            rig.sources.get(partition).append(1, 1);
        }

        rig.run(2_000);

        rig.assertCopied();
        assertThat(rig.mostImportsInFlight).isEqualTo(1_024);
    }

    @Test
    void aNewLeaderResumesAllWithinAFewSteps() {
        CopyRig rig = new CopyRig(1_000);
        rig.sources.forEach(source -> source.append(1, 1));
        rig.run(2_000);
        rig.assertCopied();
        rig.stepPauseMs = 200;
        rig.changeTargetLeader();
        rig.sources.get(999).append(1, 1);

        rig.run(25 * rig.stepPauseMs);

        rig.assertCopied();
    }
}
