// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.repair;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerBroker;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.DescribeBalancerResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class ScalingTest {
    /** The disk limit is lifted, since the machine that runs the test may have a full disk. */
    private static final Map<String, String> SETTINGS =
            Map.of("balancer.mode", "balance", "balancer.disk.max.percent", "100", "offsets.topic.num.partitions", "3");

    @Test
    void scalesFromThreeToFiveAndBackUnderLoadAndThenReusesAVolume(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, SETTINGS)) {
            nodes.start(1, 2, 3);
            nodes.createTopic("orders", 12, 3, 1, 2, 3);
            try (GroupAdmin groups = GroupAdmin.create(ClientConfig.of(nodes.bootstrap()))) {
                groups.alterGroupOffsets("billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
            }
            try (Writes writes = new Writes(nodes, "orders")) {
                nodes.start(4, 5);
                awaitReplicas(nodes, 9, 9, 9, 9, 9);

                nodes.admin()
                        .alterBalancer(AlterBalancerRequest.newBuilder()
                                .addAllDecommission(List.of(4, 5))
                                .build());
                Nodes.await(
                        "a replica has left",
                        () -> nodes.admin().describeBalancer().getBrokers(4).getReplicas() < 9);
                int controller = nodes.controller();
                nodes.kill(controller);
                nodes.start(controller);
                awaitReplicas(nodes, 15, 15, 15, 0, 0);
                CompletableFuture.allOf(nodes.stop(4), nodes.stop(5)).get();
                unregister(nodes, 4);
                unregister(nodes, 5);
                nodes.awaitInSync("orders");
                nodes.awaitInSync("__consumer_offsets");

                nodes.start(4);
                Nodes.await(
                        "broker 4 is filled again",
                        () -> nodes.admin().describeBalancer().getBrokers(3).getReplicas() >= 11);
                writes.verify();
            }
        }
    }

    @Test
    void aLostBrokersReplicasAreCopiedToTheOthers(@TempDir Path directory) throws Exception {
        try (Nodes nodes = new Nodes(directory, Map.of("balancer.disk.max.percent", "100"))) {
            nodes.start(1, 2, 3, 4);
            nodes.createTopic("orders", 8, 3, 1, 2, 3, 4);
            try (Writes writes = new Writes(nodes, "orders")) {
                writes.awaitMore(100);
                nodes.admin()
                        .alterBalancer(AlterBalancerRequest.newBuilder()
                                .setSet(BalancerSettings.newBuilder()
                                        .setMode(BalancerMode.BALANCER_MODE_REPAIR)
                                        .setLostAfterMs(3_000))
                                .build());
                nodes.kill(4);

                awaitReplicas(nodes, 8, 8, 8, 0);
                nodes.awaitInSync("orders");
                writes.verify();
            }
        }
    }

    private static void unregister(Nodes nodes, int id) {
        Nodes.await("broker " + id + " is unregistered", () -> {
            nodes.admin().unregisterBroker(id);
            return true;
        });
    }

    private static void awaitReplicas(Nodes nodes, Integer... counts) {
        Nodes.await("replica counts " + List.of(counts), () -> {
            DescribeBalancerResponse balancer = nodes.admin().describeBalancer();
            return balancer.getMovesCount() == 0
                    && balancer.getBrokersList().stream()
                            .map(BalancerBroker::getReplicas)
                            .toList()
                            .equals(List.of(counts));
        });
    }
}
