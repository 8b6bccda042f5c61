// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.netty.handler.ssl.SslContext;
import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.runner.Run;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.security.Acls;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DemotionState;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReplicaList;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A secured cluster of three nodes. One of them leads the topics of the greedy user and of the tenant, and coordinates their groups. */
final class SharedCluster implements AutoCloseable {
    /** The harness has a certificate for this user. */
    static final String GREEDY = "outsider";

    static final String TENANT = "tenant";
    static final String WIDE = GREEDY + "-wide";
    static final String STORED = GREEDY + "-stored";
    static final String WRITTEN = GREEDY + "-written";
    static final int WIDE_PARTITIONS = 50;
    static final Duration LIMIT = Duration.ofSeconds(30);

    /** Has a partition led by each node, whose leader epoch rises if that node is fenced or demoted, however briefly. */
    private static final String WITNESS = "witness";

    private final ProcessCluster nodes;
    private final String password = UUID.randomUUID().toString();
    private final ClientConfig addresses;
    private final Admin admin;
    private int target;
    private List<Integer> epochs = List.of();

    SharedCluster(Run run, ClusterSetup setup) throws IOException {
        nodes = run.start(
                setup.secured()
                        .withKafka()
                        .withDefault("offsets.topic.num.partitions", "1")
                        // The default takes minutes to reach.
                        .withDefault("max.broker.partitions", "250"),
                new LoopbackNetwork());
        addresses =
                ClientConfig.of(nodes.nodes().stream().map(NodePlan::address).collect(Collectors.joining(",")));
        admin = connectAdministrator();
    }

    /** Creates the users and their topics. */
    void prepare() {
        admin.security()
                .createAcls(Stream.of(GREEDY, TENANT)
                        .flatMap(SharedCluster::ownPrefix)
                        .toList());
        admin.security().setPassword(TENANT, password);
        create(WITNESS, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)));
        nodes.createOffsetsTopic(WITNESS, Map.of());
        List<Integer> replicas =
                nodes.describe(OffsetsTopic.NAME).getPartitions(0).getReplicasList();
        target = replicas.get(0);
        create(WIDE, Collections.nCopies(WIDE_PARTITIONS, replicas));
        for (String topic : List.of(STORED, WRITTEN, topicOf(Protocol.GRPC), topicOf(Protocol.KAFKA))) {
            create(topic, List.of(replicas));
        }
        try (Producer producer = Producer.create(nodes.credentials().asOutsider(addresses))) {
            for (int i = 0; i < 8; i++) {
                producer.send(ProducerRecord.of(STORED, null, new byte[500_000]))
                        .join();
            }
        }
        epochs = leaderEpochs();
    }

    private static Stream<Acl> ownPrefix(String user) {
        return Stream.of(AclResourceType.ACL_RESOURCE_TYPE_TOPIC, AclResourceType.ACL_RESOURCE_TYPE_GROUP)
                .map(type -> Acls.allow("User:" + user, AclOperation.ACL_OPERATION_ALL, type, user).toBuilder()
                        .setPatternType(AclPatternType.ACL_PATTERN_TYPE_PREFIXED)
                        .build());
    }

    private void create(String topic, List<List<Integer>> assignment) {
        CreateTopicRequest.Builder request = CreateTopicRequest.newBuilder().setName(topic);
        assignment.forEach(
                replicas -> request.addAssignment(ReplicaList.newBuilder().addAllReplicas(replicas)));
        admin.createTopic(request.build(), TopicStatus.getDefaultInstance());
        nodes.awaitWhole(topic, LIMIT);
    }

    private static String topicOf(Protocol protocol) {
        return TENANT + "-" + protocol.name().toLowerCase(Locale.ROOT);
    }

    Admin admin() {
        return admin;
    }

    private Admin connectAdministrator() {
        return Admin.create(nodes.credentials().asAdministrator(addresses));
    }

    /** Changes the metadata over a new connection to the node under load. */
    void administer() {
        try (Admin fresh = Admin.create(nodes.credentials().asAdministrator(ClientConfig.of(target().address())))) {
            fresh.alterConfigs(WITNESS, Map.of("retention.ms", String.valueOf(System.currentTimeMillis())), List.of());
        }
    }

    NodePlan target() {
        return nodes.plan(target);
    }

    ClientConfig tenant() {
        return addresses
                .with("ssl.ca.location", certificate("ssl.ca.location").toString())
                .with("sasl.username", TENANT)
                .with("sasl.password", password);
    }

    TenantClients tenantClients(Protocol protocol) {
        return protocol == Protocol.GRPC
                ? new GrpcTenant(tenant(), topicOf(protocol))
                : new KafkaTenant(tenant(), target().kafkaAddress(), topicOf(protocol));
    }

    GreedyCaller flood(ShareCase load, Protocol protocol) throws IOException {
        boolean stranger = load.flood().manner() == Flood.Manner.STRANGER;
        ClientTls tls = ClientTls.load(
                certificate("ssl.ca.location"),
                stranger ? null : certificate("ssl.certificate.location"),
                null,
                new StorePasswords(null, null, null),
                null,
                true);
        SslContext context = protocol == Protocol.GRPC ? tls.grpcContext() : tls.context();
        List<InetSocketAddress> targets = (stranger ? nodes.nodes() : List.of(target()))
                .stream()
                        .map(node -> new InetSocketAddress(
                                node.host(),
                                protocol == Protocol.GRPC
                                        ? node.ports().broker()
                                        : node.ports().kafka()))
                        .toList();
        return new GreedyCaller(
                load.flood(), protocol, Objects.requireNonNull(load.requests().in(protocol)), context, targets);
    }

    private Path certificate(String setting) {
        return Path.of(Objects.requireNonNull(
                nodes.credentials().asOutsider(addresses).values().get(setting)));
    }

    /** Lists the node failures since {@link #prepare}; empty if there were none. */
    List<String> nodeFailures() {
        List<String> failures = new ArrayList<>();
        nodes.endedByThemselves().forEach(node -> failures.add("node " + node + " exited"));
        try {
            admin.describeCluster().getBrokersList().stream()
                    .filter(broker ->
                            broker.getFenced() || broker.getDemotion() != DemotionState.DEMOTION_STATE_UNSPECIFIED)
                    .forEach(broker -> failures.add(
                            "node " + broker.getBrokerId() + (broker.getFenced() ? " is fenced" : " is demoted")));
            if (!leaderEpochs().equals(epochs)) {
                failures.add("a node lost its leadership");
            }
        } catch (RuntimeException unanswered) {
            failures.add(unanswered.toString());
        }
        return failures;
    }

    private List<Integer> leaderEpochs() {
        return nodes.describe(WITNESS).getPartitionsList().stream()
                .map(PartitionRecord::getLeaderEpoch)
                .toList();
    }

    @Override
    public void close() {
        admin.close();
    }
}
