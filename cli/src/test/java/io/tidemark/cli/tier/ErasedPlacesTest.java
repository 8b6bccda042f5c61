// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.Header;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The less obvious places of a record, on one node. */
@Tag("ci")
class ErasedPlacesTest {
    private static final String YES = " --reason ticket --yes";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static Site site;
    private static Path tier;

    @TempDir
    Path directory = Path.of("");

    @BeforeAll
    static void start(@TempDir Path store) {
        tier = store;
        site = new Site(store);
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void write(String topic, String key, @Nullable String value, Header... headers) {
        try (Producer producer = Producer.create(site.cluster.clientConfig())) {
            producer.send(new ProducerRecord(
                            topic,
                            OptionalInt.of(0),
                            OptionalLong.empty(),
                            bytes(key),
                            value == null ? null : bytes(value),
                            List.of(headers)))
                    .join();
        }
    }

    private static List<String> values(String topic) {
        return site.run(0, "consume " + topic)
                .lines()
                .filter(line -> line.startsWith("v-"))
                .toList();
    }

    private static Set<Path> files(Path under, String part) throws IOException {
        try (Stream<Path> all = Files.walk(under)) {
            return all.filter(file -> file.toString().contains(part) && Files.isRegularFile(file))
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    @Test
    void aPruneRemovesATombstonedValueOfAQuietTopic() {
        String repo = " --repo " + directory;
        site.run(
                0,
                "topic create quiet --partitions 1 --config cleanup.policy=compact --config segment.ms=200"
                        + " --config min.cleanable.dirty.ratio=0.01");
        write("quiet", "ann", "v-tombstoned");
        write("quiet", "bob", "v-kept");
        site.run(0, "backup run --topic quiet" + repo);
        write("quiet", "ann", null);
        await().atMost(PATIENCE).until(() -> values("quiet").equals(List.of("v-kept")));

        site.run(0, "backup run --topic quiet" + repo);
        site.run(0, "backup prune --before " + Long.MAX_VALUE / 1_000_000 + " --grace 0s --yes" + repo);

        assertThat(new MarkerSearch("v-tombstoned").filesUnder(directory)).isEmpty();
        site.run(0, "backup restore --rename quiet=quiet2 --yes" + repo);
        assertThat(values("quiet2")).containsExactly("v-kept");
    }

    @Test
    void theRepositoryIsSearchedForWhatTheClusterHasDeleted() {
        String repo = " --repo " + directory;
        site.run(0, "topic create expired --partitions 1");
        write("expired", "ann", "v-only-in-backup");
        write("expired", "bob", "v-kept");
        site.run(0, "backup run --topic expired" + repo);
        site.run(0, "topic trim expired --partition 0 --before 1 --yes");

        assertThat(site.run(3, "topic erase expired --key ann")).contains("found no records");
        assertThat(site.run(0, "topic erase expired --key ann" + repo)).contains("has 1 record to erase");
        assertThat(new MarkerSearch("v-only-in-backup").filesUnder(directory)).isNotEmpty();
        site.run(0, "topic erase expired --key ann" + YES + repo);

        assertThat(new MarkerSearch("v-only-in-backup").filesUnder(directory)).isEmpty();
        assertThat(site.run(0, "consume expired" + repo)).contains("v-kept");
        assertThat(CommandRun.of(new NetworkClients(), ("backup verify" + repo).split(" "))
                        .exitCode())
                .isZero();
        site.run(0, "topic erasures expired --wait");
        assertThat(new MarkerSearch("v-only-in-backup").filesUnder(site.cluster.dataDirectory(1)))
                .isEmpty();
    }

    @Test
    void restoredCopiesAndDeadLettersGoTooAndAPruneConfirmsTheBackup() {
        String repo = " --repo " + directory;
        site.run(0, "topic create jobs --partitions 1");
        site.run(0, "topic create dlq.jobs --partitions 1");
        site.run(0, "group alter workers --set errors.deadletterqueue.topic.name=dlq.jobs");
        write("jobs", "ann", "v-erased-job");
        write("jobs", "bob", "v-kept");
        for (String offset : List.of("0", "1")) {
            write(
                    "dlq.jobs",
                    "letter",
                    offset.equals("0") ? "v-erased-job" : "v-kept",
                    new Header("__dlq.errors.topic", bytes("jobs")),
                    new Header("__dlq.errors.partition", bytes("0")),
                    new Header("__dlq.errors.offset", bytes(offset)));
        }
        site.run(0, "backup run --topic jobs" + repo);
        site.run(0, "backup restore --rename jobs=jobs2 --yes" + repo);

        assertThat(site.run(3, "topic erase jobs --key ann" + YES))
                .contains("Erased 2 records and 1 dead letter", "repeat the command with --repo");

        assertThat(List.of("jobs", "jobs2", "dlq.jobs"))
                .allSatisfy(topic -> assertThat(values(topic)).containsExactly("v-kept"));
        assertThat(site.run(3, "topic erasures jobs --wait")).containsPattern("backup-\\w+ +pending");
        site.run(0, "backup run --topic jobs" + repo);
        site.run(0, "backup restore --rename jobs=jobs3 --yes" + repo);
        assertThat(values("jobs3")).containsExactly("v-kept");
        assertThat(site.run(3, "topic erasures jobs3 --wait"))
                .containsPattern("jobs3 +replicas +clean")
                .containsPattern("jobs +backup-\\w+ +pending");
        site.run(0, "backup prune --keep 30d --record --yes" + repo);
        site.run(0, "topic erasures jobs");
        site.run(0, "topic erasures jobs2 --wait");
        site.run(0, "topic erasures dlq.jobs --wait");
        assertThat(List.of(directory, site.cluster.dataDirectory(1)))
                .allSatisfy(place -> assertThat(new MarkerSearch("v-erased-job").filesUnder(place))
                        .isEmpty());
    }

    @Test
    void oneRecordCostsOneObjectAndOnePack() throws IOException {
        String repo = " --repo " + directory;
        site.run(0, "topic create wide --partitions 1" + Site.TIERED);
        for (int run = 0; run < 3; run++) {
            site.write("wide", run + "-", 20);
            site.run(0, "backup run --topic wide" + repo);
        }
        await().atMost(PATIENCE).until(() -> files(tier, "/data-").size() >= 8);
        Set<Path> objects = files(tier, "/data-");
        Set<Path> packs = files(directory, "/packs/");

        site.run(0, "topic erase wide --key 1-5" + YES + repo);
        site.run(0, "topic erasures wide --wait");

        objects.removeAll(files(tier, "/data-"));
        packs.removeAll(files(directory, "/packs/"));
        assertThat(objects).hasSize(1);
        assertThat(packs).hasSize(1);
        assertThat(site.read("wide")).hasSize(59);
    }

    @Test
    void whatWouldLeakOrConfuseAKeyIsRefused() {
        site.run(0, "topic create cards --partitions 1 --config cleanup.policy=compact");
        write("cards", "ann", "v-good");
        write("cards", "ann", "v-card", new Header("leak", bytes("4111")));
        String erase = "topic erase cards --header leak=4111";

        assertThat(site.run(1, erase + " --reason card-4111 --yes")).contains("name a ticket instead");
        assertThat(site.run(1, erase + YES)).contains("is compacted", "topic retract");
        site.run(0, "topic retract cards --header leak=4111" + YES);
        String id = site.run(0, erase + YES).replaceFirst("(?s).*as erasure (\\w+).*", "$1");

        assertThat(site.run(1, "topic reinstate " + id)).contains("cannot be undone");
        assertThat(values("cards")).containsOnly("v-good");
        site.run(1, "topic erasures crads");
        site.run(0, "topic create complete --partitions 1");
        write("complete", "ann", "v-kept");
        assertThat(site.run(1, "topic erase complete --key anne" + YES)).contains("nothing was changed");
    }

    private static void letter(String topic, String key, String value, int offset) {
        write(
                topic + ".share-dlq",
                key,
                value,
                new Header("__dlq.errors.topic", bytes(topic)),
                new Header("__dlq.errors.partition", bytes("0")),
                new Header("__dlq.errors.offset", bytes(String.valueOf(offset))));
    }

    @Test
    void lettersGoFromTheDefaultTopicAndTheBackupAlsoWhenTheirRecordsHaveExpired() {
        String repo = " --repo " + directory;
        site.run(0, "topic create mail --partitions 1");
        site.run(0, "topic create mail.share-dlq --partitions 1");
        List<String> keys = List.of("ann", "ann", "bob", "cid", "eve");
        for (int offset = 0; offset < keys.size(); offset++) {
            write("mail", keys.get(offset), "v-mail-" + keys.get(offset));
            letter("mail", keys.get(offset), "v-mail-" + keys.get(offset), offset);
        }
        site.run(0, "topic trim mail --partition 0 --before 3 --yes");

        assertThat(site.run(0, "topic erase mail --key bob" + YES)).contains("0 records and 1 dead letter");
        assertThat(site.run(0, "topic erase mail --partition 0 --offsets 3-3" + YES))
                .contains("1 dead letter");
        assertThat(site.run(0, "topic erasures mail --wait")).contains("mail.share-dlq");
        site.run(0, "backup run --topic mail.*" + repo);
        site.run(0, "topic trim mail.share-dlq --partition 0 --before 1 --yes");
        site.run(0, "topic erase mail --key ann" + YES + repo);

        assertThat(values("mail.share-dlq")).containsExactly("v-mail-eve");
        assertThat(new MarkerSearch("v-mail-ann").filesUnder(directory)).isEmpty();
        assertThat(site.run(0, "consume mail.share-dlq" + repo)).contains("v-mail-eve");
    }

    @Test
    void aCopyThatHasNotCompactedYetLosesTheOlderValuesOfTheKeyToo() {
        site.run(0, "topic create users --partitions 1 --config cleanup.policy=compact");
        write("users", "ann", "v-ann-older");
        write("users", "bob", "v-bob-older");
        write("users", "ann", "v-ann-latest");
        write("users", "bob", "v-bob-latest");
        try (Site standby = new Site(null, EmbeddedCluster.builder().nodes(1), Duration.ofHours(1))) {
            standby.run(0, "mirror create dr --topic users --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(standby.read("users")).hasSize(4));
            site.run(0, "topic alter users --set segment.ms=200 --set min.cleanable.dirty.ratio=0.01 --yes");
            await().atMost(PATIENCE).until(() -> values("users").size() == 2);

            site.run(0, "topic erase users --key ann" + YES);
            site.run(0, "topic erasures users --wait --timeout 1m");

            assertThat(standby.run(0, "consume users")).contains("v-bob-latest").doesNotContain("v-ann");
            assertThat(new MarkerSearch("v-ann").filesUnder(standby.cluster.dataDirectory(1)))
                    .isEmpty();
        }
    }

    @Test
    void aStandbyIsNotCleanWhileATopicThatItHasSetAsideMayHaveTheRecords() {
        site.run(0, "topic create again --partitions 1");
        write("again", "ann", "v-set-aside");
        try (Site standby = new Site(null)) {
            standby.run(0, "mirror create aside --topic again --source " + site.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(standby.read("again")).hasSize(1));
            site.run(0, "topic delete again --purge");
            site.run(0, "topic create again --partitions 1");
            write("again", "ann", "v-set-aside");
            write("again", "bob", "v-kept");
            Site.eventually(() -> standby.run(0, "mirror resync aside --topic again --yes"));
            Site.eventually(() -> assertThat(standby.read("again")).hasSize(2));
            String repeat = Site.repeat(site.run(0, "topic erase again --key ann" + YES));

            Site.eventually(
                    () -> assertThat(site.run(3, "topic erasures again")).contains("again.diverged.1"));
            standby.run("topic erase again.diverged.1 --key ann" + repeat + YES);

            site.run(0, "topic erasures again --wait --timeout 1m");
            assertThat(new MarkerSearch("v-set-aside").filesUnder(standby.cluster.dataDirectory(1)))
                    .isEmpty();
        }
    }

    @Test
    void theFilesOfInterruptedWritesLeaveTheRepositoryAndTheTier() throws IOException {
        String repo = " --repo " + directory;
        site.run(0, "topic create torn --partitions 1" + Site.TIERED);
        write("torn", "ann", "v-torn");
        site.run(0, "backup run --topic torn" + repo);
        for (Path store : List.of(directory, tier)) {
            Files.writeString(store.resolve(".tmp").resolve(UUID.randomUUID().toString()), "v-torn");
        }

        site.run(0, "topic erase torn --key ann" + YES + repo);
        site.run(0, "topic erasures torn --wait");

        assertThat(List.of(directory, tier))
                .allSatisfy(store ->
                        assertThat(new MarkerSearch("v-torn").filesUnder(store)).isEmpty());
    }

    @Test
    void aRepositoryIsPendingWhileAnInterruptedBackupHasUncommittedPacks() throws IOException {
        String repo = " --repo " + directory;
        site.run(0, "topic create killed --partitions 1");
        write("killed", "ann", "v-uncommitted");
        site.run(0, "backup run --topic killed" + repo);
        Path pack = files(directory, "/packs/").iterator().next();
        Files.writeString(pack.resolveSibling("999"), "v-uncommitted");
        String erase = "topic erase killed --key ann" + YES + repo;

        String output = site.run(3, erase);

        assertThat(site.run(3, "topic erasures killed --wait")).contains("uncommitted packs");
        site.run(0, "backup run --topic killed" + repo);
        site.run(0, erase + Site.repeat(output));
        site.run(0, "topic erasures killed --wait");
        assertThat(new MarkerSearch("v-uncommitted").filesUnder(directory)).isEmpty();
    }

    @Test
    void anErasureAwaitsTheNextCommitOfARunningBackup() {
        site.run(0, "topic create followed --partitions 1");
        BackupOptions options = BackupOptions.defaults().withTopics(Pattern.compile("followed"));
        try (Backup backup = Backup.create(site.cluster.clientConfig(), new DirectoryStore(directory), options)) {
            var running = CompletableFuture.supplyAsync(backup::follow, task -> new Thread(task).start());
            try {
                await().atMost(PATIENCE).until(() -> backup.status().lastRestorableMs() > 0);
                write("followed", "ann", "v-followed");

                site.run(0, "topic erase followed --key ann" + YES + " --repo " + directory);
                site.run(0, "topic erasures followed --wait");
            } finally {
                backup.stop();
                running.join();
            }
        }
        assertThat(site.run(0, "consume followed --repo " + directory)).doesNotContain("v-followed");
    }

    @Test
    void aRepositoryNeedsNoSearchOnlyIfItBeginsAfterTheReplicasHaveConfirmed() {
        String early = " --repo " + directory.resolve("early");
        String late = " --repo " + directory.resolve("late");
        String wait = "topic erasures later --wait --timeout 40s";
        site.run(
                0,
                "topic create later --partitions 1 --config cleanup.policy=compact --config segment.ms=200"
                        + " --config min.cleanable.dirty.ratio=0.01");
        write("later", "ann", "v-later-older");
        write("later", "ann", "v-later-latest");
        write("later", "bob", "v-kept");
        await().atMost(PATIENCE).until(() -> values("later").size() == 2);
        site.run(0, "topic hold later");
        write("later", "cyd", "v-kept");
        site.run(0, "topic erase later --key ann" + YES);
        site.run(0, "backup run --topic later" + early);
        Site.eventually(() -> assertThat(site.run(3, "topic erasures later")).contains("topic release later"));
        site.run(0, "topic release later --yes");
        site.run(3, wait);

        for (String repo : List.of(late, late, early)) {
            site.run(0, "backup run --topic later" + repo);
            site.run(0, "backup prune --keep 30d --record --yes" + repo);
        }
        site.run(0, "backup restore --rename later=later2 --release-hold --yes" + late);

        assertThat(site.run(3, wait))
                .containsPattern("later2 +replicas +clean")
                .containsPattern("backup-\\w+ +clean")
                .containsPattern("backup-\\w+ +pending .*--repeat");
        assertThat(List.of(directory, site.cluster.dataDirectory(1)))
                .allSatisfy(place -> assertThat(new MarkerSearch("v-later").filesUnder(place))
                        .isEmpty());
    }
}
