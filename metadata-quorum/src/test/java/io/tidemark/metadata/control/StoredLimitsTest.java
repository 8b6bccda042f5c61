// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredLimitsTest {
    private static final List<Integer> BROKERS = List.of(1, 2);

    @Test
    void anOlderClusterStoresNoLimit() {
        assertThat(StoredLimits.problem(ClusterImage.EMPTY, "broker.1.max.connections", "10"))
                .contains("max.connections", "feature level 11");
    }

    @Test
    void everyBrokerMustAdmitSomeAddress() {
        String perIp = StoredLimits.PER_ADDRESS;
        String overrides = StoredLimits.OVERRIDES;

        assertThat(StoredLimits.lockout(Map.of(perIp, "0", overrides, "a:1"), BROKERS))
                .isNull();
        assertThat(StoredLimits.lockout(Map.of("broker.2." + perIp, "0", overrides, "a:1"), BROKERS))
                .isNull();
        assertThat(List.of(
                        Map.of(perIp, "0"),
                        Map.of(perIp, "0", overrides, "a:0"),
                        Map.of("broker.2." + perIp, "0", "broker.1." + overrides, "a:1"),
                        Map.of(perIp, "0", overrides, "a:1", "broker.2." + overrides, "")))
                .allSatisfy(configs -> assertThat(StoredLimits.lockout(configs, BROKERS, Map.of(overrides, "")))
                        .contains("no client"));
    }

    @Test
    void theLimitsInABrokersFileCount() {
        String perIp = StoredLimits.PER_ADDRESS;
        String overrides = StoredLimits.OVERRIDES;
        Map<String, String> file = Map.of(perIp, "0", overrides, "a:1");

        assertThat(StoredLimits.lockout(Map.of(overrides, "b:0"), BROKERS, file))
                .contains("no client");
        assertThat(StoredLimits.lockout(Map.of("broker.2." + overrides, ""), BROKERS, file))
                .contains("no client");
        assertThat(StoredLimits.lockout(Map.of(overrides, "b:0", perIp, "5"), BROKERS, file))
                .isNull();
        assertThat(StoredLimits.lockout(Map.of(perIp, "0"), BROKERS, file)).isNull();
    }

    @Test
    void withoutTheFilesOnlyACertainLockoutIsRefused() {
        Map<String, String> both = Map.of(StoredLimits.PER_ADDRESS, "0", StoredLimits.OVERRIDES, "a:0");

        assertThat(StoredLimits.lockout(both, BROKERS)).contains("no client");
        assertThat(StoredLimits.lockout(Map.of(StoredLimits.PER_ADDRESS, "0"), BROKERS))
                .isNull();
    }

    @Test
    void anOverrideCanNameAnIpv6Address() {
        assertThat(StoredLimits.parseOverrides("[::1]:3 , db.example:0"))
                .containsExactly(Map.entry("[::1]", 3), Map.entry("db.example", 0));
    }
}
