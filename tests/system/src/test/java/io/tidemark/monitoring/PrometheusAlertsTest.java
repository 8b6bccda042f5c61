// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import static io.tidemark.monitoring.Prometheus.LIMIT;
import static io.tidemark.wire.ReservedNames.TRANSACTION_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.NodePages;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.seam.SeamSettings;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.pki.Validity;
import io.tidemark.testkit.ClusterSecurity;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.RestoreDrillResult;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus watches real nodes: every alert fires for its fault, and a rolling restart pages nobody. */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PrometheusAlertsTest {
    private static final String PAYLOAD = "a record that the test corrupts";
    private static final String PAGES = "ALERTS{alertstate='firing', severity='critical'}";

    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopBackground() {
        background.shutdownNow();
    }

    @Test
    void aRollingRestartPagesNobodyAndEachFaultRaisesItsAlert(@TempDir Path directory) throws IOException {
        assumeTrue(Storage.MEMORY.isPossible(), "a disk that can be filled needs root");
        ClusterSetup setup = ClusterSetup.threeNodes(Path.of(System.getProperty("tidemark.home")), directory)
                .on(Storage.MEMORY)
                .having(0, true)
                .withDefault("election.log.comparison.wait.ms", "1000");
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork());
                Prometheus prometheus = new Prometheus(
                        directory,
                        cluster.nodes().stream()
                                .map(node -> node.ports().metrics())
                                .toList(),
                        "");
                Admin admin = Admin.create(cluster.config());
                Producer producer = Producer.create(cluster.config())) {
            cluster.forgoData();
            cluster.createTopic("orders", 3, Map.of());
            cluster.createOffsetsTopic("orders", Map.of());
            Scene scene = new Scene(cluster, prometheus, admin, producer);
            Future<?> load = repeat(() -> IntStream.range(0, 3).forEach(partition -> {
                var unused = scene.send("orders", partition);
            }));
            prometheus.awaitScraping();

            prometheus.await("absent(ALERTS)");
            scene.rollingRestart();
            scene.neglect();
            scene.diskFaults();
            load.cancel(false);
            scene.outages();

            prometheus.await("absent(" + PAGES + ")");
            assertThat(prometheus.log()).doesNotContain("Evaluating rule failed", "Error on ingesting");
            assertDashboardHadData(prometheus, query -> !query.matches(".*tidemark_(tls|auth|quota).*"));
        }
    }

    @Test
    void anUnsteadyFollowerAndJobsThatNeverRanRaiseTheirAlerts(@TempDir Path directory) throws IOException {
        ClusterSetup setup = ClusterSetup.threeNodes(Path.of(System.getProperty("tidemark.home")), directory);
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork());
                Prometheus prometheus = new Prometheus(
                        directory,
                        cluster.nodes().stream()
                                .map(node -> node.ports().metrics())
                                .toList(),
                        "");
                Admin admin = Admin.create(cluster.config())) {
            cluster.forgoData();
            cluster.createTopic("orders", 1, Map.of());
            prometheus.awaitScraping();
            BackupStatus.Builder status = BackupStatus.newBuilder()
                    .setTopicId(cluster.describe("orders").getTopicId());
            admin.recordBackups(List.of(
                    status.setRestorableUntilMs(System.currentTimeMillis()).build()));
            int follower = cluster.describe("orders").getPartitions(0).getReplicas(2);
            assertThat(cluster.stop(List.of(follower))).isTrue();
            prometheus.await("tidemark_isr_shrinks_total > 0");
            assertThat(prometheus.query("tidemark_isr_unplanned_shrinks_total > 0"))
                    .isEmpty();
            prometheus.awaitFiring("ReplicaLag", "RestoreDrillOverdue", "PruneOverdue");
            RestoreDrillResult passed =
                    RestoreDrillResult.newBuilder().setPassed(true).build();
            admin.recordBackups(List.of(status.setDrill(passed).setPrune(passed).build()));
            cluster.start(follower);
            for (int drops = 1; drops <= 4; drops++) {
                cluster.awaitWhole("orders", LIMIT);
                cluster.freeze(follower);
                prometheus.await("tidemark_isr_unplanned_shrinks_total >= " + drops);
                cluster.thaw(List.of(follower));
            }
            prometheus.awaitFiring("IsrFlapping");
            prometheus.await("absent(ALERTS{alertname=~'Tidemark(.*Overdue|ReplicaLag)'})");
        }
    }

    @Test
    void aCorrectedClockAndAVanishedClusterRaiseTheirAlerts(@TempDir Path directory) throws IOException {
        ClusterSetup setup = ClusterSetup.threeNodes(Path.of(System.getProperty("tidemark.home")), directory)
                .having(0, true);
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork());
                Prometheus prometheus = new Prometheus(
                        directory,
                        cluster.nodes().stream()
                                .map(node -> node.ports().metrics())
                                .toList(),
                        "");
                GroupAdmin groups = GroupAdmin.create(cluster.config());
                Producer producer = Producer.create(cluster.config())) {
            cluster.forgoData();
            for (String topic : List.of("jumped", "untouched")) {
                cluster.createTopic(topic, 1, Map.of());
                producer.send(ProducerRecord.of(topic, null, new byte[1])).join();
            }
            int leader = cluster.describe("jumped").getPartitions(0).getLeader();
            groups.alterGroupOffsets(
                    "late",
                    Map.of(
                            new TopicPartition("jumped", 0), new OffsetAndMetadata(1),
                            new TopicPartition("untouched", 0), new OffsetAndMetadata(0)));
            prometheus.awaitReady();
            cluster.setSeams(leader, new SeamSettings(Duration.ofDays(1).toMillis(), 0, false));
            ProcessCluster.await("the leader's clock is ahead", LIMIT, () -> isAhead(cluster, leader));
            producer.send(ProducerRecord.of("jumped", null, new byte[1])).join();
            cluster.setSeams(leader, SeamSettings.NONE);

            prometheus.awaitFiring("ArrivalTimesAhead");
            // The record's time lies ahead, so its age counts from the first scrape.
            prometheus.await(
                    "tidemark_group_lag_records{topic='jumped'} == 1 and (tidemark_group_lag_seconds > 0 < 3600)");
            prometheus.await("tidemark_group_lag_seconds{topic='untouched'} < 3600");

            prometheus.dropTargets();
            prometheus.awaitFiring("ClusterVanished");
        }
    }

    private static boolean isAhead(ProcessCluster cluster, int brokerId) {
        try (Admin admin = Admin.create(cluster.config())) {
            return admin.describeCluster().getBrokersList().stream()
                    .filter(broker -> broker.getBrokerId() == brokerId)
                    .map(broker -> admin.describeReplicas(broker, List.of()).getWallTimeMs())
                    .anyMatch(wallMs -> wallMs > System.currentTimeMillis() + 3_600_000);
        }
    }

    @Test
    void certificateAndLoginProblemsRaiseTheirAlertsOverHttps(@TempDir Path directory) throws IOException {
        int port = FreePorts.take(1).get(0);
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(
                1, Map.of("metrics.listener", "127.0.0.1:" + port, "ssl.reload.interval.ms", "200"))) {
            ClusterSecurity security = cluster.security();
            Path user = security.userFile(ClusterSecurity.ADMIN);
            String https = "scheme: https\ntls_config: {ca_file: " + security.caFile() + ", cert_file: " + user
                    + ", key_file: " + user + "}";
            try (Prometheus prometheus = new Prometheus(directory, List.of(port), https)) {
                prometheus.awaitScraping();
                Future<?> logins = repeat(() -> {
                    try (Admin intruder = Admin.create(security.passwordConfig("alice", "outdated"))) {
                        assertThatThrownBy(intruder::listTopics).isInstanceOf(TidemarkException.class);
                    }
                });
                List<String> hosts = List.of("localhost", "127.0.0.1");

                security.installNodeKey(1, security.nodeCa().issueNode(1, hosts, Validity.days(1)));
                prometheus.awaitFiring("CertificateExpiring", "CertificateExpiryImminent");
                security.installNodeKey(1, security.nodeCa().issueNode(1, hosts, Validity.expired()));
                prometheus.awaitFiring("CertificateReloadFailing", "AuthenticationFailures");

                logins.cancel(false);
                security.installNodeKey(1, security.nodeCa().issueNode(1, hosts));
                prometheus.await("absent(ALERTS{alertname=~'TidemarkCertificate.*'})");
                assertDashboardHadData(prometheus, query -> query.matches(".*tidemark_(tls|auth).*"));
            }
        }
    }

    @Test
    void anOldAndAnOrphanedTransactionRaiseTheirAlerts(@TempDir Path directory) throws IOException {
        int port = FreePorts.take(1).get(0);
        try (EmbeddedCluster cluster = EmbeddedCluster.of(
                        1,
                        Map.of(
                                "metrics.listener",
                                "127.0.0.1:" + port,
                                "transaction.orphan.check.interval.ms",
                                "500"));
                Prometheus prometheus = new Prometheus(directory, List.of(port), "");
                Admin admin = Admin.create(cluster.clientConfig());
                TransactionalProducer producer = TransactionalProducer.create(cluster.clientConfig()
                        .with("transactional.id", "stuck")
                        .with("transaction.timeout.ms", "1h"))) {
            admin.createTopic("orders", 1, 1, Map.of());
            prometheus.awaitScraping();
            producer.begin();
            producer.send(ProducerRecord.of("orders", null, new byte[1])).join();

            prometheus.awaitFiring("TransactionOpenLong");
            loseTransactionState(cluster, admin, directory);
            prometheus.awaitFiring("TransactionOrphaned");
            prometheus.await("absent(ALERTS{alertname='TidemarkTransactionOpenLong'})");
        }
    }

    @Test
    void aStoreThatIsGoneRaisesTheAlertsOfTieredStorage(@TempDir Path directory) throws IOException {
        int port = FreePorts.take(1).get(0);
        Path store = directory.resolve("store");
        try (EmbeddedCluster cluster = EmbeddedCluster.of(
                        1,
                        Map.of("metrics.listener", "127.0.0.1:" + port, "remote.log.storage.url", store.toString()));
                Prometheus prometheus = new Prometheus(directory, List.of(port), "");
                Admin admin = Admin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig())) {
            prometheus.await("tidemark_tier_store_up == 1");
            var configs = Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "delete.grace.ms", "0");
            admin.createTopic("orders", 1, 1, configs);
            Path away = Files.move(store, directory.resolve("away"));
            Files.createFile(store);
            IntStream.range(0, 10).forEach(i -> producer.send(ProducerRecord.of("orders", null, new byte[50_000]))
                    .join());

            prometheus.awaitFiring("TierStoreDown", "TierUploadsOverdue");
            Files.delete(store);
            Files.move(away, store);
            prometheus.await("absent(ALERTS{alertname=~'TidemarkTier.*'})");

            String tierId =
                    Objects.requireNonNull(store.resolve("tiers").toFile().list())[0];
            Files.writeString(store.resolve(tierId).resolve("shared"), "a copy has run");
            admin.deleteTopic("orders");
            prometheus.awaitFiring("TierDeletionsFailing");
        }
    }

    /** The state topic cannot be deleted, so its only replicas lose their logs and lead again. */
    private static void loseTransactionState(EmbeddedCluster cluster, Admin admin, Path trash) throws IOException {
        cluster.stop(1);
        try (var logs =
                Files.newDirectoryStream(cluster.dataDirectory(1).resolve("topics"), TRANSACTION_TOPIC + "-*")) {
            for (Path log : logs) {
                Files.move(log, trash.resolve(log.getFileName()));
            }
        }
        cluster.start(1);
        cluster.awaitReady();
        admin.electLeaders(ElectionKind.ELECTION_KIND_UNCLEAN, TRANSACTION_TOPIC, List.of());
    }

    private Future<?> repeat(Runnable action) {
        return background.scheduleWithFixedDelay(action, 0, 300, TimeUnit.MILLISECONDS);
    }

    private static void assertDashboardHadData(Prometheus prometheus, Predicate<String> expected) throws IOException {
        assertThat(Packaged.dashboardQueries())
                .filteredOn(query -> prometheus
                        .query("count_over_time(("
                                + query.replace("$cluster", "production").replace("$__rate_interval", "10s")
                                + ")[10m:2s])")
                        .isEmpty())
                .noneMatch(expected);
    }

    private record Scene(ProcessCluster cluster, Prometheus prometheus, Admin admin, Producer producer) {
        void rollingRestart() {
            long startMs = System.currentTimeMillis();
            for (int nodeId : cluster.nodeIds()) {
                assertThat(cluster.stop(List.of(nodeId))).isTrue();
                // The node stays down for longer than the partition alerts wait.
                prometheus.await("max_over_time(up" + instance(nodeId) + "[4s]) == 0");
                startAndAwaitInSync(nodeId);
            }
            prometheus.await("max(tidemark_cluster_partitions_under_replicated) == 0");
            prometheus.await("tidemark_leader_elections_total{kind='planned'} > 0");
            assertThat(prometheus.query(PAGES + "[" + (System.currentTimeMillis() - startMs) + "ms]"))
                    .isEmpty();
        }

        /** Faults around a cluster whose nodes all work. */
        void neglect() {
            admin.recordBackups(List.of(BackupStatus.newBuilder()
                    .setTopicId(cluster.describe("orders").getTopicId())
                    .setRestorableUntilMs(
                            System.currentTimeMillis() - Duration.ofDays(2).toMillis())
                    .setDrill(RestoreDrillResult.newBuilder().setPassed(false))
                    .build()));
            try (EmbeddedCluster source = EmbeddedCluster.of(1);
                    Admin sourceAdmin = Admin.create(source.clientConfig())) {
                sourceAdmin.createTopic("remote", 1, 1, Map.of());
                admin.mirrors()
                        .create(MirrorSpec.newBuilder()
                                .setName("dr")
                                .setSource(source.bootstrapServers())
                                .build());
                prometheus.await("tidemark_mirror_link_recovery_point_seconds < 10");
                sourceAdmin.deleteTopic("remote");
                abandonGroups();
                prometheus.awaitFiring("MirrorStopped");
            }
            prometheus.awaitFiring(
                    "MirrorBehind", "ConsumerLag", "GroupMemoryHigh", "BackupStale", "RestoreDrillFailed");
            admin.mirrors().delete("dr");
        }

        private void abandonGroups() {
            OffsetAndMetadata start = new OffsetAndMetadata(0, OptionalInt.empty(), "x".repeat(4_000));
            Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, 3)
                    .boxed()
                    .collect(
                            Collectors.toMap(partition -> new TopicPartition("orders", partition), partition -> start));
            try (GroupAdmin groups = GroupAdmin.create(cluster.config())) {
                for (int group = 0; group % 10 != 0 || offsetPool("used") < 0.81 * offsetPool("capacity"); group++) {
                    groups.alterGroupOffsets("team \"é\\" + group, offsets);
                }
            }
        }

        /** The coordinator can move meanwhile, for example back to its preferred broker after the rolling restart. */
        private double offsetPool(String value) {
            NodePlan node = cluster.plan(cluster.coordinator());
            return NodePages.metric(node, "tidemark_memory_pool_" + value + "_bytes{pool=\"group_offsets\"}")
                    .orElseThrow();
        }

        void diskFaults() throws IOException {
            cluster.changes().lead(3);
            admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, "orders", List.of());
            cluster.setSeams(1, SeamSettings.HUNG_DISK);
            prometheus.awaitFiring("NodeStalled", "BrokerDemoted");
            prometheus.await("up" + instance(1) + " == 1 unless tidemark_partitions_under_replicated");
            cluster.setSeams(1, SeamSettings.NONE);
            startAndAwaitInSync(1);

            cluster.createTopic("strict", 1, Map.of("min.insync.replicas", "3"));
            createOn("single", List.of(2));
            createOn("pair", List.of(1, 2));
            cluster.setSeams(2, new SeamSettings(0, 0, true));
            prometheus.awaitFiring("LogOffline");
        }

        void outages() throws IOException {
            cluster.kill(List.of(2));
            cluster.setSeams(2, SeamSettings.NONE);
            prometheus.awaitFiring("PartitionsLeaderless", "PartitionsUnderMinIsr");
            send("pair", 0).join();
            var unused = send("strict", 0);
            fillDisk(3);
            prometheus.awaitFiring(
                    "NodeDown",
                    "BrokerFenced",
                    "PartitionsUnderReplicated",
                    "VoterBehind",
                    "RequestErrors",
                    "DiskAlmostFull",
                    "DiskLow");
            cluster.drainDisk(3);

            cluster.kill(List.of(1));
            prometheus.awaitFiring("NoActiveController");
            prometheus.await("absent(tidemark_cluster_partitions_leaderless)");

            // Node 2 returns in the rack of node 1, with a corrupt record, and without the last record of "pair".
            Path config = cluster.plan(2).directory().resolve("node.properties");
            Files.writeString(config, Files.readString(config).replace("rack-2", "rack-1"));
            corrupt(2, "orders");
            cluster.start(2);
            prometheus.awaitFiring("UncleanElection");
            startAndAwaitInSync(1);
            prometheus.awaitFiring("RackSpread", "LeaderChurn", "LogCorruption");
        }

        private void fillDisk(int nodeId) throws IOException {
            Path data = cluster.plan(nodeId).dataDirectory();
            byte[] block = new byte[1 << 18];
            try (var ballast = Files.newOutputStream(data.resolve("ballast"))) {
                while (data.toFile().getUsableSpace() > data.toFile().getTotalSpace() / 22) {
                    ballast.write(block);
                }
            }
        }

        private void corrupt(int nodeId, String topic) throws IOException {
            try (Stream<Path> files =
                    Files.walk(cluster.plan(nodeId).dataDirectory().resolve("topics"))) {
                Path segment = files.filter(file -> file.toString().matches(".*/" + topic + "-0\\..*\\.cq4"))
                        .sorted()
                        .findFirst()
                        .orElseThrow();
                try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                    file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1)
                            .indexOf(PAYLOAD));
                    file.write('!');
                }
            }
        }

        private void createOn(String topic, List<Integer> replicas) {
            admin.createTopic(
                    topic,
                    1,
                    replicas.size(),
                    Map.of(
                            "min.insync.replicas",
                            "1",
                            "unclean.leader.election.enable",
                            String.valueOf(replicas.size() > 1)));
            admin.reassign(List.of(Reassignment.newBuilder()
                    .setTopic(topic)
                    .addAllReplicas(replicas)
                    .build()));
            ProcessCluster.await(topic + " is reassigned", LIMIT, () -> cluster.describe(topic)
                    .getPartitions(0)
                    .getReplicasList()
                    .equals(replicas));
        }

        private void startAndAwaitInSync(int nodeId) {
            cluster.start(nodeId);
            ProcessCluster.await(
                    "node " + nodeId + " is in sync", LIMIT, () -> NodePages.isInSync(cluster.plan(nodeId)));
        }

        CompletableFuture<RecordMetadata> send(String topic, int partition) {
            return producer.send(new ProducerRecord(
                    topic,
                    OptionalInt.of(partition),
                    OptionalLong.empty(),
                    null,
                    PAYLOAD.getBytes(StandardCharsets.UTF_8),
                    List.of()));
        }

        private String instance(int nodeId) {
            return "{instance='127.0.0.1:" + cluster.plan(nodeId).ports().metrics() + "'}";
        }
    }
}
