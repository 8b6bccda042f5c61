// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.producer.Producer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(180)
class QuorumOutageTest {
    @Test
    void clientsWriteReadAndCommitWhileTheQuorumIsDown() throws Exception {
        try (SplitCluster cluster = new SplitCluster(
                Map.of("offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "2"))) {
            cluster.createTopic();
            try (Producer producer = Producer.create(cluster.clientConfig());
                    GroupConsumer member = GroupConsumer.create(
                            cluster.clientConfig().with("group.id", "readers").with("auto.offset.reset", "earliest"))) {
                member.subscribe(List.of("orders"), RebalanceListener.NONE);
                SplitCluster.write(producer, 0, 100);
                SplitCluster.assertReads(member, 0, 100);

                cluster.nodes.kill(SplitCluster.VOTER);
                SplitCluster.await("both leases are over", () -> Stream.of(1, 2)
                        .allMatch(id -> cluster.nodes.notReady(id).contains("lease")));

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

                cluster.nodes.start(SplitCluster.VOTER);
                cluster.nodes.awaitReady();
                SplitCluster.write(producer, 200, 300);
                SplitCluster.assertReads(member, 200, 300);
                cluster.assertHolds(300);
            }
        }
    }
}
