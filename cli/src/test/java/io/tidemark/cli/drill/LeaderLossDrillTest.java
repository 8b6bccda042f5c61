// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.DrillAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("ci")
class LeaderLossDrillTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static EmbeddedCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        // The drill refuses an unhealthy cluster, and a busy machine can delay a heartbeat by the default timeout.
        cluster = EmbeddedCluster.of(3, Map.of("broker.session.timeout.ms", "3000", "broker.stall.timeout.ms", "0"));
        admin = Admin.create(cluster.clientConfig());
        admin.createTopic("orders", 3, 3, Map.of());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void awaitHealth() {
        await(() -> new Diagnostics(admin).health().isEmpty());
    }

    private static CommandRun execute(String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }

    /** The doctor reports errors until every node has seen the end of the outage. */
    private static void awaitDoctor(String text) {
        await(() -> {
            CommandRun run = execute("doctor orders");
            return run.exitCode() == 0 && run.out().contains(text);
        });
    }

    private CommandRun run(int exitCode, String command) {
        CommandRun run = execute(command);
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return run;
    }

    @Test
    void aMissedBudgetExitsWith3AndNothingIsLostOrLeftBehind() {
        JsonObject report = JsonParser.parseString(
                        run(3, "drill leader-loss --duration 4s --max-pause 500ms --yes -o json")
                                .out())
                .getAsJsonObject();

        assertThat(report.get("problems").toString()).contains("the pause exceeds 500 ms");
        assertThat(report.get("acknowledged").getAsInt()).isPositive();
        assertThat(List.of("lost", "duplicated", "reordered", "errors"))
                .allMatch(key -> report.get(key).getAsInt() == 0);
        assertThat(report.get("fullIsrMs").isJsonNull()).isFalse();
        awaitDoctor("failed a leader-loss drill");
        await(() -> admin.listTopics().size() == 1);
        assertThat(admin.listDeletedTopics()).isEmpty();
    }

    @Test
    @Tag("full")
    void aPassIsRecordedForTheDoctor() {
        assertThat(run(0, "drill leader-loss --broker 1 --yes").out()).contains("passed", " 0 lost");
        awaitDoctor("'tidemark drill leader-loss' passed");
    }

    @Test
    @Tag("full")
    void anAbandonedDrillEndsWithoutAQuorumAndTheNextControllerDeletesItsTopic() {
        abandon(1, 8_000);
        cluster.kill(2);
        cluster.kill(3);
        NodeAddress silent = NodeAddress.parse(cluster.bootstrapServers().split(",", -1)[0]);
        await(() -> admin.answers(silent));
        await(() -> run(3, "cluster health").out().contains("this view is stale"));
        cluster.start(2);
        cluster.start(3);
        cluster.awaitReady();
        await(() -> admin.listTopics().size() == 1);
    }

    @Test
    @Tag("full")
    void aSecondFailureEndsTheOutage() {
        ChangeDrillRequest.Builder drill = abandon(3, 120_000);
        cluster.kill(2);
        await(() -> !isFenced(3));
        // The drill itself has not expired.
        admin.changeDrill(drill.setAction(DrillAction.DRILL_ACTION_RENEW).build());
        cluster.start(2);
        cluster.awaitReady();
        admin.changeDrill(drill.setAction(DrillAction.DRILL_ACTION_FINISH).build());
    }

    @Test
    @Tag("full")
    void theDrillAndTheDoctorWorkOnASecuredCluster(@TempDir Path directory) throws IOException {
        try (EmbeddedCluster secured = EmbeddedCluster.secure(3)) {
            Path settings = Files.write(
                    Files.createTempFile(directory, "client", ".properties"),
                    secured.clientConfig().values().entrySet().stream()
                            .map(Object::toString)
                            .toList());
            String options = " --bootstrap-server " + secured.bootstrapServers() + " --client-config-file " + settings;
            for (String command : List.of("drill leader-loss --yes", "doctor")) {
                CommandRun run = CommandRun.of(new NetworkClients(), (command + options).split(" "));
                assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
                assertThat(run.out()).doesNotContain("did not report", "without TLS");
            }
        }
    }

    private static ChangeDrillRequest.Builder abandon(int brokerId, int outageMs) {
        var drill = ChangeDrillRequest.newBuilder()
                .setDrillId(Uuids.toBytes(UUID.randomUUID()))
                .setBrokerId(brokerId)
                .setOutageMs(outageMs);
        admin.changeDrill(drill.setAction(DrillAction.DRILL_ACTION_PREPARE).build());
        admin.changeDrill(drill.setAction(DrillAction.DRILL_ACTION_START).build());
        await(() -> isFenced(brokerId));
        return drill;
    }

    private static boolean isFenced(int brokerId) {
        return admin.describeCluster().getBrokers(brokerId - 1).getFenced();
    }

    private static void await(BooleanSupplier condition) {
        Polling.await()
                .pollInterval(Duration.ofMillis(20))
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(condition::getAsBoolean);
    }
}
