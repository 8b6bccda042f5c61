// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MachineUseTest {
    @Test
    void theCountersAreThoseOfTheWholeMachine() {
        MachineUse use = MachineUse.parse(
                List.of("pgpgin 9", "pgpgout 3"),
                List.of("cpu  40 0 20 10 5 0 0 25 7 0", "cpu0 1 1 1 1 1 1 1 1 1 1"),
                List.of("  eth0: 5 1", "    lo: 700 2"));

        assertThat(use).isEqualTo(new MachineUse(3 * 1024, 25, 100, 700));
        assertThat(use.stealPercentSince(MachineUse.parse(List.of(), List.of(), List.of())))
                .isEqualTo(25);
    }
}
