// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.CompactedBatches;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a switchover, the mirror starts with records that it did not copy. */
class ReversedCopyTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    @ParameterizedTest
    @CsvSource({"5,0,0", "5,5,0", "5,20,0", "0,20,0", "9,20,1000"})
    void aTruncationBeforeTheFirstBatchStopsTheCopy(int kept, int regrown, int idleMs) {
        switchOver(10);
        rig.run(idleMs);
        source.electUncleanly(kept);
        source.append(regrown, 10);
        rig.run(1_000);
        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
        assertThat(target.end).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "10,0", "10,5", "10,10"})
    void emptyAndTrimmedLogsContinue(int records, int start) {
        switchOver(records);
        source.start = start;
        assertContinues();
    }

    @Test
    void aCompactedLogContinues() {
        switchOver(10);
        source.batches.clear();
        source.batches.add(CompactedBatches.placeholder(0, 10, 0, false));
        assertContinues();
    }

    @Test
    void recordsThatTheMirrorLosesBelowTheForkAreCopied() {
        switchOver(10);
        target.electUncleanly(4);
        assertContinues();
        rig.assertCopied();
    }

    private void switchOver(int records) {
        source.append(records, 10);
        target.append(records, 10);
        rig.fork = new CopyTask.Fork(records, 2);
        source.epoch = 3;
        rig.changeTargetLeader();
    }

    private void assertContinues() {
        rig.run(1_000);
        source.epoch++;
        source.append(3, 10);
        rig.run(1_000);
        assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
        assertThat(target.end).isEqualTo(source.end);
    }
}
