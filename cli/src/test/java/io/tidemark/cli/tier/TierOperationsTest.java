// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TierContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands on two clusters that share one store. */
@Timeout(180)
class TierOperationsTest {
    private static Path store;
    private static Site east;
    private static Site west;

    private final Path directory;

    TierOperationsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    static void start(@TempDir Path shared) {
        store = shared;
        east = new Site(store);
        west = new Site(store);
    }

    @AfterAll
    static void stop() {
        west.close();
        east.close();
    }

    private static void fill(String topic) {
        east.run(0, "topic create " + topic + " --partitions 1" + Site.TIERED);
        east.write(topic, "a", 40);
        east.awaitRemote(topic, 0, 20);
        east.write(topic, "b", 40);
        east.awaitRemote(topic, 0, 60);
    }

    @Test
    void sizesAreShownAndVerifyNamesEachBadObject() throws IOException {
        fill("orders");

        assertThat(east.run(0, "topic describe orders")).containsPattern("Local: \\S+ KB  Remote: \\S+ KB  Backlog: ");
        assertThat(east.run("doctor orders").out()).contains("the store is no backup", "has no recorded backup");
        assertThat(east.run(0, "tier verify orders")).contains("No object is missing or corrupt");

        List<Path> objects = east.objects(store, "orders");
        Path corrupt = objects.get(1);
        byte[] bytes = Files.readAllBytes(corrupt);
        bytes[1_000] ^= 1;
        Files.write(corrupt, bytes);
        east.run(0, "tier verify orders --quick");
        Files.delete(objects.get(0));

        assertThat(east.run(3, "tier verify"))
                .contains("orders-0, offsets 0 to ", store.relativize(objects.get(0)) + " is missing")
                .contains(store.relativize(corrupt) + " is corrupt", "are on no disk")
                .doesNotContain("topic trim");
        assertThat(east.run(1, "tier verify orders --url " + directory)).contains("not this cluster's store");
        east.run(0, "topic delete orders");
    }

    @Test
    @Tag("ci")
    void verifyNamesTheDiskThatStillHasTheRecordsOfALostObject() throws IOException {
        east.run(
                0,
                "topic create kept --partitions 1"
                        + Site.TIERED.replace("retention.bytes=65536", "retention.bytes=-2"));
        east.write("kept", "a", 20);
        Site.eventually(() ->
                assertThat(east.tier("kept", 0).get("endOffset").getAsLong()).isPositive());
        List<String> written = east.read("kept");
        Files.delete(east.objects(store, "kept").get(0));

        assertThat(east.run(3, "tier verify kept"))
                .contains("broker 1 still has offsets 0 to ")
                .doesNotContain("on no disk", "topic trim");

        east.run(0, "topic alter kept --set local.retention.bytes=0");
        east.awaitRemote("kept", 0, 1);
        east.run(0, "tier verify kept");
        assertThat(east.read("kept")).isEqualTo(written);
        east.run(0, "topic delete kept");
    }

    @Test
    @Tag("ci")
    void heldRecordsAreNamedAndMounted() throws IOException {
        fill("rolled");
        assertThat(west.run(1, "tier mount rolled --as lost --held")).contains("no partition of the source has");
        List<String> written = east.read("rolled");
        Path held = east.objects(store, "rolled").get(0).resolveSibling("held");
        try (Admin admin = Admin.create(east.cluster.clientConfig())) {
            TierContent content =
                    admin.describeTopics(List.of("rolled")).get(0).getTiers(0).getContent();
            Files.writeString(held, "20 60 " + content.getRootKey());
        }

        assertThat(east.run(3, "tier verify rolled")).contains("offsets 20 to 59", "--held");
        west.run(0, "tier mount rolled --as lost --held");
        east.run(0, "topic delete rolled");

        assertThat(west.read("lost")).startsWith(written.subList(0, 50).toArray(String[]::new));
        west.run(0, "topic delete lost");
        Files.delete(held);
    }

    @Test
    @Tag("ci")
    void aMountFollowsItsSourceAndChangesNothingInTheStore() throws IOException {
        fill("events");

        assertThat(west.run(0, "tier list")).contains("events");
        assertThat(west.run(1, "tier mount evnets")).contains("no objects of a topic evnets");
        west.run(0, "tier mount events");
        Site.eventually(() -> assertThat(west.read("events").size()).isGreaterThanOrEqualTo(60));
        east.write("events", "c", 40);
        List<String> written = east.read("events");
        Site.eventually(() -> assertThat(west.read("events"))
                .startsWith(written.subList(0, 100).toArray(String[]::new)));

        west.run(0, "tier mount events");
        assertThat(east.run(1, "tier mount events")).contains("already exists");
        assertThat(west.run(1, "topic set-state events writable")).contains("stays tiered and read-only");
        west.run(0, "tier verify events");
        west.run(0, "topic delete events");
        assertThat(east.read("events")).isEqualTo(written);
    }

    @Test
    @Tag("full")
    void aMountFollowsATrimInsideAnObjectAndOneThatEmptiesTheTier() {
        // Its old objects outlast the test, so the mount cannot learn the start from their deletion.
        try (Site source =
                new Site(store, EmbeddedCluster.builder().nodes(1).set(1, "remote.log.delete.delay.ms", "600000"))) {
            source.run(0, "topic create audit --partitions 1" + Site.TIERED);
            source.write("audit", "a", 40);
            source.run(0, "topic alter audit --set segment.ms=100");
            Site.eventually(
                    () -> assertThat(source.tier("audit", 0).get("backlogBytes").getAsLong())
                            .isZero());
            west.run(0, "tier mount audit");

            source.run(0, "topic trim audit --before 1 --yes");
            Site.eventually(() -> assertThat(west.read("audit"))
                    .isEqualTo(source.read("audit"))
                    .hasSize(39));
            source.run(0, "topic trim audit --all --yes");
            Site.eventually(() -> assertThat(west.read("audit")).isEmpty());
        }
    }

    @Test
    @Tag("full")
    void aRestoreFromTheTierEqualsAPlainOneAtEachTime() {
        east.run(0, "topic create bank --partitions 2" + Site.TIERED);
        long middleMs;
        try (TransactionalProducer early = transactional("early");
                TransactionalProducer late = transactional("late")) {
            transact(early, "first", 12);
            // Its records precede the restored time, and its commit follows it.
            late.begin();
            late.send(Site.record("bank", 0, "late-0")).join();
            late.send(Site.record("bank", 1, "late-1")).join();
            transact(early, "second", 6);
            east.run(0, "group reset tellers --topic bank --to 7 --yes");
            middleMs = System.currentTimeMillis();
            Site.eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(middleMs + 1));
            late.commit();
            transact(early, "third", 12);
        }
        east.awaitRemote("bank", 0, 90);
        east.awaitRemote("bank", 1, 90);
        String repo = " --repo " + directory + " --topic bank";
        east.run(0, "backup run" + repo);
        String restore = "backup restore --yes --allow-partial-transactions --to-time " + middleMs + repo;

        assertThat(east.run(0, restore + " --from-tier --skip-groups --rename bank=plain"))
                .contains("belong to this cluster");
        assertThat(west.run(0, restore.replace("--yes", "--dry-run") + " --from-tier"))
                .contains("still runs", "Nothing can be taken");
        east.whileStopped(() -> {
            interruptRestore(middleMs);
            assertThat(west.run(0, restore + " --from-tier"))
                    .contains("taken over from the tier")
                    .doesNotContain("is copied");
        });

        List<String> expected = east.read("plain");
        assertThat(expected)
                .anyMatch(line -> line.contains("second"))
                .noneMatch(line -> line.matches(".*(late|third|aborted).*"));
        assertThat(west.read("bank")).isEqualTo(expected);
        assertThat(west.run(0, "group describe tellers -o json")).containsPattern("\": ?7\\b");
        assertThat(west.run(0, restore + " --from-tier --skip-groups --rename bank=twice"))
                .contains("an earlier restore");

        west.write("bank", "new", 40);
        west.awaitRemote("bank", 0, 100);
        assertThat(west.read("bank")).hasSize(expected.size() + 40).containsAll(expected);
        west.run(0, "tier verify bank");

        Site.eventually(() -> assertThat(east.run("doctor bank").out()).contains("/owner", "--from-tier"));
        Site.eventually(() -> assertThat(west.run("doctor bank").out()).contains("has run again"));
    }

    /** Stops after the takeover, at the first records from the backup. */
    private void interruptRestore(long timeMs) {
        RestoreOptions options = RestoreOptions.defaults()
                .withTime(timeMs)
                .withTopics(Pattern.compile("bank"))
                .with(RestoreOptions.Flag.FROM_TIER);
        try (ObjectStore repository = new DirectoryStore(directory);
                RestoreTarget target = RestoreTarget.connect(west.cluster.clientConfig())) {
            Restore restore = Restore.prepare(Repository.open(repository, null), target, options);
            assertThatThrownBy(() -> restore.run((phase, doneBytes, totalBytes) -> {
                        throw new IllegalStateException("interrupted");
                    }))
                    .hasMessage("interrupted");
            assertThat(restore.adoptedBytes()).isPositive();
        }
    }

    private static TransactionalProducer transactional(String id) {
        return TransactionalProducer.create(east.cluster.clientConfig().with("transactional.id", id));
    }

    /** Every third transaction aborts. */
    private static void transact(TransactionalProducer producer, String label, int count) {
        for (int number = 0; number < count; number++) {
            boolean aborts = number % 3 == 1;
            producer.begin();
            for (int i = 0; i < 6; i++) {
                producer.send(Site.record("bank", i % 2, (aborts ? "aborted-" : label) + number + "-" + i))
                        .join();
            }
            if (aborts) {
                producer.abort();
            } else {
                producer.commit();
            }
        }
    }

    @Test
    @Tag("full")
    void aPartitionWithALostObjectIsCopiedFromTheBackup() throws IOException {
        fill("holes");
        List<String> written = east.read("holes");
        String repo = " --repo " + directory + " --topic holes";
        east.run(0, "backup run" + repo);
        Files.delete(east.objects(store, "holes").get(0));

        east.whileStopped(
                () -> assertThat(west.run(0, "backup restore --yes --from-tier --allow-partial-transactions" + repo))
                        .contains("holes-0 is copied from the backup", "is missing"));

        assertThat(west.read("holes")).isEqualTo(written);
        east.run(0, "topic delete holes");
    }

    @Test
    @Tag("full")
    void copiesAreTieredWhereTheTargetHasAStore() {
        fill("clicks");
        List<String> written = east.read("clicks");
        String repo = " --repo " + directory + " --topic clicks";
        east.run(0, "backup run" + repo);
        String mirror =
                "mirror create dr --topic clicks --sync-interval 50ms --source " + east.cluster.bootstrapServers();

        west.run(0, mirror);
        west.awaitRemote("clicks", 0, 60);
        west.run(0, "topic alter clicks --set local.retention.bytes=131072");
        east.run(0, "topic alter clicks --set retention.ms=999999999");
        Site.eventually(
                () -> assertThat(west.run(0, "topic describe clicks -o json")).contains("999999999", "131072"));
        Site.eventually(() -> assertThat(west.read("clicks")).isEqualTo(written));

        try (Site plain = new Site(null)) {
            String restore = "backup restore --yes --allow-partial-transactions --rename clicks=restored" + repo;
            assertThat(plain.run(1, restore + " --from-tier")).contains("needs tiered storage");
            assertThat(plain.run(0, restore)).contains("has no tiered storage");
            assertThat(plain.read("restored")).isEqualTo(written);
            assertThat(plain.run(1, "tier list")).contains("has no remote.log.storage.url");
            plain.run(0, mirror);
            Site.eventually(() -> assertThat(plain.read("clicks")).isEqualTo(written));
        }
    }

    @Test
    @Tag("ci")
    void aClusterGetsANewStoreOnlyWithoutRecordsInTheOldOne() {
        Path next = directory.resolve("next");
        try (Site site = new Site(directory.resolve("trial"))) {
            site.run(0, "topic create trial --partitions 1" + Site.TIERED);
            site.write("trial", "a", 20);
            site.awaitRemote("trial", 0, 1);
            assertThat(site.run(0, "tier init --yes")).contains("already");
            site.cluster.stop(1);
            site.cluster.start(1, Map.of("remote.log.storage.url", next.toString()));
            site.cluster.awaitReady();
            assertThat(site.run(1, "tier init --yes")).contains("previous store", ": trial.");

            site.run(0, "topic delete trial");
            site.run(0, "topic create kept --partitions 1" + Site.TIERED);
            site.write("kept", "a", 20);
            assertThat(site.run(2, "tier init")).contains("--yes");
            assertThat(site.run(0, "tier init --yes")).contains("is now this cluster's store");

            site.awaitRemote("kept", 0, 1);
            assertThat(site.read("kept")).hasSize(20);
            site.run(0, "tier verify");
        }
    }

    @Test
    @Tag("ci")
    void theUploadRateChangesAtRunTime() throws IOException {
        String rate = "remote.log.manager.copy.max.bytes.per.second";
        assertThat(west.run(1, "config set " + rate + "=0")).contains(rate);
        west.run(0, "config set " + rate + "=1MiB");
        west.run(0, "config set --broker 1 " + rate + "=1");
        assertThat(west.run(0, "config describe --limits")).contains("broker.1." + rate, "1048576");
        west.run(0, "topic create slow --partitions 1" + Site.TIERED);
        west.write("slow", "a", 20);
        Site.eventually(() -> assertThat(west.objects(store, "slow")).isNotEmpty());
        assertThat(west.objects(store, "slow")).hasSize(1);

        west.run(0, "config set --broker 1 --remove " + rate);

        west.awaitRemote("slow", 0, 1);
        west.run(0, "config set --remove " + rate);
        west.run(0, "topic delete slow");
    }

    @Test
    @Tag("full")
    void aStoreThatNeverWorkedStopsTheNodeAndOneThatDidDoesNot() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> new Site(file.resolve("tier")))
                .hasStackTraceContaining("remote.log.storage.url cannot be used");

        Path volume = directory.resolve("volume");
        try (Site site = new Site(volume)) {
            site.run(0, "topic create logs --partitions 1" + Site.TIERED);
            site.cluster.stop(1);
            Files.move(volume, directory.resolve("away"));
            Files.createFile(volume);
            site.cluster.start(1);
            site.cluster.awaitReady();

            site.write("logs", "a", 40);
            Site.eventually(
                    () -> assertThat(site.run("doctor logs").out()).contains("tier problem", volume.toString()));
            Files.delete(volume);
            Files.move(directory.resolve("away"), volume);
            site.awaitRemote("logs", 0, 20);
        }
    }
}
