// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.Header;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.IdentifiedProducer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class RevertCommandTest {
    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(
                1,
                Map.of(
                        "offsets.topic.num.partitions",
                        "1",
                        "transaction.state.log.num.partitions",
                        "1",
                        "log.retention.check.interval.ms",
                        "100"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static CommandRun attempt(String line) {
        return CommandRun.of(
                new NetworkClients(), (line + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }

    private static String run(int exitCode, String line) {
        CommandRun run = attempt(line);
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run.out() + run.err();
    }

    /** To partition 1, with the value as a header. */
    private static void send(Producer producer, String topic, String key, String value) {
        byte[] bytes = FakeLog.bytes(value);
        producer.send(new ProducerRecord(
                        topic,
                        OptionalInt.of(1),
                        OptionalLong.empty(),
                        FakeLog.bytes(key),
                        bytes,
                        List.of(new Header("h", bytes))))
                .join();
    }

    private static Producer faulty() {
        return Producer.create(cluster.clientConfig().with("enable.idempotence", "false"));
    }

    @Test
    void appendsEarlierValuesOnceAndIgnoresAbortedOnes() {
        run(0, "topic create prices --partitions 2 --config cleanup.policy=compact");
        try (Producer good = Producer.create(cluster.clientConfig());
                Producer bad = faulty();
                TransactionalProducer aborting =
                        TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "t"))) {
            send(good, "prices", "a", "1");
            aborting.begin();
            send(aborting, "prices", "a", "aborted");
            aborting.abort();
            Stream.of("a", "b", "new").forEach(key -> send(bad, "prices", key, "bad"));
            send(good, "prices", "b", "2");
        }
        String revert = "topic revert prices --from -1h --to now --producer none";

        assertThat(run(0, revert)).containsPattern("prices-1 +2 +1 +1 +0").contains("Nothing was changed");
        assertThat(run(0, revert + " --yes")).contains("Reverted 2 keys.");
        assertThat(run(0, revert + " --yes -o json")).contains("\"keys\": 0");
        assertThat(run(0, "consume prices --partition 1 --from 7 -o json")
                        .lines()
                        .map(line -> line.substring(line.indexOf("\"key\""))
                                .replaceAll("\"producer=\\d+ read=7 origin=[-,\\d]+\"", "MARK")))
                .containsExactly(
                        "\"key\":\"a\",\"value\":\"1\",\"headers\":[{\"key\":\"h\",\"value\":\"1\"},{\"key\":\"tidemark.revert\",\"value\":MARK}]}",
                        "\"key\":\"new\",\"value\":null,\"headers\":[{\"key\":\"tidemark.revert\",\"value\":MARK}]}");
        run(0, "topic create events");
        assertThat(run(1, "topic revert events --from -1h --to now")).contains("topic retract");
    }

    @Test
    void warnsOfEarlierValuesThatAnotherProducerWroteInTheWindow() {
        run(0, "topic create limits --partitions 2 --config cleanup.policy=compact");
        try (Producer beforeRestart = Producer.create(cluster.clientConfig());
                Producer bad = faulty()) {
            send(beforeRestart, "limits", "a", "bad");
            send(bad, "limits", "a", "worse");
        }
        String revert = "topic revert limits --from -1h --to now";

        assertThat(run(0, revert + " --producer none")).containsPattern("producer \\d+ wrote .* in this window");
        assertThat(run(0, revert + " --producer none -o json")).containsPattern("\"producer \\d+ wrote");
        assertThat(run(0, revert)).doesNotContain("in this window");
    }

    @Test
    void aSecondRevertReplacesABadValueThatTheFirstHasAppended() {
        run(0, "topic create quotas --partitions 2 --config cleanup.policy=compact");
        long missed;
        try (Producer good = Producer.create(cluster.clientConfig());
                Producer beforeRestart = Producer.create(cluster.clientConfig());
                Producer bad = faulty()) {
            missed = ((IdentifiedProducer) beforeRestart).producerId();
            send(good, "quotas", "a", "good");
            send(beforeRestart, "quotas", "a", "bad");
            send(bad, "quotas", "a", "worse");
        }
        String revert = "topic revert quotas --from -1h --to now --yes --producer ";

        run(0, revert + "none");
        run(0, revert + missed);

        assertThat(run(0, "consume quotas --partition 1")).isEqualTo("good\ngood\n");
    }

    @Test
    void refusesKeysWhoseGoodValuesAreInAnotherPartition() {
        run(0, "topic create users --partitions 2 --config cleanup.policy=compact");
        try (Producer good = Producer.create(cluster.clientConfig());
                Producer bad = faulty()) {
            good.send(new ProducerRecord(
                            "users",
                            OptionalInt.of(0),
                            OptionalLong.empty(),
                            FakeLog.bytes("a"),
                            FakeLog.bytes("1"),
                            List.of()))
                    .join();
            Stream.of("a", "new").forEach(key -> send(bad, "users", key, "bad"));
        }
        String revert = "topic revert users --from -1h --to now --producer none --yes";

        assertThat(run(1, revert + " --partition 1 -o json"))
                .contains("REVERT_KEYS_SHARED", "the key a in users-1.", "--allow-shared-keys");
        assertThat(run(0, "consume users --partition 1")).isEqualTo("bad\nbad\n");
        assertThat(run(3, revert + " --allow-shared-keys")).contains("Reverted 2 keys.", "publish those again");
    }

    @Test
    void repairsAKilledRevertInARestoredCopy(@TempDir Path repository) {
        run(0, "topic create fees --partitions 2 --config cleanup.policy=compact");
        try (Producer application = Producer.create(cluster.clientConfig());
                Producer bad = faulty();
                Producer killed = Producer.create(cluster.clientConfig())) {
            send(bad, "fees", "a", "bad");
            send(application, "fees", "a", "newer");
            List<Header> mark =
                    RevertMark.headers(KeyHistory.Value.TOMBSTONE, 1, ((IdentifiedProducer) killed).producerId());
            killed.send(new ProducerRecord(
                            "fees", OptionalInt.of(1), OptionalLong.empty(), FakeLog.bytes("a"), null, mark))
                    .join();
        }
        run(0, "backup run --topic fees --repo " + repository);
        run(0, "backup restore --topic fees --rename fees=copy --skip-groups --yes --repo " + repository);

        assertThat(run(0, "topic revert copy --from -1h --to now --producer none --yes"))
                .contains("Reverted 1 key.", "restored below feature level 12");
        assertThat(run(0, "consume copy --partition 1 --last 1")).isEqualTo("newer\n");
    }

    @Test
    void refusesCompactedRecordsThatMayBePartOfATransaction() {
        run(
                0,
                "topic create books --partitions 2 --config cleanup.policy=compact --config segment.bytes=65536 --config min.cleanable.dirty.ratio=0.01");
        try (Producer good = Producer.create(cluster.clientConfig());
                TransactionalProducer bad =
                        TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "books"))) {
            bad.begin();
            Stream.of("a", "b").forEach(key -> send(bad, "books", key, "bad"));
            bad.commit();
            send(good, "books", "c", "undated");
            send(good, "books", "filler", "replaced");
            IntStream.range(0, 4).forEach(unused -> send(good, "books", "filler", "x".repeat(20_000)));
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !run(0, "consume books --partition 1").contains("replaced"));

        assertThat(run(1, "topic revert books --partition 1 --offsets 0 --yes -o json"))
                .contains("SELECTION_SPLITS_TRANSACTIONS");
        // Compaction leaves the last batches of a transaction in this form, unless its commit has raised the epoch.
        assertThat(run(1, "topic revert books --partition 1 --offsets 3 --yes -o json"))
                .contains("SELECTION_LACKS_COMMIT_TIMES", "--allow-partial-transactions");
    }

    @Test
    void writesValuesUpToTheTopicsLimitAndContinuesAfterLargerOnes() {
        for (String topic : List.of("lowered", "roomy")) {
            run(
                    0,
                    "topic create " + topic
                            + " --partitions 2 --config cleanup.policy=compact --config max.message.bytes=2000000");
            try (Producer good = Producer.create(cluster.clientConfig().with("max.request.size", "2000000"));
                    Producer bad = faulty()) {
                send(good, topic, "large", "x".repeat(600_000));
                send(good, topic, "small", "1");
                Stream.of("large", "small").forEach(key -> send(bad, topic, key, "bad"));
            }
        }
        run(0, "topic alter lowered --set max.message.bytes=100000");

        assertThat(run(3, "topic revert lowered roomy --from -1h --to now --producer none --yes"))
                .contains("Reverted 3 keys.", "large in lowered-1", "max.message.bytes");
        assertThat(run(0, "consume roomy --partition 1 --last 2").lines().map(String::length))
                .containsExactly(600_000, 1);
    }

    @Test
    void repeatsAValueThatArrivesJustBeforeItsWrite() {
        run(0, "topic create rates --partitions 2 --config cleanup.policy=compact");
        ClientConfig config = cluster.clientConfig();
        try (Admin admin = Admin.create(config);
                Producer application = Producer.create(config);
                Producer own = Producer.create(config);
                LogScanner scanner = new LogScanner(config, progress -> {})) {
            send(application, "rates", "a", "bad");
            AtomicBoolean isFirst = new AtomicBoolean(true);
            Producer overtaken = new Producer() {
                @Override
                public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
                    if (isFirst.getAndSet(false)) {
                        RevertCommandTest.send(application, "rates", "a", "newer");
                    }
                    return own.send(record);
                }

                @Override
                public void flush() {
                    own.flush();
                }

                @Override
                public void close() {}
            };
            Terminal silent =
                    new Terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false, false);
            RevertWriter writer = new RevertWriter(
                    scanner,
                    overtaken,
                    ((IdentifiedProducer) own).producerId(),
                    silent,
                    LogScanner.partitionsOf(
                                    admin.describeTopics(List.of("rates")).get(0))
                            .get(1),
                    key -> {});

            writer.write(Map.of(ByteBuffer.wrap(FakeLog.bytes("a")), KeyHistory.Value.TOMBSTONE), 1);

            assertThat(writer.repeated()).isEqualTo(1);
        }
        assertThat(run(0, "consume rates --partition 1")).isEqualTo("bad\nnewer\n\nnewer\n");
    }

    @Test
    void takesACompactedValueFromABackupOrRefuses(@TempDir Path repository) {
        run(
                0,
                "topic create stock --partitions 2 --config cleanup.policy=compact --config segment.bytes=65536 --config min.cleanable.dirty.ratio=0.01");
        try (Producer good = Producer.create(cluster.clientConfig());
                Producer bad = faulty()) {
            send(good, "stock", "a", "precious");
            run(0, "backup run --topic stock --repo " + repository);
            send(bad, "stock", "a", "bad");
            IntStream.range(0, 4).forEach(key -> send(good, "stock", "filler" + key, "x".repeat(20_000)));
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !run(0, "consume stock --partition 1").contains("precious"));
        String revert = "topic revert stock --from -1h --to now --producer none --yes";

        assertThat(run(1, revert)).contains("earlier value of the key a in stock-1", "Nothing was changed", "--repo");
        assertThat(run(3, revert + " --lost-values skip")).contains("Reverted 0 keys.");
        assertThat(run(0, revert + " --repo " + repository)).contains("Reverted 1 key.");
        assertThat(run(0, "consume stock --partition 1 --last 1")).isEqualTo("precious\n");
    }

    @Test
    void aSelectionByContentUsesABackupOnlyIfThatBeganBeforeItsFirstRecord(@TempDir Path repositories) {
        run(
                0,
                "topic create tariffs --partitions 2 --config cleanup.policy=compact --config segment.bytes=65536"
                        + " --config min.cleanable.dirty.ratio=0.01");
        String early = "backup run --topic tariffs --repo " + repositories.resolve("early");
        String late = "backup run --topic tariffs --repo " + repositories.resolve("late");
        try (Producer producer = faulty()) {
            send(producer, "tariffs", "a", "ancient");
            replace(producer, "ancient", "precious");
            run(0, early);
            replace(producer, "precious", "bad", early);
            run(0, late);
            replace(producer, "bad", "worse", early, late);
        }
        String revert = "topic revert tariffs --header h=bad --header h=worse --yes --repo ";

        assertThat(run(1, revert + repositories.resolve("late"))).contains("earlier value of the key a in tariffs-1");
        assertThat(run(0, revert + repositories.resolve("early"))).contains("Reverted 1 key.");
        assertThat(run(0, "consume tariffs --partition 1 --last 1")).isEqualTo("precious\n");
    }

    /** Writes the key a, runs the backups, and waits until compaction has removed its earlier value. */
    private static void replace(Producer producer, String earlier, String value, String... backups) {
        send(producer, "tariffs", "a", value);
        List.of(backups).forEach(backup -> run(0, backup));
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            send(producer, "tariffs", "filler", "x".repeat(20_000));
            return !run(0, "consume tariffs --partition 1").contains(earlier);
        });
    }

    @Test
    void takesAValueFromTheCopyThatALaterBackupHasBegunAgain(@TempDir Path repository) {
        run(
                0,
                "topic create fares --partitions 2 --config cleanup.policy=compact --config segment.bytes=65536"
                        + " --config min.cleanable.dirty.ratio=0.01 --config delete.retention.ms=1");
        String backup = "backup run --topic fares --repo " + repository;
        String revert;
        try (Producer good = Producer.create(cluster.clientConfig());
                Producer bad = faulty()) {
            send(good, "fares", "a", "precious");
            run(0, backup);
            long fromMs = System.currentTimeMillis() + 2;
            revert =
                    "topic revert fares --to now --allow-partial-transactions --producer none --lost-values skip --from "
                            + fromMs;
            await().until(() -> System.currentTimeMillis() > fromMs);
            send(bad, "fares", "a", "bad");
            bad.send(new ProducerRecord(
                            "fares", OptionalInt.of(1), OptionalLong.empty(), FakeLog.bytes("b"), null, List.of()))
                    .join();
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                send(good, "fares", "filler", "x".repeat(40_000));
                return attempt(revert).err().contains("tombstones have expired");
            });
        }
        assertThat(attempt(backup).err()).contains("Copying it again");

        assertThat(run(3, revert + " --yes --repo " + repository)).contains("Reverted 1 key.");
        assertThat(run(0, "consume fares --partition 1 --last 1")).isEqualTo("precious\n");
    }
}
