// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import static io.tidemark.engine.group.share.SharePartitionTest.history;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ShareState;
import io.tidemark.wire.ShareStates;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A group was reset to offset 200 in leader epoch 5, and no leader has loaded it since. */
class ResetQueueTest {
    private static final ShareState RESET = ShareStates.resetIn(5, ShareStates.EMPTY);

    private static SharePartition load(int lastUncleanEpoch, long... epochs) {
        return new SharePartition(
                200, RESET, new LogHistory(0, 300, history(0, 300, epochs).epochs(), lastUncleanEpoch, List.of()));
    }

    @Test
    void recordsThatWereWrittenAfterAnUncleanElectionAreNotSkipped() {
        assertThat(load(7, 5, 0, 7, 150).startOffset()).isEqualTo(150);
        assertThat(load(9, 3, 0, 7, 120, 9, 150).startOffset()).isEqualTo(120);
    }

    @Test
    void theResetHoldsWithoutALaterUncleanElectionEvenIfTheCoordinatorKnewAnOldEpoch() {
        assertThat(load(-1, 5, 0, 6, 150).startOffset()).isEqualTo(200);
        assertThat(load(5, 2, 0, 5, 100, 6, 150).startOffset()).isEqualTo(200);
    }

    @Test
    void theLeaderReplacesTheMarkWithTheEpochsOfItsLog() {
        SharePartition loaded = load(-1, 5, 0);

        assertThat(loaded.version()).isPositive();
        assertThat(ShareStates.resetEpoch(loaded.state())).isEmpty();
    }
}
