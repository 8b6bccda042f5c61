// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.producer.Producer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(180)
class QuorumOutageTest {
    @Test
    void clientsWriteReadAndCommitWhileTheQuorumIsDown(@TempDir Path directory) throws Exception {
        try (SplitCluster cluster = new SplitCluster(
                directory, Map.of("offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "2"))) {
            cluster.bootstrap();
            try (Producer producer = Producer.create(cluster.clientConfig());
                    GroupConsumer member = GroupConsumer.create(
                            cluster.clientConfig().with("group.id", "readers").with("auto.offset.reset", "earliest"))) {
                member.subscribe(List.of("orders"), RebalanceListener.NONE);
                SplitCluster.write(producer, 0, 100);
                SplitCluster.assertReads(member, 0, 100);

                cluster.node(SplitCluster.VOTER).abandon();
                SplitCluster.await("both leases are over", () -> Stream.of(1, 2)
                        .allMatch(id -> cluster.node(id).notReady().contains("lease")));

                // Each round waits for an empty poll, so that the outage spans several group heartbeats.
                for (int from = 100; from < 200; from += 10) {
                    SplitCluster.write(producer, from, from + 10);
                    SplitCluster.assertReads(member, from, from + 10);
                    member.commitSync();
                    assertThat(member.poll(Duration.ofSeconds(1))).isEmpty();
                }
                cluster.assertHolds(200);
                try (GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
                    assertThat(groups.describeGroup("readers").getOffsets(0).getOffset())
                            .isEqualTo(200);
                }

                cluster.start(SplitCluster.VOTER);
                cluster.awaitReady(1);
                cluster.awaitReady(2);
                SplitCluster.write(producer, 200, 300);
                SplitCluster.assertReads(member, 200, 300);
                cluster.assertHolds(300);
            }
        }
    }
}
