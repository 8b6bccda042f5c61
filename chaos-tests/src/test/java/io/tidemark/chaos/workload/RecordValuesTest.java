// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.simulator.history.RecordValues;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecordValuesTest {
    @Test
    void aLargeValueIsPinnedAndAChangedByteIsNoticed() {
        byte[] value = RecordValues.large(42);

        assertThat(value.length).isGreaterThanOrEqualTo(PinnedBatches.MIN_BYTES);
        assertThat(RecordValues.numberOf(value)).isEqualTo(42);
        assertThat(RecordValues.numberOf(RecordValues.small(42))).isEqualTo(42);
        value[value.length - 1]++;
        assertThatThrownBy(() -> RecordValues.numberOf(value)).hasMessageContaining("value 42");
    }

    @Test
    void aWriterSendsLargeValuesThroughoutARunWithoutFillingADisk() {
        Generator generator = new Generator(1, new AtomicLong(), 4);
        int[] byMinute = new int[10];
        for (int ms = 0; ms < 600_000; ms += 20) {
            byMinute[ms / 60_000] += generator.largeValues(20);
        }

        assertThat(byMinute[0]).isPositive();
        assertThat(byMinute[1]).isPositive();
        assertThat(Arrays.stream(byMinute).sum()).isBetween(50, 120);
    }
}
