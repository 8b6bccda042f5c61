// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class KeptTieringTest {
    private static final String LOCAL = "local.retention.ms";
    private static final String TOTAL = "retention.ms";

    private static Map<String, String> apply(int localDays, Map<String, String> configs, Map<String, String> defaults) {
        return KeptTiering.apply(Map.of("remote.storage.enable", "true", LOCAL, days(localDays)), configs, defaults);
    }

    private static String days(int count) {
        return String.valueOf(count * 86_400_000L);
    }

    @Test
    void aLocalRetentionIsKeptIfTheTopicsOrItsClustersOrTheBuiltInTotalAllowsIt() {
        assertThat(apply(3, Map.of(), Map.of())).containsOnlyKeys("remote.storage.enable", LOCAL);
        assertThat(apply(10, Map.of(), Map.of())).doesNotContainKey(LOCAL);
        assertThat(apply(3, Map.of(), Map.of(TOTAL, days(1)))).doesNotContainKey(LOCAL);
        assertThat(apply(10, Map.of(), Map.of(TOTAL, days(30)))).containsKeys(LOCAL, TOTAL);
        assertThat(apply(10, Map.of(TOTAL, "-1"), Map.of(TOTAL, days(1)))).containsKey(LOCAL);
    }

    @Test
    void aCompactedTopicIsNotTiered() {
        assertThat(apply(3, Map.of(), Map.of("cleanup.policy", "compact"))).isEmpty();
    }
}
