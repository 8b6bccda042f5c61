// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.CommitTimes;
import io.tidemark.record.CompactedBatches;
import io.tidemark.v1.MirrorCutRange;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A copy stores the cuts that need records which the source deleted before they were copied. */
class DeletedRecordsTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    DeletedRecordsTest() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        rig.confirmsCompleteness = true;
        rig.hasTransactions = true;
        source.append(10, 10);
    }

    @Test
    void aFirstCopyThatFindsARaisedLogStartHasNoEarlierCutEvenUnderANewLeader() {
        long deletedMs = rig.wallMs();
        source.start = 4;
        source.openOffset = 8;
        rig.quorumDown = true;
        rig.run(1_000);
        assertThat(target.end).as("before the range is stored").isZero();

        rig.quorumDown = false;
        rig.run(2_000);
        rig.changeTargetLeader();
        rig.run(2_000);
        assertThat(target.start).isEqualTo(4);
        assertThat(stored().getAfterMs()).isNegative();
        assertThat(stored().getBeforeMs()).isEqualTo(Long.MAX_VALUE);

        source.openOffset = Long.MAX_VALUE;
        rig.run(2_000);
        assertThat(stored().getBeforeMs()).isBetween(deletedMs + CommitTimes.CLOCK_ERROR_MS, rig.wallMs());
    }

    @Test
    void anOvertakenCopyKeepsItsRecordsAndItsCutUntilTheCutHasPassedTheDeletion() {
        rig.run(2_000);
        rig.cutMs = rig.status().copiedUntilMs() - CommitTimes.CLOCK_ERROR_MS;
        rig.configure(true, 0);
        rig.run(10_000);
        source.append(10, 10);
        source.start = 15;
        long deletedMs = rig.wallMs();
        rig.configure(false, 0);
        rig.run(3_000);
        assertThat(rig.status().completeUntilMs()).as("the recovery point").isLessThan(deletedMs);
        rig.changeTargetLeader();
        rig.run(3_000);

        assertThat(target.end).isEqualTo(20);
        assertThat(target.start).isZero();
        assertThat(stored().getAfterMs()).isBetween(rig.cutMs, deletedMs - 1);
        assertThat(stored().getBeforeMs()).isBetween(deletedMs + CommitTimes.CLOCK_ERROR_MS, rig.wallMs());

        rig.cutMs = rig.wallMs();
        rig.run(2_000);
        assertThat(target.start).isEqualTo(15);
    }

    @Test
    void aDeposedLeaderDoesNotStopAnOvertakenCopyThatStillKeepsItsRecords() {
        skipAndThenMeetAShorterLog();
        rig.run(Divergence.CONFIRMATION_MS / 2);

        source.start = 25;
        source.end = 25;
        source.append(5, 10);
        rig.run(Divergence.CONFIRMATION_MS);

        assertThat(target.end).isEqualTo(30);
    }

    @Test
    void aSourceThatStaysShorterStopsIt() {
        skipAndThenMeetAShorterLog();

        rig.run(3 * Divergence.CONFIRMATION_MS);

        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
    }

    private void skipAndThenMeetAShorterLog() {
        rig.run(2_000);
        source.end = 25;
        source.start = 25;
        rig.run(2_000);
        target.batches.add(CompactedBatches.placeholder(10, 25, 0, false));
        assertThat(target.start).isZero();

        source.checksRange = true;
        source.start = 0;
        source.end = 10;
        rig.confirmsCompleteness = false;
        rig.changeTargetLeader();
    }

    @Test
    void theRangeEndsAlthoughTheSourceHasNoTransactions() {
        rig.hasTransactions = false;
        source.start = 4;
        rig.run(2_000);

        assertThat(stored().getBeforeMs()).isLessThan(rig.wallMs());
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.NONE);
    }

    @Test
    void aCopyThatLagsKeepsTrimmedRecordsForLongerThanTheLimit() {
        rig.run(1_000);
        source.openOffset = 10;
        source.append(1, 10);
        source.start = 4;

        rig.run(2 * CopyLimits.TRIM_DELAY_MAX_MS);

        assertThat(target.start).isZero();
    }

    @Test
    void aFullDiskEndsTheDelayAndGivesUpTheEarlierCuts() {
        rig.run(1_000);
        target.isFull = true;
        source.append(1, 10);
        source.start = 4;
        long deletedMs = rig.wallMs();

        rig.run(CopyLimits.TRIM_DELAY_MAX_MS + 60_000);

        assertThat(target.start).isEqualTo(4);
        assertThat(stored().getAfterMs()).isNegative();
        assertThat(stored().getBeforeMs()).isGreaterThan(deletedMs);
    }

    private MirrorCutRange stored() {
        return Objects.requireNonNull(rig.stored(rig.status().partition())).getTornCuts();
    }
}
