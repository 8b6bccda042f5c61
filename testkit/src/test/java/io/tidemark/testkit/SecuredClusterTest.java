// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class SecuredClusterTest {
    @Test
    void onlyTheAdministratorHasRightsAtFirst() {
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(1);
                Admin admin = Admin.create(cluster.clientConfig());
                Admin alice = Admin.create(cluster.security().certificateConfig("alice"));
                Admin anonymous = Admin.create(cluster.security().anonymousConfig())) {
            admin.createTopic("payroll", 1, 1, Map.of());

            assertThat(admin.listTopics()).hasSize(1);
            assertThat(alice.listTopics()).isEmpty();
            assertThatThrownBy(() -> alice.createTopic("mine", 1, 1, Map.of())).hasMessageContaining("User:alice");
            assertThatThrownBy(anonymous::listTopics).isInstanceOf(TidemarkException.class);
            assertThat(cluster.faults()).isEmpty();
        }
    }
}
