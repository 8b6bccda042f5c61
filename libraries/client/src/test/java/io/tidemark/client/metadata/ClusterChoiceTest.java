// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterChoiceTest {
    private final ClusterChoice choice = new ClusterChoice();

    ClusterChoiceTest() {
        choice.accepts("east", true, 0);
    }

    @Test
    void staysWhileItsClusterResponds() {
        for (long nowMs = 0; nowMs < 10_000; nowMs += 1_000) {
            assertThat(choice.accepts("west", true, nowMs)).isFalse();
            assertThat(choice.accepts("east", false, nowMs)).isTrue();
        }
    }

    @Test
    void movesOnceOnlyTheOtherClusterResponds() {
        assertThat(choice.accepts("west", true, 1_000)).isFalse();
        assertThat(choice.accepts("west", true, 3_000)).isTrue();
        assertThat(choice.clusterId()).isEqualTo("west");
        assertThat(choice.accepts("east", true, 3_001)).isFalse();
    }

    @Test
    void ignoresAClusterThatReusesABrokerAddress() {
        assertThat(choice.accepts("other", false, 1_000)).isFalse();
        assertThat(choice.accepts("other", false, 4_000)).isFalse();
    }

    @Test
    void rareQueriesDoNotProveSilence() {
        assertThat(choice.accepts("west", true, 1_000)).isFalse();
        assertThat(choice.accepts("west", true, 301_000)).isFalse();
    }
}
