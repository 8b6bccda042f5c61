// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.tier.TierException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No sequence of an operator's steps deletes the last copy of a record. */
@Tag("full")
class TierOperatorTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void changesOfTieringAndLostObjectsCostNoRecord(long seed) {
        new TierOperator(seed).run(20);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void resetsAndReassignmentsCostNoLastCopy(long seed) {
        new TierOperator(seed).runWithLastCopies(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void oldDisksCostNoLaterUpload(long seed) throws TierException {
        TierOperator old = new TierOperator(seed);
        TierOperator lost = new TierOperator(seed);
        for (TierOperator each : new TierOperator[] {old, lost}) {
            each.run(4);
            each.ensureTiered();
        }

        old.replace(lost, 6);
    }
}
