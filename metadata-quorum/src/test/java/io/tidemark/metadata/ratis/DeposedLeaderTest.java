// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeposedLeaderTest {
    @Test
    void aLeaderThatHasJustSeenANewerTermGrantsNoLeaseAndKeepsRunning() {
        long silenceMs = QuorumDivision.majoritySilenceMs(() -> {
            throw new IllegalStateException("currentTerm: expected == 14 but computed == 15");
        });

        assertThat(silenceMs).isEqualTo(Long.MAX_VALUE);
    }
}
