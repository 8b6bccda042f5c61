// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code consume} leaves out no record without reporting it. */
@Tag("ci")
@Timeout(30)
class CompleteReadsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(
            1, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    @ParameterizedTest
    @CsvSource({
        "committed, true, --from earliest, before open after",
        "aborted, false, --from earliest, before after",
        "last, true, --last 1, after",
        "offset, true, --from 2, after",
        "range, true, --from 1 --before 2, open",
        "abortedRange, false, --before 2, before"
    })
    void waitsForATransactionThatWasOpenAtItsStart(String topic, boolean commits, String start, String expected) {
        try (TransactionalProducer open = holdBack(topic)) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(() -> TidemarkCommand.commandLine(
                            new Session(new Terminal(out, err, false, false), new NetworkClients()))
                    .execute(words("consume " + topic + " " + start)));
            Polling.await().until(() -> exitCode.isDone() || err.toString(UTF_8).contains("waiting"));
            write(topic, "later");
            if (commits) {
                open.commit();
            } else {
                open.abort();
            }

            assertThat(exitCode.join()).isZero();
            assertThat(out.toString(UTF_8).lines()).containsExactly(expected.split(" "));
        }
    }

    @Test
    void exitsWith3IfTheTransactionStaysOpen() {
        try (TransactionalProducer open = holdBack("stuck")) {
            CommandRun run = run("consume stuck --transaction-wait 0");

            assertThat(run.exitCode()).isEqualTo(3);
            assertThat(run.out()).isEqualTo("before\n");
            assertThat(run.err()).contains("incomplete", "stuck-0", "tidemark transaction list");
            open.abort();
        }
    }

    @Test
    void doesNotWaitForRecordsThatItWouldNotPrint() {
        try (TransactionalProducer open = holdBack("enough")) {
            for (String options :
                    new String[] {"--max 1", "--before 1", "--from latest", "--isolation-level read_uncommitted"}) {
                CommandRun run = run("consume enough " + options);

                assertThat(run.exitCode()).isZero();
                assertThat(run.err()).isEmpty();
            }
            open.abort();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-1", "2 --follow", "2 --group g", "2 --share g", "2 --last 1", "2 --repo r", "2 --retracted r"})
    void refusesAnEndThatItWouldIgnore(String options) {
        CommandRun run = run("consume any --before " + options);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).containsPattern("--before (cannot|must)");
    }

    @Test
    void aGroupThatRetentionOvertookContinuesAtTheLogStartEvenWithFromLatest() {
        run("topic create behind --partitions 1");
        write("behind", "a", "b", "c", "d");
        assertThat(run("consume behind --group slow --max 1").out()).isEqualTo("a\n");
        try (Admin admin = Admin.create(CLUSTER.clientConfig())) {
            admin.deleteRecords(Map.of(new TopicPartition("behind", 0), 2L));
        }

        assertThat(run("consume behind --group slow --from latest --max 2").out())
                .isEqualTo("c\nd\n");
    }

    @Test
    void aNewGroupWithFromLatestPrintsOnlyNewRecords() {
        run("topic create fresh --partitions 1");
        write("fresh", "old");
        CompletableFuture<CommandRun> run =
                CompletableFuture.supplyAsync(() -> run("consume fresh --group fresh --from latest --max 1"));
        Polling.await().until(() -> {
            write("fresh", "new");
            return run.isDone();
        });

        assertThat(run.join().out()).isEqualTo("new\n");
    }

    @Test
    void commandsShowTheClientsWarningThatItsPositionLeftTheLog() throws JoranException, ClassNotFoundException {
        LoggerContext logging = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(logging);
        configurator.doConfigure(getClass().getResource("/tidemark-client-logback.xml"));

        assertThat(logging.getLogger(Class.forName("io.tidemark.client.consumer.FetchDecisions"))
                        .isWarnEnabled())
                .isTrue();
        logging.stop();
    }

    /** Writes "before", then "open" in a transaction that stays open, and then "after". */
    private static TransactionalProducer holdBack(String topic) {
        run("topic create " + topic + " --partitions 1");
        write(topic, "before");
        TransactionalProducer open =
                TransactionalProducer.create(CLUSTER.clientConfig().with("transactional.id", topic));
        open.begin();
        open.send(ProducerRecord.of(topic, null, "open".getBytes(UTF_8))).join();
        write(topic, "after");
        return open;
    }

    private static void write(String topic, String... values) {
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            for (String value : values) {
                producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8)))
                        .join();
            }
        }
    }

    private static CommandRun run(String command) {
        return CommandRun.of(new NetworkClients(), words(command));
    }

    private static String[] words(String command) {
        return (command + " --bootstrap-server " + CLUSTER.bootstrapServers()).split(" ");
    }
}
