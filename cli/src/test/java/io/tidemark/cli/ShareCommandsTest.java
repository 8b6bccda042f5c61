// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.CoordinatorCalls;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ConsumerHeartbeatRequest;
import io.tidemark.v1.ConsumerHeartbeatResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupServiceGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Share groups and group configs through the commands and the Java client, against one node. */
class ShareCommandsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(
            1,
            Map.of(
                    "offsets.topic.num.partitions", "1",
                    "group.share.min.record.lock.duration.ms", "1000",
                    "group.consumer.min.session.timeout.ms", "200",
                    "group.consumer.min.heartbeat.interval.ms", "50"));

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    @Test
    void aQueueIsConsumedDescribedResetAndDeleted() {
        create("jobs", "a", "b", "c");
        run(0, "group", "reset", "workers", "--share", "--topic", "jobs", "--to", "earliest", "--yes");
        assertThat(run(0, "consume", "jobs", "--share", "workers", "--max", "1"))
                .isEqualTo("a\n");

        try (ShareConsumer worker = worker("workers", "jobs")) {
            List<ShareRecord> held = receive(worker, 2);
            worker.acknowledge(held.get(1), Acknowledgement.ACCEPT);
            worker.commitSync();
            assertThatThrownBy(() -> worker.acknowledge(held.get(1), Acknowledgement.RELEASE))
                    .isInstanceOf(IllegalStateException.class);

            assertThat(run(0, "group", "describe", "workers")).containsPattern("jobs-0 +1 +3 +1 +\\S+ +1 +1");
            assertThat(run(0, "group", "list", "--lag")).containsPattern("workers +stable +1 +share +1 +1");
            assertThat(run(1, "group", "delete", "workers", "--yes")).contains("members");
        }
        assertThat(run(0, "consume", "jobs", "--group", "workers", "--share", "--max", "1"))
                .isEqualTo("b\n");

        run(0, "group", "reset", "workers", "--topic", "jobs", "--to", "2", "--yes");
        assertThat(run(0, "consume", "jobs", "--share", "workers", "--max", "1"))
                .isEqualTo("c\n");
        run(0, "group", "delete", "workers", "--yes");
        assertThat(run(0, "group", "list")).doesNotContain("workers");
    }

    @Test
    @Tag("ci")
    void configsPrecedeTheirGroupAndAreChecked() {
        run(0, "group", "alter", "future", "--set", "share.record.lock.duration.ms=20s");

        assertThat(run(0, "group", "configs", "future"))
                .containsPattern("share.record.lock.duration.ms +20000 +group")
                .containsPattern("share.delivery.count.limit +5 +default");
        assertThat(run(1, "group", "alter", "future", "--set", "share.delivery.count.limit=11"))
                .contains("2 to 10", "group.share.max.delivery.count.limit");
        assertThat(run(1, "group", "alter", "future", "--set", "consumer.session.timeout.ms=5000"))
                .contains("greater than consumer.heartbeat.interval.ms");
        run(0, "group", "alter", "future", "--remove", "share.record.lock.duration.ms");
        assertThat(run(0, "group", "configs")).doesNotContain("future");
    }

    @Test
    @Tag("ci")
    void deadLettersWaitAndTheCauseIsReportedUntilTheirTopicTakesThem() {
        create("mail", "kept");
        run(0, "group", "reset", "mailers", "--share", "--topic", "mail", "--to", "earliest", "--yes");
        String missing = "\"dlq.mail\" does not exist";

        assertThat(everything("group", "alter", "mailers", "--set", "errors.deadletterqueue.topic.name=dlq.mail"))
                .contains(missing);
        assertThat(everything("group", "describe", "mailers")).contains(missing);
        assertThat(everything("doctor")).contains(missing);

        try (ShareConsumer worker = worker("mailers", "mail")) {
            worker.acknowledge(receive(worker, 1).get(0), Acknowledgement.REJECT);
            worker.commitSync();
        }
        run(0, "topic", "create", "dlq.mail", "--partitions", "1", "--config", "cleanup.policy=compact");
        assertThat(everything("group", "describe", "mailers")).contains("does not accept them");
        run(0, "topic", "alter", "dlq.mail", "--set", "errors.deadletterqueue.group.enable=true");
        assertThat(everything("group", "describe", "mailers")).contains("is compacted");
        run(0, "group", "alter", "mailers", "--set", "errors.deadletterqueue.copy.record.enable=true");
        Polling.await().untilAsserted(() -> assertThat(everything("group", "describe", "mailers"))
                .contains("refuses the letter of offset 0"));

        run(0, "topic", "alter", "dlq.mail", "--set", "cleanup.policy=delete");
        Polling.await()
                .untilAsserted(() -> assertThat(run(0, "consume", "dlq.mail")).isEqualTo("kept\n"));
        Polling.await().untilAsserted(() -> assertThat(everything("group", "describe", "mailers"))
                .doesNotContain("dead letters"));
    }

    @Test
    void aCommandUsesNoDeliveryOfARecordThatItDoesNotPrint() {
        create("piped", Collections.nCopies(600, "job").toArray(String[]::new));
        run(0, "group", "reset", "pipes", "--share", "--topic", "piped", "--to", "earliest", "--yes");
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                throw new IOException("Broken pipe");
            }
        };

        execute(closed, new ByteArrayOutputStream(), "consume", "piped", "--share", "pipes");
        assertThat(run(0, "consume", "piped", "--share", "pipes", "--max", "501"))
                .hasLineCount(501);

        try (ShareConsumer worker = worker("pipes", "piped")) {
            assertThat(receive(worker, 99))
                    .extracting(ShareRecord::deliveryCount)
                    .containsOnly(1);
        }
    }

    @Test
    @Tag("ci")
    @EnabledOnOs(OS.LINUX)
    void aCommandAcceptsOnlyWhatWasReadFromItsPipe() throws Exception {
        create("heads", "a", "b", "c", "d", "e");
        run(0, "group", "reset", "heads", "--share", "--topic", "heads", "--to", "earliest", "--yes");

        assertThat(shell("\"$@\" --max 5 | head -1", "heads")).isEqualTo("a\n");
        assertThat(run(0, "group", "describe", "heads")).containsPattern("heads-0 +1 +5 +4 ");
        // This caller reads the output only after the command has ended.
        assertThat(shell("exec \"$@\" --max 2", "heads")).isEqualTo("b\nc\n");

        try (ShareConsumer worker = worker("heads", "heads")) {
            assertThat(receive(worker, 2))
                    .extracting(ShareRecord::deliveryCount)
                    .containsExactly(1, 1);
        }
    }

    /** Runs a script whose arguments are a process that consumes a topic in the share group of the same name. */
    private static String shell(String script, String name) throws Exception {
        List<String> words = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        words.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@src/main/distribution/conf/jvm-client.options",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        words.addAll(List.of("consume", name, "--share", name, "--bootstrap-server", CLUSTER.bootstrapServers()));
        Process process = new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.onExit().get(2, TimeUnit.MINUTES).exitValue()).isZero();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    @Tag("ci")
    void aCommandKeepsItsLocksWhileItsReaderIsSlow() {
        create("blocked", "a");
        create("clock", "a");
        for (String group : List.of("blocked", "clock")) {
            run(0, "group", "alter", group, "--set", "share.record.lock.duration.ms=2s");
            run(0, "group", "reset", group, "--share", "--topic", group, "--to", "earliest", "--yes");
        }
        OutputStream slow = new OutputStream() {
            private boolean hasWaited;

            @Override
            public void write(int value) {
                if (!hasWaited) {
                    hasWaited = true;
                    // A later lock of the same duration expires.
                    try (ShareConsumer worker = worker("clock", "clock")) {
                        receive(worker, 2);
                    }
                }
            }
        };

        assertThat(execute(slow, new ByteArrayOutputStream(), "consume", "blocked", "--share", "blocked", "--max", "1"))
                .isZero();
    }

    @Test
    @Tag("ci")
    void aWorkerThatHasStoppedPollingUsesNoDeliveryOfALaterRecord() {
        create("late", "first");
        run(0, "group", "reset", "idlers", "--share", "--topic", "late", "--to", "earliest", "--yes");
        try (ShareConsumer idler = ShareConsumer.create(
                CLUSTER.clientConfig().with("group.id", "idlers").with("fetch.max.wait.ms", "30000"))) {
            idler.subscribe(List.of("late"));
            idler.acknowledge(receive(idler, 1).get(0), Acknowledgement.ACCEPT);
            idler.commitSync();
            assertThat(idler.poll(Duration.ofMillis(100))).isEmpty();
            write("late", "second");
            idler.subscribe(List.of());
        }

        try (ShareConsumer worker = worker("idlers", "late")) {
            assertThat(receive(worker, 1).get(0).deliveryCount()).isOne();
        }
    }

    @Test
    @Tag("ci")
    void aWorkerThatCommitsEachPollGetsEveryPartitionInTurn() {
        List<String> topics = List.of("left", "right");
        for (String topic : topics) {
            create(topic, Collections.nCopies(100, "job").toArray(String[]::new));
        }
        run(0, "group", "alter", "turns", "--set", "share.auto.offset.reset=earliest");
        try (ShareConsumer worker = ShareConsumer.create(
                CLUSTER.clientConfig().with("group.id", "turns").with("max.poll.records", "1"))) {
            worker.subscribe(topics);
            List<String> served = IntStream.range(0, 60)
                    .mapToObj(poll -> {
                        ShareRecord job = receive(worker, 1).get(0);
                        worker.acknowledge(job, Acknowledgement.ACCEPT);
                        worker.commitSync();
                        return job.record().topic();
                    })
                    .toList();

            assertThat(Collections.frequency(served.subList(40, 60), "left")).isEqualTo(10);
        }
    }

    @Test
    @Tag("ci")
    void aConsumerGroupRefusesShareMembers() {
        create("orders", "a");
        run(0, "group", "reset", "billing", "--topic", "orders", "--to", "earliest", "--yes");

        assertThat(run(1, "consume", "orders", "--share", "billing")).contains("billing");
        assertThat(run(2, "consume", "orders", "--share", "x", "--from", "earliest"))
                .contains("share.auto.offset.reset");
    }

    @Test
    @Tag("ci")
    void aConsumerGroupsOwnSessionTimeoutRemovesASilentMember() {
        run(
                0,
                "group",
                "alter",
                "quick",
                "--set",
                "consumer.session.timeout.ms=300",
                "--set",
                "consumer.heartbeat.interval.ms=50");
        ClientConfig config = CLUSTER.clientConfig();
        try (Connections connections = Connections.of(config);
                ClusterMetadata metadata = new ClusterMetadata(config, connections)) {
            ConsumerHeartbeatResponse joined = new CoordinatorCalls("quick", metadata, connections)
                    .ask(
                            new CoordinatorCalls.Question<>(
                                    "join",
                                    GroupServiceGrpc.getConsumerHeartbeatMethod(),
                                    epoch -> ConsumerHeartbeatRequest.newBuilder()
                                            .setGroupId("quick")
                                            .setMemberId("silent")
                                            .addTopics("none")
                                            .build(),
                                    ConsumerHeartbeatResponse::getError,
                                    ConsumerHeartbeatResponse::getCoordinator),
                            60_000)
                    .value();

            assertThat(List.of(joined.getSessionTimeoutMs(), joined.getHeartbeatIntervalMs()))
                    .containsExactly(300, 50);
        }
        // The node's own timeout is longer than this wait.
        Polling.await().atMost(Duration.ofSeconds(40)).until(() -> run(0, "group", "describe", "quick")
                .contains("0 members"));
    }

    @Test
    @Tag("full")
    void anExpiredLockFailsTheCommitAndTheWorkerContinues() {
        create("slow", "a");
        run(
                0,
                "group",
                "alter",
                "slow",
                "--set",
                "share.record.lock.duration.ms=1s",
                "--set",
                "share.auto.offset.reset=earliest");
        try (ShareConsumer worker = worker("slow", "slow")) {
            ShareRecord first = receive(worker, 1).get(0);
            try (ShareConsumer other = worker("slow", "slow")) {
                assertThat(receive(other, 1).get(0).deliveryCount()).isEqualTo(2);
                worker.acknowledge(first, Acknowledgement.ACCEPT);
                assertThatThrownBy(worker::commitSync)
                        .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.code())
                                .isEqualTo(ErrorCode.ERROR_CODE_INVALID_RECORD_STATE));
            }
            assertThat(receive(worker, 1).get(0).deliveryCount()).isEqualTo(3);
            worker.commitSync();
        }
    }

    private static ShareConsumer worker(String group, String topic) {
        ShareConsumer worker = ShareConsumer.create(CLUSTER.clientConfig().with("group.id", group));
        worker.subscribe(List.of(topic));
        return worker;
    }

    private static List<ShareRecord> receive(ShareConsumer worker, int count) {
        List<ShareRecord> records = new ArrayList<>();
        Polling.await().until(() -> records.addAll(worker.poll(Duration.ofMillis(100))) && records.size() >= count);
        return records;
    }

    private static void create(String topic, String... values) {
        run(0, "topic", "create", topic, "--partitions", "1");
        write(topic, values);
    }

    private static void write(String topic, String... values) {
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            Stream.of(values)
                    .map(value -> producer.send(new ProducerRecord(
                            topic,
                            OptionalInt.empty(),
                            OptionalLong.empty(),
                            null,
                            value.getBytes(StandardCharsets.UTF_8),
                            List.of())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Both outputs, whatever the exit code. */
    private static String everything(String... words) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        execute(both, both, words);
        return both.toString(StandardCharsets.UTF_8);
    }

    private static int execute(OutputStream out, OutputStream err, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--bootstrap-server", CLUSTER.bootstrapServers()));
        return TidemarkCommand.commandLine(new Session(new Terminal(out, err, false, false), new NetworkClients()))
                .execute(all.toArray(String[]::new));
    }

    /** Returns the standard output of a success, and the standard error of a failure. */
    private static String run(int exitCode, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int actual = execute(out, err, words);
        assertThat(actual).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(exitCode);
        return (exitCode == 0 ? out : err).toString(StandardCharsets.UTF_8);
    }
}
