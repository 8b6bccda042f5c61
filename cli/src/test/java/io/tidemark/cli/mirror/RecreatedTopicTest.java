// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TopicDescription;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A topic that takes another's place keeps the guarantees that its operator chose on that cluster. */
@Tag("ci")
@Timeout(180)
class RecreatedTopicTest {
    private static EmbeddedCluster twoRacks() {
        return EmbeddedCluster.builder()
                .nodes(1)
                .brokers(1)
                .set(1, "broker.rack", "a")
                .set(2, "broker.rack", "b")
                .set("default.replication.factor", "1")
                .set("offsets.topic.num.partitions", "1")
                .start();
    }

    @Test
    void aFailbackKeepsThemForATopicThatWasRenamedAfterTheFailover() {
        try (EmbeddedCluster east = twoRacks();
                EmbeddedCluster west = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"))) {
            run(
                    east,
                    "topic create drafts --partitions 1 --replication-factor 2 --config min.insync.racks=2 --config min.insync.replicas=2");
            run(west, "mirror create dr --sync-interval 50ms --source " + east.bootstrapServers());
            describe(west, "drafts");
            run(west, "mirror failover dr --yes");
            run(west, "topic rename drafts orders");

            run(west, "mirror failback dr --yes");

            SoftAssertions.assertSoftly(softly -> check(softly, east, "failback"));
        }
    }

    @Test
    void aRestoreAFailbackAndAResyncKeepTheReplicasAndRacks(@TempDir Path directory) {
        try (EmbeddedCluster east = twoRacks();
                EmbeddedCluster west = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"))) {
            SoftAssertions softly = new SoftAssertions();
            String repository = " --repo " + directory.resolve("repo");
            run(east, "topic create orders --partitions 1 --replication-factor 2");
            run(east, "backup run" + repository);
            run(east, "topic alter orders --set min.insync.racks=2 --set min.insync.replicas=2");
            run(east, "backup restore --replace --yes" + repository);
            check(softly, east, "restore");

            run(east, "topic alter orders --set min.insync.racks=2 --set min.insync.replicas=2");
            run(west, "mirror create dr --topic orders --sync-interval 50ms --source " + east.bootstrapServers());
            describe(west, "orders");
            run(west, "mirror failover dr --yes");
            run(west, "mirror failback dr --yes");
            check(softly, east, "failback");

            run(east, "mirror resync dr --topic orders --yes");
            check(softly, east, "resync");
            softly.assertAll();
        }
    }

    private static void check(SoftAssertions softly, EmbeddedCluster cluster, String step) {
        TopicDescription topic = describe(cluster, "orders");
        softly.assertThat(topic.getPartitions(0).getReplicasCount()).as(step).isEqualTo(2);
        softly.assertThat(topic.getConfigsMap())
                .as(step)
                .containsEntry("min.insync.racks", "2")
                .containsEntry("min.insync.replicas", "2");
    }

    private static TopicDescription describe(EmbeddedCluster cluster, String name) {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            return Polling.await()
                    .ignoreExceptions()
                    .until(() -> admin.describeTopics(List.of(name)).get(0), topic -> true);
        }
    }

    private static void run(EmbeddedCluster cluster, String command) {
        CommandRun run = CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
        assertThat(run.exitCode()).as("%s: %s%s", command, run.out(), run.err()).isZero();
    }
}
