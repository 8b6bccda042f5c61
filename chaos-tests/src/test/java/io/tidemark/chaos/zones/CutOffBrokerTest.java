// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.zones;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.chaos.process.Link;
import io.tidemark.chaos.process.NamespaceNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.diagnostics.Resource;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.VoterReplication;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker loses its peers, while its clients still reach it. It leads all their partitions and is their coordinator. */
@Tag("full")
class CutOffBrokerTest {
    private static final String ORDERS = "orders";
    private static final String SINGLE = "single";

    /** Long enough for a broker without a lease to withdraw from its partitions. */
    private static final long DECIDED_MS = 9_000;

    /** Long enough for TCP's retransmissions to back off by tens of seconds. */
    private static final long CUT_MS = 30_000;

    @Test
    void defaultClientsMoveToTheNewLeadersAndTheDoctorNamesTheBroker() throws IOException {
        try (ProcessCluster cluster = start();
                Admin admin = Admin.create(cluster.config());
                DefaultClients clients = new DefaultClients(cluster)) {
            cluster.createTopic("first", 1, Map.of());
            cluster.createOffsetsTopic("first", Map.of());
            int victim = cluster.coordinator();
            List<Integer> replicas = ledBy(cluster, victim);
            Zones.createTopic(admin, ORDERS, replicas);
            startClients(cluster, clients, victim);
            awaitRecordsFrom(clients, System.currentTimeMillis());
            moveTo(cluster, admin, "__transaction_state", replicas);
            awaitRecordsFrom(clients, System.currentTimeMillis());
            clients.takePausesMs();

            cut(cluster, victim, Link.Lane.ALL);
            long cutMs = System.currentTimeMillis();
            awaitRecordsFrom(clients, cutMs);
            assertDoctorNames(cluster, victim);
            awaitRecordsFrom(clients, cutMs + CUT_MS);
            System.out.println("Longest pauses during the cut, in ms: " + clients.takePausesMs());

            cluster.network().heal();
            long healedMs = System.currentTimeMillis();
            ProcessCluster.await("every voter replicating", Zones.LIMIT, () -> replicatingVoters(admin) == 3);
            System.out.println("The voter was back after " + (System.currentTimeMillis() - healedMs) + " ms");
            cluster.awaitWhole(ORDERS, Zones.LIMIT);
            awaitRecordsFrom(clients, System.currentTimeMillis());
        }
    }

    @Test
    void aBrokerKeepsWhatNobodyElseCanLead() throws IOException {
        try (ProcessCluster cluster = start();
                Admin admin = Admin.create(cluster.config());
                Admin ofFirst = Admin.create(ClientConfig.of(cluster.plan(1).address()));
                DefaultClients single = new DefaultClients(cluster)) {
            Zones.createTopic(admin, SINGLE, List.of(1));
            Zones.createTopic(admin, ORDERS, ledBy(cluster, 1));
            Zones.createTopic(admin, "idle", ledBy(cluster, 1));
            single.javaProducer("Java producer", Map.of(), SINGLE);
            single.librdkafka("producer", SINGLE);
            try (DefaultClients replicated = new DefaultClients(cluster)) {
                replicated.javaProducer("Java producer", Map.of(), ORDERS);
                awaitRecordsFrom(replicated, System.currentTimeMillis());
                awaitRecordsFrom(single, System.currentTimeMillis());

                cut(cluster, 1, Link.Lane.QUORUM);
                cut(cluster, 2, Link.Lane.QUORUM);
                awaitRecordsFrom(replicated, System.currentTimeMillis() + DECIDED_MS);
                assertThat(leader(ofFirst, "idle"))
                        .as("while only the quorum is down")
                        .isEqualTo(1);
                cluster.network().heal();
                cluster.awaitWhole(ORDERS, Zones.LIMIT);
                moveTo(cluster, admin, ORDERS, ledBy(cluster, 1));
                replicated.takePausesMs();

                // The broker stays in its own list of brokers, because it keeps a partition.
                cut(cluster, 1, Link.Lane.ALL);
                awaitRecordsFrom(replicated, System.currentTimeMillis());
                awaitRecordsFrom(single, System.currentTimeMillis());
                assertThat(leader(ofFirst, ORDERS)).as("while it is cut off").isEqualTo(-1);
                System.out.println("Longest pause during the cut, in ms: " + replicated.takePausesMs());
            }
            cluster.network().heal();
            cluster.awaitWhole(ORDERS, Zones.LIMIT);
            moveTo(cluster, ofFirst, ORDERS, ledBy(cluster, 1));

            cluster.kill(List.of(2, 3));
            awaitRecordsFrom(single, System.currentTimeMillis() + DECIDED_MS);
            assertThat(leader(ofFirst, ORDERS))
                    .as("after its peers have exited")
                    .isEqualTo(1);
        }
    }

    private static ProcessCluster start() throws IOException {
        assumeTrue(NamespaceNetwork.isPossible(), "needs root and iproute2");
        assertThat(Path.of(DefaultClients.PYTHON))
                .as("installed by build/install-kafka-clients")
                .isExecutable();
        return ProcessCluster.start(Zones.setup().withKafka(), new NamespaceNetwork());
    }

    private static List<Integer> ledBy(ProcessCluster cluster, int leader) {
        return cluster.nodeIds().stream()
                .sorted(Comparator.comparing(id -> id != leader))
                .toList();
    }

    private static int leader(Admin admin, String topic) {
        return admin.describeTopics(List.of(topic)).get(0).getPartitions(0).getLeader();
    }

    private static void cut(ProcessCluster cluster, int nodeId, Link.Lane lane) throws IOException {
        for (int other : cluster.nodeIds()) {
            // The quorum's lane is cut node by node, and a link cannot be cut twice.
            if (other != nodeId && (lane == Link.Lane.ALL || other > nodeId)) {
                cluster.network().cut(new Link(nodeId, other, lane));
                cluster.network().cut(new Link(other, nodeId, lane));
            }
        }
    }

    private static void startClients(ProcessCluster cluster, DefaultClients clients, int victim) throws IOException {
        clients.javaProducer("Java producer", Map.of(), ORDERS);
        clients.javaProducer("Java transactions", Map.of("transactional.id", "app"), ORDERS);
        clients.javaConsumer("classic", ORDERS);
        clients.javaConsumer("consumer", ORDERS);
        clients.grpcClients(ClientConfig.of(cluster.plan(victim).address()), ORDERS);
        clients.librdkafka("producer", ORDERS);
        clients.librdkafka("group", ORDERS);
    }

    private static void moveTo(ProcessCluster cluster, Admin admin, String topic, List<Integer> replicas) {
        cluster.changes().reassign(topic, Map.of(0, replicas));
        ProcessCluster.await(topic + " led by " + replicas.get(0), Zones.LIMIT, () -> {
            admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, topic, List.of(0));
            return leader(admin, topic) == replicas.get(0);
        });
    }

    private static void awaitRecordsFrom(DefaultClients clients, long timeMs) {
        try {
            ProcessCluster.await("every client's progress", Zones.LIMIT, () -> clients.behind(timeMs)
                    .isEmpty());
        } finally {
            assertThat(clients.behind(timeMs)).isEmpty();
        }
    }

    private static void assertDoctorNames(ProcessCluster cluster, int victim) {
        try (Admin misled = Admin.create(ClientConfig.of(cluster.plan(victim).address()))) {
            List<Finding> findings = new Diagnostics(misled).doctor(List.of(), Diagnostics.BACKUP_MAX_AGE);

            assertThat(findings)
                    .extracting(Finding::code)
                    .doesNotContain(FindingCode.QUORUM_NO_LEADER, FindingCode.QUORUM_MAJORITY_LOST);
            assertThat(findings)
                    .filteredOn(finding -> finding.code() == FindingCode.NODE_CUT_OFF)
                    .extracting(Finding::resource)
                    .containsExactly(Resource.broker(victim));
        }
    }

    private static long replicatingVoters(Admin admin) {
        return admin.checkQuorum().getReplicationList().stream()
                .filter(VoterReplication::getReplicating)
                .count();
    }
}
