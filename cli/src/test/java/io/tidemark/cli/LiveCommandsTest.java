// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands against two real nodes in this process. Each test has its own topic and group. */
@Timeout(90)
class LiveCommandsTest {
    private static EmbeddedCluster cluster;

    private final Path file;

    LiveCommandsTest(@TempDir Path directory) {
        file = directory.resolve("input");
    }

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(
                2, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private String[] words(String command) {
        return Stream.of((command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "))
                .map(word -> word.equals("FILE") ? file.toString() : word)
                .toArray(String[]::new);
    }

    private CommandRun run(int exitCode, String command) {
        CommandRun run = CommandRun.of(new NetworkClients(), words(command));
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }

    /** Creates a topic whose values are their offsets. */
    private void fill(String topic, int count) throws IOException {
        run(0, "topic create " + topic + " --replication-factor 1");
        Files.write(file, IntStream.range(0, count).mapToObj(String::valueOf).toList());
        run(0, "produce " + topic + " -f FILE");
    }

    @Test
    void limitsOnConnectionsAreCheckedAndStored() {
        run(0, "config set --broker 2 max.connections.per.ip=4321");
        // Another broker may respond, which learns of the change a moment later.
        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                        run(0, "config describe --limits").out())
                .containsPattern("broker.2.max.connections.per.ip +4321"));
        run(2, "config describe --limits --topic orders");
        run(0, "config set --broker 2 --remove max.connections.per.ip");
        assertThat(run(1, "config set max.connections.per.ip=0").err()).contains("no client can connect");
        assertThat(run(1, "config set --broker 7 max.connections=9").err()).contains("not registered");
        run(2, "config set --broker 2 retention.ms=1");
    }

    @Test
    void commandsShowAndAbortATransactionAndReadsEndBeforeIt() throws IOException {
        fill("held", 2);
        try (TransactionalProducer producer = TransactionalProducer.create(
                cluster.clientConfig().with("transactional.id", "shop").with("transaction.timeout.ms", "10m"))) {
            producer.begin();
            producer.send(ProducerRecord.of("held", null, "open".getBytes(StandardCharsets.UTF_8)))
                    .join();

            assertThat(run(3, "consume held --transaction-wait 0").out()).isEqualTo("0\n1\n");
            assertThat(run(0, "consume held --isolation-level read_uncommitted").out())
                    .isEqualTo("0\n1\nopen\n");
            awaitOutput("topic offsets held -o json", "\"highWatermark\": 3", "\"lastStableOffset\": 2");
            awaitOutput("transaction list --older-than 0", "shop", "ongoing");
            awaitOutput("transaction describe shop", "ongoing", "Partitions: held-0");
            awaitOutput("transaction describe shop -o json", "\"state\": \"ongoing\"", "\"topic\": \"held\"");
            assertThat(run(2, "transaction abort shop").err()).contains("--yes");

            assertThat(run(0, "transaction abort shop --yes -o json").out()).contains("\"aborted\": true");
        }

        awaitOutput("transaction list -o json", "\"state\": \"complete-abort\"", "\"openMs\": null");
        assertThat(run(1, "transaction abort shop --yes").err()).contains("not ongoing");
        run(1, "transaction describe unknown");
        awaitOutput("topic offsets held -o json", "\"lastStableOffset\": 4");
        assertThat(run(0, "consume held").out()).isEqualTo("0\n1\n");
        assertThat(run(0, "consume held --last 1").out()).isEqualTo("1\n");
    }

    /** Any node may serve a command, and it may not have the latest metadata yet. */
    private void awaitOutput(String command, String... parts) {
        Polling.await().untilAsserted(() -> assertThat(run(0, command).out()).contains(parts));
    }

    @Test
    void aGroupCommitsExactlyWhatWasPrinted() throws IOException {
        fill("exact", 1_200);

        CommandRun full = CommandRun.writingTo(
                OutputFailureTest.FULL_DISK, new NetworkClients(), words("consume exact --group exact"));

        assertThat(full.exitCode()).isEqualTo(1);
        assertThat(run(0, "consume exact --group exact --max 600").out())
                .startsWith("0\n")
                .hasLineCount(600);
        assertThat(run(0, "consume exact --group exact --max 1 --from EARLIEST").out())
                .isEqualTo("600\n");
    }

    @Test
    void aTopicIsRenamedHeldAndMadeReadOnly() throws IOException {
        fill("before", 2);
        run(0, "topic rename before after");
        run(0, "topic hold after");
        run(2, "topic set-state after mirror");
        run(0, "topic set-state after read-only");
        assertThat(run(0, "topic describe after").out()).contains("State: read-only  Cleanup: held");
        run(1, "produce after -f FILE");

        run(0, "topic release after");
        run(0, "topic set-state after writable");
        assertThat(run(0, "topic describe after -o json").out()).doesNotContain("status");
        assertThat(run(0, "consume after --from 0").out()).isEqualTo("0\n1\n");
    }

    @Test
    void aGroupReportsAMissingTopic() {
        assertThat(run(0, "consume typo --group typo --max 0").err()).contains("topic typo does not exist");
    }

    @Test
    void offsetsOutsideTheLogAreReported() throws IOException {
        fill("range", 6);
        run(2, "topic trim range --before -1 --yes");
        run(0, "topic trim range --before 4 --yes");

        CommandRun early = run(0, "consume range --from 0");
        assertThat(early.out()).isEqualTo("4\n5\n");
        assertThat(early.err()).contains("before the start of range-0; using 4");
        assertThat(run(0, "consume range --from 1769860800000").err()).contains("past the end", "2026-01-31T12:00:00Z");
        assertThat(run(0, "group reset range --topic range --to 1769860800000 --dry-run")
                        .err())
                .contains("past the end");
        assertThat(run(0, "consume range --last 1").out()).isEqualTo("5\n");
        assertThat(run(0, "consume range --last 5").out()).isEqualTo("4\n5\n");
    }

    @Test
    @Tag("ci")
    void aResetFileIsValidatedFilteredAndClamped() throws IOException {
        fill("reset", 10);
        Files.writeString(file, "reset,0,999\nrest,0,5\n");

        assertThat(run(1, "group reset reset --from-file FILE --yes").err()).contains("line 2", "\"rest\"");
        run(1, "group describe reset");
        assertThat(run(0, "group reset reset --from-file FILE --topic reset --yes")
                        .err())
                .contains("using 10");
        assertThat(run(0, "group describe reset -o json").out()).contains("\"committed\": 10,");
    }

    @Test
    @Tag("ci")
    void perfRecordsShowUpInOffsetsAndSurviveAReplicationFactorChange() {
        run(0, "topic create perf --replication-factor 1");

        assertThat(run(0, "perf produce perf --records 200 --record-size 1KB --rate 5000 -o json")
                        .out())
                .contains("\"records\": 200,", "\"bytes\": 200000,", "\"p99\"");
        assertThat(run(0, "topic offsets perf").out()).containsPattern("perf +0 +[12] +0 +200 +2\\d{5} +200\n");
        assertThat(run(0, "topic alter perf --replication-factor 2").out()).containsPattern("Replicas: \\[., .]");
        assertThat(run(0, "perf consume perf").out()).startsWith("200 records in ");
        assertThat(run(1, "perf consume perf --records 201 --timeout 1ms").err())
                .contains("no record arrived");
        assertThat(run(1, "perf produce perf --record-size 2MB").err()).contains("a write failed");
    }
}
