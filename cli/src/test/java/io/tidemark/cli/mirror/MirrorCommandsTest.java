// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The mirror commands against two clusters. */
@Timeout(180)
class MirrorCommandsTest {
    private static EmbeddedCluster east;
    private static EmbeddedCluster west;

    @BeforeAll
    static void start() {
        east = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
        west = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        west.close();
        east.close();
    }

    @Test
    void theRunbookKeepsTheUnmirroredRecords() {
        link("orders", "orders");
        assertThat(run(west, 0, "mirror list")).containsPattern("orders .* mirroring +yes");
        awaitOutput(east, "doctor orders", "survives the loss of this cluster");
        assertThat(run(west, 0, "doctor orders")).contains("survives the loss of source cluster");
        run(west, 0, "mirror pause orders");
        awaitOutput(west, "mirror describe orders", "orders-0 +paused");
        run(west, 3, "mirror describe orders --max-recovery-point 1h");
        write(east, "orders", "unmirrored");

        JsonObject plan = json(run(west, 2, "mirror failover orders -o json"));
        assertThat(plan.get("executed").getAsBoolean()).isFalse();
        assertThat(plan.getAsJsonArray("steps")).isNotEmpty();
        assertThat(run(west, 0, "mirror failover orders --yes"))
                .contains("Plan for", "paused", "Completed the failover");
        write(west, "orders", "second");

        assertThat(run(west, 0, "mirror failback orders --yes"))
                .containsPattern("orders-0 +1 +2 +1 +orders.diverged.1");
        assertThat(run(east, 0, "consume orders.diverged.1 --partition 0 --from 1"))
                .isEqualTo("unmirrored\n");
        JsonObject back = json(run(east, 0, "mirror switchover orders --no-reverse --yes -o json"));
        assertThat(back.getAsJsonObject("after").get("state").getAsString()).isEqualTo("switched-over");
        assertThat(run(east, 0, "consume orders --from earliest")).isEqualTo("first\nsecond\n");
    }

    @Test
    @Tag("full")
    void aDrillLeavesTheLinkUnchangedAndNothingBehind() {
        link("real", "real|tidemark-.*");
        run(west, 0, "mirror alter real --exclude-topic tidemark-.* --exclude-group tidemark-.*");

        JsonObject report = json(run(west, 0, "drill failover real --partitions 2 --records 100 -o json"));

        assertThat(report.get("passed").getAsBoolean()).isTrue();
        assertThat(report.get("verifiedRecords").getAsLong())
                .isGreaterThan(report.get("acknowledgedRecords").getAsLong()
                        - report.get("lostRecords").getAsLong());
        awaitOutput(east, "doctor real", "failover 0 min ago");
        awaitOutput(west, "doctor real", "failover 0 min ago");
        assertThat(run(west, 3, "drill failover real --partitions 1 --records 1 --max-recovery-time 0"))
                .contains("Recovery time");
        assertThat(run(west, 1, "drill failover real --source " + west.bootstrapServers()))
                .isEmpty();
        for (String kind : List.of("topic", "group", "mirror")) {
            assertThat(run(east, 0, kind + " list") + run(west, 0, kind + " list"))
                    .doesNotContain("tidemark-drill");
        }
        run(west, 0, "mirror describe real --max-recovery-point 1h");
    }

    @Test
    @Tag("full")
    void aLinkThatRedirectsClientsCanBeDrilled() {
        link("followed", "followed");
        run(west, 0, "mirror alter followed --redirect-clients");

        JsonObject report = json(run(west, 0, "drill failover followed --partitions 1 --records 10 -o json"));

        assertThat(report.get("passed").getAsBoolean()).isTrue();
        assertThat(run(west, 0, "mirror describe followed")).contains("Clients");
    }

    @Test
    @Tag("ci")
    void aSwitchThatRedirectsNamesTheLibrariesThatFollow() {
        try (EmbeddedCluster from = EmbeddedCluster.of(1, Map.of());
                EmbeddedCluster to = EmbeddedCluster.of(1, Map.of())) {
            run(from, 0, "topic create moved --partitions 1");
            run(to, 0, "mirror create dr --redirect-clients --sync-interval 50ms --source " + from.bootstrapServers());
            awaitOutput(to, "mirror describe dr", "moved-0 +copying +0 +0 +0 +\\d");

            assertThat(run(to, 0, "mirror switchover dr --no-reverse --yes"))
                    .contains("sends running producers", "Restart those that use neither Kafka's Java client");
        }
    }

    @Test
    @Tag("full")
    void aLinkCanBeAlteredResyncedAndDeleted() {
        link("logs", "logs");
        assertThat(json(run(west, 0, "mirror alter logs --throttle 1MiB/s -o json"))
                        .get("throttleBytesPerSecond")
                        .getAsLong())
                .isEqualTo(1 << 20);
        run(west, 0, "mirror pause logs");
        assertThat(run(west, 0, "mirror resume logs -o json")).contains("mirroring");
        run(west, 0, "mirror resync logs --topic logs --yes");
        awaitOutput(west, "mirror describe logs", "logs-0 +copying +1 ");

        assertThat(run(west, 0, "mirror abort logs --yes")).contains("no switchover is in progress");
        run(west, 0, "mirror pause logs --topic logs");
        awaitOutput(west, "mirror describe logs", "logs-0 +paused");
        run(west, 0, "mirror resume logs --topic logs");
        run(west, 0, "mirror alter logs --exclude-topic l.* --exclude-group test");
        assertThat(run(west, 0, "mirror describe logs")).contains("logs except l.* (0 found)", "except test");
        run(west, 0, "mirror alter logs --exclude-topic=");
        awaitOutput(west, "mirror describe logs", "logs-0 +copying +1 ");
        run(west, 0, "mirror split logs --topic logs --into single");
        awaitOutput(west, "mirror describe single", "logs-0 +copying +1 ");
        run(west, 0, "mirror delete single --yes");

        run(west, 2, "mirror delete logs");
        run(west, 0, "mirror delete logs --yes");

        assertThat(run(west, 0, "mirror list")).doesNotContain("logs");
        assertThat(run(west, 0, "consume logs.diverged.1 --from earliest")).isEqualTo("first\n");
    }

    @Test
    @Tag("full")
    void aTopicThatLeavesItsLinkWithoutAFailoverCanShowPartsOfTransactions() {
        link("ledger", "ledger");
        assertThat(execute(west, "mirror delete ledger --dry-run").err()).doesNotContain("transaction");
        try (TransactionalProducer producer =
                TransactionalProducer.create(east.clientConfig().with("transactional.id", "teller"))) {
            producer.begin();
            producer.send(ProducerRecord.of("ledger", null, "debit".getBytes(StandardCharsets.UTF_8)))
                    .join();
            producer.commit();
        }
        awaitOutput(west, "consume ledger --from earliest", "debit");

        assertThat(execute(west, "mirror delete ledger --dry-run").err()).contains("transaction can be torn");
        assertThat(execute(west, "mirror alter ledger --exclude-topic ledger").err())
                .contains("transaction can be torn");
        run(west, 0, "mirror delete ledger --yes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mirror create x --source WEST",
                "mirror create x --source EAST --topic (",
                "mirror failover missing --yes",
                "mirror alter x",
                "drill failover --partitions 0"
            })
    void badInputGetsOneErrorLine(String command) {
        CommandRun run = execute(
                west, command.replace("WEST", west.bootstrapServers()).replace("EAST", east.bootstrapServers()));

        assertThat(run.exitCode()).isIn(1, 2);
        assertThat(run.err())
                .startsWith("error: ")
                .doesNotContain("internal error")
                .hasLineCount(1);
    }

    /** Creates a topic with one record and a link of the same name, and waits for the copy. */
    private static void link(String name, String topics) {
        run(east, 0, "topic create " + name + " --partitions 1");
        write(east, name, "first");
        run(
                west,
                0,
                "mirror create " + name + " --topic " + topics + " --sync-interval 50ms --source "
                        + east.bootstrapServers());
        awaitOutput(west, "mirror describe " + name, name + "-0 +copying +1 +1 +0 +\\d");
    }

    private static void write(EmbeddedCluster cluster, String topic, String value) {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            producer.send(ProducerRecord.of(topic, null, value.getBytes(StandardCharsets.UTF_8)))
                    .join();
        }
    }

    private static void awaitOutput(EmbeddedCluster cluster, String command, String regex) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(45);
        String output;
        do {
            output = run(cluster, 0, command);
        } while (!Pattern.compile(regex).matcher(output).find() && System.nanoTime() - deadlineNanos < 0);
        assertThat(output).containsPattern(regex);
    }

    private static String run(EmbeddedCluster cluster, int exitCode, String command) {
        CommandRun run = execute(cluster, command);
        assertThat(run.exitCode()).as("%s: %s%s", command, run.out(), run.err()).isEqualTo(exitCode);
        return run.out();
    }

    private static CommandRun execute(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }

    private static JsonObject json(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }
}
