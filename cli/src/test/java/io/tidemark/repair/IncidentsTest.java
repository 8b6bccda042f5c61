// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.Header;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad records between the good ones of one producer. A value that begins with "bad" has the header v=bad. */
@Tag("ci")
class IncidentsTest {
    private static final String COMPACTED = " --partitions 1 --config cleanup.policy=compact";
    private static EmbeddedCluster cluster;

    @TempDir
    Path directory = Path.of("");

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(
                1,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "log.retention.check.interval.ms", "100"));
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
        return exitCode == 0 ? run.out() : run.out() + run.err();
    }

    private static JsonObject json(String line) {
        return JsonParser.parseString(run(0, line + " -o json")).getAsJsonObject();
    }

    private static List<String> read(String arguments) {
        return run(0, "consume --key-separator = " + arguments).lines().toList();
    }

    private static void write(String topic, String... records) {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            send(producer, topic, records);
        }
    }

    /** Each is "key=value". */
    private static void send(Producer producer, String topic, String... records) {
        for (String record : records) {
            String[] parts = record.split("=", 2);
            Header version = new Header("v", FakeLog.bytes(parts[1].startsWith("bad") ? "bad" : "good"));
            var unused = producer.send(new ProducerRecord(
                    topic,
                    OptionalInt.of(0),
                    OptionalLong.empty(),
                    FakeLog.bytes(parts[0]),
                    FakeLog.bytes(parts[1]),
                    List.of(version)));
        }
        producer.flush();
    }

    /** Every third one is bad. */
    private static String[] mixed(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "k" + i + (i % 3 == 1 ? "=bad" : "=good"))
                .toArray(String[]::new);
    }

    private static List<String> good(String... records) {
        return Stream.of(records).filter(record -> !record.contains("=bad")).toList();
    }

    /** A window ends after the search if the command's clock is ahead of the broker's. */
    @ParameterizedTest
    @ValueSource(strings = {"content", "window", "offsets"})
    void aRecordThatArrivesAfterTheSearchForKeysIsReportedAndNotHidden(String topic) {
        run(0, "topic create " + topic + COMPACTED);
        write(topic, "a=good", "b=good");
        long goodMs = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > goodMs + 1);
        write(topic, "a=bad");
        Operator operator = new Operator() {
            private boolean hasWritten;

            @Override
            public void warn(String text) {}

            @Override
            public void news(String text) {}

            @Override
            public void progress(String text) {}

            /** The first call ends the search for keys. */
            @Override
            public void clearProgress() {
                if (!hasWritten) {
                    hasWritten = true;
                    write(topic, "b=bad");
                }
            }

            @Override
            public void runToEnd(Runnable work, String warning) {
                work.run();
            }
        };
        var config = cluster.clientConfig();
        Content bad = new Content(Set.of(), Map.of("v", Set.of(ByteBuffer.wrap(FakeLog.bytes("bad")))), null);
        try (RepairTarget target =
                new RepairTarget(config, Admin.create(config), () -> GroupAdmin.create(config), operator)) {
            Selection selection =
                    switch (topic) {
                        case "content" -> Selection.ofAll(Set.of()).with(bad);
                        case "window" -> Selection.ofTimes(goodMs + 1, goodMs + 3_600_000, Set.of());
                        default -> Selection.ofOffsets(2, 4, Set.of());
                    };
            Scope scope = new Scope(
                    LogScanner.partitionsOf(
                            target.admin.describeTopics(List.of(topic)).get(0)),
                    selection,
                    false);
            var options = new RevertPlan.Options(null, RevertPlan.Lost.refuse, false);
            try (RetractionPlan plan = RetractionPlan.of(target, scope, RetractionPlan.Kind.RETRACT, "x", options)) {
                assertThat(plan.findings().records())
                        .as("each of these keys has one bad record")
                        .isEqualTo(plan.revert().keys().get(0).total());
                assertThat(plan.findings().isComplete()).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deleted", "purged", "pruned"})
    void aBackupGetsARetractionThatTheClusterNoLongerNeeds(String topic) {
        run(0, "topic create " + topic + " --partitions 1");
        write(topic, "a=good", "b=bad");
        run(0, "topic create " + topic + "-other --partitions 1");
        String backup = "backup run --topic " + topic + ".* --repo " + directory;
        run(0, backup);
        long timeMs = System.currentTimeMillis();
        run(0, backup);
        assertThat(attempt("topic retract " + topic + " --partition 0 --offsets 1 --reason x --yes")
                        .err())
                .contains("gets the retraction at its next run")
                .doesNotContain("warning");
        if (topic.equals("pruned")) {
            run(0, "topic trim pruned --all --yes");
            await().until(() -> run(0, "topic retractions pruned --prune").contains("Pruned"));
        } else {
            run(0, "topic delete " + topic + (topic.equals("purged") ? " --purge" : ""));
        }
        run(0, backup);

        run(
                0,
                "backup restore --topic %s --rename %1$s=%1$s2 --skip-groups --yes --to-time %d --repo %s"
                        .formatted(topic, timeMs, directory));

        assertThat(read(topic + "2")).containsExactly("a=good");
        assertThat(read(topic + " --repo " + directory)).containsExactly("a=good");
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 6_000})
    void oneCommandHidesScatteredRecordsFromReadersAndLagAndBackups(int count) {
        String topic = "scattered" + count;
        run(0, "topic create " + topic + " --partitions 1");
        write(topic, mixed(count));
        run(0, "consume " + topic + " --group " + topic + " --max 3");
        String retract = "topic retract " + topic + " --header v=bad --reason deploy";
        assertThat(run(0, retract)).containsPattern("selected .* k1: bad").containsPattern("stays .* k2: good");

        String id = json(retract + " --yes").get("id").getAsString();

        assertThat(read(topic)).isEqualTo(good(mixed(count)));
        assertThat(read("--retracted " + id)).hasSize(count / 3).allMatch(record -> record.endsWith("=bad"));
        assertThat(run(0, "group describe " + topic + " -o json")).contains("\"lag\": " + (count - 3) * 2 / 3 + ",");
        assertThat(run(1, retract + " --yes")).contains("already hides");
        run(0, "backup run --topic " + topic + " --repo " + directory);
        assertThat(read(topic + " --repo " + directory)).isEqualTo(good(mixed(count)));
        assertThat(read(topic + " --from 4 --max 2 --repo " + directory)).containsExactly("k5=good", "k6=good");
        run(
                0,
                "backup restore --topic %s --rename %1$s=%1$s.copy --skip-groups --yes --repo %s"
                        .formatted(topic, directory));
        assertThat(read(topic + ".copy")).isEqualTo(good(mixed(count)));
        run(0, "topic reinstate " + id + " --topic " + topic);
        assertThat(read(topic)).hasSize(count);
    }

    @Test
    void lagLeavesOutRangesAndTheRecordsOfAProducer() {
        run(0, "topic create lagging --partitions 1");
        write("lagging", mixed(100));
        run(0, "consume lagging --group slow --max 10");
        run(0, "topic retract lagging --partition 0 --offsets 20-79 --reason x --yes");
        assertThat(run(0, "group describe slow -o json")).contains("\"lag\": 30,");

        try (Producer good = Producer.create(cluster.clientConfig());
                Producer bad = Producer.create(cluster.clientConfig().with("enable.idempotence", "false"))) {
            send(bad, "lagging", "a=bad");
            send(good, "lagging", "b=good");
            send(bad, "lagging", "c=bad");
        }
        run(0, "topic retract lagging --from -1h --to now --producer none --reason x --yes");
        run(0, "topic retract lagging --partition 0 --offsets 70-80 --reason overlap --yes");
        assertThat(run(0, "group describe slow -o json")).contains("\"lag\": 30,");
    }

    @Test
    void lagLeavesOutHiddenRecordsBeforeAGroupsFirstCommit() {
        run(0, "topic create unstarted --partitions 1");
        write("unstarted", mixed(30));
        run(0, "topic retract unstarted --header v=bad --reason x --yes");
        try (GroupConsumer stuck = GroupConsumer.create(cluster.clientConfig()
                .with("group.id", "stuck")
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", "false"))) {
            stuck.subscribe(List.of("unstarted"), RebalanceListener.NONE);
            await().pollInSameThread()
                    .until(() -> !stuck.poll(Duration.ofMillis(100)).isEmpty());

            assertThat(attempt("group describe stuck").err()).contains("up to 20 records are unread");
        }
    }

    @Test
    void aReinstatementAdvisesNoResetForDeletedRecords() {
        run(0, "topic create trimmed --partitions 1");
        write("trimmed", mixed(3));
        run(0, "consume trimmed --group passed --max 3");
        String id = json("topic retract trimmed --header v=bad --reason x --yes")
                .get("id")
                .getAsString();
        assertThat(run(0, "topic reinstate " + id)).contains("group reset");
        run(0, "topic trim trimmed --all --yes");
        assertThat(run(0, "topic reinstate " + id)).doesNotContain("group reset");
    }

    @Test
    void aBackupIsReadBetweenTwoTimesFromOnlyTheirChunks() throws IOException {
        run(0, "topic create days --partitions 1");
        long[] endsMs = new long[3];
        Set<Path> unneeded = new HashSet<>();
        for (int day = 0; day < endsMs.length; day++) {
            Set<Path> before = packs();
            write("days", "day=" + day);
            long nowMs = System.currentTimeMillis();
            endsMs[day] = nowMs;
            await().until(() -> System.currentTimeMillis() > nowMs);
            run(0, "backup run --topic days --repo " + directory);
            if (day != 1) {
                packs().stream().filter(pack -> !before.contains(pack)).forEach(unneeded::add);
            }
        }
        String days = "consume days --repo " + directory;
        assertThat(run(3, days + " --to-time " + (endsMs[2] + 3_600_000))).contains("0\n1\n2\n", "lacks any records");
        assertThat(run(1, days + " --partition 1")).contains("no partition 1");
        assertThat(run(1, "consume nights --repo " + directory)).contains("no topic nights");
        assertThat(run(2, days + " --follow")).contains("cannot be combined");
        for (Path pack : unneeded) {
            Files.delete(pack);
        }

        assertThat(run(0, days + " --from " + Instant.ofEpochMilli(endsMs[0] + 1) + " --to-time " + endsMs[1]))
                .isEqualTo("1\n");
        assertThat(run(0, days + " --from 1 --max 1")).isEqualTo("1\n");
        assertThat(run(1, days)).contains("is missing");
    }

    private Set<Path> packs() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.startsWith(directory.resolve("packs")) && Files.isRegularFile(file))
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void aFileSelectsTheSameRecordsHoweverItWasSaved() throws IOException {
        run(0, "topic create listed --partitions 1");
        write("listed", mixed(9));
        String clean = run(0, "consume listed -o json")
                .lines()
                .filter(line -> line.contains("bad"))
                .collect(Collectors.joining("\n", "", "\n"));
        Path file = directory.resolve("bad.jsonl");
        String retract = "topic retract listed --reason x --records " + file;
        for (byte[] saved : List.of(
                FakeLog.bytes(clean.replace("\n", "\r\n\r\n")),
                FakeLog.bytes(clean.replace("\n", "\r").strip()),
                FakeLog.bytes("\uFEFF" + clean + clean),
                FakeLog.bytes(clean.replace(",", ",\n  ")),
                FakeLog.bytes("[" + clean.strip().replace("\n", ",") + "]"),
                clean.getBytes(StandardCharsets.UTF_16))) {
            Files.write(file, saved);
            assertThat(json(retract).get("records").getAsLong()).isEqualTo(3);
        }
        Map.of(
                        clean + "{\"topic\":\"listed\",\"partition\":0,",
                        "line 4",
                        clean + "k1=bad\n",
                        "line 4",
                        clean.replace("\"offset\":4", "\"offset\":-4"),
                        "line 2",
                        clean.replace("\"offset\"", "\"o\""),
                        "\"offset\"",
                        clean.replace("listed", "other"),
                        "topic other",
                        clean.replace("\"partition\":0", "\"partition\":7"),
                        "no partition 7",
                        "\n",
                        "no record")
                .forEach((text, error) -> {
                    save(file, text);
                    assertThat(run(1, retract + " --yes")).contains(error);
                });
        assertThat(run(1, "topic retract listed --header v=none --reason x --yes"))
                .contains("found no records");
        assertThat(read("listed")).hasSize(9);

        save(file, clean);
        run(0, retract + " --yes");
        run(0, "topic retract listed --key k0 --key k8 --reason x --yes");
        assertThat(read("listed")).containsExactly("k2=good", "k3=good", "k5=good", "k6=good");
    }

    private static void save(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aSelectionByContentTakesWholeTransactionsOrIsRefused() {
        run(0, "topic create ledger --partitions 1");
        try (TransactionalProducer producer =
                TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "ledger"))) {
            for (String records : List.of("a=bad,b=bad", "c=good,d=good", "e=bad")) {
                producer.begin();
                send(producer, "ledger", records.split(","));
                producer.commit();
            }
        }
        assertThat(run(1, "topic retract ledger --key a --key e --reason x --yes"))
                .contains("other records in ledger-0");
        assertThat(run(1, "topic retract ledger --key a --key b --key c --from -1h --to now --reason x --yes"))
                .contains("other records in ledger-0");
        run(0, "topic retract ledger --header v=bad --reason x --yes");
        assertThat(read("ledger")).containsExactly("c=good", "d=good");
    }

    @Test
    void aSelectionByContentNamesTheAbortedRecordsThatOnlyAFileCanSelect() {
        run(0, "topic create aborts --partitions 1");
        write("aborts", "a=good", "b=bad");
        try (TransactionalProducer producer =
                TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "aborts"))) {
            producer.begin();
            send(producer, "aborts", "c=bad", "d=bad");
            producer.abort();
        }
        await().until(() -> attempt("topic retract aborts --header v=bad").err().contains("2 aborted records"));

        Path file = directory.resolve("bad.jsonl");
        String all = "aborts --isolation-level read_uncommitted";
        save(file, run(0, "consume " + all + " --from 1 -o json"));
        run(0, "topic retract aborts --reason x --yes --records " + file);
        assertThat(read(all)).containsExactly("a=good");
    }

    @ParameterizedTest
    @ValueSource(strings = {"retract", "revert"})
    void oneCommandRepairsACompactedTopic(String command) {
        run(0, "topic create " + command + COMPACTED);
        write(command, "a=1", "b=1", "a=bad", "b=bad", "b=2", "a=bad2", "new=bad");

        run(0, "topic " + command + " " + command + " --header v=bad --reason x --yes");

        assertThat(read(command)).containsExactly("a=1", "b=1", "b=2", "a=1", "new=");
    }

    @ParameterizedTest
    @ValueSource(strings = {"12", "21"})
    void revertingEachBadRecordOfAKeyLeavesItsGoodValue(String offsets) {
        String topic = "twice" + offsets;
        run(0, "topic create " + topic + COMPACTED);
        write(topic, "a=good", "a=bad1", "a=bad2");

        for (String offset : offsets.split("", offsets.length())) {
            run(0, "topic revert " + topic + " --partition 0 --yes --offsets " + offset);
        }

        assertThat(read(topic)).containsExactly("a=good", "a=good");
    }

    @Test
    void compactionKeepsTheValueBeforeAHiddenRecord() {
        run(
                0,
                "topic create table --partitions 1 --config segment.bytes=65536 --config min.cleanable.dirty.ratio=0.01");
        write("table", "a=good", "a=bad", "filler=replaced");
        run(0, "topic retract table --partition 0 --offsets 1 --reason x --yes");
        run(0, "topic alter table --set cleanup.policy=compact --yes");

        await().atMost(Duration.ofSeconds(30)).until(() -> {
            write("table", "filler=" + "x".repeat(40_000));
            return !read("table").contains("filler=replaced");
        });

        assertThat(read("table")).contains("a=good").doesNotContain("a=bad");
    }
}
