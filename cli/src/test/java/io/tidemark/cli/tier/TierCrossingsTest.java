// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tiered topics together with other features, on real nodes. */
@Tag("full")
@Timeout(240)
class TierCrossingsTest {
    private final Path directory;
    private final Path store;

    TierCrossingsTest(@TempDir Path directory) {
        this.directory = directory;
        this.store = directory.resolve("store");
    }

    @Test
    void aDecommissionAcrossRacksNeedsNoStoreAndAShareGroupThenReadsEverything() throws IOException {
        EmbeddedCluster.Builder nodes = EmbeddedCluster.builder().nodes(1).brokers(2);
        IntStream.rangeClosed(1, 3).forEach(id -> nodes.set(id, "broker.rack", "rack-" + id));
        try (Site site = new Site(store, nodes)) {
            site.run(
                    0,
                    "topic create jobs --partitions 1 --replication-factor 2 --config min.insync.racks=2"
                            + Site.TIERED);
            site.write("jobs", "a", 60);
            site.awaitRemote("jobs", 0, 40);
            List<String> written = site.read("jobs");

            Path away = Files.move(store, directory.resolve("away"));
            for (int id : List.of(2, 3)) {
                assertThat(site.run(3, "broker decommission " + id + " --wait --timeout 90"))
                        .contains("are empty", "tidemark tier verify");
                site.run(0, "broker decommission " + id + " --cancel");
            }
            site.write("jobs", "b", 10);
            assertThat(shell("rm", "-rf", store.toString())).isTrue();
            Files.move(away, store);

            site.run(0, "quota set --default-client-id --consume 500KB/s");
            assertThat(site.read("jobs")).hasSize(70).containsAll(written);
            assertThat(work(site, List.of("jobs"), 70)).hasSize(70);
        }
    }

    @Test
    void aDecommissionEndsOnlyAfterTheBrokerHasReplacedLostObjects() throws IOException {
        try (Site site = new Site(store, EmbeddedCluster.builder().nodes(1).brokers(1))) {
            site.run(0, "broker decommission 1 --wait --timeout 90");
            site.run(
                    0,
                    "topic create kept --partitions 1 --replication-factor 1"
                            + Site.TIERED.replace("retention.bytes=65536", "retention.bytes=-2"));
            site.run(0, "broker decommission 1 --cancel");
            site.write("kept", "a", 20);
            Site.eventually(
                    () -> assertThat(site.tier("kept", 0).get("endOffset").getAsLong())
                            .isPositive());
            List<String> written = site.read("kept");
            // Unlike a missing object, this is found only by reading it.
            Path object = site.objects(store, "kept").get(0);
            byte[] bytes = Files.readAllBytes(object);
            bytes[1_000] ^= 1;
            Files.write(object, bytes);

            site.run(0, "broker decommission 2 --wait --timeout 90");

            site.run(0, "tier verify kept");
            assertThat(site.read("kept")).isEqualTo(written);
            site.cluster.stop(2);
            site.run(0, "broker decommission 2 --wait --unregister --timeout 90");
        }
    }

    @Test
    void aBrokerThatWasStoppedBeforeAnyCheckIsNotUnregisteredAsASuccess() {
        try (Site site = new Site(store, EmbeddedCluster.builder().nodes(1).brokers(1))) {
            site.run(0, "broker decommission 2");
            site.run(0, "topic create kept --partitions 1 --replication-factor 1" + Site.TIERED);
            site.write("kept", "a", 40);
            site.awaitRemote("kept", 0, 20);
            site.cluster.stop(2);

            assertThat(site.run(3, "broker decommission 2 --wait --unregister --timeout 90"))
                    .contains("tidemark tier verify");
        }
    }

    @Test
    void aSlowStoreDoesNotHoldUpTheOtherPartitionsOfAShareConsumer() {
        try (Site site = new Site(store)) {
            site.run(0, "topic create cold --partitions 1" + Site.TIERED);
            site.run(0, "topic create hot --partitions 1");
            site.write("cold", "a", 40);
            site.write("hot", "b", 100);
            site.awaitRemote("cold", 0, 20);
            // Not earlier, because the broker reads each object back before it deletes the records.
            site.run(0, "config set remote.log.manager.fetch.max.bytes.per.second=1");

            assertThat(work(site, List.of("cold", "hot"), 100)).allMatch(job -> job.startsWith("hot"));
        }
    }

    /** Accepts records one at a time, and returns their topics and offsets. */
    private static Set<String> work(Site site, List<String> topics, int count) {
        site.run(0, "group alter workers --set share.auto.offset.reset=earliest");
        Set<String> done = new TreeSet<>();
        try (ShareConsumer worker = ShareConsumer.create(
                site.cluster.clientConfig().with("group.id", "workers").with("max.poll.records", "1"))) {
            worker.subscribe(topics);
            Site.eventually(() -> {
                for (int poll = 0; poll < count && done.size() < count; poll++) {
                    for (ShareRecord job : worker.poll(Duration.ofMillis(100))) {
                        done.add(job.record().topic() + "@" + job.record().offset());
                        worker.acknowledge(job, Acknowledgement.ACCEPT);
                    }
                }
                assertThat(done).hasSize(count);
            });
        }
        return done;
    }

    @Test
    void anIncrementalFailbackReplacesUploadedRecordsAndSavesThem() {
        try (Site east = new Site(store);
                Site west = new Site(store)) {
            east.run(0, "topic create orders --partitions 1" + Site.TIERED);
            east.write("orders", "common", 40);
            east.awaitRemote("orders", 0, 20);
            west.run(
                    0,
                    "mirror create dr --topic orders --sync-interval 50ms --source " + east.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(west.read("orders")).hasSize(40));
            west.run(0, "mirror failover dr --yes --no-fence");
            east.write("orders", "lost", 40);
            west.write("orders", "new", 30);
            east.awaitRemote("orders", 0, 60);
            west.awaitRemote("orders", 0, 50);
            List<String> lost = east.read("orders").subList(40, 80);

            west.run(0, "mirror failback dr --incremental --yes --timeout 90s");

            Site.eventually(() -> assertThat(east.read("orders")).isEqualTo(west.read("orders")));
            assertThat(east.read("orders.diverged.1")).containsAll(lost);
            east.awaitRemote("orders", 0, 50);
            east.run(0, "mirror switchover dr --yes --timeout 90s");
            east.write("orders", "again", 10);
            Site.eventually(() -> assertThat(west.read("orders"))
                    .isEqualTo(east.read("orders"))
                    .hasSize(80));
            east.run(0, "tier verify");
        }
    }

    @Test
    void aCopyIsTieredWithItsSourceAndKeepsTheRecordsThatTheSourceLosesWithItsTier() {
        try (Site east = new Site(store);
                Site west = new Site(store)) {
            east.run(0, "topic create orders --partitions 1" + Site.TIERED.replace("enable=true", "enable=false"));
            east.write("orders", "a", 40);
            west.run(0, "mirror create dr --sync-interval 50ms --source " + east.cluster.bootstrapServers());
            Site.eventually(() -> assertThat(west.read("orders")).hasSize(40));
            east.run(0, "topic alter orders --set remote.storage.enable=true");
            east.awaitRemote("orders", 0, 20);
            west.awaitRemote("orders", 0, 20);

            east.run(0, "topic alter orders --set remote.storage.enable=false --set remote.log.delete.on.disable=true");
            Site.eventually(() -> assertThat(east.read("orders")).hasSizeLessThan(21));
            for (int size = 41; size <= 42; size++) {
                int expected = size;
                east.write("orders", "b" + size, 1);
                Site.eventually(
                        () -> assertThat(west.read("orders")).last().asString().contains("b" + expected));
            }
            assertThat(west.read("orders")).hasSize(42);

            east.run(0, "topic trim orders --partition 0 --before 5 --yes");
            Site.eventually(() -> assertThat(west.read("orders")).hasSize(37));
            east.run(0, "topic trim orders --partition 0 --before 41 --yes");
            Site.eventually(() -> assertThat(west.read("orders")).hasSize(1));
        }
    }

    @Test
    void aTopicOutgrowsItsVolumeWithDefaultsAndRecoversFromAnOutageThatFillsIt() throws IOException {
        Path volume = Files.createDirectory(directory.resolve("volume"));
        assumeTrue(shell("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", volume.toString()));
        try (Site site = new Site(
                        store,
                        EmbeddedCluster.builder()
                                .nodes(1)
                                .set(1, "log.dirs", volume.resolve("data").toString()));
                Producer producer =
                        Producer.create(site.cluster.clientConfig().with("delivery.timeout.ms", "200000"))) {
            site.run(0, "topic create logs --partitions 1 --config remote.storage.enable=true");
            Path away = Files.move(store, directory.resolve("away"));
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> IntStream.range(0, 12_000)
                    .mapToObj(number -> producer.send(Site.record("logs", 0, "r" + number)))
                    .toList()
                    .forEach(CompletableFuture::join));
            Site.eventually(() ->
                    assertThat(Files.getFileStore(volume).getUsableSpace()).isLessThan(18 << 20));
            assertThat(site.tier("logs", 0).get("localStartOffset").getAsLong()).isZero();

            assertThat(shell("rm", "-rf", store.toString())).isTrue();
            Files.move(away, store);
            writing.join();

            assertThat(site.read("logs")).hasSize(12_000);
            assertThat(site.cluster.faults()).isEmpty();
        } finally {
            assertThat(shell("umount", "-l", volume.toString())).isTrue();
        }
    }

    @Test
    void aClusterOnOldDisksDeletesNothingUntilTheHoldIsRemoved() throws IOException {
        try (Site site = new Site(store)) {
            site.run(0, "topic create orders --partitions 1" + Site.TIERED);
            site.write("orders", "a", 40);
            site.awaitRemote("orders", 0, 20);
            String data = site.cluster.dataDirectory(1).toString();
            String snapshot = directory.resolve("snapshot").toString();
            site.whileStopped(
                    () -> assertThat(shell("cp", "-a", data, snapshot)).isTrue());
            Path heartbeat = find("heartbeat");
            String known = Files.readString(heartbeat).substring(0, 19);
            // The first new one may have been committed before the snapshot.
            Site.eventually(
                    () -> assertThat(Long.parseLong(Files.readString(heartbeat).substring(0, 19)))
                            .isGreaterThan(Long.parseLong(known) + 1));
            site.whileStopped(() -> assertThat(shell("rm", "-r", data) && shell("mv", snapshot, data))
                    .isTrue());
            Path oldest = site.objects(store, "orders").get(0);

            site.run(0, "topic trim orders --all --yes");
            Site.eventually(() -> assertThat(site.run("doctor orders").out()).contains("did not write"));
            assertThat(oldest).exists();

            Site.eventually(() -> Files.delete(find("shared")));
            Site.eventually(() -> assertThat(site.objects(store, "orders")).isEmpty());
            assertThat(site.run("doctor orders").out()).doesNotContain("did not write");
        }
    }

    /** An object of the cluster as a whole. */
    private Path find(String name) throws IOException {
        try (Stream<Path> tiers = Files.list(store)) {
            return tiers.map(tier -> tier.resolve(name))
                    .filter(Files::exists)
                    .findAny()
                    .orElseThrow();
        }
    }

    private static boolean shell(String... command) throws IOException {
        return new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                == 0;
    }
}
