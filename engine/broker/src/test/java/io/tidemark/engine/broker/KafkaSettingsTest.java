// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.image.Endpoint;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KafkaSettingsTest {
    private static @Nullable KafkaSettings load(String listener, String advertised) throws ConfigException {
        return KafkaSettings.of(NodeConfig.load(
                null,
                Map.of(),
                Map.of(
                        "node.id",
                        "1",
                        "log.dirs",
                        "data",
                        "controller.quorum.voters",
                        "1@127.0.0.1:9093:9092",
                        "kafka.listener",
                        listener,
                        "kafka.advertised.listener",
                        advertised)));
    }

    @Test
    void theListenerIsOffUnlessSetAndAdvertisesItsOwnAddressByDefault() throws ConfigException {
        assertThat(load("", "")).isNull();
        assertThat(load("PLAINTEXT://a:1", ""))
                .extracting(KafkaSettings::advertisedListener, KafkaSettings::autoCreateTopics)
                .containsExactly(new Endpoint("a", 1), false);
        assertThat(load("0.0.0.0:1", "b:2"))
                .extracting(KafkaSettings::advertisedListener)
                .isEqualTo(new Endpoint("b", 2));
    }

    @Test
    void addressesThatCannotWorkAreRefused() {
        assertThatThrownBy(() -> load("0.0.0.0:1", "")).hasMessageContaining("kafka.advertised.listener is needed");
        assertThatThrownBy(() -> load("", "b:2")).hasMessageContaining("needs kafka.listener");
        assertThatThrownBy(() -> load("127.0.0.1:9092", "")).hasMessageContaining("their own port");
    }
}
