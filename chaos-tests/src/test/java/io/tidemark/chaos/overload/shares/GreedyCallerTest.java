// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.AdminClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The greedy caller decodes no response, so this checks that its requests have their effects. */
@Tag("full")
class GreedyCallerTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.secure(1, Map.of("offsets.topic.num.partitions", "1"));
        admin = Admin.create(cluster.security().certificateConfig("admin"));
        admin.createTopic(SharedCluster.WRITTEN, 1, 1, Map.of());
        admin.createTopic(SharedCluster.STORED, 1, 1, Map.of());
        admin.createTopic(SharedCluster.WIDE, SharedCluster.WIDE_PARTITIONS, 1, Map.of());
        admin.security().setPassword("admin", "secret");
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void itsWritesAreStored(Protocol protocol) throws Exception {
        TopicPartition partition = new TopicPartition(SharedCluster.WRITTEN, 0);
        try (Consumer consumer = Consumer.create(cluster.security().certificateConfig("admin"))) {
            LongSupplier end = () -> Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            for (Requests writes : List.of(Requests.NEW_PRODUCERS, Requests.LARGE_WRITES)) {
                long before = end.getAsLong();
                floodUntil(writes, protocol, () -> end.getAsLong() > before + 5);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void itsGroupsAppearBesideThatOfATenant(Protocol protocol) throws Exception {
        ClientConfig login = cluster.security().passwordConfig("admin", "secret");
        try (TenantClients tenant = protocol == Protocol.GRPC
                        ? new GrpcTenant(login, SharedCluster.STORED)
                        : new KafkaTenant(login, cluster.bootstrapServers(), SharedCluster.STORED);
                var kafka = AdminClient.create(cluster.security().kafkaSettings("admin"))) {
            tenant.startGroup("tenant-" + protocol);
            LongSupplier groups = () -> kafka.listGroups()
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .size();
            for (Requests requests : List.of(Requests.NEW_GROUPS, Requests.JOINS)) {
                long before = groups.getAsLong();
                floodUntil(requests, protocol, () -> groups.getAsLong() > before + 1);
            }
        }
    }

    private static void floodUntil(Requests requests, Protocol protocol, BooleanSupplier done) throws Exception {
        ClientTls tls = ClientTls.load(
                cluster.security().caFile(),
                cluster.security().userFile("admin"),
                null,
                new StorePasswords(null, null, null),
                null,
                true);
        String[] address = cluster.bootstrapServers().split(":", -1);
        try (GreedyCaller greedy = new GreedyCaller(
                new Flood(Flood.Manner.REPEAT, 1, 1, 100),
                protocol,
                Objects.requireNonNull(requests.in(protocol)),
                protocol == Protocol.GRPC ? tls.grpcContext() : tls.context(),
                List.of(new InetSocketAddress(address[0], Integer.parseInt(address[1]))))) {
            ProcessCluster.await("the requests have their effect", SharedCluster.LIMIT, done);
            assertThat(greedy.sent()).isPositive();
        }
    }
}
