// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.metadata.ratis.DirectoryFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 is the only in-sync replica when it loses its disk, and its replacement starts before broker 2. */
@Timeout(180)
@Tag("ci")
class ReplacedDiskTest {
    @Test
    void theRecordsOfTheReplicaThatLaggedSurvive(@TempDir Path directory) throws Exception {
        try (SplitCluster cluster = new SplitCluster(Map.of());
                Admin admin = Admin.create(cluster.clientConfig())) {
            String clusterId = admin.describeCluster().getClusterId();
            admin.createTopic("orders", 1, 2, Map.of("min.insync.replicas", "1"));
            write(cluster, 0, 100);
            SplitCluster.await(
                    "both replicas are in sync",
                    () -> admin.describeTopics(List.of("orders"))
                                    .get(0)
                                    .getPartitions(0)
                                    .getIsrCount()
                            == 2);
            cluster.nodes.stop(2);
            write(cluster, 100, 110);
            cluster.nodes.kill(1);
            Files.move(cluster.nodes.dataDirectory(1), directory.resolve("lost"));
            DirectoryFormat.format(cluster.nodes.dataDirectory(1), clusterId, 1);

            cluster.nodes.start(1);
            cluster.nodes.awaitReady();
            cluster.nodes.start(2);

            write(cluster, 100, 101);
            cluster.assertHolds(101);
        }
    }

    private static void write(SplitCluster cluster, int from, int to) throws Exception {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            SplitCluster.write(producer, from, to);
        }
    }
}
