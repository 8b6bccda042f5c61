// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus watches a cluster across two sites. */
@Tag("full")
@Timeout(300)
class SiteAlertsTest {
    private static final List<String> RACKS = List.of("east", "west", "east", "west", "third");

    @Test
    void aLostSiteRaisesItsAlertAndALostBrokerDoesNot(@TempDir Path directory) throws IOException {
        List<Integer> ports = FreePorts.take(RACKS.size());
        EmbeddedCluster.Builder plan =
                EmbeddedCluster.builder().nodes(2).brokers(2).voters(1);
        for (int id = 1; id <= RACKS.size(); id++) {
            plan.set(id, "broker.rack", RACKS.get(id - 1))
                    .set(id, "metrics.listener", "127.0.0.1:" + ports.get(id - 1));
        }
        try (EmbeddedCluster cluster = plan.start();
                Prometheus prometheus = new Prometheus(directory, ports, "");
                Admin admin = Admin.create(cluster.clientConfig())) {
            ProcessCluster.await("primary.rack is set", Prometheus.LIMIT, () -> declaresSites(admin));
            admin.createTopic("orders", 2, 4, Map.of());

            cluster.kill(4);
            prometheus.await("tidemark_cluster_partitions_under_replicated == 2");
            assertThat(prometheus.query("tidemark_cluster_partitions_one_site > 0"))
                    .isEmpty();

            cluster.kill(2);
            prometheus.awaitFiring("PartitionsInOneSite");
        }
    }

    /** A new cluster is ready before it knows the racks of its voters. */
    private static boolean declaresSites(Admin admin) {
        try {
            admin.alterConfigs("", Map.of("primary.rack", "east"), List.of());
            return true;
        } catch (TidemarkException notYet) {
            return false;
        }
    }
}
