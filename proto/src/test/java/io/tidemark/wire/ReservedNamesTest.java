// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReservedNamesTest {
    @Test
    void onlyAGeneratedNameIsADrillTopic() {
        assertThat(ReservedNames.isDrillTopic("tidemark-drill-09af3c5e71bd")).isTrue();
        assertThat(ReservedNames.isDrillTopic("tidemark-drill-results")).isFalse();
        assertThat(ReservedNames.isDrillTopic("tidemark-drill-09af3c5e71bd-notes"))
                .isFalse();
    }
}
