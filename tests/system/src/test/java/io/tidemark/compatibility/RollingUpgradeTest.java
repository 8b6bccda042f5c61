// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Storage;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.TopicListing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of the last release is upgraded node by node under load. {@code build/install-release} builds it. */
@Tag("full")
@Timeout(900)
class RollingUpgradeTest {
    private static final Path CURRENT = Path.of(System.getProperty("tidemark.home"));
    private static final String TOPIC = "orders";
    private static final String EXPLICIT = "cache";
    private static final Map<String, String> OLD_DEFAULTS = Map.of("durability", "replicated", "delete.grace.ms", "0");
    private static final String SHORT_DELAY = "\nfeature.upgrade.delay.ms=100\n";
    private static final int PARTITIONS = 3;

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicBoolean done = new AtomicBoolean();

    @Test
    void noWriteFailsNoRecordIsLostAndTheNewDefaultsTakeEffect(@TempDir Path directory) throws IOException {
        Release release = Release.LAST;
        assertThat(release.home()).as("the release; run build/install-release").isDirectory();
        Path home = Files.createSymbolicLink(directory.resolve("home"), release.home());
        ClusterSetup setup = new ClusterSetup(home, directory, 3, Storage.PLAIN, List.of(), false, Map.of());
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork());
                Admin admin = Admin.create(cluster.config())) {
            cluster.createTopic(TOPIC, PARTITIONS, Map.of());
            cluster.createTopic(EXPLICIT, 1, OLD_DEFAULTS);
            cluster.createTopic("gone", 1, Map.of());
            admin.deleteTopic("gone");
            cluster.awaitWhole(TOPIC, SingleNode.LIMIT);
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> write(cluster.config()));

            restart(cluster, 1, CURRENT, writer);
            // Until the feature level is raised, a node can go back.
            restart(cluster, 1, release.home(), writer);
            for (int node : cluster.nodeIds()) {
                assertThat(admin.describeQuorum().getFeatureLevel())
                        .as("the level while node %d is old", node)
                        .isLessThan(FeatureLevel.LATEST);
                restart(cluster, node, CURRENT, writer);
            }
            ProcessCluster.await(
                    "the latest feature level",
                    SingleNode.LIMIT,
                    () -> admin.describeQuorum().getFeatureLevel() == FeatureLevel.LATEST);
            restart(cluster, cluster.controller(), CURRENT, writer);
            done.set(true);
            writer.join();

            assertThat(cluster.endedByThemselves()).isEmpty();
            assertThat(cluster.selfExits()).isEmpty();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(SampleData.records(cluster.config(), new TopicPartition(TOPIC, partition)))
                        .hasSize(acknowledged.intValue())
                        .allMatch(record -> ByteBuffer.wrap(record.value()).getLong() == record.offset());
            }
            assertDefaultsChangedAndExplicitSettingsStayed(admin);
        } finally {
            done.set(true);
        }
    }

    private static void assertDefaultsChangedAndExplicitSettingsStayed(Admin admin) {
        assertThat(configs(admin, TOPIC))
                .containsEntry("durability", "flushed")
                .containsEntry("delete.grace.ms", "86400000");
        assertThat(configs(admin, EXPLICIT)).containsAllEntriesOf(OLD_DEFAULTS);

        admin.deleteTopic(EXPLICIT);
        admin.deleteTopic(TOPIC);

        await().atMost(SingleNode.LIMIT).untilAsserted(() -> assertThat(admin.listDeletedTopics())
                .extracting(TopicListing::getName)
                .containsExactly(TOPIC));
    }

    private static Map<String, String> configs(Admin admin, String topic) {
        return admin.describeConfigs(topic).stream()
                .collect(Collectors.toMap(ConfigEntry::getName, ConfigEntry::getValue));
    }

    private void restart(ProcessCluster cluster, int node, Path version, Future<?> writer) throws IOException {
        assertThat(cluster.stop(List.of(node))).as("graceful shutdown").isTrue();
        Files.delete(cluster.setup().home());
        Files.createSymbolicLink(cluster.setup().home(), version);
        // Older releases refuse this key.
        Path file = cluster.plan(node).directory().resolve("node.properties");
        Files.writeString(
                file, Files.readString(file).replace(SHORT_DELAY, "") + (version.equals(CURRENT) ? SHORT_DELAY : ""));
        cluster.start(node);
        cluster.awaitWhole(TOPIC, SingleNode.LIMIT);
        long goal = acknowledged.get() + 100;
        ProcessCluster.await("more writes", SingleNode.LIMIT, () -> writer.isDone() || acknowledged.get() > goal);
    }

    private void write(ClientConfig config) {
        try (Producer producer = Producer.create(config)) {
            while (!done.get()) {
                byte[] value =
                        ByteBuffer.allocate(1_000).putLong(acknowledged.get()).array();
                IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> producer.send(new ProducerRecord(
                                TOPIC, OptionalInt.of(partition), OptionalLong.empty(), null, value, List.of())))
                        .toList()
                        .forEach(CompletableFuture::join);
                acknowledged.incrementAndGet();
            }
        }
    }
}
