// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.MirrorSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KafkaSourcesTest {
    @Test
    void anAddressNeedsAPort() {
        assertThatThrownBy(() -> MirrorSource.open("kafka://localhost", Map.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void settingsThatLoadClassesAreRefused() {
        assertThatThrownBy(() -> MirrorSource.open("kafka://localhost:1", Map.of("metric.reporters", "Any")))
                .hasMessageContaining("does not support the setting metric.reporters");
    }

    @Test
    void anUnknownSchemeListsTheKnownOnes() {
        assertThatThrownBy(() -> MirrorSource.open("pulsar://localhost:1", Map.of()))
                .hasMessageContaining("kafka:// or tidemark://");
    }
}
