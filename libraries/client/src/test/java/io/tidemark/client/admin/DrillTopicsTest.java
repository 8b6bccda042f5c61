// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DrillTopicsTest {
    @Test
    void onlyAGeneratedNameIsADrillTopic() {
        assertThat(DrillTopics.isDrillTopic("tidemark-drill-09af3c5e71bd")).isTrue();
        assertThat(DrillTopics.isDrillTopic("tidemark-drill-results")).isFalse();
        assertThat(DrillTopics.isDrillTopic("tidemark-drill-09af3c5e71bd-notes"))
                .isFalse();
    }
}
