// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProducerSettingsTest {
    @Test
    void theBufferGrowsWithThePartitionsButNeverFallsBelowKafkasDefault() {
        assertThat(ProducerSettings.KAFKA_DEFAULT.withRoomFor(6).values()).containsEntry("buffer.memory", "33554432");
        assertThat(ProducerSettings.KAFKA_DEFAULT.withRoomFor(1_000).kafkaValues())
                .containsEntry("buffer.memory", "98304000");
    }
}
