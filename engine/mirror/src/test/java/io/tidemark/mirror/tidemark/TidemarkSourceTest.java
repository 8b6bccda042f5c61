// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TidemarkSourceTest {
    @Test
    void theUnsafeDefaultsOfAnOlderSourceAreNotCopied() {
        assertThat(TidemarkSource.effective(unsafe(ConfigSource.CONFIG_SOURCE_DEFAULT)))
                .isEqualTo(Map.of("durability", "flushed", "delete.grace.ms", "86400000", "retention.ms", "5"));
    }

    @ParameterizedTest
    @EnumSource(names = {"CONFIG_SOURCE_TOPIC", "CONFIG_SOURCE_CLUSTER", "CONFIG_SOURCE_NODE"})
    void anExplicitSettingIsCopied(ConfigSource source) {
        assertThat(TidemarkSource.effective(unsafe(source)))
                .isEqualTo(Map.of("durability", "replicated", "delete.grace.ms", "0", "retention.ms", "5"));
    }

    private static List<ConfigEntry> unsafe(ConfigSource source) {
        return Stream.of(
                        Map.entry("durability", "replicated"),
                        Map.entry("delete.grace.ms", "0"),
                        Map.entry("retention.ms", "5"))
                .map(config -> ConfigEntry.newBuilder()
                        .setName(config.getKey())
                        .setValue(config.getValue())
                        .setSource(source)
                        .build())
                .toList();
    }
}
