// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores through the commands, on a real cluster and a directory. */
class RestoreCommandsTest {
    private final Path directory;
    private String bootstrap = "";

    RestoreCommandsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private CommandRun run(int exitCode, String command) {
        String[] words = Stream.of((command + bootstrap).split(" "))
                .map(word -> word.startsWith("%")
                        ? directory.resolve(word.substring(1)).toString()
                        : word)
                .toArray(String[]::new);
        CommandRun run = CommandRun.of(new NetworkClients(), words);
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }

    private void produce(String... lines) throws IOException {
        Files.write(directory.resolve("input"), List.of(lines));
        run(0, "produce orders -f %input");
    }

    @Test
    void aTopicAndItsGroupReturnToTheTimeBeforeABadWrite() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"))) {
            bootstrap = " --bootstrap-server " + cluster.bootstrapServers();
            run(0, "topic create orders");
            produce("a", "b", "c");
            run(0, "consume orders --group billing --max 1");
            String restore = "backup restore --repo %repo --to-time " + System.currentTimeMillis();
            assertThat(run(0, "doctor").out()).contains("topic orders: has no recorded backup");
            produce("bad");
            run(0, "consume orders --group billing --max 3");
            assertThat(run(3, "backup run --repo %repo --topic orders --topic debts -o json")
                            .out())
                    .containsSubsequence("lastRestorableMs", "findings", "FILTER_MATCHES_NOTHING", "error", "debts");
            run(0, "backup run --repo %repo");
            assertThat(run(0, "backup restore-acls --repo %repo --yes").err()).contains("has no ACLs");

            assertThat(run(3, "drill restore --repo %repo --max-recovery-time 0")
                            .out())
                    .contains("all hashes match", "Missed:");
            assertThat(run(0, "doctor").out())
                    .contains("is backed up until", "passed a restore drill")
                    .doesNotContain("restore-drill.");
            assertThat(run(1, "drill restore --repo %repo --replication-factor 2 -o json")
                            .out())
                    .containsSubsequence("refusals", "TOO_FEW_BROKERS", "error");
            Files.createDirectory(directory.resolve("empty"));
            for (String command : List.of("backup", "drill")) {
                assertThat(run(1, command + " restore --repo %empty -o json").out())
                        .containsSubsequence("refusals", "REPOSITORY_NOT_FOUND", "error");
            }
            assertThat(run(1, restore + " --yes").err()).contains("orders already exists");
            assertThat(run(1, restore + " -o json").out())
                    .containsSubsequence("refusals", "TOPIC_EXISTS", "error", "orders");
            assertThat(run(0, restore + " --replace -o json").out())
                    .contains("\"restored\": false", "orders.replaced-");
            assertThat(run(0, restore + " --replace --yes").out())
                    .contains("Restored 3 records", "topic release orders");

            produce("d");
            assertThat(run(0, "consume orders --group billing --max 3").out()).isEqualTo("b\nc\nd\n");
        }
    }

    @Test
    @Tag("ci")
    void aTransactionThatWasOpenAtTheRestoredTimeIsListedWithItsFirstOffset() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("transaction.state.log.num.partitions", "1"));
                TransactionalProducer producer =
                        TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "shop"))) {
            bootstrap = " --bootstrap-server " + cluster.bootstrapServers();
            run(0, "topic create orders --partitions 1");
            produce("a");
            producer.begin();
            producer.send(ProducerRecord.of("orders", null, new byte[1])).join();
            produce("b");
            String restore = "backup restore --repo %repo --yes --to-time " + System.currentTimeMillis();
            produce("bad");
            producer.commit();
            run(0, "backup run --repo %repo");

            assertThat(run(0, restore + " --rename orders=copy -o json").out()).contains("\"discardedFromOffset\": 1");
            assertThat(run(0, restore + " --replace").out()).containsPattern("FROM +END\\Rorders +0 +1 +3\\R");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--to-time yesterday, must be a time",
        "--to-time 1800000000, must be a time",
        "--to-time 1969-01-01, before 1970",
        "--by record-time, requires --to-time",
        "--by luck, arrival-time or record-time",
        "--rename a, OLD=NEW",
        "--rename a=b/c, not a valid topic name",
        "--rename a=b --rename a=c, renamed twice",
        "--to-offset a=1, TOPIC:PARTITION=END",
        "--replication-factor 0, at least 1"
    })
    void invalidOptionsAreRejectedBeforeAnythingIsOpened(String options, String message) {
        assertThat(run(2, "backup restore --repo %repo " + options).err()).contains(message);
    }

    @Test
    @Tag("ci")
    @Timeout(120)
    void aSingleRunOutlastsItsTimeoutForAnOpenTransactionOnlyIfAsked() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("transaction.state.log.num.partitions", "1"));
                TransactionalProducer producer =
                        TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "shop"))) {
            bootstrap = " --bootstrap-server " + cluster.bootstrapServers();
            run(0, "topic create orders --partitions 1");
            producer.begin();
            producer.send(ProducerRecord.of("orders", null, new byte[1])).join();
            String backup = "backup run --timeout 3s --repo ";
            CompletableFuture<CommandRun> waiting =
                    CompletableFuture.supplyAsync(() -> run(0, backup + "%repo --transaction-wait 1h"));

            assertThat(run(1, backup + "%other --transaction-wait 1s").err()).contains("made no progress");
            assertThat(run(1, backup + "%other").err()).contains("made no progress");
            assertThat(waiting).isNotDone();
            producer.commit();

            assertThat(waiting.join().out()).contains("1 new record");
            assertThat(waiting.join().err()).contains("waits for an open transaction");
        }
    }
}
