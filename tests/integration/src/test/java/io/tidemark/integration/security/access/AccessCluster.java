// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.integration.Polling;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.security.Acls;
import io.tidemark.testkit.ClusterSecurity;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** One node that enforces ACLs and admits anonymous callers, with the topic "orders" and the group "billing". */
final class AccessCluster implements AutoCloseable {
    static final String ANONYMOUS = "ANONYMOUS";
    static final String NODE = "node";

    final EmbeddedCluster nodes;
    final Admin admin;
    private final Path directory;
    private final int httpPort = FreePorts.take(1).get(0);
    private final ByteString topicId;
    private final Map<String, ClientTls> tls = new HashMap<>();
    private final Map<String, GrpcCaller> grpc = new HashMap<>();
    private final Map<String, KafkaCaller> kafka = new HashMap<>();
    private final Map<String, List<String>> acls = new HashMap<>();

    AccessCluster(Path directory) throws Exception {
        this(directory, Map.of());
    }

    AccessCluster(Path directory, Map<String, String> more) throws Exception {
        this.directory = directory;
        Map<String, String> settings = new HashMap<>(Map.of(
                "authentication.required",
                "false",
                "metrics.listener",
                "127.0.0.1:" + httpPort,
                "audit.log.dir",
                directory.toString(),
                "offsets.topic.num.partitions",
                "1",
                "group.consumer.heartbeat.interval.ms",
                "50"));
        settings.putAll(more);
        nodes = EmbeddedCluster.secure(1, settings);
        admin = Admin.create(nodes.clientConfig());
        topicId = admin.createTopic("orders", 1, 1, Map.of()).getTopicId();
        GrpcCaller root = grpc(ClusterSecurity.ADMIN);
        await(() -> !root.call("FetchService/Fetch", "partitions { topic: 'orders' }")
                .contains("error"));
        await(() -> !root.call("GroupService/FindCoordinator", "group_id: 'billing'")
                .contains("error"));
        await(() -> !root.call("GroupService/CommitOffsets", "group_id: 'billing' offsets { topic: 'orders' }")
                .contains("error"));
        root.call(
                "AdminService/AlterGroupConfigs",
                "group_id: 'billing' set { key: 'share.isolation.level' value: 'read_committed' }");
    }

    /** Replaces a user's ACLs. {@code TOPIC:READ} allows reading the topics that start with "orders"; {@code !TOPIC:READ} denies it. */
    void setAcls(String user, List<String> wanted) {
        List<String> before = acls.put(user, wanted);
        if (!wanted.equals(before)) {
            admin.security()
                    .deleteAcls(List.of(
                            AclFilter.newBuilder().setPrincipal("User:" + user).build()));
            admin.security()
                    .createAcls(wanted.stream().map(text -> acl(user, text)).toList());
        }
    }

    static Acl acl(String user, String text) {
        String[] parts = text.replace("!", "").split(":", -1);
        String name = Map.of("TOPIC", "orders", "GROUP", "billing", "TRANSACTIONAL_ID", "payments")
                .getOrDefault(parts[0], Acls.CLUSTER_NAME);
        return Acls.allow(
                        "User:" + user,
                        AclOperation.valueOf("ACL_OPERATION_" + parts[1]),
                        AclResourceType.valueOf("ACL_RESOURCE_TYPE_" + parts[0]),
                        name)
                .toBuilder()
                .setPatternType(AclPatternType.ACL_PATTERN_TYPE_PREFIXED)
                .setPermissionType(
                        text.startsWith("!")
                                ? AclPermissionType.ACL_PERMISSION_TYPE_DENY
                                : AclPermissionType.ACL_PERMISSION_TYPE_ALLOW)
                .build();
    }

    String call(String user, AccessRule rule, String request) throws Exception {
        if (rule.method().startsWith("Sasl")) {
            // A failed login closes the connection.
            try (KafkaCaller once = new KafkaCaller(nodes.kafkaBootstrap(), tls(user), topicId)) {
                return once.call(rule.method(), request);
            }
        }
        return switch (rule.protocol()) {
            case "grpc" -> grpc(user).call(rule.method(), request);
            case "kafka" -> kafka(user).call(rule.method(), request);
            default -> http(user, rule.method());
        };
    }

    GrpcCaller grpc(String user) throws IOException {
        ClientTls identity = tls(user);
        return grpc.computeIfAbsent(user, absent -> new GrpcCaller(nodes.bootstrapServers(), identity, topicId));
    }

    KafkaCaller kafka(String user) throws IOException {
        if (!kafka.containsKey(user)) {
            kafka.put(user, new KafkaCaller(nodes.kafkaBootstrap(), tls(user), topicId));
        }
        return kafka.get(user);
    }

    /** Returns "HTTP", the status and the body. */
    String http(String user, String path) throws IOException {
        try (Socket socket = tls(user).jdkContext().getSocketFactory().createSocket("127.0.0.1", httpPort)) {
            socket.setSoTimeout(30_000);
            socket.setTcpNoDelay(true);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .replaceFirst("(?s)HTTP/1.1 (\\d+).*?\r\n\r\n", "HTTP $1 ");
        }
    }

    private ClientTls tls(String user) throws IOException {
        if (!tls.containsKey(user)) {
            Path key = null;
            if (user.equals(NODE)) {
                key = directory.resolve("node.pem");
                nodes.security().nodeKey(1).write(key);
            } else if (!user.equals(ANONYMOUS)) {
                key = nodes.security().userFile(user);
            }
            tls.put(
                    user,
                    ClientTls.load(
                            nodes.security().caFile(), key, key, new StorePasswords(null, null, null), null, true));
        }
        return tls.get(user);
    }

    /** Waits for a line of an audit file that contains all the parts. */
    void awaitAudit(String file, String... parts) throws Exception {
        await(() -> Files.readAllLines(directory.resolve(file + ".jsonl")).stream()
                .anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
    }

    static void await(Callable<Boolean> condition) throws Exception {
        Polling.await().until(condition);
    }

    @Override
    public void close() throws IOException {
        try (nodes;
                admin) {
            grpc.values().forEach(GrpcCaller::close);
            for (KafkaCaller caller : kafka.values()) {
                caller.close();
            }
        }
    }
}
