// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.CommitTimes;
import io.tidemark.v1.MirrorCutRange;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A source loses records that the copier has seen but not imported. The cut must not wait for their offsets. */
class LostBacklogTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    enum Loss {
        UNCLEAN_ELECTION,
        START_FROM_OLDER_DATA
    }

    LostBacklogTest() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        rig.confirmsCompleteness = true;
        rig.datesBatches = true;
        rig.hasTransactions = true;
        source.append(10, 10);
        rig.run(1_000);
    }

    @ParameterizedTest
    @EnumSource
    void theCopyIsCompleteAgainAfterTheLossOfBatchesThatItCouldNotWrite(Loss loss) {
        target.isFull = true;
        source.append(20, 10);
        rig.run(1_000);
        assertThat(target.end).isEqualTo(10);

        lose(loss, 12);
        target.isFull = false;
        rig.run(15_000);

        rig.assertCopied();
        assertThat(rig.status().copiedUntilMs()).isGreaterThan(rig.wallMs() - 1_000);
    }

    @ParameterizedTest
    @EnumSource
    void theTornCutsEndAfterTheLossOfTheEndThatTheyWaitedFor(Loss loss) {
        overtake();

        long lostMs = rig.wallMs();
        lose(loss, 25);
        source.openOffset = Long.MAX_VALUE;
        rig.run(3_000);

        assertThat(target.end).isEqualTo(25);
        assertThat(torn().getBeforeMs()).isBetween(lostMs + CommitTimes.CLOCK_ERROR_MS, rig.wallMs());
    }

    @Test
    void theTornCutsEndWhileTheShorterLogAlwaysHasAnOpenTransaction() {
        overtake();

        source.electUncleanly(25);
        for (int i = 0; i < 20; i++) {
            source.openOffset = source.end;
            source.append(1, 10);
            rig.run(300);
        }

        assertThat(torn().getBeforeMs()).isLessThan(rig.wallMs());
    }

    @ParameterizedTest
    @EnumSource
    void aLaggingHighWatermarkOfANewSourceLeaderDoesNotEndTheTornCuts(Copier copier) {
        overtake();

        source.epoch++;
        source.highWatermark = 25;
        source.openOffset = Long.MAX_VALUE;
        if (copier == Copier.RESTARTED) {
            rig.changeTargetLeader();
        }
        rig.run(30_000);
        assertThat(target.end).isEqualTo(25);
        assertThat(torn().getBeforeMs()).isEqualTo(Long.MAX_VALUE);

        source.highWatermark = Long.MAX_VALUE;
        for (source.openOffset = 30; source.openOffset < source.end; source.openOffset += 10) {
            rig.run(500);
            assertThat(torn().getBeforeMs()).as("at offset %d", target.end).isEqualTo(Long.MAX_VALUE);
        }
        rig.run(2_000);
        assertThat(torn().getBeforeMs()).isLessThan(rig.wallMs());
    }

    enum Copier {
        RUNNING,
        RESTARTED
    }

    /** The source deletes uncopied records, and an open transaction keeps the copy below its end. */
    private void overtake() {
        source.append(90, 10);
        source.start = 15;
        source.openOffset = 20;
        rig.run(2_000);
        assertThat(target.end).isEqualTo(20);
        assertThat(torn().getBeforeMs()).isEqualTo(Long.MAX_VALUE);
    }

    private void lose(Loss loss, long endOffset) {
        switch (loss) {
            case UNCLEAN_ELECTION -> source.electUncleanly(endOffset);
            case START_FROM_OLDER_DATA -> source.rollBack(endOffset);
        }
    }

    private MirrorCutRange torn() {
        return Objects.requireNonNull(rig.stored(rig.status().partition())).getTornCuts();
    }
}
