// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A copy keeps what its source has trimmed while a failover could drop the transactions that consumed it. */
class HeldTrimsTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    HeldTrimsTest() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        rig.confirmsCompleteness = true;
        rig.hasTransactions = true;
        source.append(10, 10);
        rig.run(1_000);
        source.start = 4;
        rig.run(2_000);
    }

    @Test
    void eachTrimWaitsForTheCutEvenUnderANewLeader() {
        rig.changeTargetLeader();
        rig.run(3_000);
        long betweenMs = rig.wallMs();
        source.start = 8;
        rig.run(2_000);
        assertThat(target.start).isZero();

        rig.cutMs = betweenMs;
        rig.run(2_000);
        assertThat(target.start).isEqualTo(4);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.BEYOND_CUT);

        rig.cutMs = rig.wallMs();
        rig.run(2_000);
        assertThat(target.start).isEqualTo(8);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.VISIBLE);
    }

    @Test
    void aTrimOfEveryRecordWaitsAlthoughTheSourceHasRestarted() {
        source.start = 10;
        source.restarts++;
        rig.run(2_000);
        assertThat(target.start).isZero();
        assertThat(rig.status().message()).contains("below offset 10 could not be compared");

        rig.cutMs = rig.wallMs();
        rig.run(2_000);
        rig.cutMs = rig.wallMs();
        rig.run(2_000);
        assertThat(target.start).isEqualTo(10);
        assertThat(rig.status().message()).isEmpty();
    }

    @Test
    void aLongDelayEndsOnlyOnceTheSourceResponds() {
        rig.frozenBroker = rig.sourceLeader;
        rig.run(CopyLimits.TRIM_DELAY_MAX_MS);
        assertThat(target.start).isZero();

        rig.sourceLeader++;
        rig.run(60_000);
        assertThat(target.start).isEqualTo(4);
    }
}
