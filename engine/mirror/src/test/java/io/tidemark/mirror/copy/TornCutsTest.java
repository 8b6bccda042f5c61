// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.MirrorCutRange;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A copy that compaction has overtaken stores the cuts at which it may lack part of a transaction. */
class TornCutsTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    TornCutsTest() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        rig.confirmsCompleteness = true;
        rig.hasTransactions = true;
        source.append(10, 10);
        rig.run(1_000);
    }

    @Test
    void theyReachFromItsLastCompleteTimeUntilItHasTheSourcesEndEvenUnderANewLeader() {
        long completeMs = rig.status().copiedUntilMs();
        assertThat(stored()).isEqualTo(MirrorCutRange.getDefaultInstance());
        rig.quorumDown = true;
        compactUnread();
        source.openOffset = 13;
        rig.run(1_000);
        assertThat(target.end).as("before the range is stored").isEqualTo(10);

        rig.quorumDown = false;
        rig.run(2_000);
        rig.changeTargetLeader();
        rig.run(2_000);
        assertThat(target.end).isEqualTo(13);
        assertThat(stored().getAfterMs()).isBetween(completeMs - CommitTimes.CLOCK_ERROR_MS, completeMs);
        assertThat(stored().getBeforeMs()).isEqualTo(Long.MAX_VALUE);

        long endedMs = rig.wallMs();
        source.openOffset = Long.MAX_VALUE;
        rig.run(2_000);
        assertThat(stored().getBeforeMs()).isBetween(endedMs + CommitTimes.CLOCK_ERROR_MS, rig.wallMs());
    }

    @Test
    void aLaterRangeIncludesAnEarlierOneUntilTheCutHasPassedThat() {
        compactUnread();
        rig.run(2_000);
        MirrorCutRange first = stored();

        compactUnread();
        rig.run(2_000);
        assertThat(stored().getAfterMs()).isEqualTo(first.getAfterMs());
        assertThat(stored().getBeforeMs()).isGreaterThan(first.getBeforeMs());

        rig.cutMs = stored().getBeforeMs();
        rig.run(1_000);
        compactUnread();
        rig.run(2_000);
        assertThat(stored().getAfterMs()).isGreaterThanOrEqualTo(rig.cutMs);
    }

    @Test
    void noEarlierCutWithholdsABatchThatHasLostItsCommitTime() {
        compactUnread();
        RecordBatch.setProducer(source.batches.get(10), 7, (short) 0, 0);
        rig.run(2_000);

        assertThat(stored().getAfterMs()).isNegative();
    }

    private void compactUnread() {
        source.append(5, 10);
        source.sparseEnd = source.end - 3;
    }

    private MirrorCutRange stored() {
        return Objects.requireNonNull(rig.stored(rig.status().partition())).getTornCuts();
    }
}
