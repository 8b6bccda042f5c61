// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class SiteCommandsTest {
    private static final List<String> RACKS = List.of("east", "west", "east", "west", "third");
    private static final String ONE_SITE = "tidemark_cluster_partitions_one_site ";

    @Test
    @Tag("full")
    void aDrillProvesThatASiteCanBeLost() {
        try (EmbeddedCluster cluster = plan().start()) {
            declareSites(cluster);

            CommandRun drill = run(cluster, "drill leader-loss --rack east --yes");
            assertThat(drill.exitCode()).as(drill.out() + drill.err()).isZero();
            assertThat(drill.out()).contains("east with the brokers [1, 3]", " 0 lost");
        }
    }

    @Test
    @Tag("ci")
    void theDiagnosticsFollowTheLossOfASite() throws IOException {
        String metrics = "127.0.0.1:" + FreePorts.take(1).get(0);
        try (EmbeddedCluster cluster =
                plan().set(1, "metrics.listener", metrics).start()) {
            declareSites(cluster);
            awaitMetrics(metrics, ONE_SITE + "0.0");

            cluster.kill(4);
            await(cluster, "broker can-stop 2", 3, "would have no in-sync replica in site west");
            awaitMetrics(metrics, "tidemark_cluster_partitions_under_replicated 2.0", ONE_SITE + "0.0");

            cluster.kill(2);
            assertThat(await(cluster, "cluster health", 3, "has lost site west"))
                    .doesNotContain("orders");
            awaitMetrics(metrics, ONE_SITE + "2.0");
            assertThat(run(cluster, "doctor orders").out())
                    .contains("orders")
                    .doesNotContain("either would continue alone");
        }
    }

    private static EmbeddedCluster.Builder plan() {
        // The drill refuses an unhealthy cluster, and a busy machine can delay a heartbeat by the default timeout.
        EmbeddedCluster.Builder plan = EmbeddedCluster.builder()
                .nodes(2)
                .brokers(2)
                .voters(1)
                .settings(Map.of("broker.session.timeout.ms", "3000", "broker.stall.timeout.ms", "0"));
        for (int id = 1; id <= RACKS.size(); id++) {
            plan.set(id, "broker.rack", RACKS.get(id - 1));
        }
        return plan;
    }

    private static void declareSites(EmbeddedCluster cluster) {
        await(cluster, "config set primary.rack=east", 0, "");
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("orders", 2, 4, Map.of());
        }
        await(cluster, "doctor orders", 0, "either would continue alone; a lost cluster is not covered");
        await(cluster, "cluster health", 0, "healthy");
    }

    private static void awaitMetrics(String address, String... lines) {
        Polling.await().untilAsserted(() -> {
            try (InputStream page =
                    URI.create("http://" + address + "/metrics").toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8).lines())
                        .contains(lines);
            }
        });
    }

    private static CommandRun run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }

    private static String await(EmbeddedCluster cluster, String command, int exitCode, String text) {
        AtomicReference<String> last = new AtomicReference<>();
        Polling.await().pollInterval(Duration.ofMillis(100)).untilAsserted(() -> {
            CommandRun run = run(cluster, command);
            last.set(run.out());
            assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
            assertThat(run.out()).contains(text);
        });
        return String.valueOf(last.get());
    }
}
