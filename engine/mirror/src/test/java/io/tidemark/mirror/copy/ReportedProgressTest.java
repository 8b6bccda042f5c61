// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CommitTimes;
import org.junit.jupiter.api.Test;

/** The times from which a failover's plan judges the cut. */
class ReportedProgressTest {
    private final CopyRig rig = new CopyRig(1);

    ReportedProgressTest() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        rig.confirmsCompleteness = true;
        rig.hasTransactions = true;
        rig.sources.get(0).append(10, 10);
        rig.run(20_000);
        rig.cutMs = rig.status().copiedUntilMs() - CommitTimes.CLOCK_ERROR_MS;
    }

    @Test
    void aRestartAfterTheLossOfTheSourceLeavesTheCopyAtTheCut() {
        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.run(3_000);
        rig.changeTargetLeader();
        rig.run(1_000);

        assertThat(rig.status().copiedUntilMs() - CommitTimes.CLOCK_ERROR_MS).isGreaterThanOrEqualTo(rig.cutMs);
    }

    @Test
    void aRestartBeforeTheProgressIsSavedClaimsNoMoreThanWasSaved() {
        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.changeTargetLeader();
        rig.run(1_000);

        assertThat(rig.status().copiedUntilMs()).isBetween(rig.cutMs - 30_000, rig.cutMs);
    }

    @Test
    void aTrimThatWaitsForAnIdleCutPutsNoTransactionBeyondIt() {
        rig.run(2 * CopyLimits.TRIM_DELAY_MAX_MS);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.VISIBLE);

        rig.sources.get(0).start = 4;
        rig.run(1_000);

        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.BEYOND_CUT);
        assertThat(rig.status().completeUntilMs()).isEqualTo(rig.status().copiedUntilMs());
    }
}
