// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.metadata.ClientConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchSettingsTest {
    @ParameterizedTest
    @CsvSource({"1, 3000000, 262144", "1, 100000, 100000", "1000000, 3000000, 1000000"})
    void theFirstFetchIsShortWithinTheConfiguredBounds(String minBytes, String maxBytes, int expected) {
        ClientConfig config = ClientConfig.of("127.0.0.1:9092")
                .with("fetch.min.bytes", minBytes)
                .with("fetch.max.bytes", maxBytes);

        assertThat(FetchSettings.of(config).first().maxBytes()).isEqualTo(expected);
    }
}
