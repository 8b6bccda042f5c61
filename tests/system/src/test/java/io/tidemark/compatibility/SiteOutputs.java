// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.view.Routes;
import java.io.IOException;
import java.util.List;

/** Adds the outputs of backup, mirror, security, the console and the clients to those of one node. */
final class SiteOutputs {
    private static final List<String> SOURCE_COMMANDS = List.of(
            "backup run --take-over --repo DIR/repository",
            "backup list --repo DIR/repository",
            "backup verify --repo DIR/repository",
            "backup restore --repo DIR/repository --topic plain --rename plain=copy --dry-run",
            "backup restore --repo DIR/repository --topic plain --rename plain=copy --yes",
            "backup restore-acls --repo DIR/repository --yes",
            "backup prune --repo DIR/repository --keep 30000d --yes",
            "drill restore --repo DIR/repository --topic plain",
            "topic offsets plain",
            "topic release copy",
            "topic hold copy",
            "topic set-state copy read-only",
            "topic rename copy renamed",
            "group describe source-classic",
            "group describe source-consumer",
            "user create bob --password-file DIR/password",
            "user set-password bob --password-file DIR/password",
            "user list",
            "user delete bob --yes",
            "user whoami",
            "acl add --user bob --producer --topic plain",
            "acl list",
            "acl remove --user bob --topic plain --yes",
            "quota set --default --produce 1GB/s",
            "quota list",
            "quota delete --default",
            "cert init --dir DIR/issued",
            "cert node 1 --host localhost --dir DIR/issued",
            "cert user bob --dir DIR/issued",
            "cert renew --dir DIR/issued DIR/issued/user-bob.pem",
            "cert show --dir DIR/issued");

    private static final List<String> TARGET_COMMANDS = List.of(
            "mirror list",
            "mirror describe dr",
            "mirror alter dr --throttle 60MB/s",
            "mirror switchover dr --dry-run",
            "mirror pause dr",
            "mirror resume dr",
            "mirror failover dr --no-fence --yes",
            "mirror failback dr --dry-run",
            "mirror delete dr --yes");

    /** These need feature level 9, or came with it. */
    private static final List<String> TRANSACTION_COMMANDS = List.of(
            "transaction list",
            "transaction describe " + SampleTransactions.OPEN_ID,
            "topic offsets debits",
            "transaction abort " + SampleTransactions.OPEN_ID + " --yes",
            "balancer status",
            "balancer set --reset",
            "backup repair --repo DIR/repository --dry-run");

    private SiteOutputs() {}

    /** Appends to both clusters, changes them, and stops the source. */
    static Surface of(NodeHost.Distribution distribution, SampleSites sites, Release release) throws IOException {
        Surface surface = new Surface();
        if (release.hasTransactions()) {
            SampleTransactions.fenceOpen(sites.source());
            SampleTransactions.open(sites.source());
            Outputs.addMetrics(surface, sites.source().get("/metrics").orElseThrow());
            Outputs.addCommands(surface, sites.source(), TRANSACTION_COMMANDS);
            SampleTransactions.append(sites.source(), 3);
            sites.awaitTransactions();
        }
        sites.append(3);
        sites.resumeLink();
        ProcessCluster.await(
                "the mirror has a recovery point",
                SingleNode.LIMIT,
                () -> sites.target().get("/metrics").orElseThrow().contains("tidemark_mirror_recovery_point_seconds{"));
        // An upgrade step: the feature level may not have risen before the failover.
        sites.target().run("config set fork.offset.gap=100000");
        Outputs.addCommands(surface, sites.target(), TARGET_COMMANDS);
        Outputs.addCommands(surface, sites.source(), SOURCE_COMMANDS);
        addClients(surface, sites.source());
        addBackupMetrics(surface, distribution, sites.source());
        try (ClusterSource cluster = new ClusterSource(sites.source().config())) {
            surface.of("console routes").addAll(Routes.of(cluster).keySet());
        }
        surface.of("GET /in-sync")
                .add(sites.source().get("/in-sync").orElseThrow().strip());
        return Outputs.addTo(surface, sites.source());
    }

    private static void addClients(Surface surface, SingleNode node) {
        try (Producer producer = Producer.create(node.config());
                Consumer consumer = Consumer.create(node.config());
                GroupConsumer member = GroupConsumer.create(node.config().with("group.id", "metrics"))) {
            surface.of("producer metrics").addAll(producer.metrics().keySet());
            surface.of("consumer metrics").addAll(consumer.metrics().keySet());
            surface.of("group consumer metrics").addAll(member.metrics().keySet());
        }
    }

    private static void addBackupMetrics(Surface surface, NodeHost.Distribution distribution, SingleNode node)
            throws IOException {
        String address = SingleNode.freeAddress();
        Process backup =
                node.spawn(distribution, "backup run --follow --take-over --repo DIR/repository --metrics " + address);
        try {
            ProcessCluster.await(
                    "the backup is ready",
                    SingleNode.LIMIT,
                    () -> !backup.isAlive() || node.get(address, "/ready").isPresent());
            assertThat(backup.isAlive()).as("the backup runs").isTrue();
            Outputs.addMetrics(surface, node.get(address, "/metrics").orElseThrow());
            Outputs.addJson(
                    surface.of("backup GET /state"), node.get(address, "/state").orElseThrow());
        } finally {
            backup.destroyForcibly().onExit().join();
        }
    }
}
