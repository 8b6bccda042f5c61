// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.Validity;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Brokers that know each other as 127.0.0.1, and that clients know as localhost. With TLS, the two names have certificates of
 * different CAs, so a client that is given an address of the other side cannot use it.
 */
final class ListenerCluster implements AutoCloseable {
    static final String INSIDE = "127.0.0.1";

    /** The ports of a node. */
    enum Port {
        NODES,
        RAFT,
        KAFKA,
        PASSWORDS,
        CERTIFICATES,
        OPEN,
        SCRAM
    }

    final CertificateDirectory files;
    final Path publicCa;
    private final List<Integer> ids;
    private final List<Integer> ports;
    private final Path directory;
    private final String nodeProtocol;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    ListenerCluster(Path directory, int size, boolean secure) throws Exception {
        this(directory, size, secure, "");
    }

    /** @param nodeProtocol that of the nodes' own listener; empty to state none */
    ListenerCluster(Path directory, int size, boolean secure, String nodeProtocol) throws Exception {
        this.directory = directory;
        this.nodeProtocol = nodeProtocol;
        ids = IntStream.rangeClosed(1, size).boxed().toList();
        ports = FreePorts.take(size * Port.values().length);
        ClusterAuthorities authorities = ClusterAuthorities.createLocal(directory.resolve("certs"), 0);
        files = authorities.files();
        CertificateAuthority outside = CertificateAuthority.create("public", Validity.days(Validity.DEFAULT_CA_DAYS));
        publicCa = directory.resolve("public-ca.crt");
        outside.writeCertificate(publicCa);
        outside.issueServer(List.of("localhost"), Validity.days(Validity.DEFAULT_DAYS))
                .write(directory.resolve("public.pem"));
        try {
            for (int id : ids) {
                authorities.nodeCa().issueNode(id, List.of(INSIDE)).write(files.node(id));
                DirectoryFormat.format(directory.resolve("node-" + id), "listeners", id);
                nodes.put(id, Node.start(config(id, secure), (reason, cause) -> faults.add(reason)));
            }
            await(() -> nodes.values().stream().allMatch(node -> node.notReady().isEmpty()));
        } catch (Exception failed) {
            close();
            throw failed;
        }
    }

    private NodeConfig config(int id, boolean secure) throws Exception {
        Map<String, String> all = secure ? files.nodeSettings(id) : new TreeMap<>();
        List<Port> named =
                secure ? List.of(Port.PASSWORDS, Port.CERTIFICATES, Port.OPEN, Port.SCRAM) : List.of(Port.OPEN);
        List<VoterAddress> voters = ids.stream()
                .map(voter -> NodeLayout.voter(voter, INSIDE, port(voter, Port.RAFT), port(voter, Port.NODES)))
                .toList();
        String listeners = inside(id, Port.NODES)
                + named.stream()
                        .map(name -> "," + name + "://" + inside(id, name))
                        .collect(Collectors.joining());
        all.putAll(new NodeLayout(id, listeners, directory.resolve("node-" + id), voters).settings());
        all.put("num.shards", "1");
        // A pause of the test machine must not fence a sole broker.
        all.put("broker.session.timeout.ms", ids.size() == 1 ? "2m" : "1500");
        all.put("offsets.topic.num.partitions", "1");
        all.put("group.initial.rebalance.delay.ms", "0");
        all.put("kafka.client.port.enable", Boolean.toString(secure));
        all.put(
                "advertised.listeners",
                named.stream().map(name -> name + "://" + outside(id, name)).collect(Collectors.joining(",")));
        if (secure) {
            all.put("kafka.listener", inside(id, Port.KAFKA));
            all.put("kafka.advertised.listener", outside(id, Port.KAFKA));
            all.put(
                    "listener.security.protocol.map",
                    "PASSWORDS:SASL_SSL,CERTIFICATES:SSL,OPEN:PLAINTEXT,SCRAM:SASL_PLAINTEXT,KAFKA:SASL_SSL"
                            + (nodeProtocol.isEmpty() ? "" : ",PLAINTEXT:" + nodeProtocol));
            all.put("listener.name.open.authentication.required", "false");
            for (String name : List.of("passwords", "certificates", "kafka")) {
                all.put(
                        "listener.name." + name + ".ssl.certificate.location",
                        directory.resolve("public.pem").toString());
            }
        }
        return NodeConfig.load(null, Map.of(), all);
    }

    List<Integer> ids() {
        return ids;
    }

    private int port(int id, Port port) {
        return ports.get(List.of(Port.values()).indexOf(port) * ids.size() + id - 1);
    }

    String inside(int id, Port port) {
        return INSIDE + ":" + port(id, port);
    }

    String outside(int id, Port port) {
        return "localhost:" + port(id, port);
    }

    List<String> outside(Port port) {
        return ids.stream().map(id -> outside(id, port)).toList();
    }

    /** Trusts only the public CA. */
    ClientTls tls(@Nullable Path key) throws IOException {
        return ClientTls.load(publicCa, key, null, new StorePasswords(null, null, null), null, true);
    }

    ClientConfig client(Port port) {
        return ClientConfig.of(String.join(",", outside(port))).with("ssl.ca.location", publicCa.toString());
    }

    void kill(int id) {
        Objects.requireNonNull(nodes.remove(id)).abandon();
    }

    @Override
    public void close() {
        nodes.values().forEach(Node::abandon);
        nodes.clear();
        assertThat(faults).isEmpty();
    }
}
