// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands create files, at which the test stops and starts an in-process broker. */
@Tag("full")
@Timeout(240)
class RealStopDrillTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void onlyABrokerThatRestartsPassesAndAnUnsafeStopIsNeverRun(@TempDir Path directory) {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(
                        3, Map.of("broker.session.timeout.ms", "3000", "broker.stall.timeout.ms", "0"));
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("orders", 3, 3, Map.of());
            String stop = "touch " + directory + "/stop-{id}";
            String start = "touch " + directory + "/start-{id}";

            CommandRun failed = drill(cluster, admin, "exit 7", start + "-anyway");
            assertThat(failed.exitCode()).isEqualTo(1);
            assertThat(failed.err()).contains("--stop-command exited with 7");
            assertThat(directory.resolve("start-2-anyway")).exists();

            CommandRun idle = drill(cluster, admin, "true", "true");
            assertThat(idle.exitCode()).isEqualTo(3);
            assertThat(idle.err()).contains("did not restart");

            CompletableFuture<CommandRun> running =
                    CompletableFuture.supplyAsync(() -> drill(cluster, admin, stop, start));
            Polling.await().atMost(PATIENCE).until(() -> Files.exists(directory.resolve("stop-2")));
            cluster.stop(2);
            Polling.await().atMost(PATIENCE).until(() -> Files.exists(directory.resolve("start-2")));
            cluster.start(2);
            CommandRun real = running.join();
            assertThat(real.exitCode()).as(real.out() + real.err()).isZero();
            assertThat(real.out()).contains("confirmed by a new broker epoch", " 0 lost");

            admin.createTopic("strict", 1, 3, Map.of("min.insync.replicas", "3"));
            assertThat(drill(cluster, admin, stop + "-unsafe", start).err()).contains("not safe");
            assertThat(directory.resolve("stop-2-unsafe")).doesNotExist();
        }
    }

    private static CommandRun drill(EmbeddedCluster cluster, Admin admin, String stop, String start) {
        Polling.await()
                .atMost(PATIENCE)
                .until(() -> new Diagnostics(admin).health().isEmpty());
        return CommandRun.of(
                new NetworkClients(),
                "drill",
                "leader-loss",
                "--broker",
                "2",
                "--duration",
                "8s",
                "--yes",
                "--stop-command",
                stop,
                "--start-command",
                start,
                "--bootstrap-server",
                cluster.bootstrapServers());
    }
}
