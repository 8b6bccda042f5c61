// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.cli.InProcess;
import io.tidemark.client.admin.Admin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with data of feature level 10 gets a store at the start that migrates it. */
@Tag("full")
@Timeout(300)
class TieredUpgradeTest {
    private static final List<String> TOPICS = List.of("plain", "trimmed", "debits", "credits");
    private static final String TIERED = " --set remote.storage.enable=true --set local.retention.ms=100";

    @Test
    void releasedRecordsAndTransactionsAreTieredAfterTheMigration(@TempDir Path directory) throws IOException {
        Release release = Release.V0_3_0;
        release.unpack("sites", directory);
        List<String> settings = List.of("cluster.id=source", "remote.log.storage.url=" + directory.resolve("store"));

        try (SingleNode node = new SingleNode(ReleasedDataTest.CURRENT, directory.resolve("source"), settings);
                Admin admin = Admin.create(node.config())) {
            String first = "topic alter plain" + TIERED + " --bootstrap-server " + node.address();
            SampleTransactions.fenceOpen(node);

            ProcessCluster.await(
                    "the topic can be tiered",
                    SingleNode.LIMIT,
                    () -> InProcess.run(List.of(first.split(" "))).exitCode() == 0);
            TOPICS.forEach(topic -> node.run("topic alter " + topic + TIERED));
            ProcessCluster.await(
                    "only the store has the records",
                    SingleNode.LIMIT,
                    () ->
                            admin
                                    .describeReplicas(admin.describeCluster().getBrokers(0), TOPICS)
                                    .getReplicasList()
                                    .stream()
                                    .allMatch(replica ->
                                            replica.getTier().getLocalStartOffset() == replica.getHighWatermark()));

            assertThat(SampleData.contents(node)).isEqualTo(release.lines("records"));
            assertThat(SampleTransactions.committed(node)).isEqualTo(release.lines("committed"));
        }
    }
}
