// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordChecksTest {
    private final NumberedValues values = new NumberedValues(16);

    @Test
    void aValueYieldsItsNumberOnlyIfItIsIntact() {
        byte[] value = values.value(70_000);
        assertThat(values.numberOf(value)).isEqualTo(70_000);

        assertThatThrownBy(() -> values.numberOf(Arrays.copyOf(value, 15))).hasMessageContaining("never written");
        assertThatThrownBy(() -> values.numberOf(new byte[1])).hasMessageContaining("never written");
        value[15] ^= 1;
        assertThatThrownBy(() -> values.numberOf(value)).hasMessageContaining("never written");
    }

    @Test
    void aTallyRefusesGapsRepeatsAndStrangers() {
        tally(2, 0, 1).requireEachOnce("t", 3);

        assertThatThrownBy(() -> tally(0, 2).requireEachOnce("t", 3)).hasMessageContaining("missing number is 1");
        assertThatThrownBy(() -> tally(0, 1, 2, 1).requireEachOnce("t", 3)).hasMessageContaining("1 repeats");
        assertThatThrownBy(() -> tally(0, 1, 3).requireEachOnce("t", 3)).hasMessageContaining("missing number is 2");
    }

    @Test
    void aFailedThreadEndsTheWaitWithItsCause() {
        try (Background load = new Background()) {
            load.start(() -> values.numberOf(new byte[1]));

            assertThatThrownBy(() -> load.await("nothing", () -> false))
                    .rootCause()
                    .hasMessageContaining("never written");
        }
    }

    private static Tally tally(int... numbers) {
        Tally tally = new Tally();
        IntStream.of(numbers).forEach(tally::add);
        return tally;
    }
}
