// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import io.tidemark.client.admin.Admin;
import io.tidemark.console.http.ConsoleServer;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.view.Routes;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The console's first screen on a standby, and on a cluster across two sites. Needs build/install-browser. */
@Tag("full")
@Timeout(300)
class ConsoleSitesBrowserTest {
    @Test
    void aStandbyWithoutItsSourceIsNotHealthy() throws Exception {
        try (EmbeddedCluster source = EmbeddedCluster.of(1);
                EmbeddedCluster standby = EmbeddedCluster.of(1);
                Admin east = Admin.create(source.clientConfig());
                Admin west = Admin.create(standby.clientConfig())) {
            east.createTopic("orders", 1, 1, Map.of());
            west.mirrors()
                    .create(MirrorSpec.newBuilder()
                            .setName("dr")
                            .setSource(source.bootstrapServers())
                            .build());

            browse("standby", standby, source::kill);
        }
    }

    @Test
    void aLostSiteIsShownAsDown() throws Exception {
        EmbeddedCluster.Builder builder =
                EmbeddedCluster.builder().nodes(2).brokers(2).voters(1);
        Map.of(1, "east", 2, "west", 3, "east", 4, "west", 5, "third")
                .forEach((id, rack) -> builder.set(id, "broker.rack", rack));
        try (EmbeddedCluster cluster = builder.start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.alterConfigs("", Map.of("primary.rack", "east"), List.of()));
            admin.createTopic("orders", 4, 4, Map.of());

            browse("sites", cluster, cluster::kill);
        }
    }

    private static void browse(String scenario, EmbeddedCluster cluster, IntConsumer kill) throws Exception {
        try (ClusterSource source = new ClusterSource(cluster.clientConfig());
                ConsoleServer server = new ConsoleServer(0, Routes.of(source))) {
            ConsoleBrowserTest.browse(scenario, server.link().toString(), kill);
        }
    }
}
