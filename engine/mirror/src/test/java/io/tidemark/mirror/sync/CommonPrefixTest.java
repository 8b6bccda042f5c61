// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.sync.CommonPrefix.Batch;
import io.tidemark.mirror.sync.CommonPrefix.Side;
import io.tidemark.v1.MirrorPartitionRecord;
import org.junit.jupiter.api.Test;

class CommonPrefixTest {
    private static final long FORK = 100;
    private static final Batch LAST = new Batch(90, FORK, 7, true, 1_000);
    private static final Side INTACT = new Side(10, 0, LAST);
    private static final MirrorPartitionRecord HEALTHY = MirrorPartitionRecord.getDefaultInstance();

    @Test
    void equalLastBatchesProveIt() {
        assertThat(obstacle(INTACT, INTACT)).isEmpty();
        assertThat(obstacle(new Side(0, FORK, LAST), new Side(50, FORK, LAST))).isEmpty();
        assertThat(obstacle(INTACT, with(new Batch(90, FORK, 7, true, -1)))).isEmpty();
    }

    @Test
    void anEmptyPrefixNeedsNoProof() {
        assertThat(obstacle(new Side(FORK, 0, null), new Side(120, 130, null))).isEmpty();
    }

    @Test
    void anotherHistoryIsNoticed() {
        assertThat(obstacle(with(new Batch(90, FORK, 8, true, 1_000)), INTACT)).contains("differ");
        assertThat(obstacle(with(new Batch(90, FORK, 7, true, 2_000)), INTACT)).contains("differ");
        assertThat(obstacle(with(new Batch(80, FORK, 7, true, 1_000)), INTACT)).contains("differ");
        assertThat(obstacle(with(new Batch(90, 110, 7, true, 1_000)), INTACT)).contains("differ");
    }

    @Test
    void theTailOfALogThatWasReplacedBelowTheForkBeginsAtItsStart() {
        MirrorPartitionRecord stopped =
                HEALTHY.toBuilder().setStopReason("the source was truncated: x").build();
        Side compacted = with(new Batch(90, FORK, 8, true, 1_000));
        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, INTACT, HEALTHY)).isEqualTo(FORK);
        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, compacted, HEALTHY))
                .isEqualTo(FORK);
        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, new Side(FORK, 0, null), HEALTHY))
                .isEqualTo(FORK);

        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, new Side(FORK, 0, null), stopped))
                .isEqualTo(10);
        assertThat(CommonPrefix.tailStart(FORK, 50, new Side(10, 0, null), INTACT, HEALTHY))
                .isEqualTo(10);
        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, with(new Batch(90, FORK, 7, true, 2_000)), HEALTHY))
                .isEqualTo(10);
        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, with(new Batch(90, FORK, 8, true, -1)), HEALTHY))
                .isEqualTo(10);
    }

    @Test
    void aLackOfEvidenceIsNoProof() {
        assertThat(obstacle(INTACT, new Side(FORK, 0, null))).contains("cannot be compared");
        assertThat(obstacle(new Side(10, FORK, null), INTACT)).contains("cannot be compared");
        Side anonymous = with(new Batch(90, FORK, 7, false, -1));
        assertThat(obstacle(anonymous, anonymous)).contains("neither");
    }

    @Test
    void compactionAfterTheForkAndTrimsOfTheOldSourceRuleItOut() {
        assertThat(obstacle(new Side(10, FORK + 1, LAST), INTACT)).contains("old source has compacted");
        assertThat(obstacle(INTACT, new Side(10, FORK + 1, LAST))).contains("tombstones");
        assertThat(obstacle(new Side(11, 0, LAST), INTACT)).contains("has deleted");
        assertThat(obstacle(new Side(FORK + 1, 0, null), new Side(120, 0, null)))
                .contains("has deleted");
    }

    @Test
    void aCopyWhoseContinuityIsInDoubtRulesItOut() {
        assertThat(CommonPrefix.obstacle(
                        FORK,
                        INTACT,
                        INTACT,
                        HEALTHY.toBuilder().setStopReason("x").build()))
                .contains("had stopped");
        assertThat(CommonPrefix.obstacle(
                        FORK,
                        INTACT,
                        INTACT,
                        HEALTHY.toBuilder().setUnverifiedEndOffset(11).build()))
                .contains("could not be compared");
    }

    @Test
    void unverifiedRecordsCountForAsLongAsTheOldSourceHasThem() {
        MirrorPartitionRecord copier =
                HEALTHY.toBuilder().setUnverifiedEndOffset(50).build();
        Side trimmed = new Side(50, 0, LAST);

        assertThat(CommonPrefix.obstacle(FORK, INTACT, trimmed, copier)).contains("could not be compared");
        assertThat(CommonPrefix.obstacle(FORK, trimmed, trimmed, copier)).isEmpty();
        assertThat(CommonPrefix.tailStart(FORK, 120, INTACT, trimmed, copier)).isEqualTo(10);
        assertThat(CommonPrefix.tailStart(FORK, 120, trimmed, trimmed, copier)).isEqualTo(FORK);
    }

    private static Side with(Batch last) {
        return new Side(10, 0, last);
    }

    private static String obstacle(Side old, Side promoted) {
        return CommonPrefix.obstacle(FORK, old, promoted, HEALTHY);
    }
}
