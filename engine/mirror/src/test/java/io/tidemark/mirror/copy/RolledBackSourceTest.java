// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A source is started from older data. Unless it records its terms, it has no arrival times, like Kafka. */
class RolledBackSourceTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    enum Copier {
        RUNNING,
        PAUSED,
        RESTARTED
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING,0",
        "RUNNING,5",
        "RUNNING,9",
        "PAUSED,0",
        "PAUSED,5",
        "PAUSED,9",
        "RESTARTED,0",
        "RESTARTED,5",
        "RESTARTED,9"
    })
    void theCopyStopsHoweverFarTheSourceHasRegrown(Copier copier, int regrown) {
        rollBack(copier, 5, () -> source.append(regrown, 10));

        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
        assertThat(target.end).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"RUNNING,0", "PAUSED,9", "RESTARTED,0", "RESTARTED,10", "RESTARTED,12"})
    void aSourceThatLostNothingIsFollowedWhateverItDeletes(Copier copier, int start) {
        rollBack(copier, 10, () -> {
            source.append(5, 10);
            source.start = start;
        });

        assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
        assertThat(rig.status().message()).isEmpty();
        rig.assertCopied();
    }

    /** The source trims to the end of the copy or beyond, or compacts its last batch away if the start is 0. */
    @ParameterizedTest
    @CsvSource({
        "RUNNING,5,10",
        "RUNNING,5,12",
        "PAUSED,5,10",
        "PAUSED,5,12",
        "PAUSED,5,0",
        "RESTARTED,5,10",
        "RESTARTED,5,12",
        "RESTARTED,5,0",
        "RUNNING,10,12",
        "PAUSED,10,0",
        "RESTARTED,10,10"
    })
    void aSourceThatRecordsItsTermsNeedsNoEvidenceInItsLog(Copier copier, long kept, int start) {
        rig.keepsHistory = true;
        source.lostAfterMs = kept;
        target.lostAfterMs = kept;

        rollBack(copier, kept, () -> {
            source.append(15 - (int) kept, 10);
            source.start = start;
            if (start == 0) {
                source.batches.remove(9);
            }
        });

        assertThat(rig.status().state()).isEqualTo(kept < 10 ? CopyState.SOURCE_TRUNCATED : CopyState.COPYING);
        assertThat(target.end).isEqualTo(kept < 10 ? 10 : 15);
        assertThat(target.start).isEqualTo(kept < 10 ? 0 : start);
    }

    @Test
    void aCopyThatCannotBeComparedSaysSoUntilThoseRecordsAreDeleted() {
        rollBack(Copier.PAUSED, 10, () -> {
            source.batches.remove(9);
            source.append(5, 10);
        });
        rig.changeTargetLeader();
        rig.run(1_000);
        assertThat(target.end).isEqualTo(15);
        assertThat(rig.status().message()).contains("below offset 10 could not be compared");

        source.start = 10;
        rig.run(1_000);
        assertThat(rig.status().message()).isEmpty();
    }

    /** Offset 0 was compacted away for offset 8, which the copy has not read when the source changes its leader. */
    @ParameterizedTest
    @CsvSource({"6,true,RUNNING", "10,false,RUNNING", "6,true,RESTARTED", "10,false,RESTARTED"})
    void aCopySaysSoIfTheSourceLosesTheReplacementOfARecordThatItLacks(
            long keptOffset, boolean isReported, Copier copier) {
        source.append(10, 10);
        source.batches.remove(0);
        List<ByteBuffer> unread = List.copyOf(source.batches.subList(4, 9));
        source.batches.subList(4, 9).clear();
        rig.run(1_000);
        assertThat(target.end).isEqualTo(5);

        if (copier == Copier.RESTARTED) {
            rig.changeTargetLeader();
        }
        source.batches.addAll(unread);
        source.electUncleanly(keptOffset);
        source.append(5, 10);
        rig.run(2_000);

        assertThat(target.end).isEqualTo(source.end);
        assertThat(rig.status().message().contains("could not be compared")).isEqualTo(isReported);
    }

    @ParameterizedTest
    @CsvSource({"RUNNING,4,10", "PAUSED,10,10", "RESTARTED,4,10", "RESTARTED,10,10", "RESTARTED,10,5"})
    void aCopyIsNotHealthyWhileTheSourceHasRecordsBelowItsStart(Copier copier, int start, int kept) {
        source.append(10, 10);
        source.start = start;
        rig.run(1_000);
        rig.configure(copier == Copier.PAUSED, 0);
        long rollbackMs = rig.wallMs();
        source.rollBack(kept);
        source.start = 0;
        source.append(15 - kept, 10);
        if (copier == Copier.RESTARTED) {
            rig.changeTargetLeader();
        }
        rig.configure(false, 0);
        rig.run(2_000);

        assertThat(rig.status().state().isStopped()).isTrue();
        assertThat(rig.status().message()).contains("offsets 0 to " + (start - 1));
        assertThat(rig.stored(new PartitionKey(new UUID(1, 1), 0)))
                .as("the mark for a later failback")
                .matches(row -> row != null && row.getUnverifiedEndOffset() >= start);
        assertThat(target.end).isEqualTo(15);
        assertThat(rig.status().completeUntilMs()).isLessThanOrEqualTo(rollbackMs);
        assertThat(target.completeUntilMs).as("for backups of the copy").isGreaterThan(rollbackMs);

        source.start = start;
        rig.run(1_000);
        assertThat(rig.status().completeUntilMs()).isGreaterThan(rollbackMs);
        assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
        rig.assertCopied();
    }

    @Test
    void whatAFormerSourceDeletedBeforeASwitchoverIsNotMissing() {
        source.append(10, 10);
        target.append(10, 10);
        target.start = 4;
        rig.fork = new CopyTask.Fork(10, 0);
        rig.changeTargetLeader();
        rig.run(1_000);

        assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
    }

    @Test
    void aResumedPartitionIsNotCopyingBeforeTheSourceResponds() {
        source.append(1, 10);
        rig.run(1_000);
        rig.configure(true, 0);
        rig.configure(false, 0);

        assertThat(rig.status().state()).isEqualTo(CopyState.STARTING);
    }

    private void rollBack(Copier copier, long end, Runnable writes) {
        source.append(10, 10);
        rig.run(1_000);
        rig.configure(copier == Copier.PAUSED, 0);
        source.rollBack(end);
        writes.run();
        if (copier == Copier.RESTARTED) {
            rig.changeTargetLeader();
        }
        rig.configure(false, 0);
        rig.run(2_000);
    }
}
