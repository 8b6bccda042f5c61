// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ImportSourceTest {
    private static final long LOST = 104;
    private static final long LOST_END = 128;
    private static final long RAISED_MS = ImportSource.arrivalMs(LOST_END);

    @Test
    void aLostBatchMayReturnAboveTheOldFloorIfItIsMarkedApproximate() {
        assertThat(isExcused(ImportSource.batchAt(LOST), RAISED_MS)).isTrue();
    }

    @Test
    void onlyAPlaceholderMayBeRaisedWithoutTheMark() {
        assertThat(ImportSource.isRaisedAfterLoss(ImportSource.batchAt(LOST), RAISED_MS, LOST, LOST_END))
                .isFalse();
        assertThat(ImportSource.isRaisedAfterLoss(BatchSubset.placeholder(120, 121, 0), RAISED_MS, 0, LOST_END))
                .isTrue();
    }

    @Test
    void aBatchThatWasNeverLostMustKeepItsTime() {
        assertThat(isExcused(ImportSource.batchAt(LOST_END), RAISED_MS + 1)).isFalse();
        assertThat(ImportSource.isRaisedAfterLoss(ImportSource.batchAt(LOST), RAISED_MS, Long.MAX_VALUE, 0))
                .isFalse();
    }

    @Test
    void aTimeIsNeitherLoweredNorRaisedBeyondTheLostBatches() {
        assertThat(isExcused(ImportSource.batchAt(LOST), ImportSource.arrivalMs(LOST) - 1))
                .isFalse();
        assertThat(isExcused(ImportSource.batchAt(LOST), RAISED_MS + 1)).isFalse();
    }

    @Test
    void otherRecordsAreNotExcused() {
        ByteBuffer other = ImportSource.batchAt(LOST + ImportSource.STRIDE);
        RecordBatch.setBaseOffset(other, LOST);

        assertThat(isExcused(other, RAISED_MS)).isFalse();
    }

    private static boolean isExcused(ByteBuffer batch, long arrivalMs) {
        return ImportSource.isRaisedAfterLoss(batch, arrivalMs, Long.MAX_VALUE, LOST_END);
    }
}
