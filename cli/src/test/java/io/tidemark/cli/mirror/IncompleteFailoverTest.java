// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(180)
class IncompleteFailoverTest {
    @Test
    void offsetsWithoutACoordinatorFailTheCommandAndItsRepetition() {
        try (EmbeddedCluster east = EmbeddedCluster.of(
                        1, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
                EmbeddedCluster west = EmbeddedCluster.builder()
                        .voters(1)
                        .brokers(2)
                        .set("offsets.topic.num.partitions", "1")
                        .set("offsets.topic.replication.factor", "1")
                        .start();
                TransactionalProducer producer =
                        TransactionalProducer.create(east.clientConfig().with("transactional.id", "shop"))) {
            west.stop(coordinatorOf(west));
            assertThat(run(east, "topic create orders --partitions 1").exitCode())
                    .isZero();
            producer.begin();
            producer.send(ProducerRecord.of("orders", null, new byte[] {'a'})).join();
            producer.sendOffsets(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)),
                    new ConsumerGroupMetadata("billing", ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
            producer.commit();
            assertThat(run(west, "mirror create dr --replication-factor 1 --source " + east.bootstrapServers())
                            .exitCode())
                    .isZero();
            Polling.await()
                    .until(() ->
                            run(west, "consume orders --from earliest").out().equals("a\n"));

            for (int attempt = 0; attempt < 2; attempt++) {
                CommandRun failover = run(west, "mirror failover dr --yes");

                assertThat(failover.exitCode()).as(failover.err()).isEqualTo(3);
                assertThat(failover.out()).contains("Completed the failover");
                assertThat(failover.err()).contains("not committed: billing", "may be missing here");
            }
        }
    }

    private static int coordinatorOf(EmbeddedCluster cluster) {
        try (Admin admin = Admin.create(cluster.clientConfig());
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
            admin.createTopic("local", 1, 2, Map.of());
            Polling.await()
                    .ignoreExceptions()
                    .untilAsserted(() -> groups.alterGroupOffsets(
                            "local", Map.of(new TopicPartition("local", 0), new OffsetAndMetadata(0))));
            return Polling.await()
                    .ignoreExceptions()
                    .until(
                            () -> admin.describeTopics(List.of("__consumer_offsets"))
                                    .get(0)
                                    .getPartitions(0)
                                    .getLeader(),
                            leader -> leader >= 0);
        }
    }

    private static CommandRun run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }
}
