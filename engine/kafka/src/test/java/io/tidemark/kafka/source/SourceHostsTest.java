// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;

class SourceHostsTest {
    @Test
    void aPortOutOfRangeIsReportedAsKafkaReportsIt() {
        var config = new AdminClientConfig(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, "127.0.0.1:90920"));

        assertThatThrownBy(() -> SourceHosts.bootstrap(config))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("127.0.0.1:90920");
    }
}
