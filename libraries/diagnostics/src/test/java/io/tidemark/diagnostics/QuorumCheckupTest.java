// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuorumCheckupTest {
    @Test
    void votersThatAreDownReduceTheMargin() {
        assertThat(QuorumCheckup.run(3, 1))
                .singleElement()
                .asString()
                .contains("tolerates the loss of 0 more, with 1 down");
    }
}
