// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.source.ClusterSource;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(180)
class StartingNodeTest {
    @Test
    void aBrokerThatStartsWithoutAQuorumDoesNotMakeTopicsLookDeleted() {
        try (EmbeddedCluster cluster =
                EmbeddedCluster.builder().nodes(1).brokers(1).start()) {
            ClientConfig config = cluster.clientConfig().with("default.api.timeout.ms", "3000");
            try (Admin admin = Admin.create(config);
                    ClusterSource source = new ClusterSource(config)) {
                try (Admin patient = Admin.create(cluster.clientConfig())) {
                    patient.createTopic("orders", 1, 2, Map.of());
                }
                assertThat(source.topics().values())
                        .anyMatch(topic -> topic.name().equals("orders"));
                List.of(1, 2).forEach(cluster::kill);
                cluster.start(2);

                assertThatThrownBy(source::topics).isInstanceOf(TidemarkException.class);
                assertThatThrownBy(admin::listTopics).hasMessageContaining("quorum");
                assertThatThrownBy(() -> admin.describeTopics(List.of())).hasMessageContaining("quorum");
                assertThat(new Diagnostics(admin).health())
                        .anyMatch(finding -> finding.code() == FindingCode.QUORUM_NO_LEADER);

                cluster.start(1);
                cluster.awaitReady();
                assertThat(source.topics().values())
                        .anyMatch(topic -> topic.name().equals("orders"));
            }
        }
    }
}
