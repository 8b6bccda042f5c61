// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import static io.tidemark.engine.group.share.SharePartitionTest.history;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.wire.ShareStates;
import org.junit.jupiter.api.Test;

/** A group has finished a partition at offset 200, and retention has emptied the log. */
class DrainedQueueTest {
    private final SharePartition finished = new SharePartition(200, ShareStates.EMPTY, history(0, 200, 5, 0));
    private final SharePartition drained = next(finished, history(200, 200, 7, 200));

    private static SharePartition next(SharePartition before, LogHistory log) {
        return new SharePartition(before.startOffset(), before.state(), log);
    }

    @Test
    void recordsThatAStaleReplicaTakesAfterAnUncleanElectionAreNotSkipped() {
        assertThat(next(drained, history(0, 210, 5, 0, 8, 150)).startOffset()).isEqualTo(150);
    }

    @Test
    void aCleanElectionDeliversNothingAgain() {
        assertThat(next(drained, history(0, 210, 5, 0, 8, 200)).startOffset()).isEqualTo(200);
        assertThat(next(drained, history(0, 210, 5, 0, 7, 200, 8, 205)).startOffset())
                .isEqualTo(200);
        assertThat(next(drained, history(200, 210, 8, 200)).startOffset()).isEqualTo(200);
    }

    @Test
    void loadingTheSameLogAgainWritesNothing() {
        assertThat(next(drained, history(200, 200, 7, 200)).version()).isZero();
    }
}
